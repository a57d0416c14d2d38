// The broker's own publishes, with turns that end after three messages have been written.

import { Publisher, type PublisherOptions } from '@samsa/broker/features/rabbitmq/publish/publisher'
import { storedRecord } from '@samsa/broker/features/rabbitmq/publish/stored'
import type { Queue } from '@samsa/broker/features/rabbitmq/topology/model'
import type { OnAppended } from '@samsa/broker/peer/gateway/pending-batch'
import type { ConsumerOptions } from '@samsa/broker/queues/push/types'
import { delayedTopic } from '@samsa/controller/topic-names'
import type { MessageRecord } from '@samsa/proto/amqp/records'
import { textHeader } from '@samsa/proto/record/delay'
import { expect, it, vi } from 'vitest'
import {
  admin,
  binding,
  durable,
  TopologyCluster,
} from '../../../../../support/messaging/topology-cluster.ts'
import { turns } from '../../../../../support/turns.ts'

const loop = vi.hoisted(() => ({ turn: [] as string[], waiting: [] as (() => void)[] }))
vi.mock('@samsa/broker/runtime/turns', () => ({
  isTurnOver: () => loop.turn.length >= 3,
  nextTurn: () => new Promise<void>((resolve) => loop.waiting.push(resolve)),
}))

async function stage() {
  loop.turn = []
  const cluster = new TopologyCluster()
  const { topology, catalog } = cluster.at(1)
  cluster.createTopic(delayedTopic)
  for (const name of ['one', 'other']) {
    await topology.declareQueue(admin, durable(name, { 'x-dead-letter-exchange': 'amq.fanout' }))
  }
  await topology.declareQueue(admin, durable('target'))
  await topology.bind(admin, binding('amq.fanout', 'target'))
  const consume = vi.fn(async (_group: string, _options: ConsumerOptions) => ({ start() {} }))
  const append = (_: unknown, record: MessageRecord, onDone: OnAppended) => {
    loop.turn.push(String(record.value))
    onDone('stored')
  }
  const { deadLetters } = new Publisher({
    mqtt: { rules: () => [] },
    declarers: { whyDeadLettersWait: () => null },
    catalog,
    budgetBytes: 1 << 20,
    ready: async () => {},
    controller: { image: () => cluster.image, subscribe: () => () => {} },
    producer: { append },
    push: { set() {}, receiver: () => ({ consume, onRoom() {} }) },
    clock: cluster.time,
    timers: cluster.time,
  } as unknown as PublisherOptions)
  const queue = (name: string) => catalog.queue('/', name) as Queue
  const recordOf = (body: string) =>
    storedRecord({ exchange: '', routingKey: '', properties: {}, body: Buffer.from(body) })
  const write = (source: string, bodies: string) => {
    const letters = bodies.split('').map((body, offset) => {
      const record = { ...recordOf(body), offset }
      return { record, partition: 0, reason: 'expired', copies: new Map() } as const
    })
    return deadLetters.write(queue(source), letters, new Set())
  }
  const deliver = (body: string) => {
    const { headers, ...record } = recordOf(body)
    const target = { key: 'amqp.target', value: Buffer.from(queue('target').id) }
    const place = { partition: 0, offset: 0, timestampMs: 0, deliveryCount: 1 }
    consume.mock.calls[0]?.[1].deliver(
      { ...record, ...place, headers: [...headers, target, textHeader('amqp.attempt', 0)] },
      { settle() {} },
    )
  }
  const divert = (body: string) => deadLetters.divert(queue('one'), recordOf(body), 'maxlen')
  return { write, deliver, divert, time: cluster.time }
}

/** What each turn has written. `between` runs before those who wait get their turn. */
async function allTurns(between = () => {}): Promise<string[]> {
  const all: string[] = []
  for (await turns(1); loop.turn.length > 0; await turns(1)) {
    all.push(loop.turn.splice(0).join(''))
    between()
    await turns(1)
    loop.waiting.shift()?.()
  }
  return all
}

it.each(['a batch', 'single letters', 'refused', 'due'])('routes in turns: %s', async (kind) => {
  const { write, deliver, divert } = await stage()
  if (kind === 'a batch') void write('one', 'abcdefg')
  for (const body of 'abcdefg') {
    if (kind === 'single letters') void write('one', body)
    if (kind === 'refused') void divert(body)
    if (kind === 'due') deliver(body)
  }
  expect(await allTurns()).toEqual(['abc', 'def', 'g'])
})

it('keeps the order of a queue, lets others in between, and calls no target slow', async () => {
  const { write, time } = await stage()
  const writes = [write('one', 'abcdefg'), write('other', '123')]
  const written = await allTurns(() => {
    time.advance(60_000)
    if (writes.length === 2) writes.push(write('one', 'h'))
  })
  expect(written).toEqual(['abc', 'def', '123', 'gh'])
  expect(await Promise.all(writes)).toEqual([[], [], []])
})
