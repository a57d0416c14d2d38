// Metrics of the clients of AMQP and STOMP on this node, read when they are scraped.

import { countersIn, gaugesIn, type MetricsRegistry } from '../../../runtime/prometheus.ts'

export type MessageTotals = Record<'published' | 'unroutable' | 'refused' | 'delivered', number>

export function registerSessionMetrics(
  registry: MetricsRegistry,
  totals: MessageTotals,
  count: Record<'connections' | 'blocked' | 'channels' | 'consumers', () => number>,
): void {
  const gauge = gaugesIn(registry)
  gauge('samsa_messaging_connections', 'Logged-in clients of AMQP and STOMP.', count.connections)
  gauge(
    'samsa_messaging_connections_blocked',
    'Publishers that are not read for lack of memory or disk.',
    count.blocked,
  )
  gauge('samsa_messaging_channels', 'Open channels.', count.channels)
  gauge('samsa_messaging_consumers', 'Consumers that are connected to this node.', count.consumers)
  countersIn(registry)(
    'samsa_messaging_messages_total',
    'Messages that were published (of those: unroutable, refused), and delivered.',
    ['event'],
    () => Object.entries(totals),
  )
}
