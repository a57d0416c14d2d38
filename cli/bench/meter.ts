// Counts records and their latencies, in constant memory.

import { createHistogram } from 'node:perf_hooks'
import type { Flow, LatencyMs } from './types.ts'

export class Meter {
  /** In microseconds, to three digits. */
  readonly #histogram = createHistogram()
  #count = 0
  #lastMs = 0

  get count(): number {
    return this.#count
  }

  /** Ignores a record of the warm-up, whose stamp is negative. */
  record(stampMs: number, nowMs: number): void {
    if (stampMs < 0) return
    this.#histogram.record(Math.max(1, Math.round((nowMs - stampMs) * 1000)))
    this.#count++
    this.#lastMs = nowMs
  }

  /** If the last record came after `measuredMs`, the rate counts up to that record. */
  flow({ measuredMs, recordBytes }: { measuredMs: number; recordBytes: number }): Flow {
    const records = this.#count
    const perSecond = records === 0 ? 0 : (records * 1000) / Math.max(measuredMs, this.#lastMs)
    return {
      records,
      recordsPerSecond: Math.round(perSecond * 10) / 10,
      bytesPerSecond: Math.round(perSecond * recordBytes),
      latencyMs: records === 0 ? null : this.#latency(),
    }
  }

  #latency(): LatencyMs {
    const { mean, max } = this.#histogram
    const at = (percent: number) => Math.min(max, this.#histogram.percentile(percent)) / 1000
    const percentiles = { p50: at(50), p90: at(90), p99: at(99), p999: at(99.9) }
    return { mean: Math.round(Math.min(mean, max)) / 1000, ...percentiles, max: max / 1000 }
  }
}
