// Metrics of fetch sessions; the help texts have Kafka's names (the MBeans
// kafka.server:type=FetchSessionCache). Read when they are scraped.

import { Counter, Gauge, type MetricsRegistry } from '../../../runtime/prometheus.ts'
import type { FetchSessions } from './fetch-sessions.ts'

export function registerFetchSessionMetrics(
  registry: MetricsRegistry,
  sessions: FetchSessions,
): void {
  const registers = [registry]
  const count: InstanceType<typeof Gauge> = new Gauge({
    name: 'samsa_fetch_sessions',
    help: 'NumIncrementalFetchSessions: consumers that name only what has changed.',
    registers,
    collect: () => count.set(sessions.count),
  })
  const partitions: InstanceType<typeof Gauge> = new Gauge({
    name: 'samsa_fetch_session_partitions',
    help: 'NumIncrementalFetchPartitionsCached: partitions of all fetch sessions.',
    registers,
    collect: () => partitions.set(sessions.partitionCount),
  })
  const evictions: InstanceType<typeof Counter> = new Counter({
    name: 'samsa_fetch_session_evictions_total',
    help: 'IncrementalFetchSessionEvictions: sessions that gave way to others.',
    registers,
    collect: () => {
      evictions.reset()
      evictions.inc(sessions.evictedCount)
    },
  })
}
