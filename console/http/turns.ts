// Limits the number of concurrent tasks; the others wait in a queue. Reads of records hold whole
// batches in memory, which would add up with many users.

import { HttpError } from './errors.ts'

export class Turns {
  readonly #atOnce: number
  readonly #waitingMax: number
  #running = 0
  readonly #waiting: (() => void)[] = []

  /** Tasks are refused while `waitingMax` others are waiting. */
  constructor(atOnce: number, waitingMax = Number.POSITIVE_INFINITY) {
    this.#atOnce = atOnce
    this.#waitingMax = waitingMax
  }

  async run<R>(task: () => Promise<R>): Promise<R> {
    if (this.#running >= this.#atOnce) {
      if (this.#waiting.length >= this.#waitingMax) {
        throw new HttpError(429, 'too many questions at once: wait for their answers')
      }
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    } else this.#running++
    try {
      return await task()
    } finally {
      const next = this.#waiting.shift()
      // Hand the slot directly to the next task, so that a new one cannot take it first.
      if (next === undefined) this.#running--
      else next()
    }
  }
}
