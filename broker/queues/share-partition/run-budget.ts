// Shares a broker's memory for large windows among its share partitions. Pure. Each may always have
// `runsMax` runs, so none can be stopped by the others.

import {
  heapBytesPerSpareRun,
  largeRunsMax,
  runsMax,
  spareRunsMax,
  stateBytesPerRun,
} from './limits.ts'

export class RunBudget {
  readonly #stateBytesMax: () => number
  readonly #spareOf = new Map<object, number>()
  readonly #spareMax: number
  #used = 0

  /** `stateBytesMax`: the largest record that the state store takes. */
  constructor(stateBytesMax: () => number, heapBytesMax = Infinity) {
    this.#spareMax = Math.min(spareRunsMax, Math.floor(heapBytesMax / heapBytesPerSpareRun))
    this.#stateBytesMax = stateBytesMax
  }

  /** Notes how many runs a share partition has, and returns how many it may have. */
  grant(holder: object, runs: number): number {
    this.release(holder)
    const spare = Math.max(0, runs - runsMax)
    const share = runsMax + Math.max(spare, this.#spareMax - this.#used)
    if (spare > 0) this.#spareOf.set(holder, spare)
    this.#used += spare
    const storable = Math.floor(this.#stateBytesMax() / stateBytesPerRun)
    return Math.max(runsMax, Math.min(share, largeRunsMax, storable))
  }

  release(holder: object): void {
    this.#used -= this.#spareOf.get(holder) ?? 0
    this.#spareOf.delete(holder)
  }
}
