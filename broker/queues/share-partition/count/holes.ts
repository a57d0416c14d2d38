// The holes in a stretch of a log: offsets without a record for consumers. Pure. Kept as running
// totals at the points where records and holes alternate, so any range is counted by two searches.
// Thinning bounds the memory; the totals between the points that are left are then estimates.

import { firstWhere } from '@samsa/base/search'
import type { OffsetRange } from '../types.ts'

export class Holes {
  /** Ascending, each with the number of holes before it. */
  #offsets: number[]
  #totals = [0]

  constructor(start: number) {
    this.#offsets = [start]
  }

  get start(): number {
    return this.#offsets[0] as number
  }

  /** Exclusive. */
  get end(): number {
    return this.#offsets.at(-1) as number
  }

  get size(): number {
    return this.#offsets.length
  }

  /** `records` are all that lie between the present end and the new one, in order. */
  extend(records: readonly OffsetRange[], end: number): void {
    for (const { first, last } of records) {
      this.#extendTo(Math.min(first, end), 1)
      this.#extendTo(Math.min(last + 1, end), 0)
    }
    this.#extendTo(end, 1)
  }

  #extendTo(end: number, slope: 0 | 1): void {
    if (end <= this.end) return
    const total = (this.#totals.at(-1) as number) + slope * (end - this.end)
    const at = this.#slopeAfter(this.size - 2) === slope ? this.size - 1 : this.size
    this.#offsets[at] = end
    this.#totals[at] = total
  }

  /** `to` is exclusive. Outside of the stretch no holes are known. */
  within(from: number, to: number): number {
    return from < to ? this.#totalAt(to) - this.#totalAt(from) : 0
  }

  /** How many holes are known to follow each other from the offset on. */
  runFrom(offset: number): number {
    const index = this.#indexAt(offset)
    return this.#slopeAfter(index) === 1 ? (this.#offsets[index + 1] as number) - offset : 0
  }

  /** The last offset up to this one at which the total is exact. */
  exactUpTo(offset: number): number {
    const index = this.#indexAt(offset)
    return Number.isInteger(this.#slopeAfter(index)) ? offset : (this.#offsets[index] ?? offset)
  }

  /** Makes the total exact at the offset, by the holes between `exactUpTo(offset)` and it. */
  refine(offset: number, holes: number): void {
    const index = this.#indexAt(offset)
    this.#offsets.splice(index + 1, 0, offset)
    this.#totals.splice(index + 1, 0, (this.#totals[index] as number) + holes)
  }

  /** Keeps about `count` points, evenly spread from `keepFrom` on. */
  thin(count: number, keepFrom: number): void {
    const first = Math.max(0, this.#indexAt(keepFrom))
    const step = (this.end - (this.#offsets[first] as number)) / count
    let next = 0
    const isKept = this.#offsets.map((offset, index) => {
      // The stretch around `keepFrom` must not grow: what lies before it cannot be read again.
      if (index < first || (index > first + 1 && offset < Math.min(next, this.end))) return false
      next = offset + step
      return true
    })
    this.#offsets = this.#offsets.filter((_, index) => isKept[index])
    this.#totals = this.#totals.filter((_, index) => isKept[index])
  }

  #totalAt(offset: number): number {
    const index = this.#indexAt(offset)
    if (index < 0) return this.#totals[0] as number
    const beyond = (offset - (this.#offsets[index] as number)) * (this.#slopeAfter(index) || 0)
    return (this.#totals[index] as number) + Math.floor(beyond)
  }

  /** The share of holes up to the next point; NaN if there is none. */
  #slopeAfter(index: number): number {
    const across = (list: number[]) => (list[index + 1] ?? Number.NaN) - (list[index] ?? Number.NaN)
    return across(this.#totals) / across(this.#offsets)
  }

  /** Of the last point up to the offset; -1 if there is none. */
  #indexAt(offset: number): number {
    return firstWhere(this.#offsets, (one) => one > offset) - 1
  }
}
