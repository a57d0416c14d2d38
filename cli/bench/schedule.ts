// When each record is to be sent. Times are milliseconds from the end of the warm-up, so they are
// negative during it. Records are numbered from 0, and go to the partitions in turn. Pure: a
// producer that is behind needs no memory for the records that wait.

import type { BenchSettings } from './types.ts'

export class Schedule {
  readonly #rate: number
  readonly #partitionCount: number
  readonly #warmUpCount: number
  readonly #totalCount: number

  constructor(
    {
      rate,
      warmUpMs,
      durationMs,
    }: Pick<BenchSettings, 'warmUpMs' | 'durationMs'> & { rate: number },
    partitionCount: number,
  ) {
    this.#rate = rate
    this.#partitionCount = partitionCount
    this.#warmUpCount = Math.floor((rate * warmUpMs) / 1000)
    this.#totalCount = this.#warmUpCount + Math.ceil((rate * durationMs) / 1000)
  }

  /** The planned time of a partition's record at this position, from 0. */
  plannedMs(partition: number, position: number): number {
    return this.#timeOf(position * this.#partitionCount + partition)
  }

  /** How many of a partition's records are due, including those that were sent. */
  dueIn(partition: number, nowMs: number): number {
    return Math.max(0, Math.ceil((this.#dueCount(nowMs) - partition) / this.#partitionCount))
  }

  /** How many records after the warm-up are due. */
  measuredDue(nowMs: number): number {
    return Math.max(0, this.#dueCount(nowMs) - this.#warmUpCount)
  }

  /** When the next record is due; null after the last. */
  nextMs(nowMs: number): number | null {
    const count = this.#dueCount(nowMs)
    return count < this.#totalCount ? this.#timeOf(count) : null
  }

  #dueCount(nowMs: number): number {
    const count = this.#warmUpCount + Math.floor((nowMs * this.#rate) / 1000) + 1
    return Math.max(0, Math.min(count, this.#totalCount))
  }

  #timeOf(index: number): number {
    return ((index - this.#warmUpCount) * 1000) / this.#rate
  }
}
