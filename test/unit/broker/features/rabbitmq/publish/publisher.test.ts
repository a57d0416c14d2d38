// Publishing against queues whose writes end when the test says so.

import { slowTargetMs } from '@samsa/broker/features/rabbitmq/publish/limits'
import type { MqttSide } from '@samsa/broker/features/rabbitmq/publish/mqtt-target'
import { Publisher, type PublisherOptions } from '@samsa/broker/features/rabbitmq/publish/publisher'
import { isRepeat, storedRecord } from '@samsa/broker/features/rabbitmq/publish/stored'
import type { Queue } from '@samsa/broker/features/rabbitmq/topology/model'
import type { AppendResult, OnAppended } from '@samsa/broker/peer/gateway/pending-batch'
import type { ConsumerOptions } from '@samsa/broker/queues/push/types'
import { delayedTopic } from '@samsa/controller/topic-names'
import type { MessageRecord } from '@samsa/proto/amqp/records'
import { textHeader } from '@samsa/proto/record/delay'
import { expect, it, vi } from 'vitest'
import { RecordingLogger } from '../../../../../support/disk/log-fixture.ts'
import {
  admin,
  binding,
  durable,
  TopologyCluster,
} from '../../../../../support/messaging/topology-cluster.ts'
import { turns } from '../../../../../support/turns.ts'

const message = (body: string) => ({
  exchange: 'amq.fanout',
  routingKey: '',
  properties: {},
  body: Buffer.from(body.padEnd(1000)),
})

/** The queues, of one letter each, are bound to amq.fanout, which gets the dead letters of `wait`. */
async function stage(names: string, budgetBytes = 1 << 20) {
  const cluster = new TopologyCluster()
  const { topology, catalog } = cluster.at(1)
  cluster.createTopic(delayedTopic)
  await topology.declareQueue(admin, durable('wait', { 'x-dead-letter-exchange': 'amq.fanout' }))
  for (const name of names) {
    await topology.declareQueue(admin, durable(name))
    await topology.bind(admin, binding('amq.fanout', name))
  }
  /** As `topic:body`, with a `*` for a repeat. */
  const written: string[] = []
  const open: OnAppended[] = []
  const consume = vi.fn(async (_group: string, _options: ConsumerOptions) => ({ start() {} }))
  const append = ({ topicId }: { topicId: string }, record: MessageRecord, onDone: OnAppended) => {
    const topic = cluster.image.topicsById.get(topicId)?.name
    written.push(`${topic}:${String(record.value).trim()}${isRepeat(record) ? '*' : ''}`)
    open.push(onDone)
  }
  const mqtt = {
    rules: vi.fn<MqttSide['rules']>(() => []),
    store: vi.fn<MqttSide['store']>(async () => 'stored'),
  }
  const publisher = new Publisher({
    mqtt,
    declarers: { whyDeadLettersWait: () => null },
    catalog,
    budgetBytes,
    ready: async () => {},
    controller: { image: () => cluster.image, subscribe: () => () => {} },
    producer: { append },
    push: { set() {}, receiver: () => ({ consume, onRoom() {} }) },
    clock: cluster.time,
    timers: cluster.time,
    logger: new RecordingLogger(),
  } as unknown as PublisherOptions)
  /** Ends the oldest open writes. */
  const respond = async (...results: AppendResult[]) => {
    await turns(1)
    for (const result of results) open.shift()?.(result)
    await turns(1)
  }
  const { time } = cluster
  const consumer = consume.mock.calls[0]?.[1]
  return { publisher, catalog, time, mqtt, written, open, respond, consumer }
}

it('copies a message to all queues as the budget allows, before any later one', async () => {
  const { publisher, written, open, respond } = await stage('abcdefghijkl', 2000)
  const [onOutcome, onRoom] = [vi.fn(), vi.fn()]
  for (const body of '12') publisher.publish('/', message(body), { onOutcome })
  publisher.whenRoom(onRoom)
  while (open.length > 0) {
    expect(open.length).toBeLessThanOrEqual(2)
    expect(onRoom.mock.calls.length > 0).toBe(open.length < 2)
    await respond('stored')
  }
  expect(written.join('').replace(/\D/g, '')).toBe('1'.repeat(12) + '2'.repeat(12))
  expect(onOutcome.mock.calls).toEqual([[true], [true]])
})

it('passes over a target of dead letters that does not answer, and writes none twice', async () => {
  const { publisher, catalog, time, written, open, respond } = await stage('ab')
  const letter = (body: string, offset: number) => {
    const record = { ...storedRecord(message(body)), offset }
    return { record, partition: 0, reason: 'expired', copies: new Map() } as const
  }
  const [first, second] = [letter('1', 0), letter('2', 1)]
  const write = (dead: typeof first) =>
    publisher.deadLetters.write(catalog.queue('/', 'wait') as Queue, [dead], new Set())
  const refusal = [{ why: expect.stringContaining("queue 'b'") }]
  const slow = write(first)
  await respond('stored')
  const [late] = open.splice(0)
  time.advance(slowTargetMs)
  expect(await slow).toMatchObject(refusal)
  expect((await Promise.all([write(second), respond('stored')]))[0]).toMatchObject(refusal)
  expect(await write(first)).toMatchObject(refusal)
  late?.('failed')
  await turns(1)
  expect((await Promise.all([write(first), respond('stored')]))[0]).toEqual([])
  expect(written).toEqual(['a:1', 'b:1', 'a:2', 'b:1*'])
})

it("offers a dead letter again to MQTT's log alone, if only that has refused it", async () => {
  const { publisher, catalog, mqtt, written, respond } = await stage('a')
  mqtt.rules.mockReturnValue([{ filter: '#', exchange: 'amq.fanout', vhost: '/' }])
  mqtt.store.mockResolvedValueOnce('failed')
  const record = { ...storedRecord({ ...message('1'), routingKey: 'a.b' }), offset: 0 }
  const dead = { record, partition: 0, reason: 'expired', copies: new Map() } as const
  const write = () =>
    publisher.deadLetters.write(catalog.queue('/', 'wait') as Queue, [dead], new Set())
  const [refusals] = await Promise.all([write(), respond('stored')])
  expect(refusals).toMatchObject([{ why: expect.stringContaining('MQTT') }])
  expect(await write()).toEqual([])
  expect(written).toEqual(['a:1'])
  expect(mqtt.store.mock.calls.map(([{ routingKey }]) => routingKey)).toEqual(['a.b', 'a.b'])
})

it.each([
  [1, 'stored', ['a:1']],
  [2, 'stored', ['a:1*']],
  [1, 'full', ['a:1', `${delayedTopic}:1*`]],
  [1, 'failed', ['a:1', `${delayedTopic}:1*`]],
] as const)('marks a due message that may repeat: delivery %i, %s', async (count, result, all) => {
  const { catalog, written, respond, consumer } = await stage('a')
  const { headers, ...record } = storedRecord(message('1'))
  const target = { key: 'amqp.target', value: Buffer.from(catalog.queue('/', 'a')?.id ?? '') }
  const place = { partition: 0, offset: 0, timestampMs: 0, deliveryCount: count }
  const settle = vi.fn()
  consumer?.deliver(
    { ...record, ...place, headers: [...headers, target, textHeader('amqp.attempt', 0)] },
    { settle },
  )
  await respond(result)
  await respond('stored')
  expect([written, settle.mock.calls]).toEqual([all, [['accept']]])
})
