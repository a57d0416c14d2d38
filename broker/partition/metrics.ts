// Metrics of the partitions on this node and their sizes, read when they are scraped.

import { gaugesIn, type MetricsRegistry } from '../runtime/prometheus.ts'
import type { ReplicaManager } from './replica/replica-manager.ts'

export function registerPartitionMetrics(
  registry: MetricsRegistry,
  replicas: ReplicaManager,
): void {
  const gauge = gaugesIn(registry)
  gauge('samsa_log_size_bytes', 'Bytes in the logs of a topic on this node.', ['topic'], () =>
    Array.from(replicas.all(), ({ topic, log }) => [topic, log?.sizeBytes ?? 0]),
  )
  gauge(
    'samsa_partitions',
    'Partitions on this node, by whether they can be served.',
    ['state'],
    () => {
      const counts = { online: 0, offline: replicas.closedCount }
      for (const { online } of replicas.all()) counts[online ? 'online' : 'offline']++
      return Object.entries(counts)
    },
  )
}
