// Metrics of client connections and their memory, read when they are scraped.

import { Counter, gaugesIn, type MetricsRegistry } from '../runtime/prometheus.ts'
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
  const cutOff: InstanceType<typeof Counter> = new Counter({
    name: 'samsa_unread_disconnects_total',
    help: 'Connections and streams that were ended for not reading while that memory was short.',
    registers: [registry],
    collect: () => {
      cutOff.reset()
      cutOff.inc(unread.evictedCount)
    },
  })
  const proxied: InstanceType<typeof Counter<'listener' | 'result'>> = new Counter({
    name: 'samsa_proxy_protocol_connections_total',
    help: 'Connections to listeners with the PROXY protocol, by what became of their header.',
    labelNames: ['listener', 'result'],
    registers: [registry],
    collect: () => {
      proxied.reset()
      for (const { name: listener, proxy } of server.listeners) {
        for (const [result, count] of Object.entries(proxy?.totals ?? {})) {
          proxied.inc({ listener, result }, count)
        }
      }
    },
  })
}
