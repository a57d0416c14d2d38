// Metrics of RocketMQ's clients at this node, read when they are scraped.

import { countersIn, gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'

export interface Totals {
  connections: number
  readonly messages: Record<'sent' | 'pulled' | 'retried' | 'dead_lettered', number>
  readonly checks: Record<'sent' | 'no_producer', number>
  /** By the name of the response code. */
  readonly errors: Record<string, number>
}

export function registerRocketMqMetrics(registry: MetricsRegistry): Totals {
  const totals: Totals = {
    connections: 0,
    messages: { sent: 0, pulled: 0, retried: 0, dead_lettered: 0 },
    checks: { sent: 0, no_producer: 0 },
    errors: {},
  }
  const counter = countersIn(registry)
  const connections = () => totals.connections
  gaugesIn(registry)(
    'samsa_rocketmq_connections',
    "Connections of RocketMQ's clients.",
    connections,
  )
  counter(
    'samsa_rocketmq_messages_total',
    'Messages that were sent, pulled, sent back for a retry, or moved to the dead letters.',
    ['event'],
    () => Object.entries(totals.messages),
  )
  counter(
    'samsa_rocketmq_transaction_checks_total',
    'Checks of undecided transactional messages: sent to a producer, or without one connected.',
    ['result'],
    () => Object.entries(totals.checks),
  )
  counter('samsa_rocketmq_errors_total', 'Requests that have failed.', ['code'], () =>
    Object.entries(totals.errors),
  )
  return totals
}
