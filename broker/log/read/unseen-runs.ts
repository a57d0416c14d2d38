// Remembers the ranges of a log without visible records for consumers: batches emptied by
// compaction, markers, aborted transactions. A reader that returns to the start of such a range, as
// clients that advance only by records do, does not search it again.

import { unseenRunsMax } from '../limits.ts'

interface Run {
  from: number
  /** Exclusive. */
  to: number
  /** Whether the range is only invisible to read_committed consumers. */
  readonly committedOnly: boolean
}

export class UnseenRuns {
  readonly #runs: Run[] = []
  #oldest = 0

  /** The end of the range that contains `offset`; `offset` itself if there is none. */
  endOf(offset: number, committed: boolean): number {
    let end = offset
    for (const { from, to, committedOnly } of this.#runs) {
      if (from <= offset && offset < to && (committed || !committedOnly)) end = Math.max(end, to)
    }
    return end
  }

  note(from: number, to: number, committedOnly: boolean): void {
    for (const run of this.#runs) {
      if (run.committedOnly !== committedOnly || run.from > from || run.to < from) continue
      run.to = Math.max(run.to, to)
      return
    }
    if (this.#runs.length < unseenRunsMax) {
      this.#runs.push({ from, to, committedOnly })
      return
    }
    this.#runs[this.#oldest] = { from, to, committedOnly }
    this.#oldest = (this.#oldest + 1) % unseenRunsMax
  }
}
