// Everything that the demo creates in a cluster, by name.

/** With their numbers of partitions. */
export const topics = {
  orders: { name: 'demo.orders', partitions: 3 },
  payments: { name: 'demo.payments', partitions: 1 },
  clicks: { name: 'demo.clicks', partitions: 3 },
  telemetry: { name: 'demo.telemetry', partitions: 1 },
} as const

export const exchange = 'demo.events'
export const emailQueue = 'demo.emails'
export const deadEmailQueue = 'demo.emails.dead'
export const mqttPrefix = 'demo/'

export interface DemoGroup {
  readonly id: string
  readonly topics: readonly string[]
  /** It commits a record when the record is this old. */
  readonly delayMs: number
}

export const groups: readonly DemoGroup[] = [
  { id: 'demo.shipping', topics: [topics.orders.name, topics.payments.name], delayMs: 0 },
  { id: 'demo.analytics', topics: [topics.clicks.name], delayMs: 120_000 },
]
