// Begins a transaction with the given id, writes a record to `orders`, and exits without ending it,
// like a crashed program. For the pages that explain how to recover from that.

import { Kafka, logLevel } from 'kafkajs'

const [transactionalId = ''] = process.argv.slice(2)
const brokers = [process.env['SAMSA_BOOTSTRAP_SERVER'] ?? '']
const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING })
const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 })
await producer.connect()
const transaction = await producer.transaction()
await transaction.send({ topic: 'orders', messages: [{ value: 'never committed' }] })
process.exit()
