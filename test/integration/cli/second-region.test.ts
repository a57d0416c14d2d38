// A Samsa follows another with its queues, exchanges, delayed and retained messages, takes over,
// and is followed by the first in turn.

import { type ConfirmChannel, connect } from 'amqplib'
import { connectAsync } from 'mqtt'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { MirrorStatus } from '../../../kafka-client/mirror/status.ts'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { pageCommand } from '../../support/docs/page-command.ts'
import { managementAt } from '../../support/management.ts'
import { amqpUrl } from '../../support/messaging-nodes.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { regionListeners, regionSettings } from '../../support/regions.ts'
import { startThreeNodes } from '../../support/replica/three-nodes.ts'

vi.setConfig({ testTimeout: 400_000 })
const patience = { timeout: 90_000, interval: 300 }

function regionAt(node: Pick<TestNode, 'portOf'>) {
  const port = () => node.portOf('PLAINTEXT')
  const samsa = (line: string, input = '') => samsaOutput(port(), line.split(' '), { input })
  return {
    address: () => `127.0.0.1:${port()}`,
    port,
    samsa,
    attempt: (line: string) => runSamsaAt(port(), line.split(' ')),
    status: async () => (JSON.parse(await samsa('mirror status --json')) as MirrorStatus[])[0],
    manage: managementAt(() => node.portOf('MANAGEMENT')),
    async amqp<T>(use: (channel: ConfirmChannel) => Promise<T>): Promise<T> {
      const connection = await connect(amqpUrl(node.portOf('AMQP')))
      try {
        return await use((await connection.createConfirmChannel()).on('error', () => {}))
      } finally {
        await connection.close()
      }
    },
    async retain(name: string, payload: string) {
      const client = await connectAsync(`mqtt://127.0.0.1:${node.portOf('MQTT')}`)
      await client.publishAsync(name, payload, { qos: 1, retain: true })
      await client.endAsync()
    },
  }
}

async function startRegion() {
  const node = await startTestNode([
    `listeners=PLAINTEXT://127.0.0.1:0,${regionListeners.join()}`,
    ...regionSettings,
  ])
  onTestFinished(() => node.close())
  return regionAt(node)
}

async function send(channel: ConfirmChannel, exchange: string, bodies: string, headers = {}) {
  for (const body of bodies) channel.publish(exchange, 'key', Buffer.from(body), { headers })
  await channel.waitForConfirms()
}

async function take(channel: ConfirmChannel, queue: string, count = Infinity): Promise<string> {
  let bodies = ''
  while (bodies.length < count) {
    const message = await channel.get(queue)
    if (message === false) break
    channel.ack(message)
    bodies += message.content.toString()
  }
  return bodies
}

it('has queues, exchanges, policies, delayed and retained messages and configs of groups', async () => {
  const [east, west] = await Promise.all([startRegion(), startRegion()])
  await east.amqp(async (channel) => {
    await channel.assertExchange('shop', 'x-delayed-message', {
      arguments: { 'x-delayed-type': 'direct' },
    })
    await channel.assertExchange('old', 'fanout')
    await channel.assertQueue('jobs', { maxLength: 100 })
    await channel.bindQueue('jobs', 'shop', 'key')
    await channel.bindQueue('jobs', 'old', '')
    await send(channel, 'shop', 'abc')
    expect(await take(channel, 'jobs', 1)).toBe('a')
    await send(channel, 'shop', 'z', { 'x-delay': 3_600_000 })
  })
  await east.manage('PUT vhosts/other')
  await east.manage('PUT policies/%2F/short', { pattern: '^j', definition: { 'max-length': 50 } })
  await east.retain('lamp', 'on')
  await east.samsa('topic create orders')
  await east.samsa('topic create later --config delivery.target=orders')
  await east.samsa('topic create halves --config queue.enable=true')
  for (const topic of ['later', 'halves'])
    await east.samsa(`produce -t ${topic} --header x-half-id=1`, 'held\n')
  await east.samsa('group alter workers --config share.auto.offset.reset=earliest')
  await west.amqp((channel) => channel.assertExchange('own', 'fanout'))

  await west.samsa(`mirror create east --source ${east.address()} --execute`)
  const leftOut = [expect.stringContaining('sessions of MQTT')]
  await expect.poll(west.status, patience).toMatchObject({ lag: 0, problems: [], leftOut })
  await expect(west.amqp((channel) => channel.get('jobs'))).rejects.toThrow('mirror promote')
  await expect(west.amqp((channel) => send(channel, 'old', 'x'))).rejects.toThrow('nack')
  expect(await west.samsa('consume -t halves -e')).toBe('')
  await east.amqp((channel) => channel.deleteExchange('old'))
  await west.samsa('mirror promote east --execute')

  await west.amqp((channel) => channel.deleteExchange('own', { ifUnused: true }))
  const definitions = async (region: typeof east) => {
    const { vhosts, exchanges, queues, bindings, policies } = (
      await region.manage('GET definitions')
    ).json
    return { vhosts, exchanges, queues, bindings, policies }
  }
  expect(await definitions(west)).toEqual(await definitions(east))
  for (const line of ['config get --group workers', 'config get --topic later'])
    expect(await west.samsa(line)).toBe(await east.samsa(line))
  expect(await west.samsa('mqtt retained')).toContain('lamp')
  expect(JSON.parse(await west.samsa('topic held __delayed_messages --json'))).toMatchObject({
    count: 1,
  })
  await west.amqp(async (channel) => {
    expect(await take(channel, 'jobs')).toBe('bc')
    await send(channel, 'shop', 'd', { 'x-delay': 1 })
    await expect.poll(() => take(channel, 'jobs'), patience).toBe('d')
  })
  for (const [topic, target] of [
    ['later', 'orders'],
    ['halves', 'halves'],
  ]) {
    await west.samsa(`produce -t ${topic} --header x-half-commit=1`, 'x\n')
    await expect.poll(() => west.samsa(`consume -t ${target} -e`), patience).toBe('held\n')
  }
})

