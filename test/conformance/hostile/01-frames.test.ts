// 100,000 hostile frames on the client port: wrong lengths, other protocols, unknown APIs and
// versions, and frames that are announced but never sent. The node stays up, releases its memory
// and serves a well-behaved client.

import { setTimeout as delay } from 'node:timers/promises'
import { Admin, ConfigResourceTypes, Consumer, Producer } from '@platformatic/kafka'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { AttackedNode } from '../../support/conformance/attacked-node.ts'
import { hostileFrame } from '../../support/conformance/hostile-frames.ts'
import { kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { SeededRandom } from '../../support/conformance/random.ts'
import { exchangeRaw, openMany, sendRaw } from '../../support/conformance/raw-connections.ts'
import { recordRequests } from '../../support/conformance/recorded-requests.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { sizeFromEnvironment } from '../../support/conformance/target.ts'

const frames = sizeFromEnvironment('SAMSA_HOSTILE_FRAMES', 100_000)
const seed = sizeFromEnvironment('SAMSA_HOSTILE_SEED', 20_261_121)
const parallel = 32
const patienceMs = 100

conformanceSuite('1. frames', [], () => {
  let node: AttackedNode
  let seeds: Buffer[]

  beforeAll(async () => {
    node = await AttackedNode.start()
    await node.prepare(async ({ bootstrap, port }) => {
      seeds = await recordRequests([port], () => honestSession(bootstrap, 'recorded'))
    })
  })
  afterAll(() => node?.close())

  it('are forged from at least 40 recorded requests of at least 23 APIs', () => {
    const apis = new Set(seeds.map((frame) => frame.readInt16BE(4)))
    expect(apis.size).toBeGreaterThanOrEqual(23)
    expect(seeds.length).toBeGreaterThanOrEqual(40)
  })

  it.each<[string, Buffer]>([
    ['HTTP', Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')],
    ['a TLS ClientHello', Buffer.from('16030100c8010000c40303', 'hex')],
    ['a frame of a negative size', Buffer.from('fffffffe00120000', 'hex')],
    ['a frame of 2^31 - 1 bytes', Buffer.from('7fffffff00120000', 'hex')],
    ['an unknown API key', frame('03e8 0000 00000001 ffff')],
    ['an API that Kafka 4 has removed', frame('0006 0000 00000001 ffff')],
    ['an unknown version of Metadata', frame('0003 0063 00000001 ffff 00')],
    ['a request without a body', frame('0000 0009 00000001 ffff 00')],
    ['a header that ends early', frame('0003 00')],
    ['an empty frame', Buffer.from('00000000', 'hex')],
  ])('are answered by closing the connection: %s', async (_name, bytes) => {
    expect(await exchangeRaw(node.port, bytes, 1)).toEqual(Buffer.alloc(0))
  })

  it('of an unknown ApiVersions version get the supported range, in version 0', async () => {
    const response = await exchangeRaw(node.port, frame('0012 007f 0000002a ffff 00 00'), 20)
    // Size, correlation id, error 35, an array of one: key 18 and its versions (KIP-511).
    expect(response.subarray(4, 20)).toEqual(
      Buffer.from('0000002a 0023 00000001 0012 0000 0004'.replaceAll(' ', ''), 'hex'),
    )
  })

  it('that are forged in bulk leave the node serving, with bounded memory', async () => {
    console.log(`seed ${seed}, ${frames} frames forged from ${seeds.length} recorded requests`)
    const random = new SeededRandom(seed)
    await node.withstands({
      name: `${frames} forged frames`,
      // A valid request may create a topic with thousands of partitions.
      peakMiBMax: 350,
      run: async ({ port }) => console.log(await sendHostile(port, random, seeds, frames)),
    })
    // Forged frames may validly have changed the recorded names; all else must work as before.
    await honestSession(node.cluster.bootstrap, 'afterwards')
  })

  it('take no memory for bytes that are announced but not sent', async () => {
    // Each frame announces 100 MB and sends ten bytes.
    const promising = Buffer.concat([Buffer.from('063fffff', 'hex'), Buffer.alloc(10)])
    await node.withstands({
      name: '200 frames of 100 MB that do not come',
      peakMiBMax: 30,
      async run({ port }) {
        const sockets = await openMany(port, 200, promising)
        await delay(2_000)
        for (const socket of sockets) socket.destroy()
      },
    })
  })
})

async function sendHostile(
  port: number,
  random: SeededRandom,
  seeds: readonly Buffer[],
  count: number,
): Promise<Record<string, number>> {
  const outcomes: Record<string, number> = { answered: 0, closed: 0, waiting: 0 }
  let left = count
  const sender = async () => {
    while (left-- > 0) {
      const outcome = await sendRaw(port, hostileFrame(random, seeds), patienceMs)
      outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
    }
  }
  await Promise.all(Array.from({ length: parallel }, sender))
  return outcomes
}

/**
 * Uses most APIs once, in the old encodings (kafkajs) and in the flexible ones
 * (@platformatic/kafka).
 */
async function honestSession(bootstrap: string, name: string): Promise<void> {
  const kafka = kafkaJs(bootstrap)
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: name, numPartitions: 2 }], waitForLeaders: true })
  await admin.fetchTopicMetadata({ topics: [name] })
  await admin.fetchTopicOffsetsByTimestamp(name, 0)
  const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name }]
  await admin.describeConfigs({ resources, includeSynonyms: true })
  const retention = [{ name: 'retention.ms', value: '7200000' }]
  const altered = resources.map((resource) => ({ ...resource, configEntries: retention }))
  await admin.alterConfigs({ resources: altered, validateOnly: false })
  const wider = [{ topic: name, count: 3 }]
  await admin.createPartitions({ topicPartitions: wider, validateOnly: true })
  await admin.deleteTopicRecords({
    topic: name,
    partitions: [{ partition: 0, offset: '0' }],
  })
  await admin.createTopics({ topics: [{ topic: `${name}-gone` }], waitForLeaders: true })
  await admin.deleteTopics({ topics: [`${name}-gone`] })
  await admin.listGroups()
  await admin.describeCluster()
  await admin.disconnect()

  const producer = kafka.producer({ idempotent: true })
  await producer.connect()
  const headers = { kind: 'honest' }
  await producer.send({ topic: name, messages: [{ key: 'k', value: 'v', headers }] })
  await producer.disconnect()
  await readOne(bootstrap, name)
  await platformaticSession(bootstrap, name)
}

