// Before a batch of a transaction is written, asks the transaction coordinator to add its
// partition, or to verify that it was added (KIP-890): a transaction unknown to the coordinator
// would never end. At most one request to each broker is in progress; later ones are combined into
// the next.

import type {
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
} from '@samsa/proto/kafka/add-partitions-to-txn'
import { errorByCode, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Decoded, Encodable } from '@samsa/proto/wire/message'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { pause } from '../../runtime/pause.ts'
import type { TopicPartitions } from './transaction.ts'

/** Transactions in one request to a coordinator. */
const joinsPerRequestMax = 1_000

export type AddPartitionsRequest = Encodable<typeof addPartitionsToTxnRequest>
export type AddPartitionsResponse = Decoded<typeof addPartitionsToTxnResponse>

export interface Join {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly verifyOnly: boolean
  readonly partitions: TopicPartitions
}

/** The result for one partition; NONE if it is in the transaction. */
export type JoinResponse = (topic: string, partition: number) => KafkaErrorName

export interface TransactionJoinsOptions {
  /** The broker that coordinates the transactional id; null while there is none. */
  readonly coordinatorOf: (transactionalId: string) => number | null
  /** Rejects if the result is unknown. */
  readonly call: (brokerId: number, request: AddPartitionsRequest) => Promise<AddPartitionsResponse>
  /** add.partitions.to.txn.retry.backoff.ms and add.partitions.to.txn.retry.backoff.max.ms */
  readonly retry: () => { readonly backoffMs: number; readonly totalMs: number }
  readonly clock: Clock
  readonly timers: Timers
}

interface Waiting {
  readonly join: Join
  readonly resolve: (respond: JoinResponse) => void
}

interface Line {
  waiting: Waiting[]
  isBusy: boolean
}

export class TransactionJoins {
  readonly #options: TransactionJoinsOptions
  readonly #lines = new Map<number, Line>()
  /** By producer id: the last of the appends that must stay in order. */
  readonly #last = new Map<number, Promise<void>>()

  constructor(options: TransactionJoinsOptions) {
    this.#options = options
  }

  /**
   * Runs `work` after all earlier work of the same producer, so that no batch overtakes one that
   * waits for its transaction. Returns undefined if it is already done.
   */
  inOrder(producerId: number, work: () => Promise<void> | undefined): Promise<void> | undefined {
    const before = this.#last.get(producerId)
    const done = before === undefined ? work() : before.then(work)
    if (done === undefined) return undefined
    const settled = done.catch(() => undefined)
    this.#last.set(producerId, settled)
    void settled.then(() => {
      if (this.#last.get(producerId) === settled) this.#last.delete(producerId)
    })
    return done
  }

  /** Never rejects. */
  async join(join: Join): Promise<JoinResponse> {
    const { retry, clock } = this.#options
    const { backoffMs, totalMs } = retry()
    const endMs = clock.monotonicMs() + totalMs
    for (;;) {
      const respond = await this.#once(join)
      if (join.verifyOnly || !isBusy(join, respond)) return respond
      // The previous transaction is about to end, and the client's own retry would take longer.
      if (clock.monotonicMs() + backoffMs > endMs) return respond
      await pause(this.#options.timers, backoffMs)
    }
  }

  #once(join: Join): Promise<JoinResponse> {
    const brokerId = this.#options.coordinatorOf(join.transactionalId)
    if (brokerId === null) return Promise.resolve(() => 'COORDINATOR_NOT_AVAILABLE')
    const line = this.#lines.get(brokerId) ?? { waiting: [], isBusy: false }
    this.#lines.set(brokerId, line)
    return new Promise((resolve) => {
      line.waiting.push({ join, resolve })
      if (line.isBusy) return
      line.isBusy = true
      // Wait for the other requests of this iteration of the event loop.
      setImmediate(() => void this.#drain(brokerId, line))
    })
  }

  async #drain(brokerId: number, line: Line): Promise<void> {
    while (line.waiting.length > 0) {
      const batch = takeBatch(line)
      await this.#call(brokerId, batch)
    }
    line.isBusy = false
  }

  async #call(brokerId: number, batch: readonly Waiting[]): Promise<void> {
    let response: AddPartitionsResponse
    try {
      const request = requestOf(batch.map(({ join }) => join))
      response = await this.#options.call(brokerId, request)
    } catch {
      for (const { resolve } of batch) resolve(() => 'NETWORK_EXCEPTION')
      return
    }
    for (const { join, resolve } of batch) resolve(responseOf(join, response))
  }
}

function isBusy(join: Join, respond: JoinResponse): boolean {
  for (const [topic, indexes] of join.partitions) {
    for (const index of indexes)
      if (respond(topic, index) === 'CONCURRENT_TRANSACTIONS') return true
  }
  return false
}

/** Responses identify transactions by transactional id only, so each id may occur only once. */
function takeBatch(line: Line): Waiting[] {
  const batch: Waiting[] = []
  const left: Waiting[] = []
  const ids = new Set<string>()
  for (const waiting of line.waiting) {
    const { transactionalId } = waiting.join
    if (batch.length >= joinsPerRequestMax || ids.has(transactionalId)) left.push(waiting)
    else batch.push(waiting)
    ids.add(transactionalId)
  }
  line.waiting = left
  return batch
}

function requestOf(joins: readonly Join[]): AddPartitionsRequest {
  return {
    transactions: joins.map(({ partitions, ...join }) => ({
      ...join,
      topics: Array.from(partitions, ([name, indexes]) => ({ name, partitions: [...indexes] })),
    })),
  }
}

function responseOf(join: Join, response: AddPartitionsResponse): JoinResponse {
  if (response.errorCode !== 0) {
    const { name } = errorByCode(response.errorCode)
    return () => name
  }
  const { transactionalId } = join
  const result = response.resultsByTransaction.find(
    (one) => one.transactionalId === transactionalId,
  )
  const codes = new Map(
    result?.topicResults.map(({ name, resultsByPartition }) => [
      name,
      new Map(resultsByPartition.map((one) => [one.partitionIndex, one.partitionErrorCode])),
    ]),
  )
  return (topic, partition) => {
    const code = codes.get(topic)?.get(partition)
    return code === undefined ? 'UNKNOWN_SERVER_ERROR' : errorByCode(code).name
  }
}
