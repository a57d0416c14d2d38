// Adjacent runs of offsets, in pages, so that a change or a search costs little however many runs
// there are. Pure; what a run means is up to window.ts.

import { firstWhere } from '@samsa/base/search'
import { paged } from '../../coordinator/share/batch-pages.ts'
import type { OffsetRange } from './types.ts'

/** Runs of a new page. One that grows to twice as many is split. */
const pageRunsDefault = 128

/** What a search looks for; infinite for the runs that it skips. Must depend on the run alone. */
export type Rank<Run> = (run: Readonly<Run>) => number

export class RunPages<Run extends { first: number; last: number }> {
  /** None is empty. */
  readonly #pages: Run[][] = []
  /** For each search, the lowest rank in each page; NaN if the page has changed since. */
  readonly #lowest = new Map<Rank<Run>, number[]>()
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
    return this.#pages.at(-1)?.at(-1)
  }

  /** The first run that ends at the offset or later. */
  at(offset: number): Run | undefined {
    const runs = this.#pages[this.#pageAt(offset)]
    return runs?.[indexAt(runs, offset)]
  }

  all(): Run[] {
    return this.#pages.flat()
  }

  /** The runs up to a rank, by offset. Nothing may change while the caller goes through them. */
  *select(rank: Rank<Run>, rankMax = 0): Generator<Run, void> {
    for (
      let at = this.#nextPage(0, rank, rankMax);
      at >= 0;
      at = this.#nextPage(at + 1, rank, rankMax)
    ) {
      for (const run of this.#pages[at] ?? []) if (rank(run) <= rankMax) yield run
    }
  }

  /** The first page from this one on that may have such a run; -1 if there is none. */
  #nextPage(from: number, rank: Rank<Run>, rankMax: number): number {
    if (this.#pages.length <= 1) return from === 0 ? 0 : -1
    const known = this.#known(rank)
    for (let at = from; at < known.length; at++)
      if (this.#lowestIn(at, rank, known) <= rankMax) return at
    return -1
  }

  lowest(rank: Rank<Run>): number {
    const known = this.#known(rank)
    return known.reduce((all, _, at) => Math.min(all, this.#lowestIn(at, rank, known)), Infinity)
  }

  #known(rank: Rank<Run>): number[] {
    const known = this.#lowest.get(rank) ?? this.#pages.map(() => Number.NaN)
    if (known.length > 1) this.#lowest.set(rank, known)
    return known
  }

  #lowestIn(at: number, rank: Rank<Run>, known: number[]): number {
    let lowest = known[at] ?? Number.NaN
    if (!Number.isNaN(lowest)) return lowest
    lowest = Infinity
    for (const run of this.#pages[at] ?? []) lowest = Math.min(lowest, rank(run))
    known[at] = lowest
    return lowest
  }

  push(run: Run): void {
    if (this.#pages.length === 0) this.#pages.push([])
    this.#edit(run, (runs) => this.#join(runs, runs.push(run) - 1, runs.length))
  }

  /** Changes the offsets of the range, then merges neighbours that are alike. */
  update(range: OffsetRange, change: (run: Run) => void): void {
    this.#edit(range, (runs) => {
      const from = splitAt(runs, range.first)
      const to = splitAt(runs, range.last + 1)
      for (const run of runs.slice(from, to)) change(run)
      this.#join(runs, from, to)
    })
  }

  /** The range must be at the start or at the end. */
  remove({ first, last }: OffsetRange, onRemoved: (run: Run) => void): void {
    this.#edit({ first, last }, (runs) => {
      const from = splitAt(runs, first)
      for (const run of runs.splice(from, splitAt(runs, last + 1) - from)) onRemoved(run)
    })
  }

  /** Gives `edit` one array with the runs of the range and their neighbours. */
  #edit({ first, last }: OffsetRange, edit: (runs: Run[]) => void): void {
    const [from, to] = [this.#pageAt(first - 1), this.#pageAt(last + 1)]
    const runs = this.#pages[from]
    if (runs === undefined) return
    for (let at = from + 1; at <= to; at++) runs.push(...(this.#pages[at] ?? []))
    this.#count -= runs.length
    edit(runs)
    this.#count += runs.length
    if (from === to && runs.length > 0 && runs.length < 2 * this.#pageRuns) {
      for (const known of this.#lowest.values()) known[from] = Number.NaN
      return
    }
    const pages = paged(runs, this.#pageRuns)
    this.#pages.splice(from, to - from + 1, ...pages)
    for (const known of this.#lowest.values())
      known.splice(from, to - from + 1, ...pages.map(() => Number.NaN))
    if (this.#pages.length <= 1 && this.#lowest.size > 0) this.#lowest.clear()
  }

  /** The page with the offset, or the nearest one. */
  #pageAt(offset: number): number {
    return Math.max(0, firstWhere(this.#pages, (page) => (page[0]?.first ?? offset) > offset) - 1)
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

/** Index of the run that contains the offset; the number of runs if it is past the end. */
function indexAt(runs: readonly OffsetRange[], offset: number): number {
  return firstWhere(runs, ({ last }) => last >= offset)
}

/** Splits the run with the offset, if any, and returns the index of the run that begins there. */
function splitAt(runs: { first: number; last: number }[], offset: number): number {
  const index = indexAt(runs, offset)
  const run = runs[index]
  if (run === undefined || run.first >= offset) return index
  runs.splice(index + 1, 0, { ...run, first: offset })
  run.last = offset - 1
  return index + 1
}
