// Rules, origins and retained messages on a real node, while its topics and configs change.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { partitionOfKey } from '@samsa/proto/record/murmur2'
import { connect as connectClient, type IClientOptions } from 'mqtt'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { produceRaw } from '../../../../support/conformance/raw-produce.ts'
import type { KafkaClient } from '../../../../support/kafka-client.ts'
import { startMqttNode } from '../../../../support/mqtt-nodes.ts'
import type { TestNode } from '../../../../support/node.ts'
import { tieredRequests } from '../../../../support/tiering/tiered-node.ts'
import { createTopic } from '../../../../support/topics.ts'

const bucket = mkdtempSync(join(tmpdir(), 'samsa-bucket-'))
const settings = [`samsa.bucket=${bucket}`, 'remote.log.manager.task.interval.ms=500']
let node: TestNode
let kafka: KafkaClient
beforeAll(async () => {
  node = await startMqttNode(settings)
  kafka = await node.connect()
})
afterAll(async () => {
  await node.close()
  rmSync(bucket, { recursive: true })
})

async function configure(name: string, value: string) {
  const configs = [{ name: `samsa.mqtt.${name}`, configOperation: 0, value }]
  const resources = [{ resourceType: 4, resourceName: '', configs }]
  const { responses } = await kafka.send('incrementalAlterConfigs', 1, {
    resources,
    validateOnly: false,
  })
  expect(responses[0]?.errorCode).toBe(0)
}

/** Retained, and compressed. Resolves with the offset. */
async function produce(topic: string, names: readonly string[], partition = 0, more = {}) {
  const texts = Object.entries<string>({ 'mqtt.retain': '1', ...more })
  const headers = texts.map(([key, text]) => ({ key, value: Buffer.from(text) }))
  const rest = { value: Buffer.from('k'), headers, timestampMs: Date.now() }
  const all = names.map((name) => ({ key: Buffer.from(name), ...rest }))
  const records = encodeBatch(all, { compression: 'gzip' })
  const { error, baseOffset } = await produceRaw(kafka, { topic, partition, records })
  expect(error).toBe('NONE')
  return baseOffset
}

async function connect(filter?: string, options: IClientOptions = {}) {
  const url = `mqtt://127.0.0.1:${node.portOf('MQTT')}`
  const client = connectClient(url, { ...options, protocolVersion: 5, reconnectPeriod: 0 })
  onTestFinished(() => client.endAsync(true))
  const got: string[] = []
  client.on('message', (name, payload) => got.push(`${name}=${String(payload)}`))
  await new Promise((resolve, reject) => client.on('connect', resolve).on('error', reject))
  if (filter !== undefined) await client.subscribeAsync(filter, { qos: 1 })
  const retain = (name: string, text: string) =>
    client.publishAsync(name, text, { qos: 1, retain: true })
  const awaited = (text: string) =>
    expect.poll(() => got.includes(text), { timeout: 30_000 }).toBe(true)
  return { client, got, retain, awaited }
}

/** A live message marks their end. */
async function retainedBelow(level: string) {
  const { got, retain, awaited } = await connect(`${level}/#`)
  await retain(`${level}/end`, '')
  await awaited(`${level}/end=`)
  return got.slice(0, -1)
}

it('takes any name and password only while the cluster has no user', async () => {
  const logIn = () => connect(undefined, { username: 'factory', password: 'factory' })
  await logIn()
  await samsaOutput(node.port, ['user', 'add', 'ann'], { input: 'secret\n' })
  await vi.waitFor(() => expect(logIn()).rejects.toMatchObject({ code: 0x87 }), 30_000)
})

it('a new rule replays nothing of an old topic, and loses no first message', async () => {
  await createTopic(kafka, 'old')
  await produce('old', ['old/before'])
  const { got, retain, awaited } = await connect('old/#')
  await configure('rules', 'old/#=old')
  await retain('old/first', '1')
  await produce('old', ['foreign/name', 'old/second'])
  await awaited('old/second=k')
  expect(got).toEqual(['old/first=1', 'old=k', 'old/second=k'])
  expect(await retainedBelow('old')).toEqual(['old=k', 'old/first=1', 'old/second=k'])
})

