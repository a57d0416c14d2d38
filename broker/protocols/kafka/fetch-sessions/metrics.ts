// Metrics of fetch sessions; the help texts have Kafka's names (the MBeans
// kafka.server:type=FetchSessionCache). Read when they are scraped.

import { countersIn, gaugesIn, type MetricsRegistry } from '../../../runtime/prometheus.ts'
import type { FetchSessions } from './fetch-sessions.ts'

export function registerFetchSessionMetrics(
  registry: MetricsRegistry,
  sessions: FetchSessions,
): void {
  const gauge = gaugesIn(registry)
  gauge(
    'samsa_fetch_sessions',
    'NumIncrementalFetchSessions: consumers that name only what has changed.',
    () => sessions.count,
  )
  gauge(
    'samsa_fetch_session_partitions',
    'NumIncrementalFetchPartitionsCached: partitions of all fetch sessions.',
    () => sessions.partitionCount,
  )
  countersIn(registry)(
    'samsa_fetch_session_evictions_total',
    'IncrementalFetchSessionEvictions: sessions that gave way to others.',
    () => sessions.evictedCount,
  )
}
