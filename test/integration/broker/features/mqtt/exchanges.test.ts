// Rules that join MQTT's names to exchanges, with MQTT.js and amqplib on different nodes.

import { type ConfirmChannel, type ConsumeMessage, connect as connectAmqp } from 'amqplib'
import { connect, type IClientOptions, type IPublishPacket } from 'mqtt'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../../../support/cli/run-cli.ts'
import { startThreeNodes, type ThreeNodes } from '../../../../support/replica/three-nodes.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })
const patience = { timeout: 60_000, interval: 100 }
let nodes: ThreeNodes
let connection: Awaited<ReturnType<typeof connectAmqp>>
let channel: ConfirmChannel

const samsa = (line: string) => samsaOutput(nodes.port(1), line.split(' '))

beforeAll(async () => {
  const configs = [
    'samsa.listener.protocol.map=MQTT:mqtt,AMQP:amqp',
    'samsa.mqtt.anonymous.listeners=MQTT',
    'samsa.guest.enable=true',
    'samsa.mqtt.exchange.rules=plant/#=amq.topic',
    'broker.session.timeout.ms=60000',
  ]
  nodes = await startThreeNodes(configs, () => [], ['MQTT://127.0.0.1:0', 'AMQP://127.0.0.1:0'])
  connection = await connectAmqp(`amqp://127.0.0.1:${nodes.portOf(1, 'AMQP')}`)
  channel = await connection.createConfirmChannel()
})

afterAll(async () => {
  await connection?.close()
  await nodes?.close()
})

async function device(filter?: string, options: IClientOptions = {}) {
  const url = `mqtt://127.0.0.1:${nodes.portOf(2, 'MQTT')}`
  const given = { protocolVersion: 5, reconnectPeriod: 0, ...options } as const
  const client = connect(url, given)
  onTestFinished(() => client.endAsync(true))
  const got: IPublishPacket[] = []
  client.on('message', (_name, _payload, packet) => got.push(packet))
  await new Promise((resolve, reject) => client.on('connect', resolve).on('error', reject))
  if (filter !== undefined) await client.subscribeAsync(filter, { qos: 1 })
  return { client, got, texts: () => got.map(({ payload }) => String(payload)) }
}

async function bound(key: string, options = {}, exchange = 'amq.topic'): Promise<string> {
  const { queue } = await channel.assertQueue('', { exclusive: true, ...options })
  await channel.bindQueue(queue, exchange, key)
  return queue
}

async function worker(key: string) {
  const got: ConsumeMessage[] = []
  await channel.consume(await bound(key), (one) => one && got.push(one), { noAck: true })
  return { got, texts: () => got.map(({ content }) => String(content)) }
}

it('routes each publish and will once and in order, and no name outside the rule', async () => {
  const all = await worker('#')
  const subscriber = await device('plant/#')
  const will = { topic: 'plant/state', payload: 'gone' }
  const { client } = await device(undefined, {
    clientId: 'kept',
    clean: false,
    protocolVersion: 4,
    will,
  })
  await client.publishAsync('office/lamp', 'other', { qos: 1 })
  const texts = Array.from({ length: 90 }, (_, at) => String(at))
  const qosOf = (at: number) => ([0, 1, 2] as const)[Math.floor(at / 10) % 3] ?? 0
  await Promise.all(
    texts.map((text, at) => client.publishAsync('plant/v1.2', text, { qos: qosOf(at) })),
  )
  client.stream.destroy()
  await expect.poll(all.texts, patience).toEqual([...texts, 'gone'])
  await expect.poll(subscriber.texts, patience).toEqual([...texts, 'gone'])
  expect(all.got[0]?.fields).toMatchObject({ exchange: 'amq.topic', routingKey: 'plant.v1/2' })
})

it('carries a request and its reply with their properties', async () => {
  const [server, { client, got }] = [await worker('plant.ask'), await device('plant/answer')]
  const shared = { contentType: 'text/plain', correlationData: Buffer.from('c-7') }
  const asked = { ...shared, responseTopic: 'plant/answer', userProperties: { unit: 'bar' } }
  await client.publishAsync('plant/ask', '?', { qos: 1, properties: asked })
  await expect.poll(server.texts, patience).toEqual(['?'])
  const properties = server.got[0]?.properties
  const headers = { unit: 'bar', 'x-mqtt-publish-qos': 1, 'x-opt-reply-to-topic': 'plant.answer' }
  expect(properties).toMatchObject({ contentType: 'text/plain', deliveryMode: 2, headers })
  const reply = { ...properties, headers: { tries: 2 }, BCC: ['secret'], expiration: '60000' }
  channel.publish('amq.topic', 'plant.answer', Buffer.from('!'), reply)
  await channel.waitForConfirms()
  await expect.poll(() => got, patience).toMatchObject([{ qos: 1, properties: shared }])
  expect({ ...got[0]?.properties?.userProperties }).toEqual({ tries: '2' })
  expect(got[0]?.properties?.messageExpiryInterval).toBeLessThanOrEqual(60)
})

