// Runs a TransactionShard with a fake clock and a log in memory. Writes complete at once unless the
// test holds them; markers wait until the test writes them.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { KeyValueRecord } from '../../broker/coordinator/partition-writer.ts'
import type {
  ProducerResponse,
  TransactionEvent,
  VerifyResponse,
} from '../../broker/coordinator/transaction/events.ts'
import type { Effect, SendMarkersEffect } from '../../broker/coordinator/transaction/step.ts'
import type {
  TopicPartitions,
  Transaction,
} from '../../broker/coordinator/transaction/transaction.ts'
import type { TransactionConfig } from '../../broker/coordinator/transaction/transaction-config.ts'
import { TransactionShard } from '../../broker/coordinator/transaction/transaction-shard.ts'
import { MemoryBudget } from '../../broker/runtime/memory-budget.ts'

export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The event with the given type. */
type EventOf<T extends TransactionEvent['type']> = Extract<TransactionEvent, { type: T }>

const wallStartMs = 1_700_000_000_000

export class TransactionDriver {
  shard = new TransactionShard()
  nowMs = wallStartMs
  config: TransactionConfig = {
    maxTimeoutMs: 900_000,
    verifiesPartitions: true,
    idExpirationMs: 7 * 86_400_000,
    abortTimedOutIntervalMs: 10_000,
    removeExpiredIntervalMs: 3_600_000,
  }
  /** All records that were written, in order. */
  readonly log: KeyValueRecord[] = []
  /** Writes that wait for endWrite; only while holdWrites is set. */
  readonly held: { readonly writeId: number; readonly records: readonly KeyValueRecord[] }[] = []
  holdWrites = false
  /** Markers that wait for writeMarkers. */
  markers: SendMarkersEffect[] = []
  retries: string[] = []
  nextProducerId = 1000
  noProducerIds = false
  /** The clients' transaction.version, unless a call overrides it. */
  clientVersion = 2
  knowsAbortableError = false
  readonly responses = new Map<number, unknown>()
  #nextToken = 1
  #memory = new MemoryBudget({ count: () => 0, bytesMax: Number.POSITIVE_INFINITY })

  limitMemory(bytesMax: number): void {
    this.#memory = new MemoryBudget({ count: () => this.shard.countBytes(), bytesMax })
  }

  feed(event: TransactionEvent): void {
    const now = { monotonicMs: this.nowMs, wallMs: this.nowMs }
    for (const effect of this.shard.step(event, now, this.config, this.#memory))
      this.#carryOut(effect)
  }

  #carryOut(effect: Effect): void {
    switch (effect.type) {
      case 'respond':
        if (this.responses.has(effect.token)) throw new Error('answered twice')
        this.responses.set(effect.token, effect.response)
        return
      case 'write':
        this.held.push({ ...effect, records: [...effect.records] })
        if (!this.holdWrites) this.endWrite()
        return
      case 'sendMarkers':
        this.markers.push(effect)
        return
      case 'allocateProducerId': {
        const allocated = this.noProducerIds
          ? ({ type: 'refused', error: 'COORDINATOR_LOAD_IN_PROGRESS' } as const)
          : ({ type: 'id', producerId: this.nextProducerId++ } as const)
        return this.feed({ ...effect.event, allocated })
      }
      case 'retryCompletion':
        this.retries.push(effect.transactionalId)
        return
    }
  }

  endWrite(error: KafkaErrorName | null = null): void {
    const write = this.held.shift()
    if (write === undefined) throw new Error('no write is under way')
    if (error === null) this.log.push(...write.records)
    this.feed({ type: 'written', writeId: write.writeId, error })
  }

  /** Writes all waiting markers. */
  writeMarkers(): SendMarkersEffect[] {
    const sent = this.markers
    this.markers = []
    for (const { type: _, isCommit: _c, transactionVersion: _v, ...marker } of sent) {
      this.feed({ type: 'markersWritten', ...marker })
    }
    return sent
  }

  /** Another coordinator takes over and loads the records. */
  fail(): void {
    this.shard = new TransactionShard()
    this.held.length = 0
    this.markers = []
    for (const record of this.log) this.shard.replay(record)
    this.feed({ type: 'loaded' })
  }

  #call<T extends TransactionEvent['type']>(event: Omit<EventOf<T>, 'token'>): unknown {
    const token = this.#nextToken++
    this.feed({ ...event, token } as unknown as TransactionEvent)
    return this.responses.get(token)
  }

  init(
    transactionalId: string,
    options: { timeoutMs?: number; expected?: Producer } = {},
  ): ProducerResponse | undefined {
    const { timeoutMs = 60_000, expected = null } = options
    return this.#call<'initProducer'>({
      type: 'initProducer',
      transactionalId,
      timeoutMs,
      expected,
    }) as ProducerResponse | undefined
  }

  /** Returns a new producer id and epoch, for tests of later steps. */
  begin(transactionalId: string, options: { timeoutMs?: number } = {}): Producer {
    const { error, ...producer } = this.init(transactionalId, options) ?? { error: 'no answer' }
    if (error !== 'NONE' || !('producerId' in producer)) throw new Error(error)
    return producer
  }

  add(transactionalId: string, producer: Producer, ...partitions: number[]) {
    const { producerId, producerEpoch } = producer
    return this.#call<'addPartitions'>({
      type: 'addPartitions',
      transactionalId,
      producerId,
      producerEpoch,
      clientVersion: this.clientVersion,
      knowsAbortableError: this.knowsAbortableError,
      partitions: topicT(partitions),
    }) as KafkaErrorName | undefined
  }

  verify(transactionalId: string, producer: Producer, ...partitions: number[]) {
    const { producerId, producerEpoch } = producer
    return this.#call<'verifyPartitions'>({
      type: 'verifyPartitions',
      transactionalId,
      producerId,
      producerEpoch,
      partitions: topicT(partitions),
    }) as VerifyResponse | undefined
  }

  end(
    transactionalId: string,
    producer: Producer,
    result: 'commit' | 'abort',
    clientVersion = this.clientVersion,
  ): ProducerResponse | undefined {
    const { producerId, producerEpoch } = producer
    return this.#call<'endTransaction'>({
      type: 'endTransaction',
      transactionalId,
      producerId,
      producerEpoch,
      isCommit: result === 'commit',
      clientVersion,
    }) as ProducerResponse | undefined
  }

  known(transactionalId: string): Transaction | null {
    const found = this.#call<'describe'>({ type: 'describe', transactionalId })
    return (found ?? null) as Transaction | null
  }
}

export function topicT(partitions: readonly number[]): TopicPartitions {
  return new Map([['t', new Set(partitions)]])
}
