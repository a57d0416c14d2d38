// Metrics of MQTT's connections to this node, read when they are scraped.

import { reasons } from '@samsa/proto/mqtt/reasons'
import { countersIn, gaugesIn, type MetricsRegistry } from '../../../runtime/prometheus.ts'

export interface Totals {
  readonly messages: Record<'published' | 'refused' | 'dropped' | 'delivered' | 'too_large', number>
  /** By `reasonName`. */
  readonly closes: Record<string, number>
}

export function reasonName(reason: number): string {
  const [name = 'other'] = Object.entries(reasons).find(([, code]) => code === reason) ?? []
  return name.replace(/[A-Z]/g, '_$&').toLowerCase()
}

export function registerMqttMetrics(registry: MetricsRegistry, connections: () => number): Totals {
  const totals: Totals = {
    messages: { published: 0, refused: 0, dropped: 0, delivered: 0, too_large: 0 },
    closes: {},
  }
  const counter = countersIn(registry)
  gaugesIn(registry)('samsa_mqtt_connections', 'Connected clients of MQTT.', connections)
  counter(
    'samsa_mqtt_messages_total',
    'Messages that were published (of those: refused; of those: dropped without telling the ' +
      'client), delivered, or too large for a subscriber.',
    ['event'],
    () => Object.entries(totals.messages),
  )
  counter(
    'samsa_mqtt_disconnects_total',
    'Clients that this node has refused or disconnected.',
    ['reason'],
    () => Object.entries(totals.closes),
  )
  return totals
}
