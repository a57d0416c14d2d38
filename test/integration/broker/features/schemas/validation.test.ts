// Topics that demand schemas, on a real node.

import { nameStrategies } from '@samsa/broker/config/schema-validation'
import { connect } from '@samsa/client/client'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { type BatchOptions, encodeBatch, type RecordInput } from '@samsa/proto/record/batch-builder'
import { framed } from '@samsa/proto/schema/framed'
import { connectAsync } from 'mqtt'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsaAt } from '../../../../support/cli/run-cli.ts'
import { produceRow } from '../../../../support/conformance/raw-produce.ts'
import type { KafkaClient } from '../../../../support/kafka-client.ts'
import type { TestNode } from '../../../../support/node.ts'
import { registryAt, startRegistryNode } from '../../../../support/registry-nodes.ts'
import { StompClient } from '../../../../support/stomp-client.ts'
import { askForTopic, createTopic } from '../../../../support/topics.ts'

let node: TestNode
let client: KafkaClient
let id: number
let guid: string
const registry = registryAt(() => node.portOf('REGISTRY'))
const demand = { 'confluent.value.schema.validation': 'true' }
const full = { 'samsa.schema.validation.mode': 'full' }
const schema = '{"type":"record","name":"shop.Order","fields":[{"name":"item","type":"string"}]}'
const payload = Buffer.from('\x06tea')
const good = () => ({ value: framed(id, payload) })
const bare = { value: payload }
const header = (key: string, value: string | Buffer) => ({ key, value: Buffer.from(value) })
const register = (subject: string) => registry(`POST /subjects/${subject}/versions`, { schema })

beforeAll(async () => {
  node = await startRegistryNode([
    'listeners=PLAINTEXT://127.0.0.1:0,REGISTRY://127.0.0.1:0,MQTT://127.0.0.1:0,STOMP://127.0.0.1:0',
    'samsa.listener.protocol.map=REGISTRY:registry,MQTT:mqtt,STOMP:stomp',
    'samsa.guest.enable=true',
    'samsa.grpc.listener=127.0.0.1:0',
    'samsa.mqtt.anonymous.listeners=MQTT',
  ])
  client = await node.connect()
  const { json } = await register('other')
  id = json.id
  guid = json.guid
}, 120_000)
afterAll(() => node?.close())

async function create(topic: string, configs = {}, subject = `${topic}-value`) {
  await createTopic(client, topic, { configs: { ...demand, ...configs } })
  await register(subject)
}

/** The offset, or else the refused records with the reason. */
async function send(topic: string, given: Partial<RecordInput>[], options: BatchOptions = {}) {
  const blank = { key: null, value: null, timestampMs: Date.now() }
  const records = encodeBatch(
    given.map((one) => ({ ...blank, ...one })),
    options,
  )
  const row = await produceRow(client, { topic, records })
  if (row.errorCode === errorCodes.NONE) return row.baseOffset
  if (row.errorCode !== errorCodes.INVALID_RECORD) return `error ${row.errorCode}`
  return `${row.recordErrors.map(({ batchIndex }) => batchIndex).join()}: ${row.errorMessage}`
}

it('takes ids and guids of the subject, also in headers, and tombstones', async () => {
  await create('ids', {}, 'ids-key')
  expect(await send('ids', [good()])).toMatch(/^0: .* not registered under the subject ids-value/)
  await register('ids-value')
  expect(await send('ids', [good(), bare, {}, bare])).toMatch(/^1,3: .* value has no schema id/)
  expect(await send('ids', [{}, { value: framed(99, payload) }])).toMatch(/^1: .* schema 99/)
  const head = Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex')
  const inHeader = { ...bare, headers: [header('__value_schema_id', head)] }
  expect(await send('ids', [good(), { key: payload }, { value: head }, inHeader])).toBe(0)
})

it('checks keys by their own subject', async () => {
  await create('keys', { 'confluent.key.schema.validation': 'true' })
  const record = { ...good(), key: good().value }
  expect(await send('keys', [good(), record])).toMatch(/^1: .* its key .* keys-key/)
  await register('keys-key')
  expect(await send('keys', [record])).toBe(0)
})

