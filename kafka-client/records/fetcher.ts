// Fetches partitions from their leaders, with one request in progress for each leader. Responses
// are queued up to a limit, so that the next fetch overlaps with printing and memory stays bounded.
// Owns the position of each partition. A temporary error of a partition does not stop the others; a
// permanent one ends the reading.

import { setTimeout } from '@samsa/base/timers'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { downloadingError, isEmptyBelowEnd, remotePositions } from '../bucket/tiers.ts'
import type { Cluster } from '../cluster.ts'
import type { ResponseOf } from '../connection.ts'
import { isRetriable, isUnknownTopic, KafkaError, TimeoutError, throwIfError } from '../errors.ts'
import {
  deletedTopicTimeoutMs,
  fetchBytesMax,
  fetchesQueuedMax,
  fetchOverdueMs,
  fetchPartitionBytesMax,
  fetchWaitMs,
} from '../limits.ts'
import { backoffMs, pause } from '../retry.ts'
import type { RetryNotice } from '../retry-notice.ts'
import type { Chunk, Position } from './chunk.ts'
import {
  earliestTimestamp,
  groupByTopic,
  type IsolationLevel,
  isolationCode,
  latestTimestamp,
  listOffsets,
  type TopicPartition,
} from './offsets.ts'
import { endOfBatches } from './read-records.ts'
import { type UnreadablePartition, unreadableError } from './unread.ts'

/**
 * Records that no longer exist: deleted since the position was set or, where `to` is lower than
 * `from`, lost in a leader change.
 */
export interface Gap extends TopicPartition {
  readonly from: number
  readonly to: number
}

export interface FetcherOptions {
  readonly isolation: IsolationLevel
  readonly onGap: (gap: Gap) => void
  /** The topic was deleted, and another one of the same name is read now. */
  readonly onNewTopic: (topic: string) => void
  readonly notice: RetryNotice
  /** All that the consumer cannot read, for the error with which reading fails. */
  readonly unread: () => readonly UnreadablePartition[]
  /** How long to retry after temporary errors; then reading fails, once the rest is read. */
  readonly retryTimeoutMs: number
}

/** State of a partition from its first failed fetch to the next successful one. */
interface Failing {
  readonly sinceMs: number
  readonly error: unknown
  /** Not fetched until the metadata has been refreshed. */
  isWaiting: boolean
}

type FetchedPartition = ResponseOf<'fetch'>['responses'][number]['partitions'][number]

export class Fetcher {
  readonly #cluster: Cluster
  readonly #options: FetcherOptions
  #positions = new Map<string, Position>()
  /** When the request in progress was sent, by leader. */
  readonly #busyLeaders = new Map<number, number>()
  #queue: Chunk[] = []
  readonly #failing = new Map<string, Failing>()
  /** For positions with empty answers below the end: whether only the bucket has them. */
  readonly #isRemote = new WeakMap<Position, boolean>()
  /** Topic ids that the positions belong to, by name. */
  readonly #topicIds = new Map<string, string>()
  #isRecovering = false
  #attempts = 0
  #failure: unknown
  #wakeUp: (() => void) | undefined

  constructor(cluster: Cluster, options: FetcherOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  /** Replaces the partitions to read and their positions. */
  assign(positions: readonly Position[]): void {
    this.#queue = []
    this.#failing.clear()
    this.#topicIds.clear()
    this.#positions = new Map(positions.map((position) => [keyOf(position), position]))
    this.wake()
  }

  /** Reads these partitions, too. */
  add(positions: readonly Position[]): void {
    for (const position of positions) this.#positions.set(keyOf(position), position)
    this.wake()
  }

  /** The partitions whose last fetch has failed, or whose leader is silent or downloads. */
  get unread(): UnreadablePartition[] {
    return [...this.#positions].flatMap(([key, position]) => {
      const { topic, partition } = position
      const failing = this.#failing.get(key)
      if (failing !== undefined) return [{ topic, partition, error: failing.error }]
      const leader = this.#cluster.knownTopic(topic)?.partitions[partition]?.leader ?? -1
      if (this.#isRemote.get(position)) {
        return [{ topic, partition, error: downloadingError(leader) }]
      }
      const requestedAtMs = this.#busyLeaders.get(leader) ?? Number.POSITIVE_INFINITY
      if (performance.now() - requestedAtMs < fetchOverdueMs) return []
      return [{ topic, partition, error: new TimeoutError(`broker ${leader} does not answer`) }]
    })
  }

  /** Stops reading a partition. */
  drop(partition: TopicPartition): void {
    this.#positions.delete(keyOf(partition))
    this.#failing.delete(keyOf(partition))
    this.#queue = this.#queue.filter((chunk) => keyOf(chunk) !== keyOf(partition))
  }

