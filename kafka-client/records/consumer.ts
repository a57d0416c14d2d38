// Reads topics, alone or as a member of a group: determines the start position, handles rebalances,
// commits delivered offsets, and detects when it has reached the end offsets recorded at the start.
// A partition that cannot be read holds up no other; `unread` names it.

import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { isRetriable, isUnknownTopic } from '../errors.ts'
import { GroupMember, isRejoin } from '../groups/group-member.ts'
import { fetchOffsets } from '../groups/groups.ts'
import {
  backoffMaxMs,
  closeTimeoutMs,
  commitIntervalMs,
  rebalanceTimeoutMs,
  sessionTimeoutMs,
} from '../limits.ts'
import { pause } from '../retry.ts'
import { RetryNotice } from '../retry-notice.ts'
import type { Chunk, Position } from './chunk.ts'
import { Fetcher, type Gap, keyOf } from './fetcher.ts'
import type { IsolationLevel, TopicPartition } from './offsets.ts'
import { positionsAt } from './positions-at.ts'
import type { Target } from './target.ts'
import { type UnreadablePartition, unreadableError } from './unread.ts'
import { WaitingPartitions } from './waiting-partitions.ts'

export interface ConsumerOptions {
  readonly topics: readonly string[]
  /** undefined: all partitions. Not for groups. */
  readonly partitions: readonly number[] | undefined
  /** Start position; in a group only for partitions without a committed offset. */
  readonly from: Target
  readonly isolation: IsolationLevel
  readonly group: { readonly id: string; readonly instanceId: string | null } | undefined
  /** Stop at the current end offsets of the partitions, or where `to` says. */
  readonly untilEnd: boolean
  /** With `untilEnd`: the end is at this position, which is fixed at the start. */
  readonly to?: Target | undefined
  readonly onGap: (gap: Gap) => void
  /**
   * A topic was deleted and created again, and is read from its beginning. With `untilEnd`, reading
   * fails instead.
   */
  readonly onNewTopic?: (topic: string) => void
  /** Called with the reason when errors keep interrupting the reading. */
  readonly onRetrying?: (reason: string) => void
}

export class Consumer {
  readonly #cluster: Cluster
  readonly #options: ConsumerOptions
  readonly #fetcher: Fetcher
  readonly #member: GroupMember | undefined
  /** End offset by partition; removed once it is reached. */
  #ends = new Map<string, number>()
  /** Delivered positions that are not committed yet. */
  #uncommitted = new Map<string, Position>()
  #committedMs = performance.now()
  #committing: Promise<void> | undefined
  #starting: Promise<void> | undefined
  #isStarted = false
  /** Of the present assignment. */
  #waiting: WaitingPartitions | undefined
  #failingSinceMs: number | undefined
  readonly #notice: RetryNotice
  readonly #retryTimeoutMs: number

