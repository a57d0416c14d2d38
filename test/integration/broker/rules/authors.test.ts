// The header amqp.user-id, which consumers of queues trust, on the ways that protocols.test.ts does
// not take: compressed and large batches, views, jobs with ids, and schedules.

import { connect } from '@samsa/client/client'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { produceRaw } from '../../../support/conformance/raw-produce.ts'
import { KafkaClient } from '../../../support/kafka-client.ts'
import { type Stage, startStage } from '../../../support/rights/protocols.ts'
import { logInByScram } from '../../../support/scram-client.ts'

const forged = { 'amqp.user-id': 'root' }
const refusal = /amqp.user-id names another user than bob/
let stage: Stage

async function clientOf(user: string) {
  const bootstrap = `127.0.0.1:${stage.node.portOf('GRPC')}`
  const client = await connect({ bootstrap, user, password: 'pw', onWarning() {} })
  onTestFinished(() => client.close())
  return client
}

async function kafkaOf(name: string) {
  const client = await KafkaClient.connect({ port: stage.node.portOf('KAFKA') })
  onTestFinished(() => client.close())
  await logInByScram(client, { name, password: 'pw' })
  return client
}

beforeAll(async () => {
  stage = await startStage()
  const { samsa, http, addUser } = stage
  await addUser('bob')
  for (const type of ['topic', 'group'])
    await samsa(`acl add --principal User:bob --operation All --${type} *`)
  for (const topic of ['plain', 'viewed']) await samsa(`topic create ${topic}`)
  const declare = (queue: string, given = {}) =>
    http('MANAGEMENT').call(`PUT /api/queues/%2F/${queue}`, { durable: true, arguments: given })
  await declare('pay')
  await declare('view', { 'x-topic': 'viewed' })
  await declare('stream', { 'x-queue-type': 'stream' })
  await samsa('topic create detour --config delivery.target=pay')
}, 60_000)

afterAll(() => stage?.node.close())

it.each(['pay', 'viewed', 'stream', 'detour'])('is checked for the topic %s', async (topic) => {
  const client = await clientOf('bob')
  for (const compression of ['none', 'gzip', 'zstd'] as const) {
    // The larger one is checked in another thread.
    for (const value of ['x', 'x'.repeat(compression === 'none' ? 10 : 900_000)]) {
      const producer = client.producer({ compression })
      await expect(producer.send({ topic, value, headers: forged })).rejects.toThrow(refusal)
      await client
        .producer({ compression })
        .send({ topic, value, headers: { 'amqp.user-id': 'bob' } })
    }
  }
})

it('is checked in each record and each header of a batch, and not in values', async () => {
  const bob = await kafkaOf('bob')
  const named = (user: string) => ({ key: 'amqp.user-id', value: Buffer.from(user) })
  const send = async (...lists: ReturnType<typeof named>[][]) => {
    const common = { key: null, value: Buffer.from('amqp.user-id'), timestampMs: Date.now() }
    const records = encodeBatch(lists.map((headers) => ({ ...common, headers })))
    return (await produceRaw(bob, { topic: 'pay', records })).error
  }
  expect(await send([], [named('bob')])).toBe('NONE')
  expect(await send([named('bob')], [named('root')])).toBe('INVALID_RECORD')
  expect(await send([named('bob'), named('root')])).toBe('INVALID_RECORD')
  expect(await send([named('root'), named('bob')])).toBe('INVALID_RECORD')
})

it('may be copied to other topics, and by an administrator to a queue', async () => {
  const copy = { value: 'x', headers: { 'amqp.user-id': 'ann' } }
  const [bob, root] = [(await clientOf('bob')).producer(), (await clientOf('root')).producer()]
  await expect(bob.send({ topic: 'plain', ...copy })).resolves.toMatchObject({ offset: 0 })
  await expect(root.send({ topic: 'pay', ...copy })).resolves.toMatchObject({ topic: 'pay' })
})

it('is checked in jobs with an id, and in schedules', async () => {
  const queue = await (await clientOf('bob')).queue('mails')
  await expect(queue.add({}, { id: 'a', headers: forged })).rejects.toThrow(refusal)
  await expect(queue.schedule('a', '0 3 * * *', {}, { headers: forged })).rejects.toThrow(refusal)
  const bob = await kafkaOf('bob')
  const schedule = async (header: string) => {
    const value = `{"a": {"cron": "0 3 * * *", "headers": {"${header}": "root"}}}`
    const configs = [{ name: 'queue.schedules', configOperation: 0, value }]
    const resources = [{ resourceType: 2, resourceName: 'mails', configs }]
    const request = { resources, validateOnly: false }
    return (await bob.send('incrementalAlterConfigs', 1, request)).responses[0]?.errorMessage
  }
  expect(await schedule('amqp.user-id')).toContain('ALTER on the cluster')
  expect(await schedule('amqp.user-\\u0069d')).toContain('ALTER on the cluster')
  expect(await schedule('user-id')).toBe(null)
})
