// One step of the core: the current time, the configuration, and the effects collected so far.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { assert } from '../../runtime/assert.ts'
import type { MemoryBudget } from '../../runtime/memory-budget.ts'
import type { ClockReadings, RespondEffect, WriteEffect } from '../led-shard.ts'
import type { EndTransactionEvent, InitProducerEvent, Token, TransactionRequest } from './events.ts'
import { transactionRecord, transactionTombstone } from './records.ts'
import type { TopicPartitions, Transaction } from './transaction.ts'
import type { TransactionConfig } from './transaction-config.ts'

export interface SendMarkersEffect {
  readonly type: 'sendMarkers'
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly isCommit: boolean
  readonly transactionVersion: number
  readonly partitions: TopicPartitions
}

export type Effect =
  | RespondEffect
  | WriteEffect
  | SendMarkersEffect
  /** The event is repeated with `allocated`. */
  | { readonly type: 'allocateProducerId'; readonly event: InitProducerEvent | EndTransactionEvent }
  /** A `completeAgain` event follows after a delay. */
  | { readonly type: 'retryCompletion'; readonly transactionalId: string }

/** Called when a write is durable or was refused. */
export type AfterWrite = (step: Step, error: KafkaErrorName | null) => void

export interface PendingWrite {
  readonly after: AfterWrite
  /** Requests for the transactional id that wait for this write. */
  readonly next: TransactionRequest[]
}

export interface Entry {
  /** The durable state; null while the first record is being written. */
  transaction: Transaction | null
  /** The only write in progress for this id. */
  write: PendingWrite | null
  /** Partitions whose markers may not have been written yet. */
  markersDue: Map<string, Set<number>>
}

export interface TransactionShardState {
  readonly entries: Map<string, Entry>
  readonly writes: Map<number, { readonly entry: Entry; readonly transactionalId: string }>
  nextWriteId: number
}

export class Step {
  readonly state: TransactionShardState
  readonly now: ClockReadings
  readonly config: TransactionConfig
  /** Memory budget for the transactional ids of all shards. */
  readonly memory: MemoryBudget
  readonly effects: Effect[] = []

  constructor(
    state: TransactionShardState,
    now: ClockReadings,
    config: TransactionConfig,
    memory: MemoryBudget,
  ) {
    this.state = state
    this.now = now
    this.config = config
    this.memory = memory
  }

  respond<Response>(token: Token<Response>, response: Response): void {
    this.effects.push({ type: 'respond', token, response })
  }

  /**
   * Writes the transaction's new state, which is valid once it is durable. Then calls `after`, also
   * if the write fails.
   */
  write(entry: Entry, transaction: Transaction, after: AfterWrite): void {
    this.#write(
      entry,
      transaction.transactionalId,
      transactionRecord(transaction),
      (step, error) => {
        if (error === null) entry.transaction = transaction
        after(step, error)
      },
    )
  }

  remove(entry: Entry, transactionalId: string): void {
    this.#write(entry, transactionalId, transactionTombstone(transactionalId), (step, error) => {
      if (error === null) step.state.entries.delete(transactionalId)
    })
  }

  #write(
    entry: Entry,
    transactionalId: string,
    record: ReturnType<typeof transactionRecord>,
    after: AfterWrite,
  ): void {
    assert(entry.write === null, 'one write at a time for a transactional id')
    const writeId = this.state.nextWriteId++
    entry.write = { after, next: [] }
    this.state.writes.set(writeId, { entry, transactionalId })
    this.effects.push({ type: 'write', writeId, records: [record], divisible: false })
  }

  /**
   * Returns the new producer id for a request that needs one, or undefined after requesting it; the
   * event is then repeated with the result. If that is an error, responds with it and returns
   * undefined.
   */
  needProducerId(event: InitProducerEvent | EndTransactionEvent): number | undefined {
    const { allocated, token } = event
    if (allocated?.type === 'id') return allocated.producerId
    if (allocated === undefined) this.effects.push({ type: 'allocateProducerId', event })
    else this.respond(token, refusedProducer(allocated.error))
    return undefined
  }
}

export function refusedProducer(error: KafkaErrorName) {
  return { error, producerId: -1, producerEpoch: -1 } as const
}
