// The offsets of a group's unfinished urgent records (those with a priority above 0), by priority,
// as far as the log was scanned. Pure. At `urgentRecordsMax` the scan pauses until some of them are
// finished.

import { urgentRecordsMax } from '../limits.ts'

/** A stored x-priority; 0 if it is missing or not in plain form (queue-headers.ts). */
export function priorityOf(text: string | null): number {
  return text?.length === 1 && text >= '0' && text <= '9' ? Number(text) : 0
}

/** A record's status in its group: deliverable now, not deliverable now, or finished. */
export type RecordStatus = 'free' | 'held' | 'done'

/** What a scan fills. */
export interface Urgent {
  isUsed: boolean
  /** Set if priorities are strict, and may be above 9. */
  readonly priorityMax?: number
  readonly end: number
  readonly hasRoom: boolean
  add(offset: number, priority: number): void
  markScannedTo(end: number): void
}

export class UrgentRecords implements Urgent {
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
    this.markScannedTo(offset + 1)
  }

  markScannedTo(end: number): void {
    this.#end = Math.max(this.#end, end)
  }

  /** Up to `countMax` deliverable offsets, ascending, of the highest priority that has any. */
  next(countMax: number, recordStatusOf: (offset: number) => RecordStatus): readonly number[] {
    for (let priority = 9; priority > 0; priority--) {
      const offsets = this.#offsets[priority] ?? []
      const { length } = offsets
      const free = freeAmong(offsets, countMax, recordStatusOf)
      this.#count -= length - offsets.length
      if (free.length > 0) return free
    }
    return []
  }
}

/** Also removes the finished offsets that it passes. Held ones stay: they may become free. */
export function freeAmong(
  offsets: number[],
  countMax: number,
  recordStatusOf: (offset: number) => RecordStatus,
): readonly number[] {
  const free: number[] = []
  let [seen, kept] = [0, 0]
  for (const offset of offsets) {
    if (free.length >= countMax) break
    seen++
    const status = recordStatusOf(offset)
    if (status === 'free') free.push(offset)
    if (status !== 'done') offsets[kept++] = offset
  }
  offsets.splice(kept, seen - kept)
  return free
}
