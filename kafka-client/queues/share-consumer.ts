// A share consumer (KIP-932): shares the records of topics with the other members of its group, and
// acknowledges each record. Fetches from every leader while poll() waits. Acknowledgements are sent
// with the next poll() or commit().

import { setTimeout } from '@samsa/base/timers'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import type { ResponseOf } from '../connection.ts'
import { isRetriable, KafkaError } from '../errors.ts'
import type { TopicPartition } from '../records/offsets.ts'
import { backoffMs, pauseQuietly } from '../retry.ts'
import { RetryNotice } from '../retry-notice.ts'
import {
  type AcknowledgedPartition,
  type AcknowledgeType,
  acknowledgeTypes,
  ShareAcknowledgements,
  type SharePartition,
} from './share-acknowledgements.ts'
import { ShareMember } from './share-member.ts'
import { acquiredRecords, type SharedRecord } from './share-records.ts'
import { ShareSession } from './share-session.ts'

/**
 * Acknowledgements that a broker refused or did not answer; their records may be delivered again.
 */
export interface RefusedAcknowledgement extends TopicPartition {
  readonly records: number
  readonly error: unknown
}

export interface ShareConsumerOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  /** `implicit`: the next poll() or commit() accepts what the last poll() returned. */
  readonly acknowledgement: 'implicit' | 'explicit'
  /**
   * Called for refused acknowledgements, before a commit(), renew() or close() that waits for them
   * returns. poll() does not wait.
   */
  readonly onRefused: (refused: RefusedAcknowledgement) => void
  /** Called with the reason when errors keep interrupting the consumer. */
  readonly onRetrying?: (reason: string) => void
}

export interface PollOptions {
  /** A soft limit, as brokers prefer whole batches; 500 if omitted. */
  readonly recordsMax?: number
  /** Makes `recordsMax` a hard limit. */
  readonly isExact?: boolean
}

type FetchedPartition = ResponseOf<'shareFetch'>['responses'][number]['partitions'][number]

/** The consumer's state for one broker. */
interface Broker {
  readonly session: ShareSession
  readonly acknowledgements: ShareAcknowledgements
  /** ShareAcknowledge requests in progress. */
  readonly sending: Set<Promise<void>>
  isFetching: boolean
  /** Records that poll() has yet to return. */
  arrived: readonly SharedRecord[]
}

const recordsMaxDefault = 500

export class ShareConsumer {
  readonly #cluster: Cluster
  readonly #options: ShareConsumerOptions
  readonly #member: ShareMember
  readonly #notice: RetryNotice
  readonly #brokers = new Map<number, Broker>()
  #assigned: readonly SharePartition[] = []
  #names = new Map<string, string>()
  #unaccepted: readonly SharedRecord[] = []
  #lockMs = 0
  #isJoined = false
  #isClosed = false
  #failures = 0
  #failingSinceMs = 0
  #recovering: Promise<void> | undefined
  #failure: unknown
  #wakeUp: ((why: 'woken' | 'changed') => void) | undefined

