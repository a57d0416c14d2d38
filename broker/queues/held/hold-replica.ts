// One replica of a hold log: a partition of a topic with delivery.target or queue.enable. Keeps its
// index of undelivered records (hold-index.ts) up to date in any role, and delivers them while this
// node leads. Owns the IndexFeed and the HoldLeader.

import { delayHeaders } from '@samsa/proto/record/delay'
import { batchRecords } from '@samsa/proto/record/records'
import type { PartitionLog } from '../../log/partition-log.ts'
import { readStored } from '../../partition/io/read.ts'
import type { AdvanceListener, Partition } from '../../partition/replica/partition.ts'
import type { IndexResponse, JobsQuestion, ListQuery } from './hold-indexes.ts'
import { HoldLeader, type HoldLeaderOptions } from './hold-leader.ts'
import type { ListedRecord, QuestionTimes } from './index-entries.ts'
import { type Indexes, IndexFeed } from './index-feed.ts'
import type { IdRules } from './job-ids.ts'
import type { Counted } from './topic-changes.ts'

/**
 * Most records whose name and key are read: each may be in a separate batch, which must be read and
 * decompressed.
 */
const shownMax = 100

const nameHeaders: readonly string[] = [delayHeaders.id, delayHeaders.half]

export interface HoldReplicaOptions
  extends Omit<HoldLeaderOptions, 'leading' | 'feed' | 'onFault' | 'onRefused'> {
  readonly partition: Partition
  readonly indexes: Indexes
  /** Whether the topic delivers to itself (queue.enable); most records are then not delayed. */
  readonly isOwn: boolean
  readonly questions: () => QuestionTimes
  readonly ids?: () => IdRules | undefined
  /** Until its promotion a mirror only keeps the index, as a follower does: its source delivers. */
  readonly isMirror?: () => boolean
  /** Resolves once the previous replica of this partition has closed. */
  readonly closed: Promise<void>
  readonly onFault: (partition: Partition, error: unknown) => void
  readonly onRefused: (partition: Partition, error: string) => void
}

export interface HeldState {
  readonly count: number
  /** The current time on the clock that deliveries use. */
  readonly nowMs: number
  /** Names and keys are included only where consumers cannot read them. */
  readonly records: readonly ShownRecord[]
}

/** A follower updates its index after this delay, so that it reads more at once. */
const followEveryMs = 500
/** Wake-up delay on a topic that delivers to itself; shorter delays can be late by this much. */
const ownWakeMs = 20

export class HoldReplica implements AdvanceListener {
  readonly partition: Partition
  readonly isOwn: boolean
  readonly feed: IndexFeed
  readonly #options: HoldReplicaOptions
  #leader: HoldLeader | null = null
  #following: { cancel(): void } | null = null
  #waking: { cancel(): void } | null = null
  #isClosed = false

  constructor(options: HoldReplicaOptions) {
    const { partition, isOwn } = options
    this.partition = partition
    this.isOwn = isOwn
    this.#options = options
    this.feed = new IndexFeed(options)
    partition.listen(this)
    // The partition may already be a leader or follower.
    this.#followLater()
  }

  onAdvance(): void {
    if (this.isOwn) this.#wakeSoon()
    // Deferred: a new leadership calls this before `partition.leading` is set.
    else queueMicrotask(() => this.wake())
  }

  onUnavailable(): void {
    this.#endLeadership()
    this.#followLater()
  }

