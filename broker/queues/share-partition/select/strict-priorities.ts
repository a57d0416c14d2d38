// The offsets of a queue's unfinished urgent records, where none may be overtaken by a lower
// priority. Pure. Each priority has its own share of memory and its own position in the log, so
// that a long backlog of one hides no higher one.

import { urgentRecordsMax } from '../limits.ts'
import { freeAmong, type RecordStatus, type Urgent } from './urgent-records.ts'

interface Level {
  readonly offsets: number[]
  /** The first offset that is not scanned for this priority. */
  end: number
  room: number
}

export class StrictPriorities implements Urgent {
  isUsed = false
  readonly hasRoom = true
  readonly priorityMax: number
  /** The highest first, and without 0. */
  readonly #levels: readonly Level[]
  readonly #room: number

  constructor(priorityMax: number, room = Math.ceil((10 * urgentRecordsMax) / (priorityMax + 9))) {
    this.priorityMax = priorityMax
    this.#room = room
    this.#levels = Array.from({ length: priorityMax }, () => ({ offsets: [], end: 0, room }))
  }

  get end(): number {
    return this.#levels.reduce(
      (end, one) => (one.room > 0 ? Math.min(end, one.end) : end),
      Infinity,
    )
  }

  add(offset: number, priority: number): void {
    const level = this.#levels[Math.max(0, this.priorityMax - priority)]
    if (level === undefined || level.room === 0 || offset < level.end) return
    level.offsets.push(offset)
    level.end = offset + 1
    level.room--
  }

  markScannedTo(end: number): void {
    for (const level of this.#levels) if (level.room > 0) level.end = Math.max(level.end, end)
  }

  /** Null if the log must be scanned again first, from `end`. No scan may be in progress. */
  next(
    countMax: number,
    recordStatusOf: (offset: number) => RecordStatus,
  ): readonly number[] | null {
    for (const level of this.#levels) {
      const free = freeAmong(level.offsets, countMax, recordStatusOf)
      if (free.length > 0) return free
      if (level.room > 0) continue
      // Records that were never delivered are held only by a full window: more would not help.
      if (recordStatusOf(Number.MAX_SAFE_INTEGER) === 'held') break
      level.room = this.#room
      return null
    }
    return []
  }
}
