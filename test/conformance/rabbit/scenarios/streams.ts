// Streams by AMQP 0-9-1 and STOMP.

import type { Channel, Message } from 'amqplib'
import { expect } from 'vitest'
import { nodeAt } from '../../../support/rabbit/broker.ts'
import {
  consume,
  letters,
  type Scenario,
  type Scene,
  unique,
  until,
} from '../../../support/rabbit/scene.ts'
import { StompClient } from '../../../support/stomp-client.ts'
import { call, shows } from './management.ts'

const stream = { 'x-queue-type': 'stream' }
const offsetsOf = (all: readonly Message[]): unknown[] =>
  all.map(({ properties }) => properties.headers?.['x-stream-offset'])

/** Each message is written alone. */
async function streamOf(scene: Scene, bodies: string): Promise<string> {
  const queue = await scene.queue({ arguments: stream })
  for (const body of bodies) await scene.send(queue, body)
  return queue
}

async function read(scene: Scene, queue: string, table: object, prefetch = 100) {
  const channel = await scene.channel()
  await channel.prefetch(prefetch)
  return { channel, inbox: await consume(channel, queue, { arguments: table }) }
}

export function streams(scenario: Scenario): void {
  reading(scenario)
  rules(scenario)
}

function reading(scenario: Scenario): void {
  const at = (value: number) => ({ '!': 'timestamp', value })
  for (const [start, expected] of [
    [undefined, 'd'],
    ['next', 'd'],
    ['first', 'abcd'],
    ['last', 'cd'],
    [1, 'bcd'],
    ['1h', 'abcd'],
    [at(1), 'abcd'],
    [at(2 ** 33), 'd'],
  ] as const) {
    scenario(`a consumer begins at ${JSON.stringify(start)}`, async (scene) => {
      const queue = await streamOf(scene, 'abc')
      const { inbox } = await read(scene, queue, { 'x-stream-offset': start })
      await scene.send(queue, 'd')
      await until('the last message', () => letters(inbox.messages).endsWith('d'))
      expect(letters(inbox.messages)).toBe(expected)
      expect(offsetsOf(inbox.messages)).toEqual([0, 1, 2, 3].slice(-expected.length))
    })
  }

  scenario('a consumer waits for an offset beyond the end', async (scene) => {
    const queue = await streamOf(scene, 'a')
    const { inbox } = await read(scene, queue, { 'x-stream-offset': 2 })
    await scene.send(queue, 'bc')
    expect(letters(await inbox.has(1))).toBe('c')
  })

  scenario('an acknowledgement gives credit, and removes nothing', async (scene) => {
    const queue = await streamOf(scene, 'abcd')
    const { channel, inbox } = await read(scene, queue, { 'x-stream-offset': 0 }, 2)
    await inbox.has(2)
    const other = await read(scene, queue, { 'x-stream-offset': 0 })
    expect([letters(await other.inbox.has(4)), letters(inbox.messages)]).toEqual(['abcd', 'ab'])
    channel.ack(await inbox.at(0))
    channel.nack(await inbox.at(1))
    expect(letters(await inbox.has(4))).toBe('abcd')
    await scene.untilReady(queue, 4)
    await shows(scene, `queues/%2F/${queue}`, { type: 'stream', messages: 4, consumers: 2 })
    await scene.publisher.deleteQueue(queue)
    await until('the consumer to be cancelled', () => inbox.isCancelled)
  })

  scenario('a filter selects messages by their header', async (scene) => {
    const queue = await streamOf(scene, 'a')
    for (const value of 'bcd')
      await scene.send(queue, value, { headers: { 'x-stream-filter-value': value } })
    for (const [filter, expected] of [
      [{ 'x-stream-filter': ['b', 'd'] }, 'bd'],
      [{ 'x-stream-filter': 'd', 'x-stream-match-unfiltered': true }, 'ad'],
    ] as const) {
      const { inbox } = await read(scene, queue, { 'x-stream-offset': 'first', ...filter })
      expect(letters(await inbox.has(2))).toBe(expected)
    }
  })

  scenario('a subscriber of STOMP begins at an offset', async (scene) => {
    const destination = `/amq/queue/${await streamOf(scene, 'ab')}`
    const client = StompClient.to(Number(nodeAt(scene.broker, 0).stomp.split(':').at(-1)))
    try {
      await client.logIn({ login: 'guest', passcode: 'guest', host: '/' })
      const terms = { ack: 'client', 'prefetch-count': '5', 'x-stream-offset': 'offset=1' }
      client.send('SUBSCRIBE', { destination, id: '1', ...terms })
      expect(await client.next()).toMatchObject({ body: 'b', 'x-stream-offset': '1' })
    } finally {
      client.close()
    }
  })
}

function rules(scenario: Scenario): void {
  const limited = (channel: Channel, isGlobal = false) =>
    channel.prefetch(1, isGlobal).then(() => channel)
  const refused: [string, number, (channel: Channel, queue: string) => Promise<unknown>][] = [
    ['a consumer without a prefetch', 406, (channel, queue) => consume(channel, queue)],
    [
      'no-ack',
      540,
      async (channel, queue) => consume(await limited(channel), queue, { noAck: true }),
    ],
    ['a get', 540, (channel, queue) => channel.get(queue)],
    ['a purge', 540, (channel, queue) => channel.purgeQueue(queue)],
    ['another type', 406, (channel, queue) => channel.assertQueue(queue)],
  ]
  for (const [what, code, attempt] of refused) {
    scenario(`a stream refuses ${what}`, async (scene) => {
      await expect(attempt(await scene.channel(), await streamOf(scene, ''))).rejects.toThrow()
      expect(await until('the error', () => scene.errors[0])).toMatchObject({ code })
    })
  }

  scenario('arguments must fit the type of a queue', async (scene) => {
    for (const options of [
      { arguments: stream, durable: false },
      { arguments: stream, messageTtl: 5 },
      { arguments: { ...stream, 'x-max-age': '7 days' } },
      { arguments: { 'x-max-age': '7D' } },
    ]) {
      const declared = (await scene.channel()).assertQueue(unique('never'), options)
      await expect(declared).rejects.toThrow('406')
    }
  })

  scenario('a policy reaches either streams or queues', async (scene) => {
    const name = unique('either')
    await scene.publisher.assertQueue(`${name}-stream`, { arguments: stream })
    await scene.publisher.assertQueue(`${name}-queue`)
    for (const [kind, definition] of Object.entries({
      stream: { 'max-age': '7D' },
      queue: { 'max-length': 5 },
    })) {
      await call(scene, `PUT policies/%2F/${name}-${kind}`, { pattern: name, definition })
    }
    for (const kind of ['stream', 'queue'])
      await shows(scene, `queues/%2F/${name}-${kind}`, { policy: `${name}-${kind}` })
  })
}