/** Subscribes and leaves. The returned function brings the client back. */
async function absent(clientId: string, filter: string) {
  const session = { clientId, clean: false, properties: { sessionExpiryInterval: 3600 } }
  const { client } = await connect(undefined, session)
  await client.subscribeAsync(filter, { qos: 1, rh: 2 })
  await client.endAsync()
  return () => connect(undefined, session)
}

it('a rule that returns to its topic replays nothing', async () => {
  await createTopic(kafka, 'site')
  await configure('rules', 'meter/#=site,door/#=site')
  const { client } = await connect()
  await client.publishAsync('door/a', 'old', { qos: 1 })
  await configure('rules', 'meter/#=site')
  const [live, comeBack] = [await connect('door/#'), await absent('door', 'door/#')]
  await configure('rules', 'meter/#=site,door/#=site')
  await client.publishAsync('door/a', 'new', { qos: 1 })
  for (const { got, awaited } of [live, await comeBack()]) {
    await awaited('door/a=new')
    expect(got).toEqual(['door/a=new'])
  }
})

it('a queued record keeps its name when rules come and go, also through a restart', async () => {
  await createTopic(kafka, 'shop')
  await configure('rules', 'open/#=shop,gone/#=shop')
  const comeBack = await absent('viewer', '#')
  const { client } = await connect()
  await client.publishAsync('gone/a', 'm', { qos: 1 })
  await produce('shop', ['gone/b', 'late/a'], 0, { 'mqtt.retain': '0' })
  await configure('rules', 'open/#=shop,late/#=shop')
  await client.publishAsync('late/b', 'm', { qos: 1 })
  await node.restart()
  kafka = await node.connect()
  const { got, awaited, client: viewer } = await comeBack()
  await awaited('late/b=m')
  expect(got).toEqual(['gone/a=m', 'gone/b=k', 'shop=k', 'late/b=m'])
  await viewer.unsubscribeAsync('#')
})

it('follows a topic that is missing, created, grown and created again', async () => {
  await configure('rules', 'plant/#=plant:2')
  const { retain, awaited } = await connect('plant/#')
  await expect(retain('plant/a/1', 'lost')).rejects.toMatchObject({ code: 0x90 })
  await createTopic(kafka, 'plant', { partitions: 3 })
  for (const last of [1, 2, 3]) await retain(`plant/a/${last}`, 'm')
  expect(await produce('plant', ['plant/a/4'], partitionOfKey(Buffer.from('a'), 3))).toBe(3)
  const topics = [{ name: 'plant', count: 4, assignments: null }]
  await kafka.send('createPartitions', 3, { topics, timeoutMs: 30_000, validateOnly: false })
  await produce('plant', ['plant/grown'], 3)
  for (const text of ['plant/a/1=m', 'plant/grown=k']) await awaited(text)
  await kafka.send('deleteTopics', 5, { topicNames: ['plant'], timeoutMs: 30_000 })
  await createTopic(kafka, 'plant')
  await retain('plant/again', 'm')
  await awaited('plant/again=m')
})

it('sends nothing early from a topic in which records wait for their target', async () => {
  await createTopic(kafka, 'due')
  await createTopic(kafka, 'later', { configs: { 'delivery.target': 'due' } })
  await configure('rules', 'valve/#=later')
  const { got, awaited } = await connect('valve/#')
  await produce('later', ['valve/tomorrow'], 0, { 'x-delay-ms': '86400000', 'x-delay-id': 'a' })
  await produce('later', ['valve/cancel'], 0, { 'x-delay-cancel': 'yes', 'x-delay-id': 'a' })
  await produce('later', ['valve/undecided'], 0, { 'x-half-id': 'b' })
  await produce('later', ['valve/now'])
  await awaited('valve/now=k')
  expect(got).toEqual(['valve/now=k'])
  expect(await retainedBelow('valve')).toEqual(['valve/now=k'])
})

it('has a client repeat the message for which it creates the topic mqtt again', async () => {
  const { client } = await connect()
  await kafka.send('deleteTopics', 5, { topicNames: ['mqtt'], timeoutMs: 30_000 })
  const told = new Promise((resolve) => client.on('disconnect', resolve))
  const acknowledged = new Promise((resolve) => client.publish('a', 'm', { qos: 1 }, resolve))
  expect(await Promise.race([told, acknowledged])).toMatchObject({ reasonCode: 0x89 })
  const { retain, awaited } = await connect('again')
  await retain('again', '')
  await awaited('again=')
})