async function readOne(bootstrap: string, name: string): Promise<void> {
  const consumer = kafkaJs(bootstrap).consumer({ groupId: `${name}-old` })
  const done = Promise.withResolvers<undefined>()
  await consumer.connect()
  await consumer.subscribe({ topics: [name], fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ partition, message }) => {
      const offset = String(Number(message.offset) + 1)
      await consumer.commitOffsets([{ topic: name, partition, offset }])
      done.resolve(undefined)
    },
  })
  await done.promise
  await consumer.disconnect()
  const admin = kafkaJs(bootstrap).admin()
  await admin.connect()
  await admin.describeGroups([`${name}-old`])
  await admin.fetchOffsets({ groupId: `${name}-old` })
  await admin.deleteGroups([`${name}-old`])
  await admin.disconnect()
}

async function platformaticSession(bootstrap: string, name: string): Promise<void> {
  const options = { clientId: 'recorded', bootstrapBrokers: bootstrap.split(','), strict: true }
  const producer = new Producer({ ...options, idempotent: true })
  const messages = [{ topic: name, key: Buffer.from('k'), value: Buffer.from('v') }]
  await producer.send({ messages, acks: -1 })
  await producer.close()

  const consumer = new Consumer({ ...options, groupId: `${name}-new` })
  const stream = await consumer.consume({ topics: [name], mode: 'earliest' })
  for await (const message of stream) {
    await message.commit()
    break
  }
  await consumer.close(true)

  const admin = new Admin(options)
  await admin.metadata({ topics: [name], forceUpdate: true })
  await admin.describeGroups({ groups: [`${name}-new`] })
  await admin.listConsumerGroupOffsets({ groups: [`${name}-new`] })
  const resource = { resourceType: ConfigResourceTypes.TOPIC, resourceName: name }
  await admin.describeConfigs({ resources: [{ ...resource, configurationKeys: null }] })
  await admin.deleteConsumerGroupOffsets({
    groupId: `${name}-new`,
    topics: [{ name, partitionIndexes: [0] }],
  })
  await admin.deleteGroups({ groups: [`${name}-new`] })
  await admin.describeLogDirs({ topics: [{ name, partitions: [0] }] })
  const set = { name: 'retention.ms', configOperation: 0, value: '7200000' } as const
  await admin.incrementalAlterConfigs({ resources: [{ ...resource, configs: [set] }] })
  await admin.createTopics({ topics: [`${name}-gone-too`], partitions: 1, replicas: 1 })
  await admin.deleteTopics({ topics: [`${name}-gone-too`] })
  await admin.close()
}

/** Builds a size-prefixed frame from hex digits. */
function frame(hex: string): Buffer {
  const body = Buffer.from(hex.replaceAll(' ', ''), 'hex')
  const size = Buffer.alloc(4)
  size.writeInt32BE(body.length, 0)
  return Buffer.concat([size, body])
}
