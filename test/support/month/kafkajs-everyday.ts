// A kafkajs client that runs as long as its cluster: writes and reads continuously and never
// restarts. everyday-client.ts describes its input and output.
// Usage: kafkajs-everyday.ts BOOTSTRAP NAME PLAIN_TOPIC COMPACTED_TOPIC RECREATED_TOPIC

import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import kafkajs, {
  type ICustomPartitioner,
  type Producer,
  type ProducerRecord,
  type RecordMetadata,
} from 'kafkajs'
import { kafkaJs } from '../conformance/kafkajs-client.ts'

const { CompressionTypes } = kafkajs
const [bootstrap = '', name = '', plain = '', compacted = '', recreated = ''] =
  process.argv.slice(2)
const msBetweenRecords = 100
const closeTimeoutMs = 20_000

// Uses the default retry settings of kafkajs.
const kafka = kafkaJs(bootstrap, { clientId: name, retry: {} })
const quiet = new AbortController()

function tell(...words: (string | number)[]): void {
  process.stdout.write(`${words.join(' ')}\n`)
}

/**
 * The default partitioner, except that a resent record goes to the same partition as before.
 * Otherwise kafkajs would reuse the first attempt's sequence number for that partition's next
 * record, which would be dropped as a duplicate.
 */
function steadyPartitioner(): ICustomPartitioner {
  return () => {
    const choose = kafkajs.Partitioners.DefaultPartitioner()
    let last = { text: '', partition: -1 }
    return (given) => {
      const text = String(given.message.value)
      if (text !== last.text || last.partition >= given.partitionMetadata.length) {
        last = { text, partition: choose(given) }
      }
      return last.partition
    }
  }
}

/**
 * kafkajs gives up when no broker accepts connections, for example while the only one restarts, so
 * applications resend. The record keeps its sequence number and is written only once.
 */
async function sendAgain(producer: Producer, record: ProducerRecord): Promise<RecordMetadata[]> {
  for (;;) {
    try {
      return await producer.send({ ...record, compression: CompressionTypes.GZIP })
    } catch (error) {
      if (!/ECONNREFUSED/.test((error as Error).message)) throw error
      await delay(msBetweenRecords)
    }
  }
}

async function produce(): Promise<void> {
  // One producer per topic, so that a deleted topic does not block the others.
  const producers = await Promise.all(
    [plain, compacted, recreated].map(async (topic) => {
      const producer = kafka.producer({
        idempotent: true,
        maxInFlightRequests: 1,
        createPartitioner: steadyPartitioner(),
      })
      await producer.connect()
      return { topic, producer }
    }),
  )
  await Promise.all(
    producers.map(async ({ topic, producer }) => {
      for (let number = 0; !quiet.signal.aborted; number++) {
        const key = topic === compacted ? `${name}-${number % 7}` : null
        const messages = [{ key, value: `${name} ${number}` }]
        try {
          const [sent] = await sendAgain(producer, { topic, messages })
          tell('A', topic, sent?.partition ?? -1, sent?.baseOffset ?? -1, number)
        } catch (error) {
          tell('F', topic, (error as Error).name, (error as Error).message)
        }
        await delay(msBetweenRecords)
      }
      await producer.disconnect()
    }),
  )
  tell('Q', 0)
}

const consumer = kafka.consumer({
  groupId: `${name}-group`,
  // With the default of 5 min, new partitions would be found only after the test has ended.
  metadataMaxAge: 5_000,
})

async function consume(): Promise<void> {
  consumer.on(consumer.events.CRASH, ({ payload }) => tell('W', payload.error.name))
  await consumer.connect()
  await consumer.subscribe({ topics: [plain, compacted, recreated], fromBeginning: true })
  await consumer.run({
    eachMessage: ({ topic, partition, message }) => {
      tell('R', topic, partition, message.offset, message.value?.toString() ?? '')
      return Promise.resolve()
    },
  })
}

const producing = produce()
const consuming = consume()
const input = createInterface({ input: process.stdin })
input.once('line', () => {
  quiet.abort()
})
await new Promise((resolve) => input.once('close', resolve))
await producing
await consuming
// disconnect() hangs forever if kafkajs was about to restart the consumer.
await Promise.race([consumer.disconnect(), delay(closeTimeoutMs)])
process.stdout.write('E\n', () => process.exit())
