// @samsa/client on three secured nodes behind a TCP load balancer. The listener FAR advertises an
// address that never answers, HIDDEN none, and NEAR the true ones.

import { connect } from '@samsa/client/client'
import { Storage } from '@samsa/proto/grpc/gen/storage'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { type RoundRobin, startRoundRobin } from '../../support/balancer/round-robin.ts'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { collected, failureOf, StorageClient } from '../../support/storage/storage-client.ts'
import { nodeIds, TlsNodes } from '../../support/tls/tls-nodes.ts'

const names = ['FAR', 'HIDDEN', 'NEAR']
let silent: RoundRobin
let nodes: TlsNodes
let running = nodeIds

const portOf = (id: number, listener: string) => nodes.node(id).ports.get(listener) ?? 0
const samsa = (line: string, input = '') =>
  samsaOutput(portOf(1, 'PLAINTEXT'), line.split(' '), { input })

beforeAll(async () => {
  silent = await startRoundRobin(() => [])
  nodes = await TlsNodes.start(
    [
      `advertised.listeners=PLAINTEXT://127.0.0.1:0,NEAR://127.0.0.1:0,FAR://${silent.address}`,
      `samsa.listener.protocol.map=${names.map((name) => `${name}:grpc`).join()}`,
      'sasl.enabled.mechanisms=SCRAM-SHA-256',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
      'samsa.audit.events=denied',
      'offsets.topic.num.partitions=3',
      'share.coordinator.state.topic.num.partitions=3',
    ],
    Object.fromEntries(names.map((name) => [name, 'SASL_PLAINTEXT'])),
  )
  await samsa('user add shop --mechanism SCRAM-SHA-256', 'pw\n')
  await samsa('acl add --principal User:shop --group shop. --prefixed --operation All')
  // The last change has reached every node when the user may write there.
  await samsa('acl add --principal User:shop --topic shop. --prefixed --operation All')
  for (const id of nodeIds) await vi.waitFor(() => raw(id).call(Storage.initProducer, {}), 20_000)
}, 120_000)

afterAll(async () => {
  for (const one of opened) one.close()
  await nodes?.close()
  silent?.close()
})

const opened: StorageClient[] = []

function raw(id: number, metadata = {}): StorageClient {
  const all = { authorization: `Basic ${btoa('shop:pw')}`, ...metadata }
  const client = new StorageClient(portOf(id, 'HIDDEN'), undefined, all)
  opened.push(client)
  return client
}

async function behindBalancer(listener: string, topic: string) {
  const balancer = await startRoundRobin(() => running.map((id) => portOf(id, listener)))
  onTestFinished(() => balancer.close())
  const client = await connect({ bootstrap: balancer.address, user: 'shop', password: 'pw' })
  onTestFinished(() => client.close())
  // In this order, a broker that knows the topic knows the group's config, too.
  await client.configureGroup(topic, { 'share.auto.offset.reset': 'earliest' })
  await client.createTopic(topic, { partitions: 3 })
  const producer = client.producer()
  const sendToAll = (value: Buffer | string) =>
    Promise.all([0, 1, 2].map((partition) => producer.send({ topic, partition, value })))
  return { balancer, client, sendToAll }
}

it.each(names)(
  'appends, reads and works on all nodes through %s',
  async (listener) => {
    const topic = `shop.${listener}`
    const { balancer, client, sendToAll } = await behindBalancer(listener, topic)
    const value = Buffer.alloc(700_000, listener)
    await sendToAll(value)
    const [described] = (await client.describeTopics([topic])).topics
    expect(described?.partitions.map(({ leader }) => leader).sort()).toEqual(nodeIds)
    expect((await client.listOffsets(topic, 'latest')).map(({ offset }) => offset)).toEqual([
      1, 1, 1,
    ])
    const worked = new Set<number>()
    for await (const job of client.worker({ group: topic, topics: [topic] })) {
      await job.acknowledge()
      if (worked.add(job.partition).size === 3) break
    }
    // Two of the leaders ask the coordinator for the caller.
    const from = { group: 'shop.readers' }
    const records = await collected(client.reader({ topic, from, until: () => 1 }))
    expect(records.map((record) => record.value?.equals(value))).toEqual([true, true, true])
    const consumer = client.consumer({ group: 'shop.readers', topics: [topic] })
    const consumed = new Set<number>()
    for await (const { partition } of consumer) {
      if (consumed.add(partition).size === 3) await consumer.commit().then(() => consumer.close())
    }
    const partitions = [0, 1, 2].map((partition) => ({ topic, partition }))
    const committed = await client.committedOffsets('shop.readers', partitions)
    expect(committed.map(({ offset }) => offset)).toEqual([1, 1, 1])
    expect(balancer.used).toHaveLength(1)
    // A client that reaches the leaders sends no record through the balancer.
    expect(balancer.bytes() > value.length).toBe(listener !== 'NEAR')
  },
  60_000,
)

