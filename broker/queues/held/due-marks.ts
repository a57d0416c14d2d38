// Where the search for due delayed records (due-search.ts) starts, so that the backlog of a stalled
// target partition is scanned once and not in every search. A target partition is busy while it
// cannot take another batch. Pure, and only in memory.

/** A position in the order of delivery. */
export interface Mark {
  readonly dueMs: number
  readonly offset: number
}

/** For a range of due times, the marks before which the partitions have no waiting record. */
export class DueMarks {
  /** Applies to records without a key, and to all partitions that are not in `#behind`. */
  #common: Mark
  /** Marks of the partitions that were busy while the common mark advanced. */
  readonly #behind = new Map<number, Mark>()
  /** The first record added before the common mark since the last search. */
  #added: Mark | null = null

  constructor(start: Mark) {
    this.#common = start
  }

  add(record: Mark): void {
    if (isBefore(record, this.#added ?? this.#common)) this.#added = record
  }

  /** Returns where a search for the partitions that are not busy begins. */
  begin(busy: ReadonlySet<number>): Mark {
    const added = this.#added ?? this.#common
    this.#added = null
    this.#common = added
    for (const partition of busy) {
      if (!this.#behind.has(partition)) this.#behind.set(partition, added)
    }
    let start = added
    for (const [partition, mark] of this.#behind) {
      if (isBefore(added, mark)) this.#behind.set(partition, added)
      else if (!busy.has(partition) && isBefore(mark, start)) start = mark
    }
    return start
  }

  /** Advances the marks after a search that found no record before `first`. */
  reach(first: Mark, busy: ReadonlySet<number>): void {
    const hasCaughtUp = !isBefore(first, this.#common)
    if (hasCaughtUp) this.#common = first
    for (const [partition, mark] of this.#behind) {
      if (busy.has(partition)) continue
      if (hasCaughtUp) this.#behind.delete(partition)
      else if (isBefore(mark, first)) this.#behind.set(partition, first)
    }
  }
}

function isBefore(a: Mark, b: Mark): boolean {
  return a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.offset < b.offset)
}
