// Prints the records of the topic `greetings` until Ctrl-C. The next run continues after them.

import { Kafka, logLevel } from 'kafkajs'

const brokers = (process.env.SAMSA_BOOTSTRAP_SERVER ?? 'localhost:9092').split(',')
const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR })
const consumer = kafka.consumer({ groupId: 'node-example' })

// Disconnecting commits the offsets and leaves the group.
process.once('SIGINT', () => void consumer.disconnect())

await consumer.connect()
await consumer.subscribe({ topic: 'greetings', fromBeginning: true })
await consumer.run({
  eachMessage: async ({ message }) => console.log(`${String(message.key)}: ${String(message.value)}`),
})
