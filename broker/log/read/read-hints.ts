// Remembers where recent readers of a log stopped: offset, segment and position. A reader that
// continues there, as nearly all do, needs no index look-up and reads no extra bytes.

import { readHintsMax } from '../limits.ts'
import type { Segment } from '../segment/segment.ts'

interface Hint {
  readonly segment: Segment
  offset: number
  position: number
  /** Where the reader was before, and where the other consumers at a log's end still are. */
  formerOffset: number
  formerPosition: number
}

export class ReadHints {
  readonly #hints: Hint[] = []
  #oldest = 0

  /** The position of the batch at `offset` in `segment`; -1 if no reader stopped there. */
  find(offset: number, segment: Segment): number {
    for (const hint of this.#hints) {
      if (hint.segment !== segment) continue
      if (hint.offset === offset) return hint.position
      if (hint.formerOffset === offset) return hint.formerPosition
    }
    return -1
  }

  /** Records that a reader has moved from `from` to `offset`. */
  move(from: number, offset: number, segment: Segment, position: number): void {
    const at = this.#hints.findIndex((hint) => hint.offset === offset || hint.offset === from)
    const hint = at < 0 ? undefined : this.#hints[at]
    if (hint?.segment !== segment) {
      const fresh = { segment, offset, position, formerOffset: offset, formerPosition: position }
      this.#hints[at < 0 ? this.#nextSlot() : at] = fresh
    } else if (hint.offset !== offset) {
      hint.formerOffset = hint.offset
      hint.formerPosition = hint.position
      hint.offset = offset
      hint.position = position
    }
  }

  #nextSlot(): number {
    const index = this.#oldest
    this.#oldest = (index + 1) % readHintsMax
    return index
  }
}
