// Metrics of the groups that this broker coordinates, by kind and state (Kafka's group-count,
// consumer-group-count, share-group-count and streams-group-count). Stateless; read when they
// are scraped.

import { gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'
import type { CountedGroup } from './group-coordinator.ts'

export function registerGroupMetrics(
  registry: MetricsRegistry,
  groups: { counted(): Iterable<CountedGroup> },
): void {
  gaugesIn(registry)(
    'samsa_groups',
    'Groups that this broker coordinates, by type and state.',
    ['type', 'state'],
    () => Array.from(groups.counted(), ({ type, state }) => [type, state, 1]),
  )
}
