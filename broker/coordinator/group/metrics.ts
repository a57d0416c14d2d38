// Metrics of the groups that this broker coordinates, by kind and state (Kafka's group-count,
// consumer-group-count, share-group-count and streams-group-count). Stateless; read when they
// are scraped.

import { Gauge, type MetricsRegistry } from '../../runtime/prometheus.ts'
import type { CountedGroup } from './group-coordinator.ts'

export function registerGroupMetrics(
  registry: MetricsRegistry,
  groups: { counted(): Iterable<CountedGroup> },
): void {
  const count: InstanceType<typeof Gauge> = new Gauge({
    name: 'samsa_groups',
    help: 'Groups that this broker coordinates, by type and state.',
    labelNames: ['type', 'state'],
    registers: [registry],
    collect() {
      count.reset()
      for (const { type, state } of groups.counted()) count.inc({ type, state })
    },
  })
}
