// The subscriptions of client metrics (KIP-714) from the metadata: which clients should push which
// metrics, and how often. Rebuilt when one changes; does not track clients.

import type { MetadataImage } from '@samsa/controller/image'
import { parseConfig } from '../../../config/definition.ts'
import { clientMetricsConfigs } from '../../../config/group-configs.ts'
import type { ConfigValue } from '../../../config/value.ts'
import type { ClientSubscription, ClientTraits } from './client-instance.ts'
import { type Selector, selectorOf } from './selectors.ts'

/** Push interval of clients without a subscription, as in Kafka. */
const pushIntervalMsDefault = 300_000
const allMetrics = '*'
const keyPrefix = 'client-metrics:'

interface Subscription {
  readonly metrics: readonly string[]
  readonly intervalMs: number
  readonly selects: Selector
}

type Overrides = ReadonlyMap<string, string>

export class Subscriptions {
  /** Incremented by each change; clients with an older version must be matched again. */
  version = 0
  #all: readonly Subscription[] = []
  #seen: MetadataImage['configs'] | null = null
  #fingerprint = ''

  /** Applies changes of the metadata. */
  async refresh({ configs }: MetadataImage): Promise<void> {
    if (configs === this.#seen) return
    this.#seen = configs
    const overrides = [...configs].filter(([key]) => key.startsWith(keyPrefix))
    const fingerprint = JSON.stringify(overrides.map(([key, values]) => [key, [...values]]))
    if (fingerprint === this.#fingerprint) return
    this.#fingerprint = fingerprint
    const created = await Promise.all(overrides.map(([, values]) => subscriptionOf(values)))
    // The metadata changed again meanwhile; the later refresh applies everything.
    if (fingerprint !== this.#fingerprint) return
    this.#all = created
    this.version++
  }

  of(traits: ClientTraits): ClientSubscription {
    const metrics = new Set<string>()
    let pushIntervalMs = pushIntervalMsDefault
    for (const subscription of this.#all) {
      if (!subscription.selects(traits)) continue
      for (const metric of subscription.metrics) metrics.add(metric)
      pushIntervalMs = Math.min(pushIntervalMs, subscription.intervalMs)
    }
    return {
      metrics: metrics.has(allMetrics) ? [allMetrics] : [...metrics].sort(),
      pushIntervalMs,
    }
  }
}

async function subscriptionOf(overrides: Overrides): Promise<Subscription> {
  return {
    metrics: valueOf(overrides, 'metrics') as readonly string[],
    intervalMs: Number(valueOf(overrides, 'interval.ms')),
    selects: await selectorOf(valueOf(overrides, 'match') as readonly string[]),
  }
}

function valueOf(overrides: Overrides, name: string): ConfigValue {
  const definition = clientMetricsConfigs.expect(name)
  const own = overrides.get(name)
  return own === undefined ? (definition.default ?? null) : parseConfig(definition, own)
}
