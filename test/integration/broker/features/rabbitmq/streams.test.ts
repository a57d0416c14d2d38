// Streams as topics of three nodes: their retention, Kafka's records, and a change of the leader.

import { connect } from 'amqplib'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { kafkaJs } from '../../../../support/conformance/kafkajs-client.ts'
import { managementAt } from '../../../../support/management.ts'
import { amqpUrl, startMessagingNodes } from '../../../../support/messaging-nodes.ts'
import type { ThreeNodes } from '../../../../support/replica/three-nodes.ts'
import { createTopicAt } from '../../../../support/topics.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })

let nodes: ThreeNodes
beforeAll(async () => {
  nodes = await startMessagingNodes([
    'broker.session.timeout.ms=60000',
    'transaction.state.log.num.partitions=1',
  ])
})
afterAll(() => nodes.close())

const api = managementAt(() => nodes.portOf(1, 'MANAGEMENT'))
const samsa = (...args: string[]) => samsaOutput(nodes.port(1), args)
const patience = { timeout: 60_000 }
const stream = { 'x-queue-type': 'stream' }

async function channelAt(id: number) {
  const connection = await connect(amqpUrl(nodes.portOf(id, 'AMQP')))
  // The node may be stopped first.
  connection.on('error', () => {})
  onTestFinished(() => connection.close().catch(() => {}))
  return (await connection.createConfirmChannel()).on('error', () => {})
}

it('keeps the retention of its topic equal to its arguments and policies', async () => {
  const channel = await channelAt(2)
  await channel.assertQueue('kept', { arguments: { ...stream, 'x-max-age': '2h' } })
  const has = (ms: number, bytes: number) =>
    vi.waitFor(async () => {
      const described = await samsa('topic', 'describe', 'kept', '--json')
      for (const [key, value] of Object.entries({ ms, bytes })) {
        expect(described).toMatch(new RegExp(`retention\\.${key}[^-\\d]+${value}\\b`))
      }
    }, patience)
  await has(7_200_000, -1)
  const definition = { 'max-age': '1D', 'max-length-bytes': 5_000_000 }
  await api('PUT policies/%2F/longer', { pattern: 'kept', 'apply-to': 'streams', definition })
  await has(86_400_000, 5_000_000)
  await api('DELETE policies/%2F/longer')
  await has(7_200_000, -1)
})

it('adopts a topic of one partition, and leaves its retention alone', async () => {
  await createTopicAt(nodes.port(1), 'single')
  await samsa('topic', 'create', 'wide', '--partitions', '2')
  const declare = async (name: string, more = {}) =>
    (await channelAt(1)).assertQueue(name, { arguments: { ...stream, ...more } })
  await expect(declare('wide')).rejects.toThrow('one partition')
  await expect(declare('single', { 'x-max-age': '1s' })).rejects.toThrow('would adopt')
  await declare('single')
  await api('PUT policies/%2F/brief', { pattern: 'single', definition: { 'max-age': '1s' } })
  expect(await samsa('topic', 'describe', 'single', '--json')).not.toContain('retention.ms')
})

it("begins at the last message, also behind the markers of Kafka's transactions", async () => {
  const channel = await channelAt(2)
  await channel.assertQueue('marked', { arguments: stream })
  const producer = kafkaJs(`127.0.0.1:${nodes.port(1)}`).producer({ transactionalId: 'marked' })
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  for (const end of ['commit', 'abort'] as const) {
    const open = await producer.transaction()
    await open.send({ topic: 'marked', messages: [{ partition: 0, value: end }] })
    await open[end]()
  }
  const offsets = async () => (await channel.checkQueue('marked')).messageCount
  await expect.poll(offsets, patience).toBe(4)
  const got: string[] = []
  await channel.prefetch(9)
  const last = { arguments: { 'x-stream-offset': 'last' } }
  await channel.consume('marked', (message) => got.push(String(message?.content)), last)
  channel.sendToQueue('marked', Buffer.from('next'))
  await expect.poll(() => got, patience).toEqual(['commit', 'next'])
})

it('gives each consumer every message once and in order, through the loss of the leader', async () => {
  await (await channelAt(1)).assertQueue('events', { arguments: stream })
  await expect
    .poll(async () => (await api('GET queues/%2F/events')).json.online, patience)
    .toHaveLength(3)
  const leader = Number((await api('GET queues/%2F/events')).json.leader.at(-1))
  const others = [1, 2, 3].filter((id) => id !== leader)
  const seen = await Promise.all(
    [...others, ...others].map(async (id, index) => {
      const [channel, numbers]: [Awaited<ReturnType<typeof channelAt>>, number[]] = [
        await channelAt(id),
        [],
      ]
      await channel.prefetch([1, 50, 1_000, 60_000][index] ?? 0)
      await channel.consume('events', (message) => {
        if (message === null) return
        numbers.push(Number(message.content))
        channel.ack(message)
      })
      return numbers
    }),
  )
  const publisher = await channelAt(others[0] ?? 0)
  const all = Array.from({ length: 1_000 }, (_, number) => number)
  // Several pages.
  const send = (numbers: number[]) => {
    for (const number of numbers)
      publisher.sendToQueue('events', Buffer.from(`${number}`.padEnd(4_000)))
    return publisher.waitForConfirms()
  }
  await send(all.slice(0, 400))
  await Promise.all([nodes.stop(leader), send(all.slice(400, 800))])
  await send(all.slice(800))
  await expect
    .poll(() => seen.map(({ length }) => length), patience)
    .toEqual(seen.map(() => all.length))
  expect(seen).toEqual(seen.map(() => all))
  const critical = managementAt(() => nodes.portOf(others[0] ?? 0, 'MANAGEMENT'))
  expect(await critical('GET health/checks/node-is-quorum-critical')).toMatchObject({
    status: 503,
    json: { queues: expect.arrayContaining([expect.objectContaining({ name: 'events' })]) },
  })
})