  constructor(cluster: Cluster, options: ShareConsumerOptions) {
    this.#cluster = cluster
    this.#options = options
    this.#notice = new RetryNotice(options.onRetrying ?? (() => undefined))
    this.#member = new ShareMember(cluster, {
      groupId: options.groupId,
      topics: options.topics,
      onAssigned: (partitions) => {
        this.#assigned = partitions
        this.#wakeUp?.('changed')
      },
      onRefused: (error) => this.#fail(error),
      onRetrying: (error, sinceMs) => this.#notice.failed(error, sinceMs, performance.now()),
    })
  }

  /** Duration of a record's acquisition lock; 0 before the first fetch response. */
  get lockMs(): number {
    return this.#lockMs
  }

  /**
   * Returns the next records, all from one broker; none after `timeoutMs`, or when wake() is
   * called. The first call also waits for the topics' metadata.
   */
  async poll(timeoutMs: number, options: PollOptions = {}): Promise<readonly SharedRecord[]> {
    if (!this.#isJoined) await this.#join()
    this.#acceptImplicitly()
    this.#sendAcknowledgements()
    const endMs = performance.now() + timeoutMs
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure
      const records = this.#takeArrived(options)
      if (records.length > 0) {
        if (this.#options.acknowledgement === 'implicit') this.#unaccepted = records
        return records
      }
      this.#fetchMore(options)
      const leftMs = endMs - performance.now()
      const isOver = this.#isClosed || this.#cluster.signal.aborted || leftMs <= 0
      if (isOver || (await this.#wait(leftMs)) === 'woken') return []
    }
  }

  /** Makes a waiting poll() return. */
  wake(): void {
    this.#wakeUp?.('woken')
  }

  /** Queues an acknowledgement for the next poll() or commit(). */
  acknowledge(record: SharedRecord, type: Exclude<AcknowledgeType, 'renew'> = 'accept'): void {
    const { topicId, partition, brokerId, offset } = record
    const broker = this.#brokerOf(brokerId)
    broker.acknowledgements.add({ topicId, partition }, offset, acknowledgeTypes[type])
  }

  /** Sends the acknowledgements; resolves once the brokers have stored or refused them. */
  async commit(): Promise<void> {
    this.#acceptImplicitly()
    this.#sendAcknowledgements()
    await Promise.all([...this.#brokers.values()].flatMap(({ sending }) => [...sending]))
  }

  /**
   * Renews the locks of these records, for work that takes longer. Also renews those of records
   * that poll() has yet to return, which would otherwise expire and count as deliveries.
   */
  async renew(records: readonly SharedRecord[]): Promise<void> {
    const waiting = Array.from(this.#brokers.values(), ({ arrived }) => arrived)
    const renewals = new Map<number, ShareAcknowledgements>()
    for (const { topicId, partition, brokerId, offset } of [records, ...waiting].flat()) {
      const renewal = renewals.get(brokerId) ?? new ShareAcknowledgements()
      renewals.set(brokerId, renewal)
      renewal.add({ topicId, partition }, offset, acknowledgeTypes.renew)
    }
    const sent = [...renewals].map(async ([id, renewal]) => {
      const partitions = renewal.take()
      await this.#told(partitions, () => {
        return this.#brokerOf(id).session.acknowledge(partitions, { isRenewal: true })
      })
    })
    await Promise.all(sent)
  }

  /** Sends pending acknowledgements, releases all other records, and leaves the group. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.wake()
    if (!this.#isJoined) return
    const closed = Array.from(this.#brokers.values(), async ({ session, acknowledgements }) => {
      const partitions = acknowledgements.take()
      await this.#told(partitions, () => session.close(partitions))
    })
    await Promise.all(closed)
    await this.#member.leave()
  }

  #acceptImplicitly(): void {
    for (const record of this.#unaccepted) this.acknowledge(record)
    this.#unaccepted = []
  }

  #sendAcknowledgements(): void {
    for (const { session, acknowledgements, sending } of this.#brokers.values()) {
      if (acknowledgements.isEmpty) continue
      const partitions = acknowledgements.take()
      const sent = this.#told(partitions, () => session.acknowledge(partitions)).finally(() =>
        sending.delete(sent),
      )
      sending.add(sent)
    }
  }

  /** Sends acknowledgements, and reports those that are refused; never rejects. */
  async #told(
    partitions: readonly AcknowledgedPartition[],
    send: () => Promise<ResponseOf<'shareAcknowledge'> | undefined>,
  ): Promise<void> {
    const errors = new Map<string, unknown>()
    let failure: unknown
    try {
      for (const { topicId, partitions: rows } of (await send())?.responses ?? []) {
        for (const { partitionIndex, errorCode, errorMessage } of rows) {
          if (errorCode === 0) continue
          const about = `partition ${this.#names.get(topicId) ?? topicId}-${partitionIndex}`
          const error = new KafkaError(errorCode, about, errorMessage)
          errors.set(`${topicId}:${partitionIndex}`, error)
        }
      }
    } catch (error) {
      failure = error
    }
    for (const { topicId, partition, batches } of partitions) {
      const error = failure ?? errors.get(`${topicId}:${partition}`)
      if (error === undefined) continue
      const topic = this.#names.get(topicId) ?? topicId
      const records = batches.reduce((sum, one) => sum + one.lastOffset - one.firstOffset + 1, 0)
      this.#options.onRefused({ topic, partition, records, error })
    }
  }

  #takeArrived({ recordsMax = recordsMaxDefault, isExact }: PollOptions): readonly SharedRecord[] {
    // They may have been fetched for an earlier poll() with a higher limit.
    const count = isExact === true ? recordsMax : Number.POSITIVE_INFINITY
    for (const broker of this.#brokers.values()) {
      const { arrived } = broker
      if (arrived.length === 0) continue
      broker.arrived = arrived.slice(count)
      return arrived.slice(0, count)
    }
    return []
  }

  #brokerOf(id: number): Broker {
    const known = this.#brokers.get(id)
    if (known !== undefined) return known
    const { groupId } = this.#options
    const { memberId } = this.#member
    const session = new ShareSession(this.#cluster, { groupId, memberId, brokerId: id })
    const acknowledgements = new ShareAcknowledgements()
    const created = { session, acknowledgements, sending: new Set<Promise<void>>() }
    const broker: Broker = { ...created, isFetching: false, arrived: [] }
    this.#brokers.set(id, broker)
    return broker
  }

  async #join(): Promise<void> {
    await this.#cluster.retrying(() => this.#refresh())
    if (this.#isJoined || this.#isClosed) return
    this.#isJoined = true
    this.#member.start()
  }

  async #refresh(): Promise<void> {
    const topics = await this.#cluster.refresh(this.#options.topics)
    this.#names = new Map(topics.map(({ id, name }) => [id, name]))
  }

  /** Starts a fetch at each leader of assigned partitions that has none in progress. */
  #fetchMore(options: PollOptions): void {
    const byLeader = new Map<number, SharePartition[]>()
    for (const one of this.#assigned) {
      const leader = this.#leaderOf(one)
      const list = leader === undefined ? undefined : byLeader.get(leader)
      if (leader === undefined) void this.#recover(noLeader())
      else if (list === undefined) byLeader.set(leader, [one])
      else list.push(one)
    }
    for (const [leader, partitions] of byLeader) {
      // Errors are handled in #fetch.
      if (!this.#brokerOf(leader).isFetching) void this.#fetch(leader, partitions, options)
    }
  }

  #leaderOf({ topicId, partition }: SharePartition): number | undefined {
    const name = this.#names.get(topicId)
    const topic = name === undefined ? undefined : this.#cluster.knownTopic(name)
    const leader = topic?.id === topicId ? topic.partitions[partition]?.leader : undefined
    return leader === undefined || leader < 0 ? undefined : leader
  }

  async #fetch(
    brokerId: number,
    partitions: readonly SharePartition[],
    { recordsMax = recordsMaxDefault, isExact = false }: PollOptions,
  ): Promise<void> {
    const broker = this.#brokerOf(brokerId)
    broker.isFetching = true
    try {
      const fetched = await broker.session.fetch(partitions, { recordsMax, isExact })
      this.#lockMs = fetched.acquisitionLockTimeoutMs
      let failure: unknown
      for (const { topicId, partitions: rows } of fetched.responses) {
        // Process every partition even if one has failed: its records are already acquired.
        for (const row of rows) {
          const error = this.#take(brokerId, topicId, row)
          failure ??= error
        }
      }
      if (failure !== undefined) throw failure
      if (this.#recovering === undefined) this.#failures = 0
    } catch (error) {
      await this.#recover(error)
    }
    broker.isFetching = false
    this.#wakeUp?.('changed')
  }

  /** Returns the partition's error, if any. */
  #take(brokerId: number, topicId: string, row: FetchedPartition): unknown {
    const {
      partitionIndex: partition,
      errorCode,
      errorMessage,
      records,
      acquiredRecords: ranges,
    } = row
    const topic = this.#names.get(topicId) ?? topicId
    const about = `partition ${topic}-${partition}`
    if (errorCode !== 0) return new KafkaError(errorCode, about, errorMessage)
    if (ranges.length === 0) return undefined
    const broker = this.#brokerOf(brokerId)
    const topicPartition = { topic, topicId, partition, brokerId }
    const acquired = acquiredRecords(topicPartition, records ?? Buffer.alloc(0), ranges)
    for (const offset of acquired.gaps) {
      broker.acknowledgements.add({ topicId, partition }, offset, acknowledgeTypes.gap)
    }
    broker.arrived = [...broker.arrived, ...acquired.records]
    return undefined
  }
  /** Looks up the leaders again, after a pause that grows with each failure; never rejects. */
  #recover(cause: unknown): Promise<void> {
    this.#recovering ??= this.#untilKnown(cause).then(() => {
      this.#recovering = undefined
      this.#wakeUp?.('changed')
    })
    return this.#recovering
  }

  async #untilKnown(cause: unknown): Promise<void> {
    for (let error = cause; error !== undefined && !this.#isClosed;) {
      if (!isRetriable(error)) return this.#fail(error)
      this.#report(error)
      await pauseQuietly(backoffMs(this.#failures++), this.#cluster.signal)
      if (this.#cluster.signal.aborted) return
      error = await this.#refresh().catch((refused: unknown) => refused)
    }
  }

  /** Notifies the user if the failures go on for long. */
  #report(error: unknown): void {
    const nowMs = performance.now()
    if (this.#failures === 0) this.#failingSinceMs = nowMs
    this.#notice.failed(error, this.#failingSinceMs, nowMs)
  }

  /** Makes poll() throw this error. */
  #fail(error: unknown): void {
    this.#failure ??= error
    this.#wakeUp?.('changed')
  }

  async #wait(timeoutMs: number): Promise<'woken' | 'changed'> {
    let timer: NodeJS.Timeout | undefined
    try {
      return await new Promise((resolve) => {
        this.#wakeUp = resolve
        timer = setTimeout(() => resolve('changed'), timeoutMs)
      })
    } finally {
      clearTimeout(timer)
      this.#wakeUp = undefined
    }
  }
}

function noLeader(): KafkaError {
  return new KafkaError(errorCodes.LEADER_NOT_AVAILABLE, 'a partition of the topics')
}
