// Metrics of the partitions on this node and their sizes, read when they are scraped.

import { Gauge, type MetricsRegistry } from '../runtime/prometheus.ts'
import type { ReplicaManager } from './replica/replica-manager.ts'

export function registerPartitionMetrics(
  registry: MetricsRegistry,
  replicas: ReplicaManager,
): void {
  const logSize = new Gauge({
    name: 'samsa_log_size_bytes',
    help: 'Bytes in the logs of a topic on this node.',
    labelNames: ['topic'],
    registers: [registry],
    collect() {
      const bytesByTopic = new Map<string, number>()
      for (const { topic, log } of replicas.all()) {
        bytesByTopic.set(topic, (bytesByTopic.get(topic) ?? 0) + (log?.sizeBytes ?? 0))
      }
      logSize.reset()
      for (const [topic, bytes] of bytesByTopic) logSize.set({ topic }, bytes)
    },
  })
  const partitions = new Gauge({
    name: 'samsa_partitions',
    help: 'Partitions on this node, by whether they can be served.',
    labelNames: ['state'],
    registers: [registry],
    collect() {
      let online = 0
      let offline = 0
      for (const partition of replicas.all()) {
        if (partition.online) online++
        else offline++
      }
      partitions.set({ state: 'online' }, online)
      partitions.set({ state: 'offline' }, offline)
    },
  })
}