it('keeps for an offline session what was confirmed, and gives queues one copy', async () => {
  const stored = { clientId: 'away', clean: false, protocolVersion: 4 } as const
  await (await device('#', stored)).client.endAsync()
  const queue = await bound('plant.set')
  for (const key of ['office.set', 'plant.#', 'plant.set']) {
    channel.publish('amq.topic', key, Buffer.from(key))
  }
  await channel.waitForConfirms()
  const { client, texts } = await device(undefined, stored)
  await client.publishAsync('end', 'end', { qos: 1 })
  await expect.poll(texts, patience).toEqual(['plant.set', 'end'])
  expect((await channel.checkQueue(queue)).messageCount).toBe(1)
})

it('takes what reaches the exchange from other exchanges, once', async () => {
  await channel.assertExchange('front', 'topic', { alternateExchange: 'spare' })
  await channel.assertExchange('spare', 'direct')
  await channel.bindExchange('amq.topic', 'front', '*.bound')
  await channel.bindExchange('amq.topic', 'front', 'plant.bound')
  await channel.bindExchange('amq.topic', 'spare', 'plant.spare')
  const { texts } = await device('#')
  for (const key of ['plant.unbound', 'office.bound', 'plant.bound', 'plant.spare']) {
    channel.publish('front', key, Buffer.from(key))
  }
  await channel.waitForConfirms()
  await expect.poll(texts, patience).toEqual(['plant.bound', 'plant.spare'])
})

it('takes dead letters, and delayed messages when they are due', async () => {
  const { texts, got } = await device('plant/#')
  for (const [at, kind] of [{ exclusive: true }, { durable: true }].entries()) {
    const toMqtt = { deadLetterExchange: 'amq.topic', deadLetterRoutingKey: `plant.dead.${at}` }
    const { queue } = await channel.assertQueue(`wait-${at}`, { ...kind, ...toMqtt, messageTtl: 1 })
    channel.sendToQueue(queue, Buffer.from(queue))
    await expect.poll(texts, patience).toContain(queue)
  }
  const delays = { arguments: { 'x-delayed-type': 'fanout' } }
  await channel.assertExchange('later', 'x-delayed-message', delays)
  await channel.bindExchange('amq.topic', 'later', '')
  for (const [key, delayMs] of Object.entries({ 'plant.far': 3_600_000, 'plant.near': 1 })) {
    channel.publish('later', key, Buffer.from(key), { headers: { 'x-delay': delayMs } })
  }
  await expect.poll(texts, patience).toEqual(['wait-0', 'wait-1', 'plant.near'])
  expect(got.map(({ topic }) => topic)).toEqual(['plant/dead/0', 'plant/dead/1', 'plant/near'])
})

it('acknowledges nothing that a queue refuses', async () => {
  await bound('plant.full', { maxLength: 1, arguments: { 'x-overflow': 'reject-publish' } })
  const properties = { sessionExpiryInterval: 60 }
  const { client } = await device(undefined, { clientId: 'full', clean: false, properties })
  await client.publishAsync('plant/full', 'fits', { qos: 1 })
  for (const qos of [1, 2] as const) {
    await expect(client.publishAsync('plant/full', '', { qos })).rejects.toMatchObject({
      code: 0x83,
    })
  }
  const long = client.publishAsync(`plant/${'x'.repeat(250)}`, '', { qos: 1 })
  await expect(long).rejects.toMatchObject({ code: 0x90 })
})

it("changes the rules by commands, beginning with those of the nodes' files", async () => {
  const missing = await runSamsaAt(nodes.port(1), ['mqtt', 'add-exchange', 'a/#', 'events'])
  expect(missing.stderr).toContain('events')
  await channel.assertExchange('events', 'fanout')
  expect(await samsa('mqtt add-exchange a/# events')).toMatch(
    /1 +plant\/# +amq.topic +\/\n +2 +a\/#/,
  )
  const [queue, { client }] = [await bound('', {}, 'events'), await device()]
  const publish = () => client.publishAsync('a/b', '', { qos: 1 })
  await expect.poll(() => publish().then(() => channel.get(queue)), patience).not.toBe(false)
  await channel.deleteExchange('events')
  await expect(publish()).rejects.toMatchObject({ code: 0x90 })
  for (const [filter, left] of [
    ['a/#', 1],
    ['plant/#', 0],
  ] as const) {
    await samsa(`mqtt remove-exchange ${filter}`)
    await expect
      .poll(async () => JSON.parse(await samsa('mqtt exchanges --json')), patience)
      .toHaveLength(left)
  }
  await vi.waitFor(publish, patience)
})