it('sends the large retained messages that do not fit into memory, also after a restart', async () => {
  await configure('retained.max.bytes', '50000')
  const { retain } = await connect()
  const messages = new Map(Array.from({ length: 12 }, (_, at) => [`large/${10 + at}`, `${at}`]))
  await Promise.all(Array.from(messages, ([name]) => retain(name, 'replaced'.repeat(2_000))))
  for (const [name, text] of messages) await retain(name, text.repeat(20_000))
  const all = Array.from(messages, ([name, text]) => `${name}=${text.repeat(20_000)}`)
  expect(await retainedBelow('large')).toEqual(all)
  await node.restart()
  kafka = await node.connect()
  expect(await retainedBelow('large')).toEqual(all)
})

it.each([1, 2] as const)(
  'refuses new retained names of QoS %i when they fill the memory',
  async (qos) => {
    await configure('retained.max.bytes', '50000')
    const { client, retain } = await connect()
    const publish = (name: string, text = 'm') =>
      client.publishAsync(name, text, { qos, retain: true }).then(
        () => 0,
        (error: { code: number }) => error.code,
      )
    const names: string[] = []
    while ((await publish(`full/${1000 + names.length}`)) === 0)
      names.push(`full/${1000 + names.length}`)
    expect([await publish('full/new'), await publish('full/1000', 'changed')]).toEqual([0x97, 0])
    await client.publishAsync('full/new', 'not retained', { qos })
    const others = names.slice(1).map((name) => `${name}=m`)
    expect(await retainedBelow('full')).toEqual(['full/1000=changed', ...others])

    await Promise.all(names.map((name) => retain(name, '')))
    await expect.poll(() => publish('full/new'), { timeout: 30_000 }).toBe(0)
    await retain('full/new', '')
  },
)

it('retained messages outlive their records, a low limit, a restart and a restore', async () => {
  const { retain } = await connect()
  await retain('kept/deleted', 'm')
  await retain('kept/deleted', '')
  await configure('retained.max.bytes', '20000')
  const names = Array.from({ length: 600 }, (_, at) => `kept/${1000 + at}`)
  await produce('mqtt', names)
  expect(await retainedBelow('kept')).toHaveLength(names.length)
  const topics = [{ name: 'mqtt', partitions: [{ partitionIndex: 0, offset: -1 }] }]
  await kafka.send('deleteRecords', 2, { topics, timeoutMs: 30_000 })
  await configure('retained.max.bytes', '1000000')
  const all = names.map((name) => `${name}=k`)
  expect(await retainedBelow('kept')).toEqual(all)
  await node.restart()
  expect(await retainedBelow('kept')).toEqual(all)

  const session = { clientId: 'stays', clean: false, properties: { sessionExpiryInterval: 3600 } }
  await connect('kept/new', session)
  await tieredRequests(await node.connect()).backUp()
  await node.close()
  node = await startMqttNode([...settings, 'samsa.restore.from=latest'])
  // At offset 0, far below the positions that the backup has.
  await (await connect()).retain('kept/new', 'm')
  expect(await retainedBelow('kept')).toEqual([...all, 'kept/new=m'])
  await (await connect(undefined, session)).awaited('kept/new=m')
})

it('an offline session gets its queued messages after each of two restores', async () => {
  const session = { clientId: 'away', clean: false, properties: { sessionExpiryInterval: 3600 } }
  await (await connect('orders/#', session)).client.endAsync()
  const send = async (text: string) => {
    const { client } = await connect()
    await client.publishAsync('orders/new', text, { qos: 1 })
    await client.publishAsync('others/new', text, { qos: 1 })
  }
  for (const text of ['first', 'second']) {
    await send(text)
    await tieredRequests(await node.connect()).backUp()
    await node.close()
    node = await startMqttNode([...settings, 'samsa.restore.from=latest'])
  }
  await send('last')
  const { got, awaited } = await connect(undefined, session)
  await awaited('orders/new=last')
  expect(got).toEqual(['first', 'second', 'last'].map((text) => `orders/new=${text}`))
})