it('fails back without a full copy, and shows first what only the old cluster has', async () => {
  const nodes = await startThreeNodes(
    [...regionSettings, 'broker.session.timeout.ms=30000'],
    () => [],
    regionListeners,
  )
  onTestFinished(() => nodes.close())
  const east = regionAt({ portOf: (listener) => nodes.portOf(1, listener) })
  const west = await startRegion()
  const acl = '--principal User:leaver --topic orders --operation Read'
  await east.samsa(`acl add ${acl}`)
  await east.samsa('topic create orders --replica-assignment 2:3:1')
  await east.samsa('topic create state --config cleanup.policy=compact')
  await east.samsa('produce -t state --key k', 'first\n')
  for (const value of 'abc') await east.samsa('produce -t orders', `${value}\n`)
  await east.amqp(async (channel) => {
    await channel.assertExchange('shop', 'fanout')
    await channel.assertQueue('jobs')
    await channel.bindQueue('jobs', 'shop', '')
    await send(channel, 'shop', 'a')
  })
  const producer = kafkaJs(east.address()).producer({
    transactionalId: 'open',
    transactionTimeout: 300_000,
  })
  await producer.connect()
  const open = await producer.transaction()
  await open.send({ topic: 'orders', messages: [{ value: 'undecided' }] })
  await west.samsa(`mirror create east --source ${east.address()} --execute`)
  await expect.poll(west.status, patience).toMatchObject({ lag: 0 })
  const back = (pattern: RegExp) =>
    runSamsaAt(
      east.port(),
      pageCommand('guides/second-region.md', pattern, { 'west:9092': west.address() }),
    )
  expect((await back(/--fail-back$/)).stderr).toContain('is still a mirror')
  await west.samsa('mirror promote east --force --execute')

  expect((await back(/--fail-back$/)).stderr).toContain('orders:0 cannot fail back: it has an open')
  await open.commit()
  await producer.disconnect()
  await east.samsa('produce -t orders', 'lost\n')
  await east.samsa('produce -t state --key k', 'lost\n')
  await east.samsa('consume -t orders -g billing --from-beginning -n 5')
  await east.amqp(async (channel) => {
    await send(channel, 'shop', 'x')
    expect(await take(channel, 'jobs')).toBe('ax')
  })
  for (const value of 'def') await west.samsa('produce -t orders', `${value}\n`)
  await west.amqp((channel) => send(channel, 'shop', 'bc'))
  await west.samsa(`acl remove ${acl}`)

  const plan = (await back(/--fail-back$/)).stderr
  for (const loss of [
    'orders:0, offsets 4 to 5',
    'jobs:0, offsets 1 to 1',
    'an ACL of User:leaver',
  ])
    expect(plan).toContain(`only here: ${loss}`)
  const [, reading = ''] = /\(samsa (consume -t orders[^)]*)\)/.exec(plan) ?? []
  expect(await east.samsa(reading)).toContain('lost')
  expect(await back(/--fail-back --execute/)).toMatchObject({ code: 0 })
  await expect.poll(east.status, patience).toMatchObject({ lag: 0, problems: [] })
  await expect.poll(() => east.samsa('acl list'), patience).not.toContain('leaver')

  await east.samsa('mirror promote west --execute')
  await nodes.stop(2)
  expect(await east.samsa('consume -t orders -e --isolation read_committed')).toBe(
    'a\nb\nc\nd\ne\nf\n',
  )
  expect(await east.samsa('consume -t orders -g billing -n 3')).toBe('d\ne\nf\n')
  expect(await east.samsa('consume -t state -e')).toBe('first\n')
  await nodes.start(2)
  expect(await east.amqp((channel) => take(channel, 'jobs'))).toBe('bc')
})
