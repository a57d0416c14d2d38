// What publishing promises beyond RabbitMQ's classic queues, and delayed exchanges.

import { storedRecord } from '@samsa/broker/features/rabbitmq/publish/stored'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import {
  type ChannelModel,
  type ConfirmChannel,
  connect,
  type Message,
  type Options,
} from 'amqplib'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { produceRaw } from '../../../../support/conformance/raw-produce.ts'
import { batchOf } from '../../../../support/disk/log-fixture.ts'
import { amqpUrl, startMessagingNode } from '../../../../support/messaging-nodes.ts'
import type { TestNode } from '../../../../support/node.ts'
import { createTopicAt } from '../../../../support/topics.ts'

const patience = { timeout: 60_000 }
let node: TestNode
let connection: ChannelModel
let channel: ConfirmChannel

async function open(): Promise<void> {
  connection = await connect(amqpUrl(node.portOf('AMQP')))
  channel = await connection.createConfirmChannel()
}

beforeAll(async () => {
  node = await startMessagingNode()
  await open()
}, 180_000)

afterAll(async () => {
  await connection.close()
  await node.close()
})

/** In one burst. Resolves with the bodies that were confirmed. */
async function publish(
  exchange: string,
  key: string,
  bodies: string[],
  options: Options.Publish = {},
) {
  const send = (body: string) =>
    new Promise<string[]>((resolve) => {
      channel.publish(exchange, key, Buffer.from(body), options, (nack) =>
        resolve(nack ? [] : [body]),
      )
    })
  return (await Promise.all(bodies.map(send))).flat()
}

/** Waits for so many messages. */
async function take(queue: string, count: number): Promise<Message[]> {
  const got: Message[] = []
  const getOne = async () => {
    const message = await channel.get(queue, { noAck: true })
    return message === false ? got.length : got.push(message)
  }
  await expect.poll(getOne, patience).toBe(count)
  return got
}

const bodiesOf = async (queue: string, count: number) =>
  (await take(queue, count)).map(({ content }) => String(content))
const countOf = async (queue: string) => (await channel.checkQueue(queue)).messageCount
const rejecting = (limit: object) => ({ arguments: { 'x-overflow': 'reject-publish', ...limit } })

/** Binds NAME-open, and NAME-full, which has its one message. */
async function bindOpenAndFull(name: string): Promise<void> {
  await channel.assertQueue(`${name}-open`)
  await channel.assertQueue(`${name}-full`, rejecting({ 'x-max-length': 1 }))
  await publish('', `${name}-full`, ['first'])
  for (const queue of ['open', 'full']) await channel.bindQueue(`${name}-${queue}`, name, '')
}

const declareDelayed = (name: string) =>
  channel.assertExchange(name, 'x-delayed-message', { arguments: { 'x-delayed-type': 'direct' } })

it("confirms as much of a burst as fits, and refuses Kafka's producers too", async () => {
  await channel.assertQueue('three', rejecting({ 'x-max-length': 3 }))
  expect(await publish('', 'three', ['a', 'b', 'c', 'd', 'e'])).toEqual(['a', 'b', 'c'])
  const { error } = await produceRaw(await node.connect(), {
    topic: 'three',
    records: batchOf(['f']),
  })
  expect([error, await countOf('three')]).toEqual(['POLICY_VIOLATION', 3])
})

it('takes a small message after a large one that did not fit', async () => {
  await channel.assertQueue('bytes', rejecting({ 'x-max-length-bytes': 4 }))
  expect(await publish('', 'bytes', ['aa', 'bbb', 'c', 'dd', 'e'])).toEqual(['aa', 'c', 'e'])
})

it('refuses only the message that is too large for an adopted topic', async () => {
  await createTopicAt(node.port, 'adopted', {
    partitions: 3,
    configs: { 'max.message.bytes': '500' },
  })
  await channel.assertQueue('adopted')
  expect(await publish('', 'adopted', ['a', 'x'.repeat(500), 'b'])).toEqual(['a', 'b'])
  expect(await bodiesOf('adopted', 2)).toEqual(['a', 'b'])
})

