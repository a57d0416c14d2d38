// Configs at both ends of their range, on a real node that then does the work they control: it
// rolls segments, deletes, compacts, flushes and expires. Other clients are unaffected, nothing is
// logged, and the next start reads all the data.

import { topicConfigs } from '@samsa/broker/config/topic-configs'
import { catalog } from '@samsa/broker/features/table'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { decodeRecords } from '@samsa/proto/record/records'
import { afterEach, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../support/broker-config.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { coordinatorPartitions, Witness } from '../../support/witness.ts'

const extremes = {
  least: ['-9223372036854775808', '-2147483648', '-1', '0', '1'],
  greatest: ['9223372036854775807', '2147483647'],
}
const extremesOfDoubles = ['NaN', 'Infinity', '0', '1', '1.7976931348623157E308']
/** Makes the node run cleaning and retention checks continuously. */
const busy = ['log.cleaner.backoff.ms=20', 'log.retention.check.interval.ms=20']

const slow = { timeout: 120_000 }

let node: TestNode
let told: string[] = []
afterEach(async () => {
  await node.close()
  told = []
})

async function start(overrides: readonly string[]): Promise<KafkaClient> {
  const remember = (level: string) => (fields: object, message: string) => {
    // A node logs this about itself when it stops.
    if (message === 'fencing a broker') return
    const error = 'error' in fields ? (fields.error as Error).stack : JSON.stringify(fields)
    told.push(`${level}: ${message} ${error}`)
  }
  const settings = [
    `transaction.state.log.num.partitions=${coordinatorPartitions}`,
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'log.initial.task.delay.ms=0',
  ]
  const logger = { warn: remember('warn'), error: remember('error') }
  node = await startTestNode([...settings, ...overrides], { logger })
  return await node.connect()
}

interface Setting {
  readonly name: string
  readonly value: string
}

async function create(client: KafkaClient, topic: string, configs: readonly Setting[]) {
  const common = { numPartitions: 1, replicationFactor: 1, assignments: [] }
  const topics = [{ name: topic, ...common, configs: [...configs] }]
  const response = await client.send('createTopics', 7, { topics, timeoutMs: 5_000 })
  return response.topics[0]?.errorCode === 0
}

/** Writes one keyed record and one tombstone. */
async function write(client: KafkaClient, topic: string): Promise<void> {
  const timestampMs = Date.now()
  const records = encodeBatch([
    { key: Buffer.from('a'), value: Buffer.from('v'), timestampMs },
    { key: Buffer.from('b'), value: null, timestampMs },
  ])
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }]
  // Some topics reject every write, for example with a size limit of zero bytes.
  await client.send('produce', 9, { acks: -1, timeoutMs: 100, topicData })
}

async function recordsIn(client: KafkaClient, topic: string): Promise<number> {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }]
  const request = { maxWaitMs: 0, minBytes: 0, sessionEpoch: -1, topics: [{ topic, partitions }] }
  const { responses } = await client.send('fetch', 12, request)
  const { records } = responses[0]?.partitions[0] ?? {}
  return records === null || records === undefined ? 0 : [...decodeRecords(records)].length
}

/** Writes to all topics until the node has compacted the first. */
async function work(client: KafkaClient, topics: readonly string[]): Promise<void> {
  const [first = ''] = topics
  let written = 0
  await expect
    .poll(
      async () => {
        for (const topic of topics) await write(client, topic)
        written += 2
        return written - (await recordsIn(client, first))
      },
      { timeout: 20_000, interval: 50 },
    )
    .toBeGreaterThan(6)
}

it('topics work with every extreme value that their configs allow', slow, async () => {
  const client = await start(busy)
  const usual = [
    { name: 'cleanup.policy', value: 'compact' },
    { name: 'min.cleanable.dirty.ratio', value: '0' },
    { name: 'segment.ms', value: '20' },
  ]
  await create(client, 'witness', [])
  await create(client, 'first', usual)
  const topics = ['first']
  for (const { name, type } of topicConfigs.definitions) {
    const isInteger = type === 'int' || type === 'long'
    const values = isInteger ? Object.values(extremes).flat() : extremesOfDoubles
    for (const value of isInteger || type === 'double' ? values : []) {
      const topic = `${name}.${value}`
      const configs = [...usual.filter((one) => one.name !== name), { name, value }]
      if (await create(client, topic, configs)) topics.push(topic)
    }
  }
  expect(topics.length).toBeGreaterThan(50)
  const witness = new Witness(client, 'witness')
  await witness.begin()
  await work(client, topics)
  await witness.check()
  expect(told).toEqual([])
  await node.restart()
  await new Witness(await node.connect(), 'witness').begin()
  expect(told).toEqual([])
})

/** At one extreme these configs forbid all writes or mark every broker as dead. */
const unlivable: ReadonlySet<string> = new Set([
  'broker.heartbeat.interval.ms',
  'broker.session.timeout.ms',
  'log.message.timestamp.after.max.ms',
  'log.message.timestamp.before.max.ms',
  'samsa.log.dir.reserve.bytes',
  'transaction.max.timeout.ms',
])

/**
 * Sets all duration and long configs of the node to that extreme, as far as they are compatible.
 */
function settingsAt(end: keyof typeof extremes): string[] {
  const text = 'node.id=1\nprocess.roles=broker,controller\nlisteners=PLAINTEXT://127.0.0.1:0'
  const overrides: string[] = []
  for (const { name, type, effect } of catalog.brokerConfigs.definitions) {
    const isTime = /\.(ms|minutes|hours|seconds)$/.test(name)
    const isNumber = type === 'long' || (type === 'int' && isTime)
    if (effect !== 'effective' || !isNumber || unlivable.has(name)) continue
    const found = extremes[end].find((value) => {
      try {
        loadBrokerConfig({ text, overrides: [...overrides, `${name}=${value}`] })
        return true
      } catch {
        return false
      }
    })
    if (found !== undefined) overrides.push(`${name}=${found}`)
  }
  return overrides
}

it.each(['greatest', 'least'] as const)(
  'a node runs with its duration and long configs at their %s values',
  slow,
  async (end) => {
    const settings = settingsAt(end)
    expect(settings.length).toBeGreaterThan(50)
    const client = await start(settings)
    await create(client, 'witness', [])
    const witness = new Witness(client, 'witness')
    await witness.begin()
    await witness.check()
    expect(told).toEqual([])
  },
)
