// Metrics of the queues that this node leads. Stateless; read when they are scraped. A queue whose
// counts are not known has none.

import { gaugesIn, type MetricsRegistry, type Sample } from '../../runtime/prometheus.ts'
import type { Push } from './push.ts'

const metrics = [
  ['ready', 'samsa_queue_messages_ready', 'Messages that wait for a consumer.'],
  ['unacked', 'samsa_queue_messages_unacked', 'Messages that are delivered and not acknowledged.'],
  ['refused', 'samsa_queue_dead_letters_waiting', 'Dead letters that a target has refused.'],
  ['consumers', 'samsa_queue_consumers', 'Consumers of the queue.'],
] as const

export function registerQueueMetrics(registry: MetricsRegistry, { leaders, memory }: Push): void {
  const gauge = gaugesIn(registry)
  for (const [count, name, help] of metrics) {
    gauge(name, help, ['vhost', 'queue'], async () => {
      // Queues in memory come and go with their clients, and each would leave a series behind.
      const stored = [...leaders.all()].filter(({ queue }) => queue.store.kind === 'topic')
      const sources = count === 'ready' ? stored.map(({ dispatcher }) => dispatcher?.source) : []
      await Promise.all(sources.map(async (source) => source?.prepareCounts?.()))
      return stored.flatMap(({ queue, partition, dispatcher }): Sample[] => {
        if (!dispatcher?.isServing || (count === 'consumers' && partition > 0)) return []
        return [[queue.vhost, queue.name, dispatcher.stats()[count]]]
      })
    })
  }
  gauge(
    'samsa_queue_partitions_waiting',
    'Partitions of queues that this node leads and does not serve yet.',
    () => [...leaders.all()].filter(({ dispatcher }) => !dispatcher?.isServing).length,
  )
  gauge('samsa_queue_memory_bytes', 'Messages of queues in memory.', () => memory.usedBytes)
  gauge('samsa_queue_memory_limit_bytes', 'The limit of queues in memory.', () => memory.bytesMax)
}
