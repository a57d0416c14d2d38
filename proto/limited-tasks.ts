// Runs a limited number of tasks at a time and queues the rest in order, so that other work waits
// behind a few of them, not behind thousands, and their memory does not add up.

export class LimitedTasks {
  readonly #atOnceMax: number
  #running = 0
  readonly #waiting: (() => void)[] = []

  constructor(atOnceMax: number) {
    this.#atOnceMax = atOnceMax
  }

  /** Tasks that have not started yet. */
  get waiting(): number {
    return this.#waiting.length
  }

  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.#running < this.#atOnceMax) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      return await task()
    } finally {
      // The next task inherits the slot.
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next()
    }
  }
}
