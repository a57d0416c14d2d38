// Adjacent runs of offsets, in pages, so that a change or a search costs little however many runs
// there are. Pure; what a run means is up to window.ts.

import type { OffsetRange } from './terms.ts'

/** Runs of a new page. One that grows to twice as many is split. */
const pageRunsDefault = 128

/** What a search looks for; infinite for the runs that it skips. Must depend on the run alone. */
export type Rank<Run> = (run: Readonly<Run>) => number

interface Page<Run> {
  readonly runs: Run[]
  /** The lowest ranks of its runs, as far as they were asked for since its last change. */
  lowest: Map<Rank<Run>, number> | null
}

export class RunPages<Run extends { first: number; last: number }> {
  /** None is empty. */
  readonly #pages: Page<Run>[] = []
  readonly #absorb: (run: Run, next: Run) => boolean
  readonly #pageRuns: number
  #count = 0

  /** `absorb` extends a run over the next one if they are alike, and returns whether it did. */
  constructor(absorb: (run: Run, next: Run) => boolean, pageRuns = pageRunsDefault) {
    this.#absorb = absorb
    this.#pageRuns = pageRuns
  }

  get count(): number {
    return this.#count
  }

  get last(): Run | undefined {
    return this.#pages.at(-1)?.runs.at(-1)
  }

  /** The first run that ends at the offset or later. */
  at(offset: number): Run | undefined {
    const runs = this.#pages[this.#pageAt(offset)]?.runs
    return runs?.[indexAt(runs, offset)]
  }

  all(): Run[] {
    return this.#pages.flatMap(({ runs }) => runs)
  }

  /** The runs up to a rank, by offset. Nothing may change while the caller goes through them. */
  *select(rank: Rank<Run>, rankMax = 0): Generator<Run, void> {
    for (const page of this.#pages) {
      if (this.#pages.length > 1 && lowestIn(page, rank) > rankMax) continue
      for (const run of page.runs) if (rank(run) <= rankMax) yield run
    }
  }

  lowest(rank: Rank<Run>): number {
    return this.#pages.reduce((lowest, page) => Math.min(lowest, lowestIn(page, rank)), Infinity)
  }

  push(run: Run): void {
    if (this.#pages.length === 0) this.#pages.push({ runs: [], lowest: null })
    this.#edit(run, (runs) => this.#join(runs, runs.push(run) - 1, runs.length))
  }

  /** Changes the offsets of the range, then merges neighbours that are alike. */
  update(range: OffsetRange, change: (run: Run) => void): void {
    this.#edit(range, (runs) => {
      const from = cut(runs, range.first)
      const to = cut(runs, range.last + 1)
      for (const run of runs.slice(from, to)) change(run)
      this.#join(runs, from, to)
    })
  }

  /** The range must be at the start or at the end. */
  remove({ first, last }: OffsetRange, onRemoved: (run: Run) => void): void {
    this.#edit({ first, last }, (runs) => {
      const from = cut(runs, first)
      for (const run of runs.splice(from, cut(runs, last + 1) - from)) onRemoved(run)
    })
  }

  /** Gives `edit` one array with the runs of the range and their neighbours. */
  #edit({ first, last }: OffsetRange, edit: (runs: Run[]) => void): void {
    const [from, to] = [this.#pageAt(first - 1), this.#pageAt(last + 1)]
    const page = this.#pages[from]
    if (page === undefined) return
    const { runs } = page
    if (to > from)
      for (const next of this.#pages.splice(from + 1, to - from)) runs.push(...next.runs)
    this.#count -= runs.length
    edit(runs)
    this.#count += runs.length
    page.lowest = null
    if (runs.length === 0) this.#pages.splice(from, 1)
    while (runs.length >= 2 * this.#pageRuns) {
      this.#pages.splice(from + 1, 0, { runs: runs.splice(-this.#pageRuns), lowest: null })
    }
  }

  /** The page with the offset, or the nearest one. */
  #pageAt(offset: number): number {
    let [low, high] = [0, this.#pages.length - 1]
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if ((this.#pages[middle]?.runs[0]?.first ?? offset) <= offset) low = middle
      else high = middle - 1
    }
    return low
  }

  /** Merges neighbours that are alike, from the one before `from` to the one at `to`. */
  #join(runs: Run[], from: number, to: number): void {
    const end = Math.min(runs.length, to + 1)
    let kept = Math.max(0, from - 1)
    for (let index = kept + 1; index < end; index++) {
      const [before, run] = [runs[kept], runs[index]]
      if (before === undefined || run === undefined) break
      if (!this.#absorb(before, run)) runs[++kept] = run
    }
    if (kept + 1 < end) runs.splice(kept + 1, end - kept - 1)
  }
}

function lowestIn<Run>(page: Page<Run>, rank: Rank<Run>): number {
  let lowest = page.lowest?.get(rank)
  if (lowest !== undefined) return lowest
  lowest = Infinity
  for (const run of page.runs) lowest = Math.min(lowest, rank(run))
  page.lowest ??= new Map()
  page.lowest.set(rank, lowest)
  return lowest
}

/** Index of the run that contains the offset; the number of runs if it is past the end. */
function indexAt(runs: readonly OffsetRange[], offset: number): number {
  let [low, high] = [0, runs.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((runs[middle]?.last ?? offset) < offset) low = middle + 1
    else high = middle
  }
  return low
}

/** Splits the run with the offset, if any, and returns the index of the run that begins there. */
function cut(runs: { first: number; last: number }[], offset: number): number {
  const index = indexAt(runs, offset)
  const run = runs[index]
  if (run === undefined || run.first >= offset) return index
  runs.splice(index + 1, 0, { ...run, first: offset })
  run.last = offset - 1
  return index + 1
}