  constructor(cluster: Cluster, options: ConsumerOptions) {
    this.#cluster = cluster
    this.#options = options
    const { onRetrying = () => undefined } = options
    this.#notice = new RetryNotice(onRetrying)
    // Continuous reading retries temporary errors forever, except for an unknown topic; reading up
    // to an end gives up after the request timeout.
    this.#retryTimeoutMs = options.untilEnd ? cluster.requestTimeoutMs : Number.POSITIVE_INFINITY
    this.#fetcher = new Fetcher(cluster, {
      ...options,
      onGap: (gap) => {
        if (options.untilEnd && gap.to < gap.from) this.#fetcher.fail(endIsGone(gap.topic))
        else options.onGap(gap)
      },
      onNewTopic: (topic) => {
        if (options.untilEnd) return this.#fetcher.fail(endIsGone(topic))
        for (const [key, position] of this.#uncommitted) {
          if (position.topic === topic) this.#uncommitted.delete(key)
        }
        options.onNewTopic?.(topic)
      },
      notice: this.#notice,
      unread: () => this.unread,
      retryTimeoutMs: this.#retryTimeoutMs,
    })
    if (options.group === undefined) return
    this.#member = new GroupMember(cluster, {
      groupId: options.group.id,
      instanceId: options.group.instanceId,
      topics: options.topics,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      onRebalance: () => this.#fetcher.wake(),
    })
  }

  /**
   * Whether all partitions have reached their recorded end offsets. Always false without
   * `untilEnd`.
   */
  get isAtEnd(): boolean {
    const isBegun = this.#isStarted && this.#waiting?.all.length === 0
    return this.#options.untilEnd && isBegun && this.#ends.size === 0
  }

  /** Whether the partitions are known; before that, the lack of records means nothing. */
  get isStarted(): boolean {
    return this.#isStarted
  }

  /** The partitions that cannot be read at present. */
  get unread(): UnreadablePartition[] {
    return [...(this.#waiting?.all ?? []), ...this.#fetcher.unread]
  }

  /**
   * Returns the next records; undefined on a timeout, after wake(), during a rebalance, or once
   * `isAtEnd`.
   */
  async next(timeoutMs: number): Promise<Chunk | undefined> {
    const mustStart = this.#member === undefined ? !this.#isStarted : this.#member.mustJoin
    if (mustStart || this.#starting !== undefined) {
      this.#starting ??= this.#restart()
      if ((await withTimeout(this.#starting, timeoutMs, systemTimers)) === timedOut)
        return undefined
      this.#starting = undefined
    }
    if (this.isAtEnd) return undefined
    this.#retryWaiting()
    const chunk = await this.#fetcher.next(Math.min(timeoutMs, this.#waiting?.dueInMs ?? timeoutMs))
    if (performance.now() - this.#committedMs > commitIntervalMs) this.#commitSoon()
    return chunk
  }

  /** Tries again in the background, so that the other partitions are read meanwhile. */
  #retryWaiting(): void {
    const waiting = this.#waiting
    if (waiting === undefined || waiting.dueInMs > 0) return
    const nowMs = performance.now()
    if (nowMs - waiting.sinceMs > this.#retryTimeoutMs && this.#ends.size === 0) {
      throw unreadableError(waiting.all)
    }
    this.#notice.failed(unreadableError(waiting.all), waiting.sinceMs, nowMs)
    void waiting.attempt().then(
      () => this.wake(),
      (error: unknown) => {
        const isFinal = !isRetriable(error) || isUnknownTopic(error)
        if (isFinal && this.#waiting === waiting) this.#fetcher.fail(error)
        else this.wake()
      },
    )
  }

  /** Interrupts a waiting next(). */
  wake(): void {
    this.#fetcher.wake()
  }

  /** Marks all records of a partition before `position.offset` as delivered. */
  delivered(position: Position): void {
    const key = keyOf(position)
    if (this.#fetcher.hasPassed(position)) this.#uncommitted.set(key, position)
    const end = this.#ends.get(key)
    if (end === undefined || position.offset < end) return
    this.#ends.delete(key)
    this.#fetcher.drop(position)
  }

  /** Whether a record is past the recorded end of its partition. */
  isPastEnd({ topic, partition, offset }: Position): boolean {
    if (!this.#options.untilEnd) return false
    const end = this.#ends.get(keyOf({ topic, partition }))
    return end === undefined || offset >= end
  }

  /** Commits delivered offsets and leaves the group, within a time limit. */
  async close(): Promise<void> {
    this.#unassign()
    try {
      await this.#committing
      await this.#commit(closeTimeoutMs, { isLast: true })
    } finally {
      await this.#member?.leave()
    }
  }

  /** Starts a commit in the background, so that reading does not wait for the coordinator. */
  #commitSoon(): void {
    this.#committedMs = performance.now()
    if (this.#committing !== undefined) return
    this.#committing = this.#commit(sessionTimeoutMs)
      .catch((error: unknown) => this.#fetcher.fail(error))
      .finally(() => {
        this.#committing = undefined
      })
  }

  /**
   * Commits the delivered offsets. Ignored if the group has rebalanced meanwhile: the new owners
   * read those records again. A temporary error is left to the next commit, if there is one.
   */
  async #commit(timeoutMs: number, { isLast = false } = {}): Promise<void> {
    if (this.#member === undefined || this.#uncommitted.size === 0) return
    const positions = [...this.#uncommitted]
    try {
      await this.#member.commit(
        positions.map(([, position]) => position),
        timeoutMs,
      )
      for (const [key, position] of positions) {
        if (this.#uncommitted.get(key) === position) this.#uncommitted.delete(key)
      }
    } catch (error) {
      if (!isRejoin(error) && (isLast || !isRetriable(error))) throw error
    }
  }

  /**
   * Joins or starts reading; after the first successful start, temporary errors other than an
   * unknown topic are retried for `#retryTimeoutMs`.
   */
  async #restart(): Promise<void> {
    for (;;) {
      try {
        await this.#start()
        this.#failingSinceMs = undefined
        return
      } catch (error) {
        const nowMs = performance.now()
        this.#failingSinceMs ??= nowMs
        const isOver = nowMs - this.#failingSinceMs > this.#retryTimeoutMs
        if (!this.#isStarted || !isRetriable(error) || isUnknownTopic(error) || isOver) throw error
        this.#notice.failed(error, this.#failingSinceMs, nowMs)
        await pause(backoffMaxMs, this.#cluster.signal)
      }
    }
  }

  async #start(): Promise<void> {
    if (this.#member === undefined) {
      await this.#assign(await this.#requestedPartitions(), [])
    } else {
      // Commit before rejoining; the group's rebalance waits for this member meanwhile.
      await this.#committing
      await this.#commit(sessionTimeoutMs)
      this.#unassign()
      const assigned = await this.#member.join()
      this.#uncommitted.clear()
      for (const { topic } of assigned) await this.#cluster.topic(topic)
      const { groupId } = this.#member
      const committed =
        assigned.length === 0 ? [] : await fetchOffsets(this.#cluster, groupId, assigned)
      await this.#assign(assigned, committed)
    }
    this.#isStarted = true
  }

  async #requestedPartitions(): Promise<TopicPartition[]> {
    const requestedPartitions: TopicPartition[] = []
    for (const name of this.#options.topics) {
      const topic = await this.#cluster.topic(name)
      const all = topic.partitions.map(({ index }) => index)
      const indexes = this.#options.partitions ?? all
      const missing = indexes.find((index) => !all.includes(index))
      if (missing !== undefined) {
        const about = `topic ${name} has no partition ${missing}`
        throw new ClientError(`${about}: its partitions are 0 to ${all.length - 1}`)
      }
      for (const partition of indexes) requestedPartitions.push({ topic: name, partition })
    }
    return requestedPartitions
  }

  #unassign(): void {
    this.#waiting = undefined
    this.#fetcher.assign([])
  }

  async #assign(
    partitions: readonly TopicPartition[],
    committed: readonly Position[],
  ): Promise<void> {
    const offsets = new Map(committed.map((one) => [keyOf(one), one.offset]))
    const { from, to = { kind: 'latest' }, untilEnd, isolation } = this.#options
    const waiting = new WaitingPartitions(this.#cluster, partitions, async (ready) => {
      const fresh = ready.filter((one) => !offsets.has(keyOf(one)))
      const started = await positionsAt(this.#cluster, from, fresh, isolation)
      const ends = untilEnd ? await positionsAt(this.#cluster, to, ready, isolation) : []
      // The group may have given the partitions to another member meanwhile.
      if (this.#waiting !== waiting) return
      for (const one of started) {
        offsets.set(keyOf(one), one.offset)
        // Commit the start position, as Kafka's consumer does. Otherwise the partition's next owner
        // could start at a later log end and skip records.
        if (this.#member !== undefined) this.#uncommitted.set(keyOf(one), one)
      }
      for (const end of ends) {
        if ((offsets.get(keyOf(end)) ?? 0) < end.offset) this.#ends.set(keyOf(end), end.offset)
      }
      const positions = ready
        .filter((one) => !untilEnd || this.#ends.has(keyOf(one)))
        .map(({ topic, partition }) => {
          return { topic, partition, offset: offsets.get(keyOf({ topic, partition })) ?? 0 }
        })
      this.#fetcher.add(positions)
    })
    this.#ends = new Map()
    this.#waiting = waiting
    await waiting.attempt()
  }
}

/** The recorded end can no longer be reached. */
function endIsGone(topic: string): ClientError {
  return new ClientError(
    `topic ${topic} was created again or truncated while it was read: its end is gone`,
  )
}
