// Keeps the ready records of one share partition within a limit: refuses batches, or gives up the
// oldest records. Owns their sizes, if the limit is on bytes.

import { baseOffset, recordCount } from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import type { LengthLimit } from '../../config/backlogs.ts'
import { type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import { QueueFullError } from '../../partition/io/full-error.ts'
import { readStored } from '../../partition/io/read.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { nextIteration } from '../../runtime/time-slices.ts'
import type { Deliveries } from '../share-partition/deliveries.ts'
import type { SharePartition } from '../share-partition/share-partition.ts'
import { sizesIn, ValueSizes } from './value-sizes.ts'

/** Sizes that are kept before the first ready record, for records that are released. */
const earlierSizes = 4_000
const scanBytes = 512 * 1024

export interface LengthGuardOptions {
  readonly limit: LengthLimit
  readonly share: SharePartition
  readonly log: PartitionLog
  /** A dispatcher says when to trim: consumers that wait come first. */
  readonly isPushed: boolean
  readonly onClose: () => void
  readonly onError: (error: unknown) => void
}

export class LengthGuard {
  readonly options: LengthGuardOptions
  /** Of the records before `#countedFrom`, which are read from the log, and of those after it. */
  readonly #scanned = new ValueSizes()
  readonly #counted = new ValueSizes()
  readonly #countedFrom: number
  readonly #countsBytes: boolean
  #scan: Promise<void> | null = null
  #isScanned = false
  #isClosed = false

  constructor(options: LengthGuardOptions) {
    const { share, log, limit } = options
    this.options = options
    this.#countedFrom = log.logEndOffset
    this.#countsBytes = Number.isFinite(limit.bytesMax)
    share.listeners.add(this.#onChange)
    share.trimLength = this.#trim
    queueMicrotask(this.#onChange)
  }

  readonly #onChange = (): void => {
    const { share, isPushed } = this.options
    if (share.hasEnded) this.close()
    // Never rejects.
    else if (!isPushed || this.#scan === null) void this.#trim()
  }

  /** Throws a BrokerError unless all records of the batch fit. */
  check(batch: Buffer, offset: number): void {
    const { share, limit } = this.options
    const { deliveries } = share
    if (limit.overflow !== 'reject') return
    if (deliveries === null || (this.#countsBytes && !this.#isScanned)) throw lengthUnknown()
    const count = recordCount(batch, 0)
    // What consumers have room for will not wait, and only seems ready while it is written.
    const credit = limit.lengthMax > 0 ? share.credit() : 0
    const ready = this.#ready(offset)
    const room = limit.lengthMax + credit - ready
    const sizes = this.#countsBytes ? sizesIn(batch) : []
    let [fitting, bytesLeft] = [0, limit.bytesMax - this.#readyBytes(deliveries, offset, credit)]
    for (; fitting < Math.min(count, room) && (sizes[fitting] ?? 0) <= bytesLeft; fitting++) {
      if (ready + fitting >= credit) bytesLeft -= sizes[fitting] ?? 0
    }
    if (fitting === count) return
    // Consumers may yet claim some of the records that seem ready.
    if (share.isPaused) throw lengthUnknown()
    const nextFitting = room > 0 ? sizes.findIndex((size) => size <= bytesLeft) : -1
    throw new QueueFullError(
      `the queue of group ${share.key.groupId} has room for ${fitting} of ${count} records: ` +
        'send them later, or raise its limit on length',
      fitting || (nextFitting < 0 ? count : nextFitting),
    )
  }

  /** Call for each batch that is appended. */
  count(batch: Buffer, offset: number): void {
    if (this.#countsBytes) this.#counted.add(offset, sizesIn(batch), this.#keepFrom)
  }

  readonly #trim = async (): Promise<void> => {
    const { share, log, limit } = this.options
    const { deliveries } = share
    if (deliveries === null) return
    this.#scan ??= this.#scanLog()
    if (!this.#isScanned) await this.#scan
    const end = log.lastStableOffset
    const counting = Number.isFinite(limit.lengthMax) ? share.prepareBacklog(end) : undefined
    if (counting !== undefined) await counting
    if (this.#isClosed || limit.overflow !== 'drop-head') return
    let [count, overBytes] = [0, this.#readyBytes(deliveries, end) - limit.bytesMax]
    for (const [from, to] of overBytes > 0 ? this.#readyRanges(deliveries, end) : []) {
      for (let offset = from; offset < to && overBytes > 0; offset++, count++) {
        overBytes -= this.#bytesWithin(offset, offset + 1)
      }
    }
    const over = this.#ready(end) - limit.lengthMax
    // This drops offsets. If more of them have no record, the change causes another trim.
    const [[head] = [end]] = this.#readyRanges(deliveries, end)
    if (over > 0) count = Math.max(count, over + (share.records?.holesFrom(head) ?? 0))
    if (count > 0) share.dropHead(count)
  }

  /** Without the records that a dispatcher has put aside: those cannot be dropped. */
  #ready(end: number): number {
    const { share } = this.options
    return (share.backlog(end)?.ready ?? 0) - share.deferred()
  }

  /** After a failure the guard closes, and the next one tries again. */
  async #scanLog(): Promise<void> {
    const { log } = this.options
    const upTo = this.#countsBytes ? this.#countedFrom : 0
    try {
      for (let offset = this.#keepFrom(); offset < upTo && !this.#isClosed;) {
        const { records, nextOffset } = await readStored(log, { offset, maxBytes: scanBytes }, upTo)
        if (records.length === 0) break
        for (const at of batchPositions(records)) {
          this.#scanned.add(baseOffset(records, at), sizesIn(records, at), this.#keepFrom)
        }
        offset = Math.max(nextOffset, this.#keepFrom())
        await nextIteration()
      }
      this.#isScanned = true
    } catch (error) {
      if (!this.#isClosed) this.options.onError(error)
      this.close()
    }
  }

  readonly #keepFrom = (): number => {
    const { share, log } = this.options
    const { deliveries } = share
    if (deliveries === null) return 0
    const [run] = deliveries.readyRuns()
    const from = (run?.first ?? deliveries.endOffset) - earlierSizes
    return Math.max(from, deliveries.startOffset, wholeLog(log).logStartOffset)
  };

  /** Oldest first; their ends are exclusive. */
  *#readyRanges(deliveries: Deliveries, end: number): Generator<[from: number, to: number], void> {
    for (const run of deliveries.readyRuns()) yield [run.first, run.last + 1]
    if (deliveries.endOffset < end) yield [deliveries.endOffset, end]
  }

  /** Without the oldest `skipped` records. */
  #readyBytes(deliveries: Deliveries, end: number, skipped = 0): number {
    if (!this.#countsBytes) return 0
    let [bytes, skip] = [0, skipped]
    for (const [from, to] of this.#readyRanges(deliveries, end)) {
      if (from + skip < to) bytes += this.#bytesWithin(from + skip, to)
      skip = Math.max(0, skip - (to - from))
    }
    return bytes
  }

  #bytesWithin(from: number, to: number): number {
    return this.#scanned.within(from, to) + this.#counted.within(from, to)
  }

  close(): void {
    if (this.#isClosed) return
    const { share, onClose } = this.options
    this.#isClosed = true
    share.listeners.delete(this.#onChange)
    share.trimLength = null
    onClose()
  }
}

/** All clients retry this error, and in order. */
export function lengthUnknown(): BrokerError {
  return new BrokerError('NOT_ENOUGH_REPLICAS', 'the length of the queue is not known yet')
}
