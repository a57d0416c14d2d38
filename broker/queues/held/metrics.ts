// Metrics of held records: those that wait for delivery in topics with delivery.target or
// queue.enable (docs/guides/delayed-messages.md), for the partitions that this broker leads.
// Stateless; read when they are scraped.

import { gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'
import type { HeldTopics } from './held-topics.ts'
import type { HoldReplica } from './hold-replica.ts'

interface HeldMetric {
  readonly name: string
  readonly help: string
  readonly read: (replica: HoldReplica) => number | null
  /** Combines the values of a topic's partitions. */
  readonly joined: (a: number, b: number) => number
}

const metrics: readonly HeldMetric[] = [
  {
    name: 'records',
    help: 'Records that are not delivered yet.',
    read: ({ waiting }) => waiting,
    joined: (a, b) => a + b,
  },
  {
    name: 'cancelled_records',
    help: 'Records that were cancelled or replaced since this broker has their index open.',
    read: ({ feed }) => feed.status?.cancelled ?? 0,
    joined: (a, b) => a + b,
  },
  {
    name: 'next_due_timestamp_seconds',
    help: 'When the first delayed record is due, in seconds since 1970.',
    read: ({ feed }) => {
      const firstDueMs = feed.status?.firstDueMs ?? null
      return firstDueMs === null ? null : firstDueMs / 1000
    },
    joined: Math.min,
  },
  {
    name: 'late_seconds',
    help: 'How long ago the first delayed record was due that is not known to be delivered.',
    read: ({ lateMs }) => lateMs / 1000,
    joined: Math.max,
  },
]

export function registerHeldMetrics(registry: MetricsRegistry, held: HeldTopics): void {
  for (const { name, help, read, joined } of metrics) {
    gaugesIn(registry)(`samsa_held_${name}`, help, ['topic'], () => {
      const found = new Map<string, number>()
      for (const replica of held.all()) {
        const { leading, topic } = replica.partition
        const value = leading === null ? null : read(replica)
        if (value === null) continue
        const before = found.get(topic)
        found.set(topic, before === undefined ? value : joined(before, value))
      }
      return found
    })
  }
}
