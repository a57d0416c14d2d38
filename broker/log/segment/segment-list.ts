// The segments of a log, ordered by base offset. The last one is active: batches are appended to
// it.

import { firstWhere } from '@samsa/base/search'
import { assert } from '../../runtime/assert.ts'
import type { Segment } from './segment.ts'

export class SegmentList {
  #segments: Segment[]
  /** Counts the calls of `replace`. */
  replacements = 0

  constructor(segments: readonly Segment[]) {
    assert(segments.length > 0, 'a log has at least one segment')
    this.#segments = [...segments]
  }

  get all(): readonly Segment[] {
    return this.#segments
  }

  get count(): number {
    return this.#segments.length
  }

  get active(): Segment {
    return this.at(this.#segments.length - 1)
  }

  get first(): Segment {
    return this.at(0)
  }

  at(index: number): Segment {
    const segment = this.#segments[index]
    assert(segment !== undefined, () => `segment ${index} of ${this.#segments.length}`)
    return segment
  }

  /** Index of the segment that contains `offset`; 0 if it is below all of them. */
  indexFor(offset: number): number {
    return Math.max(0, firstWhere(this.#segments, ({ baseOffset }) => baseOffset > offset) - 1)
  }

  get sizeBytes(): number {
    let sum = 0
    for (const segment of this.#segments) sum += segment.writtenBytes
    return sum
  }

  push(segment: Segment): void {
    assert(segment.baseOffset >= this.active.baseOffset, 'segments are pushed in order')
    this.#segments = [...this.#segments, segment]
  }

  /** Removes and returns the first `count` segments. */
  removeFirst(count: number): Segment[] {
    const removed = this.#segments.slice(0, count)
    this.#segments = this.#segments.slice(count)
    return removed
  }

  /** Removes and returns the segments from `index` on. */
  removeFrom(index: number): Segment[] {
    const removed = this.#segments.slice(index)
    this.#segments = this.#segments.slice(0, index)
    return removed
  }

  /** Replaces a run of adjacent segments by one. */
  replace(old: readonly Segment[], fresh: Segment): void {
    const first = this.#segments.findIndex((segment) => segment === old[0])
    const isRun = first >= 0 && old.every((segment, at) => this.#segments[first + at] === segment)
    assert(isRun, 'segments that are replaced are next to each other')
    this.#segments = this.#segments.toSpliced(first, old.length, fresh)
    this.replacements++
  }

  /** Replaces all segments by one. */
  restart(segment: Segment): void {
    this.#segments = [segment]
  }
}
