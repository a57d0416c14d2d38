// The demo's Kafka producers: orders and payments in Avro, and clicks in plain JSON.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { Producer } from '@samsa/kafka-client/records/producer'
import { pause } from '@samsa/kafka-client/retry'
import { path, SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import { topics } from './names.ts'
import type { Resources } from './resources.ts'
import { orderSchemas, paymentSchemas, sampleClick, sampleOrder, samplePayment } from './samples.ts'

const intervalMs = 1_000
/** New topics get a past, so that there are records to browse and a lag from the start. */
const historyMs = 300_000

export async function runShop(cluster: Cluster, { emptyTopics }: Resources): Promise<void> {
  const producers: Producer[] = []
  const open = async ({ name }: { readonly name: string }, schemas: readonly string[] = []) => {
    const encode = await encoderOf(cluster, `${name}-value`, schemas)
    const options = { acks: 'all', compression: 'none', deliveryTimeoutMs: 60_000 } as const
    const producer = await Producer.open(cluster, { ...options, topic: name })
    producers.push(producer)
    return (key: string, value: object, timestampMs: number) => {
      const bytes = { key: Buffer.from(key), value: encode(Buffer.from(JSON.stringify(value))) }
      producer.add({ ...bytes, headers: [], timestampMs, partition: undefined })
    }
  }
  try {
    const sendOrder = await open(topics.orders, orderSchemas)
    const sendPayment = await open(topics.payments, paymentSchemas)
    const sendClick = await open(topics.clicks)
    const sell = (timeMs: number) => {
      const order = sampleOrder(timeMs)
      sendOrder(order.customer, order, timeMs)
      if (Math.random() < 0.7) sendPayment(order.id, samplePayment(order), timeMs)
      for (let left = 2 + Math.random() * 4; left >= 1; left--) {
        const click = sampleClick()
        sendClick(click.visitor, click, timeMs)
      }
    }
    const pastMs = emptyTopics.delete(topics.clicks.name) ? historyMs : 0
    for (let agoMs = pastMs; agoMs > 0; agoMs -= intervalMs) sell(Date.now() - agoMs)
    for (;;) {
      sell(Date.now())
      await Promise.all(producers.map((producer) => producer.flush()))
      await pause(intervalMs, cluster.signal)
    }
  } finally {
    for (const producer of producers) producer.close()
  }
}

/** Encodes by the id of the last of these schemas, even if somebody registers a later version. */
async function encoderOf(cluster: Cluster, subject: string, schemas: readonly string[]) {
  const registry = new SchemaRegistry(cluster)
  let latest: { readonly id: number } | undefined
  for (const schema of schemas) {
    latest = await registry.call('POST', path`/subjects/${subject}/versions`, subject, { schema })
  }
  if (latest === undefined) return (json: Buffer) => json
  return await new Schemas(registry).writer(String(latest.id), subject)
}
