// The offsets of a group's unfinished urgent records (those with a priority above 0), by priority,
// as far as the log was scanned. Pure. At `urgentRecordsMax` the scan pauses until some of them are
// finished.

import { urgentRecordsMax } from '../limits.ts'

/** A stored x-priority; 0 if it is missing or not in plain form (queue-headers.ts). */
export function priorityOf(text: string | null): number {
  return text?.length === 1 && text >= '0' && text <= '9' ? Number(text) : 0
}

/** A record's status in its group: deliverable now, not deliverable now, or finished. */
export type Standing = 'free' | 'held' | 'done'

export class UrgentRecords {
  /** Ascending offsets of each priority; those of 0 are not kept. */
  readonly #offsets: readonly number[][] = Array.from({ length: 10 }, () => [])
  /** A record with a priority header was scanned. */
  isUsed = false
  #count = 0
  #end = 0

  /** The first offset that is not scanned yet. */
  get end(): number {
    return this.#end
  }

  get hasRoom(): boolean {
    return this.#count < urgentRecordsMax
  }

  /** Offsets must be added in ascending order. */
  add(offset: number, priority: number): void {
    if (priority === 0) return
    this.#offsets[priority]?.push(offset)
    this.#count++
    // A scan that fails halfway resumes here, and adds no offset twice.
    this.lookedUpTo(offset + 1)
  }

  lookedUpTo(end: number): void {
    this.#end = Math.max(this.#end, end)
  }

  /** Up to `countMax` deliverable offsets, ascending, of the highest priority that has any. */
  next(countMax: number, standingOf: (offset: number) => Standing): readonly number[] {
    for (let priority = 9; priority > 0; priority--) {
      const free = this.#freeOf(this.#offsets[priority] ?? [], countMax, standingOf)
      if (free.length > 0) return free
    }
    return []
  }

  /** Also removes the finished offsets that it passes. Held ones stay: they may become free. */
  #freeOf(
    offsets: number[],
    countMax: number,
    standingOf: (offset: number) => Standing,
  ): readonly number[] {
    const free: number[] = []
    const kept: number[] = []
    let seen = 0
    for (const offset of offsets) {
      if (free.length >= countMax) break
      seen++
      const standing = standingOf(offset)
      if (standing === 'free') free.push(offset)
      if (standing !== 'done') kept.push(offset)
    }
    if (kept.length < seen) {
      offsets.splice(0, seen, ...kept)
      this.#count -= seen - kept.length
    }
    return free
  }
}
