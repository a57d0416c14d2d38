// Carries waiting records forward while this node leads their log: copies those that keep retention
// from deleting old segments to the log's end (carried.ts), so that they cost only their own bytes.
// A copy is appended only when the index has read every batch before it. So no copy is ever out of
// date, and an index that is built after the original is gone can trust it.

import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { batchAttribute, recordCount, setHoldBits, updateCrc } from '@samsa/proto/record/batch'
import type { Overdue } from '../../log/partition-log.ts'
import { appendTo } from '../../partition/io/append.ts'
import type { ClientAppends } from '../../partition/io/client-appends.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { IndexFeed } from './index-feed.ts'
import { readPart } from './read-part.ts'
import type { StoredRecord } from './stored-offsets.ts'

export interface CarrierOptions {
  readonly leading: Leading
  readonly feed: IndexFeed
  readonly appends: Pick<ClientAppends, 'pause'>
  readonly timers: Timers
  readonly onFault: (error: unknown) => void
}

/** One batch of copies: a few milliseconds of work for the index, and half the smallest segment. */
const step = { recordsMax: 2_000, bytesMax: 512 * 1024 }
/** Copies must free twice their size: a log full of waiting records would be copied in vain. */
const copiedFractionMax = 0.5
/** Longest pause of the log's writers; it usually ends after one round of replication. */
const pauseMsMax = 1_000
/** Steps in a row that other batches may spoil; then the next check of retention tries again. */
const missesMax = 3
/** Batches under construction are kept by their place, so this one must have its own. */
const target = { topicId: '', partition: -2, isQuestion: false, producerId: -1, afterOffset: -1 }
/** The writes that are under way when a pause begins end within a few commits. */
const commitWaitsMax = 8
const noTimeoutMs = 2 ** 31

export class Carrier {
  /** While it is pending, the journal must not be written. */
  pause: Promise<unknown> | null = null
  /** Records before this offset may have been carried, even if the index does not know yet. */
  carriedBefore = 0
  readonly #options: CarrierOptions
  readonly #signal: AbortSignal
  #isBusy = false
  /** When too much waited to be carried. Finding that out reads many rows. */
  #declined = { offset: -1, pending: 0 }

  /** Works until `signal` aborts. */
  constructor(options: CarrierOptions, signal: AbortSignal) {
    this.#options = options
    this.#signal = signal
    const { log } = options.leading
    log.onOverdue = this.#onOverdue
    signal.addEventListener('abort', () => {
      if (log.onOverdue === this.#onOverdue) log.onOverdue = null
    })
  }

  readonly #onOverdue = (overdue: Overdue): void => {
    if (this.#isBusy) return
    this.#isBusy = true
    // Not awaited: retention deletes the segments at one of its next checks.
    void this.#carry(overdue)
      .catch((error: unknown) => {
        if (!this.#signal.aborted) this.#options.onFault(error)
      })
      .finally(() => {
        this.#isBusy = false
      })
  }

  async #carry({ offset, bytes }: Overdue): Promise<void> {
    const { feed } = this.#options
    await feed.catchUp()
    const pending = feed.status?.pending ?? 0
    if (offset === this.#declined.offset && pending > this.#declined.pending * 0.9) return
    const copiedBytes = await feed.call({ type: 'weigh', path: feed.path, beforeOffset: offset })
    if (copiedBytes > bytes * copiedFractionMax) {
      this.#declined = { offset, pending }
      return
    }
    this.carriedBefore = Math.max(this.carriedBefore, offset)
    let before: readonly StoredRecord[] = []
    for (let misses = 0; misses < missesMax;) {
      const records = await this.#toCarry(offset)
      if (records.length === 0) return
      if (areSame(records, before)) throw new Error('the index did not take the copies')
      const isCarried = await this.#step(records, offset)
      if (isCarried) before = records
      misses = isCarried ? 0 : misses + 1
    }
  }

  async #toCarry(beforeOffset: number): Promise<readonly StoredRecord[]> {
    const { feed } = this.#options
    await feed.catchUp()
    this.#signal.throwIfAborted()
    return feed.call({ type: 'toCarry', path: feed.path, beforeOffset, ...step })
  }

  /** Returns whether the copies of these records are committed. */
  async #step(records: readonly StoredRecord[], beforeOffset: number): Promise<boolean> {
    const { leading, feed, appends } = this.#options
    const { log, index } = leading
    const part = { ...target, offsets: records.map(({ offset }) => offset) }
    const source = { log, index, feed, nowMs: 0, signal: this.#signal, toCarry: records }
    const batch = await readPart(part, source)
    if (batch === null || recordCount(batch, 0) !== records.length) return false
    setHoldBits(batch, 0, batchAttribute.holding | batchAttribute.carried)
    updateCrc(batch, 0)
    const appending = appends.pause(leading, () => this.#append(batch, records, beforeOffset))
    this.pause = appending.catch(() => undefined)
    const lastOffset = await appending.finally(() => {
      this.pause = null
    })
    if (lastOffset === null) return false
    await leading.committed({ lastOffset }, noTimeoutMs)
    return log.highWatermark > lastOffset
  }

  /** Returns the batch's last offset; null if it was not appended. */
  async #append(
    batch: Buffer,
    records: readonly StoredRecord[],
    beforeOffset: number,
  ): Promise<number | null> {
    const { leading, timers } = this.#options
    const seen = await withTimeout(this.#atEnd(beforeOffset), pauseMsMax, timers)
    if (seen === timedOut) return null
    // Transaction markers do not pause.
    const { pendingBytes, logEndOffset } = leading.log
    if (this.#signal.aborted || pendingBytes > 0 || seen?.endOffset !== logEndOffset) return null
    if (!areSame(seen.records, records)) return null
    try {
      return appendTo(leading, { batch, origin: 'coordinator', acks: 'all' }).lastOffset
    } catch (error) {
      // A full disk, or too few replicas.
      if (error instanceof BrokerError) return null
      throw error
    }
  }

  /** What there is to carry once the index has read all that was appended so far. */
  async #atEnd(beforeOffset: number) {
    const { leading } = this.#options
    const { log } = leading
    for (let waits = 0; log.pendingBytes > 0 || log.highWatermark < log.logEndOffset; waits++) {
      if (waits === commitWaitsMax) return null
      const lastOffset = log.pendingBytes > 0 ? log.logEndOffset : log.logEndOffset - 1
      if ((await leading.committed({ lastOffset }, pauseMsMax)) !== null) return null
    }
    return { endOffset: log.logEndOffset, records: await this.#toCarry(beforeOffset) }
  }
}

function areSame(a: readonly StoredRecord[], b: readonly StoredRecord[]): boolean {
  return JSON.stringify(a) === JSON.stringify(b)
}
