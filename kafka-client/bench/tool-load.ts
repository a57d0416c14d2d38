// Measures the load of the benchmark's own thread, which must not pass for the cluster's slowness.

import { type EventLoopUtilization, monitorEventLoopDelay, performance } from 'node:perf_hooks'
import type { Measurement } from './types.ts'

const timerIntervalMs = 10

export class ToolLoad {
  readonly #delays = monitorEventLoopDelay({ resolution: timerIntervalMs })
  #before: EventLoopUtilization = performance.eventLoopUtilization()

  start(): void {
    this.#before = performance.eventLoopUtilization()
    this.#delays.enable()
  }

  stop(): Measurement['tool'] {
    this.#delays.disable()
    const { utilization } = performance.eventLoopUtilization(this.#before)
    // The histogram has the intervals between timers, in nanoseconds.
    const delayMs = Math.max(0, this.#delays.percentile(99) / 1e6 - timerIntervalMs)
    return {
      busyFraction: Math.round((utilization || 0) * 100) / 100,
      timerDelayP99Ms: Math.round(delayMs * 10) / 10,
    }
  }
}