it('checks and audits a relayed call where it is served, as that of its client', async () => {
  const call = raw(1, { 'samsa-node': '2' }).append({ topic: 'other' })
  expect((await failureOf(call)).failure?.name).toBe('TOPIC_AUTHORIZATION_FAILED')
  const fields = { principal: 'User:shop', listener: 'HIDDEN', resource: 'TOPIC:other' }
  expect(nodes.lines.at(-1)).toMatchObject({ nodeId: 2, fields })
})

it.each([
  ['9', { name: 'NETWORK_EXCEPTION', retriable: true }],
  ['two', { name: 'INVALID_REQUEST' }],
])('refuses a call for the node %s', async (wanted, failure) => {
  const call = raw(1, { 'samsa-node': wanted }).call(Storage.describeTopics, {})
  expect(await failureOf(call)).toMatchObject({ failure })
})

it('ends relayed streams that lose their right', async () => {
  const topic = 'shop.revoked'
  const { client, sendToAll } = await behindBalancer('HIDDEN', topic)
  await sendToAll('v')
  const readers = [0, 1, 2].map((one) =>
    client.reader({ topic, partitions: [one] })[Symbol.asyncIterator](),
  )
  await Promise.all(readers.map((reader) => reader.next()))
  const ends = Promise.allSettled(readers.map((reader) => reader.next()))
  await samsa(`acl add --principal User:shop --topic ${topic} --operation Read --deny`)
  const end = { reason: { code: 'TOPIC_AUTHORIZATION_FAILED' } }
  expect(await ends).toMatchObject([end, end, end])
}, 60_000)

it('a worker that reconnects keeps its locks', async () => {
  const topic = 'shop.reconnect'
  const { balancer, client } = await behindBalancer('HIDDEN', topic)
  await client.configureGroup(topic, { 'share.record.lock.mode': 'connection' })
  // In this order, a leader that knows the topic knows the group's config, too.
  await client.createTopic(`${topic}.jobs`, { partitions: 1 })
  const send = (value: string) => client.producer().send({ topic: `${topic}.jobs`, value })
  await send('running')
  const worker = client.worker({ group: topic, topics: [`${topic}.jobs`] })
  const running = await worker.take(1)
  balancer.cutClients()
  await send('next')
  expect(String((await worker.take(1))?.value)).toBe('next')
  await running?.acknowledge()
}, 60_000)

it('loses and repeats nothing when its connection breaks, and when a leader stops', async () => {
  const topic = 'shop.failover'
  const { balancer, client, sendToAll } = await behindBalancer('HIDDEN', topic)
  const reading = collected(client.reader({ topic, until: () => 30 }))
  // Each partition of the offsets topic has one of these groups, so a coordinator stops, too.
  const groups = ['shop.a', 'shop.b', 'shop.c']
  const consuming = groups.map(async (group) => {
    const consumer = client.consumer({ group, topics: [topic] })
    const seen: string[] = []
    for await (const record of consumer) {
      await consumer.commit(record)
      if (seen.push(`${record.partition}:${record.offset}`) === 90) break
    }
    return new Set(seen).size
  })
  let stopping: Promise<void> | undefined
  for (let round = 0; round < 30; round++) {
    const sent = sendToAll(String(round))
    if (round === 10) balancer.cut()
    if (round === 20) {
      running = [1, 2]
      stopping = nodes.stop(3)
    }
    await sent
    if (round === 25) await stopping
  }
  const records = await reading
  expect(records).toHaveLength(90)
  expect(records.filter(({ offset, value }) => String(value) !== String(offset))).toEqual([])
  expect(await Promise.all(consuming)).toEqual([90, 90, 90])
  expect(new Set(balancer.used).size).toBeGreaterThan(1)
}, 60_000)
