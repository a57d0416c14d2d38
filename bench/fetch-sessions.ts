// `npm run bench:fetch`: a node's cost per fetch when a consumer has thousands of partitions
// without new records: with full fetch requests, and in a fetch session (KIP-227).
// Options: --partitions N --requests N --port P --data-dir DIR.

import { mkdirSync, rmSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { firstAnswer } from './first-answer.ts'
import { cpuSince, cpuTime } from './process-stats.ts'
import { systems } from './systems.ts'

const { values: options } = parseArgs({
  options: {
    partitions: { type: 'string', default: '5000' },
    requests: { type: 'string', default: '300' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
  },
})
const partitionCount = Number(options.partitions)
const requestCount = Number(options.requests)
const port = Number(options.port)
const dir = join(options['data-dir'], 'fetch-sessions')
const topic = 'quiet'
const topicIdsVersion = 17
const deadlineMs = 120_000

async function main(): Promise<void> {
  rmSync(dir, { recursive: true, force: true })
  mkdirSync(dir, { recursive: true })
  const paths = { port, dir, nodeFlags: [] }
  await systems.samsa.prepare(paths)
  const [server] = systems.samsa.start(paths)
  try {
    await firstAnswer(port, server.assertRuns)
    const client = await KafkaClient.connect({ port })
    const topicId = await makeTopic(client)
    for (const inSession of [false, true]) {
      await fetchAll(client, topicId, inSession)
      const before = cpuTime(server.pid)
      const named = await fetchAll(client, topicId, inSession)
      const { userSeconds, systemSeconds } = cpuSince(server.pid, before)
      const ms = ((userSeconds + systemSeconds) * 1000) / requestCount
      const name = inSession ? 'in a session' : 'without a session'
      console.log(`${name}: ${ms.toFixed(2)} CPU-ms a fetch, ${named} partitions in the answer`)
    }
    console.log(`${partitionCount} partitions, load average ${loadavg()[0]?.toFixed(1)}`)
    await client.close()
  } finally {
    await server.stop()
    rmSync(dir, { recursive: true, force: true })
  }
}

async function makeTopic(client: KafkaClient): Promise<string> {
  const sizes = { numPartitions: partitionCount, replicationFactor: 1 }
  const asked = { name: topic, ...sizes, assignments: [], configs: [] }
  const endMs = performance.now() + deadlineMs
  for (;;) {
    await client.send('createTopics', 7, { topics: [asked], timeoutMs: deadlineMs })
    const names = { topics: [{ name: topic }], allowAutoTopicCreation: false }
    const { topics } = await client.send('metadata', 12, names)
    const led = topics[0]?.partitions.filter(({ errorCode }) => errorCode === 0) ?? []
    if (led.length === partitionCount) return topics[0]?.topicId ?? ''
    if (performance.now() > endMs) throw new Error('the topic is not there')
    await delay(100)
  }
}

/** Returns how many partitions the last answer named. */
async function fetchAll(client: KafkaClient, topicId: string, inSession: boolean): Promise<number> {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => {
    return { partition, fetchOffset: 0, partitionMaxBytes: 1 << 20 }
  })
  const terms = { maxWaitMs: 1, minBytes: 1 }
  const whole = [{ topicId, partitions }]
  let session = { sessionId: 0, sessionEpoch: inSession ? 0 : -1 }
  let named = 0
  for (let request = 0; request <= requestCount; request++) {
    const topics = session.sessionEpoch > 0 ? [] : whole
    const fetch = { ...terms, ...session, topics }
    const { errorCode, sessionId, responses } = await client.send('fetch', topicIdsVersion, fetch)
    if (errorCode !== 0) throw new Error(`a fetch was answered with ${errorCode}`)
    if (sessionId !== 0) session = { sessionId, sessionEpoch: session.sessionEpoch + 1 }
    named = responses.reduce((sum, { partitions }) => sum + partitions.length, 0)
  }
  return named
}

await main()
