// On a node with the smallest budgets, publishers without confirms wait, and lose no message.

import { memoryLimitBytesMin } from '@samsa/broker/config/memory-budgets'
import { type Channel, connect } from 'amqplib'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { amqpUrl, startMessagingNode } from '../../../../support/messaging-nodes.ts'
import type { TestNode } from '../../../../support/node.ts'
import { consume, letters } from '../../../../support/rabbit/scene.ts'
import { StompClient } from '../../../../support/stomp-client.ts'

const patience = { timeout: 60_000 }
const warn = vi.fn()
let node: TestNode

beforeAll(async () => {
  node = await startMessagingNode([], { memoryLimitBytes: memoryLimitBytesMin, logger: { warn } })
}, 180_000)
afterAll(() => node.close())

async function open(): Promise<Channel> {
  const connection = await connect(amqpUrl(node.portOf('AMQP')))
  onTestFinished(() => connection.close())
  return await connection.createChannel()
}

const large = (letter: string) => letter.padEnd(1_000_000)
const inMemory = { durable: false, expires: 600_000 }

type Send = (exchange: string, bodies: readonly string[]) => Promise<void>

const senders: Record<string, Send> = {
  async AMQP(exchange, bodies) {
    const channel = await open()
    for (const body of bodies) channel.publish(exchange, '', Buffer.from(body))
  },
  async STOMP(exchange, bodies) {
    const client = StompClient.to(node.portOf('STOMP'))
    await client.logIn()
    for (const body of bodies) client.send('SEND', { destination: `/exchange/${exchange}` }, body)
    client.socket.end()
  },
}

async function declare(channel: Channel, exchange: string, kinds: readonly object[]) {
  const queues = kinds.map((_, index) => `${exchange}-${index}`)
  await channel.assertExchange(exchange, 'fanout')
  for (const [index, queue] of queues.entries()) {
    await channel.assertQueue(queue, kinds[index])
    await channel.bindQueue(queue, exchange, '')
  }
  return queues
}

async function received(channel: Channel, queue: string, count: number): Promise<string> {
  const inbox = await consume(channel, queue, { noAck: true })
  return letters(await inbox.has(count)).replaceAll(' ', '')
}

it.each(Object.entries(senders))('copies exceed the budget many times: %s', async (name, send) => {
  const channel = await open()
  const queues = await declare(
    channel,
    `wide-${name}`,
    Array.from({ length: 12 }, () => ({})),
  )
  await send(`wide-${name}`, [large('a'), 'b', large('c'), 'd'])
  for (const queue of queues) expect(await received(channel, queue, 4)).toBe('abcd')
})

it.each(Object.entries(senders))('a queue in memory has no room: %s', async (name, send) => {
  const channel = await open()
  const [queue = ''] = await declare(channel, `deep-${name}`, [inMemory])
  const word = 'abcdefghijklmnop'
  await send(`deep-${name}`, Array.from(word, large))
  const crowded = [expect.objectContaining({ queue }), expect.any(String)]
  await expect.poll(() => warn.mock.calls, patience).toContainEqual(crowded)
  expect(await received(channel, queue, word.length)).toBe(word)
})
