// Every protocol takes turns within a burst. With turns that are always over, a burst is still
// stored whole and in order, also if its client leaves at once.

import { connect } from 'node:net'
import { nextTurn } from '@samsa/broker/runtime/turns'
import { generate } from 'mqtt-packet'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { publishFrames, RawClient } from '../../../support/amqp/raw-client.ts'
import { samsaOutput } from '../../../support/cli/run-cli.ts'
import { startMessagingNode } from '../../../support/messaging-nodes.ts'
import { mqttConfigs } from '../../../support/mqtt/start-broker.ts'
import type { TestNode } from '../../../support/node.ts'

vi.mock('@samsa/broker/runtime/turns', () => ({
  isTurnOver: () => true,
  nextTurn: vi.fn(() => new Promise((resolve) => setImmediate(resolve))),
}))
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })

const values = Array.from({ length: 50 }, (_, index) => `value-${index}`)
let node: TestNode

beforeAll(async () => {
  const names = ['PLAINTEXT', 'AMQP', 'STOMP', 'MQTT']
  node = await startMessagingNode([
    `listeners=${names.map((name) => `${name}://127.0.0.1:0`).join(',')}`,
    ...Object.entries(mqttConfigs).map(([key, value]) => `${key}=${value}`),
    'samsa.listener.protocol.map=AMQP:amqp,STOMP:stomp,MQTT:mqtt',
  ])
})
afterAll(() => node.close())

async function byAmqp(queue: string, inTransaction: boolean): Promise<void> {
  const client = await new RawClient(node.portOf('AMQP')).open()
  await client.call({ name: 'queue.declare', queue, durable: true })
  const publishes = values.map((value) => publishFrames(queue, value))
  if (inTransaction) {
    client.send({ name: 'tx.select' }, ...publishes, { name: 'tx.commit' })
    await client.expect('tx.select-ok')
    await client.expect('tx.commit-ok')
  } else client.send(...publishes)
  client.socket.end()
}

function afterGreeting(listener: string, greeting: Buffer | string, burst: Buffer | string): void {
  const socket = connect(node.portOf(listener), '127.0.0.1')
  socket.once('data', () => socket.end(burst).resume()).write(greeting)
}

const bursts: Record<string, () => Promise<void> | void> = {
  amqp: () => byAmqp('amqp', false),
  transaction: () => byAmqp('transaction', true),
  stomp() {
    const frames = values.map((value) => `SEND\ndestination:/queue/stomp\n\n${value}\0`)
    const greeting = 'CONNECT\naccept-version:1.2\nlogin:guest\npasscode:guest\n\n\0'
    afterGreeting('STOMP', greeting, frames.join(''))
  },
  mqtt() {
    const common = { cmd: 'publish', topic: 'a', qos: 0, dup: false, retain: false } as const
    const packets = values.map((payload) => generate({ ...common, payload }))
    afterGreeting('MQTT', generate({ cmd: 'connect', clientId: 'c' }), Buffer.concat(packets))
  },
}

it.each(Object.entries(bursts))('stores a burst of %s in turns', async (topic, send) => {
  vi.mocked(nextTurn).mockClear()
  await send()
  const stored = () => samsaOutput(node.port, ['consume', topic, '-e'])
  await expect.poll(stored, { timeout: 60_000 }).toBe(`${values.join('\n')}\n`)
  expect(vi.mocked(nextTurn).mock.calls.length).toBeGreaterThan(values.length / 2)
})
