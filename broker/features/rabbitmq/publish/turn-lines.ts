// Lets the broker's own publishes take turns on the event loop, as those of connections do. Dead
// letters and due messages come in thousands at once, and each may be expensive to route.

import { isTurnOver, nextTurn } from '../../../runtime/turns.ts'

export class TurnLines {
  /** By source, like a connection. What waits here still counts in the budget of its source. */
  readonly #lines = new Map<string, Set<() => void>>()

  /** Starts the jobs of a source in the order of the calls: at once, while the turn lasts. */
  run<Result>(source: string, job: () => Promise<Result>): Promise<Result> {
    let line = this.#lines.get(source)
    if (line === undefined && !isTurnOver()) return started(job)
    if (line === undefined) {
      line = new Set()
      this.#lines.set(source, line)
      // Never rejects.
      void this.#work(source, line)
    }
    const { promise, resolve } = Promise.withResolvers<Result>()
    line.add(() => resolve(started(job)))
    return promise
  }

  async #work(source: string, line: Set<() => void>): Promise<void> {
    await nextTurn()
    for (const start of line) {
      line.delete(start)
      start()
      if (line.size > 0 && isTurnOver()) await nextTurn()
    }
    this.#lines.delete(source)
  }
}

/** Rejects where the job throws. */
async function started<Result>(job: () => Promise<Result>): Promise<Result> {
  return await job()
}
