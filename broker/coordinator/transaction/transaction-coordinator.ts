// The transaction coordinator: has a LedTransactions for each partition of `__transaction_state`
// that this node leads, and routes each request to the partition of its transactional id. Only
// checks what does not depend on the state of the transaction.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { MemoryBudget, type Shortage } from '../../runtime/memory-budget.ts'
import { type KeyPlacement, placedPartition } from '../key-partition.ts'
import { LedPartitions } from '../led-partitions.ts'
import type { PartitionWriter } from '../partition-writer.ts'
import type {
  AddPartitionsEvent,
  EndTransactionEvent,
  InitProducerEvent,
  ProducerResponse,
  TransactionRequest,
  VerifyPartitionsEvent,
  VerifyResponse,
} from './events.ts'
import { LedTransactions } from './led-transactions.ts'
import type { MarkerSender } from './marker-sender.ts'
import { refusedProducer } from './step.ts'
import { isPrepared, type Transaction } from './transaction.ts'
import type { TransactionConfig } from './transaction-config.ts'

/** Fraction of the heap's limit for the transactional ids that one node coordinates. */
const transactionalIdsHeapFraction = 1 / 2

export interface TransactionCoordinatorOptions extends KeyPlacement {
  readonly config: () => TransactionConfig
  readonly writer: PartitionWriter
  readonly markers: MarkerSender
  readonly newProducerId: () => Promise<number>
  readonly clock: Clock
  readonly timers: Timers
  /** The limit of the heap, of which transactional ids get a share. */
  readonly heapBytesMax: number
  /** A new transactional id was refused; called at most once a minute. */
  readonly onFull: (shortage: Shortage) => void
  /**
   * Reports an error of a partition. It is loaded again if it failed to load, broke an invariant,
   * or a write has an uncertain result; not for other errors, such as an unreadable record.
   */
  readonly onFault: (partition: number, error: unknown) => void
}

type RequestFor<E extends { readonly type: string; readonly token: unknown }> = Omit<
  E,
  'type' | 'token'
>

/** Maximum length of a transactional id, which records store in 16 bits. */
const identifierBytesMax = 0x7fff

/** Requests are not cancelled when the client disconnects. */
const forGood = new AbortController().signal

export class TransactionCoordinator {
  readonly #options: TransactionCoordinatorOptions
  readonly led: LedPartitions<TransactionRequest, LedTransactions>
  readonly memory: MemoryBudget

  constructor(options: TransactionCoordinatorOptions) {
    this.#options = options
    const { config, timers } = options
    this.memory = new MemoryBudget({
      count: () => [...this.led.all()].reduce((bytes, led) => bytes + led.countBytes(), 0),
      bytesMax: Math.floor(options.heapBytesMax * transactionalIdsHeapFraction),
      onFull: (shortage) => {
        options.onFull(shortage)
        // Remove expired ids early: the regular check may be an hour away. Deferred, because this
        // is called in the middle of a shard's step.
        timers.schedule(0, () => {
          for (const led of this.led.all()) led.feed({ type: 'removeExpired' })
        })
      },
    })
    this.led = new LedPartitions({
      partitionFor: (transactionalId) => placedPartition(transactionalId, options),
      make: (leadership) => new LedTransactions({ ...options, ...leadership, memory: this.memory }),
      periodicTasks: [
        {
          intervalMs: () => config().abortTimedOutIntervalMs,
          act: (transactions) => transactions.feed({ type: 'abortTimedOut' }),
        },
        {
          intervalMs: () => config().removeExpiredIntervalMs,
          act: (transactions) => transactions.feed({ type: 'removeExpired' }),
        },
      ],
      timers,
    })
  }

  close(): void {
    this.led.close()
    this.#options.markers.close()
  }

  initProducer(request: RequestFor<InitProducerEvent>): Promise<ProducerResponse> {
    return this.#call(request.transactionalId, refusedProducer, (token) => ({
      ...request,
      type: 'initProducer',
      token,
    }))
  }

  addPartitions(request: RequestFor<AddPartitionsEvent>): Promise<KafkaErrorName> {
    return this.#call<KafkaErrorName>(
      request.transactionalId,
      (error) => error,
      (token) => ({ ...request, type: 'addPartitions', token }),
    )
  }

  verifyPartitions(request: RequestFor<VerifyPartitionsEvent>): Promise<VerifyResponse> {
    return this.#call<VerifyResponse>(
      request.transactionalId,
      (error) => ({ type: 'refused', error }),
      (token) => ({ ...request, type: 'verifyPartitions', token }),
    )
  }

  endTransaction(request: RequestFor<EndTransactionEvent>): Promise<ProducerResponse> {
    return this.#call(request.transactionalId, refusedProducer, (token) => ({
      ...request,
      type: 'endTransaction',
      token,
    }))
  }

  describe(transactionalId: string): Promise<Transaction | KafkaErrorName> {
    return this.#call<Transaction | KafkaErrorName | null>(
      transactionalId,
      (error) => error,
      (token) => ({ type: 'describe', transactionalId, token }),
    ).then((found) => found ?? 'TRANSACTIONAL_ID_NOT_FOUND')
  }

  /** All transactions that this node coordinates; an error while some are still loading. */
  list(): readonly Transaction[] | KafkaErrorName {
    const all: Transaction[] = []
    for (const transactions of this.led.all()) {
      if (transactions.refusal === 'COORDINATOR_LOAD_IN_PROGRESS') return transactions.refusal
      for (const one of transactions.transactions()) {
        // An id that an import has misplaced matters only until its transaction has ended.
        const isFound = this.led.partitionFor(one.transactionalId) === transactions.partition
        if (isFound || one.state === 'Ongoing' || isPrepared(one)) all.push(one)
      }
    }
    return all
  }

  #call<Response>(
    transactionalId: string,
    refused: (error: KafkaErrorName) => Response,
    requestFor: (token: number) => TransactionRequest,
  ): Promise<Response> {
    const isTooLong = Buffer.byteLength(transactionalId) > identifierBytesMax
    if (transactionalId === '' || isTooLong) return Promise.resolve(refused('INVALID_REQUEST'))
    return this.led.call(transactionalId, requestFor, { refused, signal: forGood })
  }
}