  /** Few incoming records are delayed, so several appends share one wake-up. */
  #wakeSoon(): void {
    this.#waking ??= this.#options.timers.schedule(ownWakeMs, () => {
      this.#waking = null
      this.wake()
    })
  }

  /** Records were committed, or the metadata has changed. */
  wake(): void {
    if (this.#isClosed) return
    const leading = this.#delivering
    if (leading === null) {
      this.#endLeadership()
      return this.#followLater()
    }
    if (this.#leader?.leading === leading) return this.#leader.wake()
    this.#endLeadership()
    const { partition } = this
    const { onFault, onRefused } = this.#options
    this.#leader = new HoldLeader({
      ...this.#options,
      leading,
      feed: this.feed,
      onFault: (error) => onFault(partition, error),
      onRefused: (error) => onRefused(partition, error),
    })
  }

  get #delivering(): Partition['leading'] {
    return this.#options.isMirror?.() === true ? null : this.partition.leading
  }

  /** The records that are not known to be delivered, as of the last `feed.catchUp`. */
  get waiting(): number {
    return Math.max((this.feed.status?.pending ?? 0) - (this.#leader?.arrived ?? 0), 0)
  }

  /** How overdue the earliest delayed record is that is not known to be delivered. */
  get lateMs(): number {
    if (this.#options.isMirror?.() === true) return 0
    const firstDueMs = this.feed.status?.firstDueMs ?? Number.POSITIVE_INFINITY
    return Math.max(this.#options.reachedMs() - firstDueMs, 0)
  }

  /** Lists undelivered records, after the index has caught up with the high watermark. */
  async describe(query: ListQuery): Promise<HeldState> {
    const { feed } = this
    await feed.catchUp()
    const listed = await feed.call({ type: 'list', path: feed.path, ...query })
    const { log } = this.partition
    const records =
      log === null
        ? listed.map((one) => ({ ...one, name: null, key: null }))
        : await shownRecords(log, listed, this)
    return { count: feed.status?.pending ?? 0, nowMs: this.#options.reachedMs(), records }
  }

  /** Answers as of the high watermark. */
  async ask<Type extends JobsQuestion['type']>(
    question: JobsQuestion & { readonly type: Type },
  ): Promise<IndexResponse<Type>> {
    const { feed } = this
    await feed.catchUp()
    return feed.call<Type>({ ...question, path: feed.path })
  }

  /** Those of these offsets of the log whose records are undelivered, as of the high watermark. */
  async waitingAmong(offsets: readonly number[]): Promise<readonly number[]> {
    const { feed } = this
    await feed.catchUp()
    return feed.call<'waitingAmong'>({ type: 'waitingAmong', path: feed.path, offsets })
  }

  /** Resolves once the deliveries that have begun are over, or the leadership is. */
  async delivered(): Promise<void> {
    this.wake()
    await this.#leader?.delivered()
  }

  /** Rejects unless this node leads. */
  async countWaiting(which: Counted): Promise<number> {
    const { feed, partition } = this
    // A new leader's high watermark may not have reached the acknowledged records yet.
    if ((await partition.leading?.whenCaughtUp()) !== null) {
      throw new Error(`partition ${partition.index} has another leader`)
    }
    await feed.catchUp()
    return feed.call({ type: 'count', path: feed.path, which })
  }

  #endLeadership(): void {
    if (this.#leader === null) return
    this.#leader.end()
    this.#leader = null
    // This fails only if the index thread has ended, which has freed the batches anyway.
    this.feed.dropBatches().catch(() => undefined)
  }

  #followLater(): void {
    if (this.#isClosed || this.#following !== null) return
    this.#following = this.#options.timers.schedule(followEveryMs, () => void this.#follow())
  }

  async #follow(): Promise<void> {
    this.#following = null
    if (this.#delivering !== null) return this.wake()
    if (this.partition.log?.online !== true) return
    try {
      await this.feed.catchUp()
    } catch (error) {
      if (this.#isClosed) return
      this.#options.onFault(this.partition, error)
      this.#followLater()
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.partition.unlisten(this)
    this.#endLeadership()
    this.#following?.cancel()
    this.#waking?.cancel()
    await this.feed.close().catch(() => undefined)
  }
}

interface ShownRecord extends ListedRecord {
  /** Its x-delay-id or x-half-id. */
  readonly name: Buffer | null
  readonly key: Buffer | null
}

/**
 * Reads the names and keys of waiting records for listings, where consumers cannot: on a topic with
 * queue.enable, and of records that were carried forward.
 */
async function shownRecords(
  log: PartitionLog,
  listed: readonly ListedRecord[],
  { isOwn }: { readonly isOwn: boolean },
): Promise<ShownRecord[]> {
  const shown = new Map<number, Pick<ShownRecord, 'name' | 'key'>>()
  const hidden = listed.slice(0, shownMax).filter((one) => isOwn || one.carriedTo !== undefined)
  const requested = new Set(hidden.map(storedAt))
  let readTo = 0
  for (const offset of [...requested].sort((a, b) => a - b)) {
    if (offset < readTo) continue
    const { records, nextOffset } = await readStored(log, { offset, maxBytes: 1 })
    if (records.length === 0) break
    readTo = nextOffset
    for (const { offset: at, key, headers } of batchRecords(records)) {
      const name = headers.findLast((header) => nameHeaders.includes(header.key))?.value ?? null
      if (requested.has(at)) shown.set(at, { name, key })
    }
  }
  return listed.map((one) => ({
    ...one,
    ...(shown.get(storedAt(one)) ?? { name: null, key: null }),
  }))
}

function storedAt({ offset, carriedTo }: ListedRecord): number {
  return carriedTo ?? offset
}
