// Which records that a group has yet to finish are urgent: their offsets by priority, as far as the
// log was looked through. Pure. Keeps so many at most; it looks no further until some are done.

import { urgentRecordsMax } from '../limits.ts'

/** 0 to 9; a record without it, or with anything else, has priority 0. */
export const priorityHeader = 'x-priority'

export function priorityOf(text: string | null): number {
  return text?.length === 1 && text >= '0' && text <= '9' ? Number(text) : 0
}

/** Of a record for its group: may be delivered now, not now, or is finished. */
export type Standing = 'free' | 'held' | 'done'

export class UrgentRecords {
  /** Ascending offsets of each priority; those of 0 are not kept. */
  readonly #offsets: readonly number[][] = Array.from({ length: 10 }, () => [])
  #count = 0
  #end = 0

  /** Exclusive: from there on nothing is known. */
  get end(): number {
    return this.#end
  }

  get hasRoom(): boolean {
    return this.#count < urgentRecordsMax
  }

  /** Offsets come in their order. */
  add(offset: number, priority: number): void {
    if (priority === 0) return
    this.#offsets[priority]?.push(offset)
    this.#count++
    // A look that fails halfway goes on from here, and adds no offset twice.
    this.lookedUpTo(offset + 1)
  }

  lookedUpTo(end: number): void {
    this.#end = Math.max(this.#end, end)
  }

  /** Of the highest priority that has any, up to so many that may be delivered now, ascending. */
  next(countMax: number, standingOf: (offset: number) => Standing): readonly number[] {
    for (let priority = 9; priority > 0; priority--) {
      const free = this.#freeOf(this.#offsets[priority] ?? [], countMax, standingOf)
      if (free.length > 0) return free
    }
    return []
  }

  /** Forgets those that are done on the way. One that is held may be free again later. */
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
