// Caches the positions of the frames at which the latest reads of a file ended, so that sequential
// readers need not search.

import type { FramePosition } from './frames.ts'

/** Number of readers at different positions of one file that need no search. */
const positionsMax = 16

export class KnownPositions {
  readonly #positions: FramePosition[] = []
  #oldest = 0

  add(position: FramePosition): void {
    if (this.#positions.some(({ at }) => at === position.at)) return
    this.#positions[this.#oldest] = position
    this.#oldest = (this.#oldest + 1) % positionsMax
  }

  /** The nearest known places around a position; `first` and `end` are the file's. */
  around(
    position: number,
    first: FramePosition,
    end: FramePosition,
  ): { low: FramePosition; high: FramePosition } {
    let [low, high] = [first, end]
    for (const place of this.#positions) {
      if (place.position > position) {
        if (place.at < high.at) high = place
      } else if (place.at > low.at) {
        low = place
      }
    }
    return { low, high }
  }

  clear(): void {
    this.#positions.length = 0
    this.#oldest = 0
  }
}
