// A producer using transaction protocol version 2 (KIP-890) that reports exactly what it wrote, how
// it ended each transaction, and the responses. It aborts some transactions, and abandons others
// like a crashed process, before EndTxn or right after sending it. Each transaction writes to
// several partitions and commits its number as an offset of the producer's own group.

import { setTimeout as delay } from 'node:timers/promises'
import { errorByCode, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { zeroUuid } from '@samsa/proto/wire/types'
import { SeededRandom } from '../conformance/random.ts'
import type { ClusterView, NodeAddress } from './cluster-view.ts'
import { CoordinatorLink } from './coordinator-link.ts'
import type { History } from './history.ts'
import { LeaderLink } from './leader-link.ts'

export interface RawTransactionsOptions {
  readonly name: string
  readonly partitions: readonly number[]
  readonly nodes: readonly NodeAddress[]
  readonly seed: number
  readonly timeoutMs: number
  readonly pauseMs: number
  readonly requestTimeoutMs: number
}

type Plan = 'commit' | 'abort' | 'die' | 'die at the end'
type Outcome = 'committed' | 'aborted' | 'unknown'

interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

/** An error after which this producer cannot continue. */
class Refused extends Error {
  readonly error: KafkaErrorName

  constructor(error: KafkaErrorName) {
    super(error)
    this.error = error
  }
}

/** These errors are retried; any other one ends the transaction. */
const retriable = new Set<KafkaErrorName>([
  'CONCURRENT_TRANSACTIONS',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'FENCED_LEADER_EPOCH',
  'KAFKA_STORAGE_ERROR',
  'LEADER_NOT_AVAILABLE',
  'NETWORK_EXCEPTION',
  'NOT_COORDINATOR',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNSTABLE_OFFSET_COMMIT',
])

/** Errors of a producer whose transaction timed out. All others are anomalies. */
const expected = new Set<KafkaErrorName>([
  'INVALID_PRODUCER_EPOCH',
  'INVALID_TXN_STATE',
  'PRODUCER_FENCED',
  'TRANSACTION_ABORTABLE',
])

const recordsPerPartition = 2
const retryMs = 30
const produceVersion = 12
const commitVersion = 5

export class RawTransactions {
  readonly #history: History
  readonly #view: ClusterView
  readonly #options: RawTransactionsOptions
  readonly #random: SeededRandom
  readonly #group: string
  readonly #leaders: LeaderLink
  readonly #transactions: CoordinatorLink
  readonly #groups: CoordinatorLink
  #sequences = new Map<number, number>()
  #number = 0
  #isStopping = false
  #patienceEndMs = Number.POSITIVE_INFINITY
  #loop: Promise<void> = Promise.resolve()

  constructor(history: History, view: ClusterView, options: RawTransactionsOptions) {
    const { name, nodes, seed, requestTimeoutMs: responseMs } = options
    this.#history = history
    this.#view = view
    this.#options = options
    this.#random = new SeededRandom(seed)
    this.#group = `${name}-group`
    this.#leaders = new LeaderLink(view, { responseMs })
    this.#transactions = new CoordinatorLink(nodes, 'transaction', { key: name, responseMs })
    this.#groups = new CoordinatorLink(nodes, 'group', { key: this.#group, responseMs })
  }

  start(): void {
    this.#loop = this.#run()
    // stop() reports the error.
    this.#loop.catch(() => undefined)
  }

  /** Ends the current transaction, and reads the committed offset one last time. */
  async stop(patienceMs: number): Promise<void> {
    this.#isStopping = true
    this.#patienceEndMs = performance.now() + patienceMs
    await this.#loop
  }

  async #run(): Promise<void> {
    let producer = await this.#begin()
    while (!this.#isStopping) {
      const next = await this.#transact(producer)
      producer = next ?? (await this.#begin())
      await delay(this.#options.pauseMs)
    }
    await this.#begin()
    await this.#leaders.close()
    this.#transactions.close()
    this.#groups.close()
  }

  /** Returns null if another producer must take over. */
  async #transact(producer: Producer): Promise<Producer | null> {
    const { partitions, name } = this.#options
    const number = this.#number++
    const plan = this.#plan()
    const first = this.#random.below(partitions.length)
    const count = 1 + this.#random.below(Math.min(3, partitions.length))
    const chosen = Array.from({ length: count }, (_, index) => (first + index) % partitions.length)
    const of = { producer: name, number }
    this.#history.add({ type: 'transactionBegins', ...of, partitions: chosen, plan })
    try {
      for (const partition of chosen) await this.#produce(producer, partition, number)
      await this.#commitOffset(producer, number + 1)
    } catch (error) {
      return this.#giveUp(number, error)
    }
    if (plan === 'die') return this.#ended(number, 'aborted', 'walked away')
    const isCommit = plan !== 'abort'
    if (isCommit) this.#history.add({ type: 'transactionEnding', ...of })
    if (plan === 'die at the end') {
      await this.#end(producer, isCommit, { isPatient: false }).catch(() => undefined)
      return this.#ended(number, 'unknown', 'walked away at the end')
    }
    try {
      const next = await this.#end(producer, isCommit)
      this.#ended(number, isCommit ? 'committed' : 'aborted', '')
      return next
    } catch (error) {
      return this.#giveUp(number, error, isCommit ? 'unknown' : 'aborted')
    }
  }

  #plan(): Plan {
    const roll = this.#random.below(100)
    if (roll < 65) return 'commit'
    if (roll < 85) return 'abort'
    return roll < 93 ? 'die' : 'die at the end'
  }

  #ended(number: number, outcome: Outcome, reason: string): null {
    const { name: producer } = this.#options
    this.#history.add({ type: 'transactionEnded', producer, number, outcome, reason })
    return null
  }

  /** Without a commit request the outcome is 'aborted': the records must never be visible. */
  #giveUp(number: number, error: unknown, outcome: Outcome = 'aborted'): null {
    if (error instanceof Refused && !expected.has(error.error)) {
      const detail = `${this.#options.name} in transaction ${number}: ${error.error}`
      this.#history.add({ type: 'complaint', partition: -1, detail })
    }
    return this.#ended(number, outcome, (error as Error).message)
  }

  /** Starts a new producer with the same id; its epoch ends the previous one's transaction. */
  async #begin(): Promise<Producer> {
    const { name, timeoutMs } = this.#options
    const response = await this.#persist(async () => {
      const request = { transactionalId: name, transactionTimeoutMs: timeoutMs }
      const found = await this.#transactions.call((client) =>
        client.send('initProducerId', 4, request),
      )
      return { found, errorCode: found.errorCode }
    }, this.#transactions)
    this.#sequences = new Map()
    await this.#tellOffset()
    const { producerId, producerEpoch } = response.found
    return { producerId, producerEpoch }
  }

  /** Records the committed offset: the number of the next transaction, or an earlier one. */
  async #tellOffset(): Promise<void> {
    const asked = { topic: this.#view.topic, group: this.#group }
    const { row } = await this.#persist(async () => {
      const response = await this.#groups.call((client) =>
        client.send('offsetFetch', 7, {
          groupId: asked.group,
          topics: [{ name: asked.topic, partitionIndexes: [0] }],
          requireStable: true,
        }),
      )
      const found = response.topics[0]?.partitions[0]
      return { row: found, errorCode: response.errorCode || (found?.errorCode ?? -1) }
    }, this.#groups)
    const { name: producer } = this.#options
    const offset = Number(row?.committedOffset ?? -1)
    this.#history.add({ type: 'transactionalOffset', producer, offset })
  }

  async #produce(producer: Producer, partition: number, number: number): Promise<void> {
    const { name, requestTimeoutMs } = this.#options
    const baseSequence = this.#sequences.get(partition) ?? 0
    const records = Array.from({ length: recordsPerPartition }, (_, index) => ({
      key: Buffer.from(`${name}:${number}.${index}`),
      value: Buffer.alloc(100, 'x'),
      timestampMs: Date.now(),
    }))
    const batch = () => encodeBatch(records, { ...producer, baseSequence, isTransactional: true })
    await this.#persist(async () => {
      const response = await this.#leaders.call(partition, (client) =>
        client.send('produce', produceVersion, {
          transactionalId: name,
          acks: -1,
          timeoutMs: requestTimeoutMs,
          topicData: [
            {
              name: this.#view.topic,
              topicId: zeroUuid,
              partitionData: [{ index: partition, records: batch() }],
            },
          ],
        }),
      )
      return { errorCode: response.responses[0]?.partitionResponses[0]?.errorCode ?? -1 }
    })
    this.#sequences.set(partition, baseSequence + recordsPerPartition)
  }

  async #commitOffset({ producerId, producerEpoch }: Producer, offset: number): Promise<void> {
    const { name } = this.#options
    await this.#persist(async () => {
      const response = await this.#groups.call((client) =>
        client.send('txnOffsetCommit', commitVersion, {
          transactionalId: name,
          groupId: this.#group,
          producerId,
          producerEpoch,
          memberId: '',
          topics: [
            {
              name: this.#view.topic,
              partitions: [{ partitionIndex: 0, committedOffset: offset, committedMetadata: '' }],
            },
          ],
        }),
      )
      return { errorCode: response.topics[0]?.partitions[0]?.errorCode ?? -1 }
    }, this.#groups)
  }

  async #end(producer: Producer, committed: boolean, { isPatient = true } = {}): Promise<Producer> {
    const { name: transactionalId } = this.#options
    const call = async () => {
      const found = await this.#transactions.call((client) =>
        client.send('endTxn', 5, { transactionalId, ...producer, committed }),
      )
      return { found, errorCode: found.errorCode }
    }
    const { found } = isPatient ? await this.#persist(call, this.#transactions) : await call()
    // Sequence numbers start again with each epoch.
    this.#sequences = new Map()
    const { producerId, producerEpoch } = found
    return { producerId, producerEpoch }
  }

  /**
   * Retries until there is a final response. `link` looks up the coordinator again if necessary.
   */
  async #persist<T extends { readonly errorCode: number }>(
    call: () => Promise<T>,
    link?: CoordinatorLink,
  ): Promise<T> {
    for (;;) {
      let reason: Error
      try {
        const response = await call()
        if (response.errorCode === 0) return response
        const { name } = errorByCode(response.errorCode)
        reason = new Refused(name)
        if (!retriable.has(name)) throw reason
        if (name !== 'CONCURRENT_TRANSACTIONS') link?.close()
      } catch (error) {
        reason = error as Error
        if (reason instanceof Refused && !retriable.has(reason.error)) throw reason
      }
      if (performance.now() > this.#patienceEndMs) throw reason
      await Promise.all([link === undefined ? this.#view.refresh() : undefined, delay(retryMs)])
    }
  }
}
