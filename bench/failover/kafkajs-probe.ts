// KafkaJS with its default settings: see probes.ts.

import { setTimeout as delay } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const [bootstrap = '', topic = '', partitions, pauseMs] = process.argv.slice(2)
const kafka = new kafkajs.Kafka({
  brokers: bootstrap.split(','),
  logLevel: kafkajs.logLevel.NOTHING,
})

const consumer = kafka.consumer({ groupId: topic })
await consumer.connect()
await consumer.subscribe({ topic })
await consumer.run({ eachMessage: async ({ partition }) => console.log(`consume ${partition}`) })

const producer = kafka.producer()
await producer.connect()
async function produce(partition: number): Promise<never> {
  for (; ; await delay(Number(pauseMs))) {
    await producer.send({ topic, messages: [{ partition, value: 'x' }] }).then(
      () => console.log(`produce ${partition}`),
      () => undefined,
    )
  }
}
await Promise.all(Array.from({ length: Number(partitions) }, (_, index) => produce(index)))
