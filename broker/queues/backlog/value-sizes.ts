// The bytes of the values in any range of a log's offsets, from running totals in bounded memory.

import { firstWhere } from '@samsa/base/search'
import {
  batchHeaderBytes,
  batchSize,
  compressionId,
  isControl,
  lastOffsetDelta,
} from '@samsa/proto/record/batch'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import { recordCursor } from '@samsa/proto/record/records'

/** Sizes are exact for this many records, and interpolated for more. Each takes up to 32 bytes. */
export const exactSizesMax = 20_000

/** One for each offset. The records of a compressed batch share its stored size. */
export function sizesIn(batches: Buffer, at = 0): number[] {
  const sizes = Array.from({ length: lastOffsetDelta(batches, at) + 1 }, () => 0)
  if (isControl(batches, at)) return sizes
  if (compressionId(batches, at) !== compressionIds.none) {
    return sizes.fill(Math.ceil((batchSize(batches, at) - batchHeaderBytes) / sizes.length))
  }
  const cursor = recordCursor(batches, at)
  while (cursor.next()) sizes[cursor.offsetDelta] = Math.max(0, cursor.valueSize)
  return sizes
}

export class ValueSizes {
  /** Ascending, each with the total of the records before it. */
  readonly #offsets: number[] = []
  readonly #totals: number[] = []

  /** Replaces those from `offset` on, as after a failed write. May forget all below `keepFrom`. */
  add(offset: number, sizes: readonly number[], keepFrom: () => number): void {
    let total = this.#totalAt(offset)
    this.#truncate(this.#countBelow(offset))
    for (let index = 0; index <= sizes.length; index++) {
      this.#offsets.push(offset + index)
      this.#totals.push(total)
      total += sizes[index] ?? 0
    }
    if (this.#offsets.length > 2 * exactSizesMax) this.#thin(keepFrom(), offset + sizes.length)
  }

  /** `to` is exclusive. Unknown records count as empty. */
  within(from: number, to: number): number {
    return this.#totalAt(to) - this.#totalAt(from)
  }

  #totalAt(offset: number): number {
    const next = this.#countBelow(offset)
    const [before, after] = [this.#offsets[next - 1], this.#offsets[next]]
    const [low = 0, high = low] = [this.#totals[next - 1], this.#totals[next]]
    if (before === undefined || after === undefined) return high
    return low + Math.round(((high - low) * (offset - before)) / (after - before))
  }

  #countBelow(offset: number): number {
    return firstWhere(this.#offsets, (one) => one >= offset)
  }

  #thin(keepFrom: number, end: number): void {
    const first = Math.max(0, this.#countBelow(keepFrom) - 1)
    const step = (end - (this.#offsets[first] as number)) / exactSizesMax
    let [kept, nextOffset] = [0, 0]
    for (const [index, offset] of this.#offsets.entries()) {
      if (index < first || (offset < nextOffset && offset < end)) continue
      this.#offsets[kept] = offset
      this.#totals[kept++] = this.#totals[index] as number
      nextOffset = offset + step
    }
    this.#truncate(kept)
  }

  #truncate(count: number): void {
    this.#offsets.length = count
    this.#totals.length = count
  }
}
