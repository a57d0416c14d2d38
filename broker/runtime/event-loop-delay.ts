// Measures the delay of this thread's event loop, with Node's histogram. The histogram samples
// event-loop iterations; a timer would keep waking an idle node.

import { monitorEventLoopDelay } from 'node:perf_hooks'

/** Older versions of Node only have the timer, and count its interval as a delay. */
const resolutionMs = 50
const nanosecondsPerMs = 1e6

export class EventLoopDelay {
  readonly #histogram = monitorEventLoopDelay({
    samplePerIteration: true,
    resolution: resolutionMs,
  })

  constructor() {
    this.#histogram.enable()
    // The first iteration includes the idle time before it.
    setImmediate(() => this.#histogram.reset())
  }

  /** Percentiles in milliseconds, since the last call. */
  take(): { readonly median: number; readonly p99: number; readonly max: number } {
    const histogram = this.#histogram
    const median = histogram.percentile(50) / nanosecondsPerMs
    const p99 = histogram.percentile(99) / nanosecondsPerMs
    const max = histogram.max / nanosecondsPerMs
    histogram.reset()
    return { median, p99, max }
  }

  close(): void {
    this.#histogram.disable()
  }
}
