// Runs long work that no single request waits for, such as the loading of coordinators, beside the
// requests. All of it shares one time slice in each iteration of the event loop. With a slice for
// each job, as in time-slices.ts, fifty jobs would delay requests fifty times as long.

/** A request needs a few iterations, and waits for a slice in each. */
const sliceMsMin = 1
const sliceMsMax = 10

interface Job {
  readonly steps: Iterator<void, void>
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
}

export class BackgroundSlices {
  readonly #monotonicMs: () => number
  readonly #jobs: Job[] = []
  /** When the next slice was scheduled. */
  #yieldedMs = 0

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs
  }

  /** Runs all steps, after those of earlier jobs; rejects with the error of a step. */
  run(steps: Iterator<void, void>): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#jobs.length === 0) this.#schedule()
      this.#jobs.push({ steps, resolve, reject })
    })
  }

  #schedule(): void {
    this.#yieldedMs = this.#monotonicMs()
    setImmediate(() => this.#runSlice())
  }

  #runSlice(): void {
    const beganMs = this.#monotonicMs()
    // As long as the others took, so that a busy node gives up to half of its time to the jobs.
    const sliceMs = Math.min(Math.max(beganMs - this.#yieldedMs, sliceMsMin), sliceMsMax)
    for (let job = this.#jobs[0]; job !== undefined; job = this.#jobs[0]) {
      if (this.#monotonicMs() - beganMs >= sliceMs) return this.#schedule()
      if (step(job) === 'ended') this.#jobs.shift()
    }
  }
}

function step({ steps, resolve, reject }: Job): 'ended' | 'continues' {
  try {
    if (steps.next().done !== true) return 'continues'
    resolve()
  } catch (error) {
    reject(error)
  }
  return 'ended'
}

/** One for the thread, because its jobs share the event loop. */
export const backgroundSlices = new BackgroundSlices(() => performance.now())