it.each([
  ['record', 'shop.Order'],
  ['topicRecord', 'topicRecord-shop.Order'],
] as const)('names the subject by the strategy %s', async (name, subject) => {
  await create(name, { 'confluent.value.subject.name.strategy': nameStrategies[name] })
  expect(await send(name, [good()])).toContain(`the subject ${subject}`)
  await register(subject)
  expect(await send(name, [good()])).toBe(0)
})

it('decodes in the full mode, also large compressed batches', async () => {
  expect((await askForTopic(client, 'full', { configs: full })).errorMessage).toMatch(/nothing/)
  await create('full', full)
  const many = Array.from({ length: 3_000 }, () => ({ ...good(), key: Buffer.alloc(100) }))
  const cut = { value: framed(id, payload.subarray(0, 2)) }
  const gzip = { compression: 'gzip' } as const
  expect(await send('full', [...many, cut], gzip)).toMatch(/^3000: .* does not match schema/)
  expect(await Promise.all([send('full', many, gzip), send('full', [good()], gzip)])).toEqual([
    0, 3_000,
  ])
})

it('checks delayed records for their target when they are sent, but no cancels', async () => {
  await create('target')
  await createTopic(client, 'later', { configs: { 'delivery.target': 'target' } })
  expect(await send('later', [bare])).toContain('topic target demands')
  const headers = [header('x-delay-id', 'a'), header('x-delay-cancel', 'true')]
  expect(await send('later', [good(), { ...bare, headers }])).toBe(0)
})

it('refuses a message of MQTT alone, and takes the deletion of a retained one', async () => {
  await create('mqtt')
  for (const [qos, sessionExpiryInterval] of [
    [1, 0],
    [2, 0],
    [2, 60],
  ] as const) {
    const options = { protocolVersion: 5, properties: { sessionExpiryInterval } } as const
    const device = await connectAsync(`mqtt://127.0.0.1:${node.portOf('MQTT')}`, options)
    const publish = (value: Buffer | string) =>
      device.publishAsync('a', value, { qos, retain: true })
    const results = await Promise.allSettled([good().value, payload, ''].map(publish))
    await device.endAsync(true)
    const taken = { status: 'fulfilled' }
    expect(results).toMatchObject([taken, { reason: { code: 0x99 } }, taken])
  }
})

it('checks a message of STOMP', async () => {
  await create('stomp')
  const stomp = StompClient.to(node.portOf('STOMP'))
  await stomp.logIn({ login: 'guest', passcode: 'guest' })
  const publish = (value: Buffer) => {
    const headers = { destination: '/queue/stomp', 'content-length': `${value.length}` }
    return stomp.call('SEND', headers, value.toString())
  }
  await publish(good().value)
  await expect(publish(payload)).rejects.toThrow('schema')
  stomp.close()
  expect(await send('stomp', [good()])).toBe(1)
})

it('checks a record of the gRPC API', async () => {
  await create('grpc')
  const grpc = await connect({ bootstrap: `127.0.0.1:${node.grpcPort}` })
  const producer = grpc.producer()
  await expect(producer.send({ topic: 'grpc', ...bare })).rejects.toThrow('schema')
  expect(await producer.send({ topic: 'grpc', ...good() })).toMatchObject({ offset: 0 })
  await grpc.close()
})

it("refuses clients' writes to the registry's topic", async () => {
  expect(await send('_schemas', [{ key: payload }])).toBe(`error ${errorCodes.POLICY_VIOLATION}`)
})

it('without a registry, confirms a repeated batch and has a new one sent again', async () => {
  await create('again')
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0 }
  expect(await send('again', [good()], producer)).toBe(0)
  await runSamsaAt(node.port, [
    'config',
    'set',
    '--topic',
    '_schemas',
    'samsa.schema.registry.enable=false',
  ])
  // No registry can read a topic of two partitions.
  const topics = [{ name: '_schemas', count: 2, assignments: null }]
  await client.send('createPartitions', 3, { topics, timeoutMs: 30_000, validateOnly: false })
  await node.restart()
  client = await node.connect()
  expect(await send('again', [good()], producer)).toBe(0)
  expect(await send('again', [good()])).toBe(`error ${errorCodes.NOT_ENOUGH_REPLICAS}`)
  const metrics = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
  expect(metrics).toMatch(/^samsa_schema_validation_refused_batches_total.*"unavailable".* 1$/m)
})