  /** Returns the next chunk; undefined after `timeoutMs`, or when wake() is called. */
  async next(timeoutMs: number): Promise<Chunk | undefined> {
    this.#throwIfFailed()
    this.#fetchMore()
    if (this.#queue.length === 0) await this.#wait(timeoutMs)
    this.#throwIfFailed()
    const chunk = this.#queue.shift()
    this.#fetchMore()
    return chunk
  }

  /**
   * Whether fetching has reached this position; false again after the topic was created anew. True
   * for partitions that are not assigned.
   */
  hasPassed(position: Position): boolean {
    return (this.#positions.get(keyOf(position))?.offset ?? Infinity) >= position.offset
  }

  /** Interrupts a waiting next(). */
  wake(): void {
    this.#wakeUp?.()
  }

  /** Makes next() throw this error. */
  fail(error: unknown): void {
    this.#failure ??= error
    this.wake()
  }

  #throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  #wait(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        clearTimeout(timer)
        this.#wakeUp = undefined
        resolve()
      }
      const timer = setTimeout(done, timeoutMs)
      this.#wakeUp = done
    })
  }

  #fetchMore(): void {
    if (this.#failure !== undefined || this.#queue.length >= fetchesQueuedMax) return
    this.#startNewTopics()
    const byLeader = new Map<number, Position[]>()
    for (const position of this.#positions.values()) {
      if (this.#failing.get(keyOf(position))?.isWaiting === true) continue
      const topic = this.#cluster.knownTopic(position.topic)
      const leader = topic?.partitions[position.partition]?.leader ?? -1
      if (leader < 0) {
        const error = new KafkaError(errorCodes.LEADER_NOT_AVAILABLE, about(position))
        this.#failed([position], error)
        continue
      }
      const list = byLeader.get(leader)
      if (list === undefined) byLeader.set(leader, [position])
      else list.push(position)
    }
    for (const [leader, positions] of byLeader) {
      // Errors are handled in #failed.
      if (!this.#busyLeaders.has(leader)) void this.#fetch(leader, positions)
    }
  }

  /** Resets positions to the beginning for topics that were deleted and created again. */
  #startNewTopics(): void {
    for (const name of new Set([...this.#positions.values()].map(({ topic }) => topic))) {
      const id = this.#cluster.knownTopic(name)?.id
      if (id === undefined) continue
      const before = this.#topicIds.get(name) ?? id
      this.#topicIds.set(name, id)
      if (id === before) continue
      for (const [key, position] of this.#positions) {
        if (position.topic === name) this.#positions.set(key, { ...position, offset: 0 })
      }
      this.#options.onNewTopic(name)
    }
  }

  async #fetch(leader: number, positions: readonly Position[]): Promise<void> {
    const requested = new Map(positions.map((position) => [keyOf(position), position]))
    this.#busyLeaders.set(leader, performance.now())
    try {
      const { responses } = await this.#request(leader, positions)
      const empty: Position[] = []
      for (const { topic, topicId, partitions } of responses) {
        const name = topic === '' ? nameOf(this.#cluster, positions, topicId) : topic
        for (const partition of partitions) {
          const position = requested.get(
            keyOf({ topic: name, partition: partition.partitionIndex }),
          )
          if (position === undefined) continue
          const isEmpty = isEmptyBelowEnd(partition, position.offset, this.#options.isolation)
          if (isEmpty && !this.#isRemote.has(position)) empty.push(position)
          // Between the errors of a bucket that is down come empty answers, which are no success.
          if (!isEmpty || !this.#isRemote.get(position)) await this.#fetched(position, partition)
        }
      }
      // If any has moved, it may just have used up the response.
      if (empty.length > 0 && positions.every((position) => this.#isCurrent(position))) {
        const remote = new Set(await remotePositions(this.#cluster, leader, empty))
        for (const position of empty) this.#isRemote.set(position, remote.has(position))
      }
    } catch (error) {
      this.#failed(positions, error)
    } finally {
      this.#busyLeaders.delete(leader)
      if (this.#queue.length > 0) this.wake()
      else this.#fetchMore()
    }
  }

  async #request(leader: number, positions: readonly Position[]): Promise<ResponseOf<'fetch'>> {
    const body = {
      maxWaitMs: fetchWaitMs,
      minBytes: 1,
      maxBytes: fetchBytesMax,
      isolationLevel: isolationCode(this.#options.isolation),
      topics: groupByTopic(positions).map(([topic, list]) => {
        const known = this.#cluster.knownTopic(topic)
        return {
          topic,
          ...(known === undefined ? {} : { topicId: known.id }),
          partitions: list.map(({ partition, offset }) => ({
            partition,
            currentLeaderEpoch: known?.partitions[partition]?.leaderEpoch ?? -1,
            fetchOffset: offset,
            partitionMaxBytes: fetchPartitionBytesMax,
          })),
        }
      }),
    }
    const { response } = await this.#cluster.toBroker(leader, 'fetch', body)
    throwIfError(response.errorCode, `fetch from broker ${leader}`)
    return response
  }

  async #fetched(position: Position, fetched: FetchedPartition): Promise<void> {
    const key = keyOf(position)
    if (!this.#isCurrent(position)) return
    try {
      if (fetched.errorCode === errorCodes.OFFSET_OUT_OF_RANGE) {
        await this.#outOfRange(position)
      } else {
        throwIfError(fetched.errorCode, about(position))
        this.#take(position, fetched)
      }
      this.#failing.delete(key)
      if (this.#failing.size === 0) this.#attempts = 0
    } catch (error) {
      this.#failed([position], error)
    }
  }

  /** Whether the position is still current; a response may arrive after a new assignment. */
  #isCurrent(position: Position): boolean {
    return this.#positions.get(keyOf(position)) === position
  }

  #take(position: Position, { records, abortedTransactions }: FetchedPartition): void {
    if (records === null || records.length === 0) return
    const nextOffset = endOfBatches(records)
    // The response had no complete batch, as other partitions used up its size. Those move to the
    // end of the order (see #move), so this partition comes earlier in the next fetch.
    if (nextOffset === undefined) return
    this.#move(position, nextOffset)
    const aborted = abortedTransactions ?? []
    this.#queue.push({ ...position, records, nextOffset, abortedTransactions: aborted })
  }

  /**
   * Sets the position, and moves the partition to the end of the fetch order, so that partitions
   * take turns at being first.
   */
  #move(position: Position, offset: number): void {
    const key = keyOf(position)
    this.#positions.delete(key)
    this.#positions.set(key, { ...position, offset })
  }

  /**
   * Continues at the log's start if older records were deleted, or at its end if it was truncated.
   */
  async #outOfRange(position: Position): Promise<void> {
    const { topic, partition, offset } = position
    const find = async (timestamp: number) => {
      const query = { topic, partition, timestamp }
      const [found] = await listOffsets(this.#cluster, [query], this.#options.isolation)
      return found?.offset ?? offset
    }
    const start = await find(earliestTimestamp)
    const to = start > offset ? start : Math.min(offset, await find(latestTimestamp))
    if (!this.#isCurrent(position)) return
    this.#move(position, to)
    if (to === offset) return
    // Queue an empty chunk, so that a consumer whose end offset lies in the gap sees it reached.
    const nothing = { records: Buffer.alloc(0), abortedTransactions: [] }
    this.#queue.push({ ...position, ...nothing, nextOffset: to })
    this.#options.onGap({ topic, partition, from: offset, to })
  }

  /**
   * Pauses these partitions until the metadata is refreshed; a permanent error ends the reading.
   */
  #failed(requested: readonly Position[], error: unknown): void {
    const positions = requested.filter((position) => this.#isCurrent(position))
    if (positions.length === 0) return
    if (!isRetriable(error)) return this.fail(error)
    const nowMs = performance.now()
    for (const key of positions.map(keyOf)) {
      const sinceMs = this.#failing.get(key)?.sinceMs ?? nowMs
      this.#failing.set(key, { sinceMs, error, isWaiting: true })
    }
    if (this.#isRecovering) return
    this.#isRecovering = true
    void this.#recovered(error).then(
      () => {
        this.#isRecovering = false
        for (const one of this.#failing.values()) one.isWaiting = false
        this.#fetchMore()
      },
      (refused: unknown) => this.fail(refused),
    )
  }

  /** Refreshes the metadata after a pause that grows with each consecutive failure. */
  async #recovered(cause: unknown): Promise<void> {
    let error = cause
    for (;;) {
      this.#throwIfTooLong(error)
      await pause(backoffMs(this.#attempts++), this.#cluster.signal)
      const topics = new Set([...this.#positions.values()].map(({ topic }) => topic))
      try {
        await this.#cluster.refresh([...topics])
        return
      } catch (refused) {
        if (!isRetriable(refused)) throw refused
        error = refused
      }
    }
  }

  #throwIfTooLong(error: unknown): void {
    const nowMs = performance.now()
    const { notice, retryTimeoutMs } = this.#options
    const sinceMs = Math.min(nowMs, ...[...this.#failing.values()].map((one) => one.sinceMs))
    const lastedMs = nowMs - sinceMs
    if (isUnknownTopic(error) && lastedMs > Math.min(retryTimeoutMs, deletedTopicTimeoutMs))
      throw error
    const isRestRead = this.#failing.size === this.#positions.size && this.#queue.length === 0
    if (lastedMs > retryTimeoutMs && isRestRead) throw unreadableError(this.#options.unread())
    notice.failed(error, sinceMs, nowMs)
  }
}

function nameOf(cluster: Cluster, positions: readonly Position[], topicId: string): string {
  const names = new Set(positions.map(({ topic }) => topic))
  for (const name of names) if (cluster.knownTopic(name)?.id === topicId) return name
  throw new KafkaError(errorCodes.UNKNOWN_TOPIC_ID, `topic id ${topicId}`)
}

function about({ topic, partition }: TopicPartition): string {
  return `partition ${topic}-${partition}`
}

export function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
