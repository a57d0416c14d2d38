// Metrics of client connections and their memory, read when they are scraped.

import { countersIn, gaugesIn, type MetricsRegistry, type Sample } from '../runtime/prometheus.ts'
import type { NetworkServer } from './server.ts'

export function registerNetworkMetrics(registry: MetricsRegistry, server: NetworkServer): void {
  const gauge = gaugesIn(registry)
  gauge('samsa_connections', 'Open client connections.', () => server.connectionCount)
  gauge('samsa_network_chunk_used_bytes', 'Pooled network memory in use.', () => {
    return server.pool.usedBytes
  })
  gauge('samsa_network_chunk_free_bytes', 'Pooled network memory kept for reuse.', () => {
    return server.pool.freeBytes
  })
  gauge('samsa_request_bytes_in_flight', 'Bytes of requests being worked on.', () => {
    return server.budget.usedBytes
  })
  const { unread } = server
  gauge('samsa_unread_bytes', 'Memory of what clients have not read.', () => unread.usedBytes)
  gauge('samsa_unread_limit_bytes', 'Its limit, for all protocols.', () => unread.bytesMax)
  const counter = countersIn(registry)
  counter(
    'samsa_unread_disconnects_total',
    'Connections and streams that were ended for not reading while that memory was short.',
    () => unread.evictedCount,
  )
  counter(
    'samsa_proxy_protocol_connections_total',
    'Connections to listeners with the PROXY protocol, by what became of their header.',
    ['listener', 'result'],
    () =>
      server.listeners.flatMap(({ name, proxy }) =>
        Object.entries(proxy?.totals ?? {}).map((count): Sample => [name, ...count]),
      ),
  )
}
