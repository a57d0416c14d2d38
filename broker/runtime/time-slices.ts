// Runs long work in time slices, and yields to the event loop between them, so that other requests
// are served.

import { counted } from './busy-time.ts'

/**
 * Usual length of a slice, and so the delay of requests that arrive during one. While requests for
 * 100,000 items ran, other requests had a p99 of 3 ms with slices of 0.2 ms, and 4 ms with slices
 * of 0.5 ms; both took the same processor time (`npm run suite -- hostile`).
 */
const sliceMsMin = 0.2
/**
 * On a saturated node an iteration of the event loop takes many milliseconds, and one such slice in
 * each would starve the work. So all jobs together get this fraction of the time that they waited.
 */
const shareOfWait = 0.25
const sliceMsMax = 10

export const nextIteration = () => new Promise((resolve) => setImmediate(resolve))

/** Jobs of this thread that wait for their next slice. */
let waitingJobs = 0

export class TimeSlices {
  #beganMs = performance.now()
  #sliceMs = sliceMsMin
  #lastWaitMs = 0

  get isOver(): boolean {
    return performance.now() - this.#beganMs >= this.#sliceMs
  }

  /** Starts the slice now: time spent waiting did not occupy the thread. */
  begin(): void {
    this.#beganMs = performance.now()
  }

  /** Runs a piece of the work; its time counts for the request's quota, also in a later slice. */
  run<Result>(work: () => Result): Result {
    return counted(work)
  }

  /** Yields to the event loop. */
  async next(): Promise<void> {
    const yieldedMs = performance.now()
    waitingJobs++
    await nextIteration()
    this.#resize(performance.now() - yieldedMs)
    waitingJobs--
    this.begin()
  }

  #resize(waitMs: number): void {
    // A single long wait, such as for a garbage collection, is no sign of load.
    const shareMs = (Math.min(waitMs, this.#lastWaitMs) * shareOfWait) / waitingJobs
    this.#lastWaitMs = waitMs
    this.#sliceMs = Math.min(Math.max(shareMs, sliceMsMin), sliceMsMax)
  }
}

/** Runs all steps in time slices. */
export async function inTimeSlices<Result>(steps: Generator<void, Result, void>): Promise<Result> {
  const slices = new TimeSlices()
  for (;;) {
    const last = slices.run(() => oneSlice(steps, slices))
    if (last.done === true) return last.value
    await slices.next()
  }
}

/** Runs all steps without yielding: for work that is known to be short. */
export function atOnce<Result>(steps: Generator<void, Result, void>): Result {
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}

function oneSlice<Result>(
  steps: Generator<void, Result, void>,
  slices: TimeSlices,
): IteratorResult<void, Result> {
  for (;;) {
    const step = steps.next()
    if (step.done === true || slices.isOver) return step
  }
}

/** Items started together, so that their waits for a disk or another node overlap. */
const togetherMax = 32

/** Maps all items in order, in time slices. */
export async function mapInTimeSlices<Item, Result>(
  items: readonly Item[],
  each: (item: Item) => Result | Promise<Result>,
): Promise<Result[]> {
  const slices = new TimeSlices()
  const results: Result[] = []
  for (let from = 0; from < items.length; from += togetherMax) {
    const some = items.slice(from, from + togetherMax)
    results.push(...(await Promise.all(slices.run(() => some.map((item) => each(item))))))
    if (slices.isOver) await slices.next()
  }
  return results
}
