// The only file that uses the metrics library. Loads only the needed parts: the package's index
// also loads cluster, worker and push support, which costs 70 ms and 18 MB at start.

import type * as client from '@prometheus-io/client'
// @ts-expect-error Only the package's index has types.
import counterClass from '@prometheus-io/client/lib/counter.js'
// @ts-expect-error Only the package's index has types.
import gaugeClass from '@prometheus-io/client/lib/gauge.js'
// @ts-expect-error Only the package's index has types.
import histogramClass from '@prometheus-io/client/lib/histogram.js'
// @ts-expect-error Only the package's index has types.
import registryClass from '@prometheus-io/client/lib/registry.js'

export const Registry = registryClass as typeof client.Registry
export const Counter = counterClass as typeof client.Counter
export const Gauge = gaugeClass as typeof client.Gauge
export const Histogram = histogramClass as typeof client.Histogram

export type MetricsRegistry = InstanceType<typeof client.Registry>

/** The values of the labels, and then the number. Samples with the same labels are added up. */
export type Sample = readonly [...labels: (string | number)[], value: number]
type Read<T> = () => T | Promise<T>
type Source = [read: Read<number>] | [labelNames: readonly string[], read: Read<Iterable<Sample>>]

/** Returns a function that registers a gauge, which is read when it is scraped. */
export const gaugesIn = (registry: MetricsRegistry) => scrapedIn(registry, Gauge)
/** The same for a counter whose totals the caller keeps. */
export const countersIn = (registry: MetricsRegistry) => scrapedIn(registry, Counter)

function scrapedIn(registry: MetricsRegistry, Kind: typeof Gauge | typeof Counter) {
  return (name: string, help: string, ...source: Source): void => {
    const [labelNames, read] = source.length === 1 ? [[], ...source] : source
    const collect = async () => {
      const found = await read()
      const samples: Iterable<Sample> = typeof found === 'number' ? [[found]] : found
      metric.reset()
      for (const sample of samples) {
        const labels = Object.fromEntries(labelNames.map((label, at) => [label, sample[at]]))
        metric.inc(labels, sample.at(-1) as number)
      }
    }
    const metric = new Kind({ name, help, labelNames, registers: [registry], collect })
  }
}

/** The observations for one value of the label. */
export interface Distribution {
  readonly sum: number
  readonly count: number
  /** The number of observations in each bucket, not cumulative. */
  readonly counts: ArrayLike<number>
}

export interface KeptHistogram {
  readonly name: string
  readonly help: string
  readonly labelName: string
  readonly bounds: readonly number[]
  readonly read: () => Iterable<readonly [label: string, distribution: Distribution]>
}

/**
 * Registers a histogram whose counts the caller maintains. The library's Histogram builds a string
 * to look up its series for each observation, and accepts only single values.
 */
export function registerHistogram(registry: MetricsRegistry, options: KeptHistogram): void {
  const { name, help, labelName, bounds, read } = options
  const get = async () => {
    const values = []
    for (const [label, { sum, count, counts }] of read()) {
      const labels = { [labelName]: label }
      const metricName = `${name}_bucket`
      let upTo = 0
      for (const [index, le] of bounds.entries()) {
        upTo += counts[index] ?? 0
        values.push({ metricName, labels: { le, ...labels }, value: upTo })
      }
      values.push({ metricName, labels: { le: '+Inf', ...labels }, value: count })
      values.push({ metricName: `${name}_sum`, labels, value: sum })
      values.push({ metricName: `${name}_count`, labels, value: count })
    }
    return { name, help, type: 'histogram', aggregator: 'sum', values }
  }
  // A registry only uses the name and `get` of a metric.
  registry.registerMetric({ name, get } as unknown as InstanceType<typeof Histogram>)
}