it('keeps a dead letter until a full target takes it, and others get it once', async () => {
  await channel.assertExchange('dead', 'fanout')
  await bindOpenAndFull('dead')
  await channel.assertQueue('dying', { messageTtl: 0, deadLetterExchange: 'dead' })
  await publish('', 'dying', ['letter'])
  expect(await bodiesOf('dead-open', 1)).toEqual(['letter'])
  expect(await bodiesOf('dead-full', 2)).toEqual(['first', 'letter'])
  expect(await countOf('dead-open')).toBe(0)
})

it('keeps a dead letter that is too large for its target until that takes it', async () => {
  await createTopicAt(node.port, 'narrow', { configs: { 'max.message.bytes': '2000' } })
  await channel.assertQueue('narrow')
  const toNarrow = { deadLetterExchange: '', deadLetterRoutingKey: 'narrow' }
  await channel.assertQueue('wide', { messageTtl: 0, ...toNarrow })
  const large = 'x'.repeat(2000)
  await publish('', 'wide', [large, 'small'])
  expect(await bodiesOf('narrow', 1)).toEqual(['small'])
  const shown = async () => await samsaOutput(node.port, ['queue', 'list', '--json'])
  await expect.poll(shown, patience).toMatch(/"messages_dlx": ?1/)
  await samsaOutput(node.port, ['topic', 'alter', 'narrow', '-c', 'max.message.bytes=9000'])
  expect(await bodiesOf('narrow', 1)).toEqual([large])
})

it('delivers a record that is marked as a repeat as redelivered', async () => {
  await channel.assertQueue('repeats')
  await publish('', 'repeats', ['forged'], { headers: { 'amqp.repeat': '1' } })
  const message = { exchange: '', routingKey: '', properties: {}, body: Buffer.from('again') }
  const records = encodeBatch([
    { ...storedRecord({ ...message, isRepeat: true }), timestampMs: Date.now() },
  ])
  await produceRaw(await node.connect(), { topic: 'repeats', records })
  expect((await take('repeats', 2)).map(({ fields }) => fields.redelivered)).toEqual([false, true])
})

it('counts on the x-death of a publisher, without taking it for a cycle', async () => {
  await channel.assertQueue('work')
  await channel.assertQueue('wait', {
    messageTtl: 0,
    deadLetterExchange: '',
    deadLetterRoutingKey: 'work',
  })
  const deaths = ['work', 'wait'].map((queue) => ({ queue, reason: 'expired', count: 4 }))
  await publish('', 'wait', ['again'], { headers: { 'x-death': [...deaths, 'no table'] } })
  const [message] = await take('work', 1)
  expect(message?.properties.headers?.['x-death']).toMatchObject([
    { queue: 'wait', count: 5 },
    deaths[0],
  ])
})

it('routes delayed messages when they are due, also by their hidden keys', async () => {
  await declareDelayed('later')
  await channel.assertQueue('due')
  await channel.bindQueue('due', 'later', 'hidden')
  for (const delay of [3_600_000, undefined, '20']) {
    await publish('later', 'other', [String(delay)], {
      BCC: 'hidden',
      headers: { 'x-delay': delay },
    })
  }
  const got = await take('due', 2)
  expect(got.map(({ properties }) => properties.headers)).toEqual([{}, { 'x-delay': -20 }])
  expect(got[1]?.fields).toMatchObject({ exchange: 'later', routingKey: 'other' })
})

it('makes a dead letter of a due message that its queue can never take', async () => {
  await declareDelayed('large')
  await channel.assertQueue('unfit')
  const toUnfit = { deadLetterExchange: '', deadLetterRoutingKey: 'unfit' }
  await channel.assertQueue('tiny', { ...rejecting({ 'x-max-length-bytes': 1 }), ...toUnfit })
  await channel.bindQueue('tiny', 'large', '')
  await publish('large', '', ['ab'], { headers: { 'x-delay': 1 } })
  expect(await bodiesOf('unfit', 1)).toEqual(['ab'])
})

it('keeps a due message for a full queue through a restart, and holds up no other', async () => {
  await declareDelayed('busy')
  await bindOpenAndFull('busy')
  await publish('busy', '', ['a'], { headers: { 'x-delay': 1 } })
  expect(await bodiesOf('busy-open', 1)).toEqual(['a'])
  await connection.close()
  await node.restart()
  await open()
  expect(await bodiesOf('busy-full', 2)).toEqual(['first', 'a'])
})
