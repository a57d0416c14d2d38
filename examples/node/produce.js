// Sends three records to the topic `greetings`.

import { Kafka, logLevel, Partitioners } from 'kafkajs'

const brokers = (process.env.SAMSA_BOOTSTRAP_SERVER ?? 'localhost:9092').split(',')
const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR })
// This partitioner sends a key to the same partition as the Java client does.
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })

await producer.connect()
for (const number of [1, 2, 3]) {
  const messages = [{ key: 'node', value: `hello ${number}` }]
  const [sent] = await producer.send({ topic: 'greetings', messages })
  console.log(`stored in partition ${sent.partition} at offset ${sent.baseOffset}`)
}
await producer.disconnect()
