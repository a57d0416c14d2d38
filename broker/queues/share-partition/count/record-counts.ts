// How many offsets of a log have no record for consumers of one isolation level: markers, held and
// aborted records, what compaction or retention has removed, and what a group's filter rejects.
// Owns their index (holes.ts). A part of the log is read once, and only if it may have holes. An
// offset that was not read counts as a record, so nothing looks emptier than it is.

import { type PartitionLog, wholeLog } from '../../../log/partition-log.ts'
import { visibleEnd } from '../../../partition/io/read.ts'
import type { Filter } from '../../filter/compile.ts'
import { presentRecords } from '../select/select.ts'
import { CountReads, type CountReadsOptions } from './count-reads.ts'
import { Holes } from './holes.ts'

/** Points that describe the holes of one log, 16 bytes each. Beyond it some are read again. */
const holePointsMax = 4_096
/** A log that is no queue is not read for a count if more than this would have to be read. */
const plainTopicBytesMax = 64 * 1024 * 1024

export class RecordCounts {
  readonly #log: PartitionLog
  readonly #committed: boolean
  readonly #filter: Filter | null
  readonly #reads: CountReads
  readonly #pointsMax: number
  #known = new Holes(0)
  #rewrites: number
  /** Offsets that the index has spared a caller. So many may be read that nobody has asked for. */
  #credit = 0

  constructor(
    log: PartitionLog,
    committed: boolean,
    options: CountReadsOptions & { readonly pointsMax?: number; readonly filter?: Filter },
  ) {
    this.#log = log
    this.#committed = committed
    this.#filter = options.filter ?? null
    this.#reads = new CountReads(log, options)
    this.#pointsMax = options.pointsMax ?? holePointsMax
    this.#rewrites = log.rewrites
  }

  get end(): number {
    return visibleEnd(this.#log, this.#committed)
  }

  /** `to` is exclusive. Exact if both were prepared. */
  holes(from: number, to: number): number {
    const start = Math.max(from, wholeLog(this.#log).logStartOffset)
    const deleted = Math.max(0, Math.min(start, to) - from)
    return deleted + (start < this.#plainFrom ? this.#holes.within(start, to) : 0)
  }

  /** From this offset on. */
  mayHaveHoles(offset: number): boolean {
    return offset < Math.max(this.#plainFrom, this.#log.logStartOffset)
  }

  /** How many holes are known to follow each other from the offset on. */
  holesFrom(offset: number): number {
    return this.#holes.runFrom(offset)
  }

  /** The records from the offset to the end; `to` is the end before anything was awaited. */
  async records(from: number, to = this.end): Promise<number> {
    if (from >= to) return 0
    await this.prepare([from, to])
    return to - from - this.holes(from, to)
  }

  /** Reads what is needed to count between any two of these ascending offsets, if anything is. */
  prepare(offsets: readonly number[]): Promise<void> | undefined {
    // What only the bucket has is not downloaded for a count.
    const [start, end] = [this.#log.logStartOffset, this.end]
    const asked = offsets.map((one) => Math.min(Math.max(one, start), end))
    return this.#isKnown(asked) ? undefined : this.#reads.run(() => this.#read(asked))
  }

  /** From here on the log has no holes. */
  get #plainFrom(): number {
    return this.#filter === null ? this.#log.plainFrom : Infinity
  }

  get #holes(): Holes {
    if (this.#rewrites !== this.#log.rewrites) {
      this.#rewrites = this.#log.rewrites
      this.#known = new Holes(0)
    }
    return this.#known
  }

  #isKnown(offsets: readonly number[]): boolean {
    const [from, to] = [offsets[0], offsets.at(-1)]
    if (from === undefined || to === undefined) return true
    const [holes, plainFrom] = [this.#holes, this.#plainFrom]
    if (holes.end >= plainFrom) holes.extend([{ first: holes.end, last: to - 1 }], to)
    if (from >= holes.start) this.#credit = Math.max(this.#credit, holes.end - from)
    if (from >= Math.min(to, plainFrom)) return true
    return from >= holes.start && offsets.every((one) => holes.exactUpTo(one) === one)
  }

  async #read(offsets: readonly number[]): Promise<void> {
    if (this.#isKnown(offsets)) return
    const [from = 0, to = 0] = [offsets[0], offsets.at(-1)]
    const known = this.#holes
    const unasked = Math.max(0, from - known.end)
    const goesOn = from >= known.start && unasked <= this.#credit
    const holes =
      goesOn && known.exactUpTo(from) >= this.#log.logStartOffset ? known : new Holes(from)
    this.#credit = Math.max(0, this.#credit - unasked)
    if (await this.#isTooMuch(holes.end, to)) return
    if (this.#holes !== known) return this.#read(offsets)
    this.#known = holes
    await this.#extend(holes, to, () => {
      if (holes.size <= this.#pointsMax + offsets.length) return
      holes.thin(this.#pointsMax / 2, this.#log.logStartOffset)
    })
    for (const offset of offsets) await this.#refine(holes, offset)
    this.#credit = Math.max(this.#credit, holes.end - from)
  }

  async #isTooMuch(from: number, to: number): Promise<boolean> {
    const log = this.#log
    const end = Math.min(to, this.#plainFrom)
    if (from >= end || log.config.holdsRecords || log.config.backlog !== null) return false
    return (await log.bytesWithin(from, end, plainTopicBytesMax)) >= plainTopicBytesMax
  }

  async #extend(holes: Holes, to: number, onStep: () => void = () => {}): Promise<void> {
    for (onStep(); holes.end < to; onStep()) {
      const offset = holes.end
      if (offset >= this.#plainFrom) return holes.extend([{ first: offset, last: to - 1 }], to)
      const found = await this.#reads.piece(
        { offset, committed: this.#committed },
        (read, unpack) => presentRecords(offset, read, unpack, this.#filter),
      )
      // Without progress, the log ends in a gap.
      holes.extend(found.batches, found.end > offset ? Math.min(found.end, to) : to)
    }
  }

  async #refine(holes: Holes, offset: number): Promise<void> {
    const from = holes.exactUpTo(offset)
    if (from === offset) return
    const between = new Holes(from)
    await this.#extend(between, offset)
    holes.refine(offset, between.within(from, offset))
  }
}
