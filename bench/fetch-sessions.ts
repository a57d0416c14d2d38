// `npm run bench -- fetch`: a node's cost per fetch when a consumer has thousands of partitions
// without new records: with full fetch requests, in a fetch session (KIP-227), and in a session of
// which one partition gets a record for each fetch; that figure includes the Produce request.

import { mkdirSync, rmSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { firstResponse } from './first-response.ts'
import { cpuSince, cpuTime } from './process-stats.ts'
import { systems } from './systems.ts'

const help = `What a fetch of thousands of partitions costs a node, with and without a session.

Usage: npm run bench -- fetch [options]

  --partitions N    of the consumer (default 5000)
  --requests N      measured without a session; five times as many in one (default 300)
  --port P          first of the ports used (default 12000)
  --data-dir DIR    where the data is kept (default bench/data)`

const { values: options } = parseArgs({
  options: {
    partitions: { type: 'string', default: '5000' },
    requests: { type: 'string', default: '300' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
    help: { type: 'boolean', default: false },
  },
})
const partitionCount = Number(options.partitions)
const requestCount = Number(options.requests)
const port = Number(options.port)
const dir = join(options['data-dir'], 'fetch-sessions')
const topic = 'quiet'
const topicIdsVersion = 17
const deadlineMs = 120_000

const cases = [
  { name: 'without a session', inSession: false, isActive: false, count: requestCount },
  { name: 'in a session', inSession: true, isActive: false, count: 5 * requestCount },
  { name: 'in a session, one active', inSession: true, isActive: true, count: 5 * requestCount },
]
type Case = (typeof cases)[number]

async function main(): Promise<void> {
  rmSync(dir, { recursive: true, force: true })
  mkdirSync(dir, { recursive: true })
  const paths = { port, dir, nodeFlags: [] }
  await systems.samsa.prepare(paths)
  const [server] = systems.samsa.start(paths)
  try {
    await firstResponse(port, server.assertRuns)
    const client = await KafkaClient.connect({ port })
    const topicId = await makeTopic(client)
    const producer = await KafkaClient.connect({ port })
    for (const each of cases) {
      const fetch = consumerOf({ client, producer }, topicId, each)
      await repeat(fetch, each.count)
      const before = cpuTime(server.pid)
      const named = await repeat(fetch, each.count)
      const { userSeconds, systemSeconds } = cpuSince(server.pid, before)
      const ms = (((userSeconds + systemSeconds) * 1000) / each.count).toFixed(2)
      console.log(`${each.name}: ${ms} CPU-ms a fetch, ${named} partitions in the answer`)
    }
    await producer.close()
    console.log(`${partitionCount} partitions, load average ${loadavg()[0]?.toFixed(1)}`)
    await client.close()
  } finally {
    await server.stop()
    rmSync(dir, { recursive: true, force: true })
  }
}

async function makeTopic(client: KafkaClient): Promise<string> {
  const sizes = { numPartitions: partitionCount, replicationFactor: 1 }
  const request = { name: topic, ...sizes, assignments: [], configs: [] }
  const endMs = performance.now() + deadlineMs
  for (;;) {
    await client.send('createTopics', 7, { topics: [request], timeoutMs: deadlineMs })
    const names = { topics: [{ name: topic }], allowAutoTopicCreation: false }
    const { topics } = await client.send('metadata', 12, names)
    const led = topics[0]?.partitions.filter(({ errorCode }) => errorCode === 0) ?? []
    if (led.length === partitionCount) return topics[0]?.topicId ?? ''
    if (performance.now() > endMs) throw new Error('the topic is not there')
    await delay(100)
  }
}

/** Makes one fetch, and returns how many partitions its response named. */
type Fetch = () => Promise<number>

async function repeat(fetch: Fetch, count: number): Promise<number> {
  let named = 0
  for (let request = 0; request < count; request++) named = await fetch()
  return named
}

function consumerOf(
  { client, producer }: { client: KafkaClient; producer: KafkaClient },
  topicId: string,
  { inSession, isActive }: Case,
): Fetch {
  const at = (partition: number, fetchOffset: number) => {
    return { partition, fetchOffset, partitionMaxBytes: 1 << 20 }
  }
  const terms = { maxWaitMs: isActive ? deadlineMs : 1, minBytes: 1 }
  let session = { sessionId: 0, sessionEpoch: inSession ? 0 : -1 }
  let partitions = Array.from({ length: partitionCount }, (_, partition) => at(partition, 0))
  let offset = 0
  return async () => {
    const topics = partitions.length === 0 ? [] : [{ topicId, partitions }]
    const [{ errorCode, sessionId, responses }] = await Promise.all([
      client.send('fetch', topicIdsVersion, { ...terms, ...session, topics }),
      isActive ? produceSoon(producer) : null,
    ])
    if (errorCode !== 0) throw new Error(`a fetch was answered with ${errorCode}`)
    if (inSession) {
      if (sessionId === 0) throw new Error('the node gives no fetch session')
      session = { sessionId, sessionEpoch: session.sessionEpoch + 1 }
      partitions = isActive ? [at(0, ++offset)] : []
    }
    return responses.reduce((sum, answered) => sum + answered.partitions.length, 0)
  }
}

/** Appends a record to the first partition, late enough for the fetch to be waiting. */
async function produceSoon(producer: KafkaClient): Promise<void> {
  await delay(5)
  const records = encodeBatch([{ key: null, value: Buffer.alloc(100), timestampMs: Date.now() }])
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }]
  const request = { acks: -1, timeoutMs: deadlineMs, topicData }
  const { responses } = await producer.send('produce', 9, request)
  const errorCode = responses[0]?.partitionResponses[0]?.errorCode
  if (errorCode !== 0) throw new Error(`a record was answered with ${errorCode}`)
}

if (options.help) console.log(help)
else await main()
