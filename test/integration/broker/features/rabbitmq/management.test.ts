// The management API and the commands for queues, on three nodes.

import { once } from 'node:events'
import { connect } from 'amqplib'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../../../support/cli/run-cli.ts'
import { getting, managementAt, publication } from '../../../../support/management.ts'
import { amqpUrl, startMessagingNodes } from '../../../../support/messaging-nodes.ts'
import type { ThreeNodes } from '../../../../support/replica/three-nodes.ts'
import { createTopicAt } from '../../../../support/topics.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })

let nodes: ThreeNodes
beforeAll(async () => {
  nodes = await startMessagingNodes(['broker.session.timeout.ms=60000'])
})
afterAll(() => nodes.close())

const port = () => nodes.portOf(1, 'MANAGEMENT')
const api = managementAt(port)
const status = async (...request: Parameters<typeof api>) => (await api(...request)).status
const json = async (...request: Parameters<typeof api>) => (await api(...request)).json
const samsa = (...args: string[]) => samsaOutput(nodes.port(1), args)
const eventually = (route: string) => expect.poll(() => json(route), { timeout: 60_000 })
const send = async (queue: string, payload: string) => {
  const response = await json('POST exchanges/%2F/amq.default/publish', publication(queue, payload))
  expect(response).toEqual({ routed: true })
}
const payloadsIn = async (queue: string) => {
  const all: { payload: string }[] = await json(
    `POST queues/%2F/${queue}/get`,
    getting('ack_requeue_true'),
  )
  return all.map(({ payload }) => payload)
}

it('declares, binds, publishes, gets and deletes', async () => {
  expect(await samsa('queue', 'list', '--json')).toBe('[]\n')
  await expect(samsa('queue', 'list', '--vhost', 'shop')).rejects.toThrow("no vhost 'shop'")
  expect(await status('PUT vhosts/shop', { default_queue_type: 'other' })).toBe(400)
  expect(await status('PUT vhosts/shop')).toBe(201)
  expect(await status('PUT exchanges/shop/events', { type: 'topic' })).toBe(201)
  expect(await status('PUT queues/shop/a%2Fb', { durable: true })).toBe(201)
  expect(await status('PUT queues/shop/a%2Fb', { durable: 'true', arguments: [] })).toBe(204)
  expect((await json('PUT queues/shop/a%2Fb', {})).reason).toContain("inequivalent arg 'durable'")
  const { location } = await api('POST bindings/shop/e/events/q/a%2Fb', { routing_key: 'order.#' })
  expect(location).toBe('a%2Fb/order.%2523')
  const definition = { 'max-length': 9 }
  expect(await status('PUT policies/shop/cap', { pattern: '^a', definition })).toBe(201)

  const properties = { delivery_mode: 2, timestamp: 7, reply_to: 'r', headers: { a: [1, 'b'] } }
  const message = { ...publication('order.new', '/w==', properties), payload_encoding: 'base64' }
  expect(await json('POST exchanges/shop/events/publish', message)).toEqual({ routed: true })
  await eventually('GET queues/shop?page=1&use_regex=true&name=%5EA.').toMatchObject({
    page_count: 1,
    items: [
      {
        messages: 1,
        effective_policy_definition: definition,
        message_stats: { publish_details: { rate: 0 } },
      },
    ],
  })
  expect(await status('DELETE queues/shop/a%2Fb?if-empty=true')).toBe(400)
  for (const mode of ['ack_requeue_true', 'ack_requeue_false']) {
    const got = await json('POST queues/shop/a%2Fb/get', getting(mode))
    expect(got).toMatchObject([{ ...message, exchange: 'events', redelivered: false }])
  }
  await eventually('GET queues/shop?columns=name,messages').toEqual([{ name: 'a/b', messages: 0 }])
  await eventually('GET queues/shop/a%2Fb?columns=messages').toEqual({ messages: 0 })
  await eventually('GET queues/shop?page=1&columns=name').toHaveProperty('items', [{ name: 'a/b' }])
  expect(await samsa('queue', 'list', '--vhost', '/', '--json')).toBe('[]\n')

  expect(await status(`DELETE bindings/shop/e/events/q/${location}`)).toBe(204)
  expect(await json('POST exchanges/shop/events/publish', message)).toEqual({ routed: false })
  for (const path of [
    'policies/shop/cap',
    'queues/shop/a%2Fb',
    'exchanges/shop/events',
    'vhosts/shop',
  ]) {
    const statuses = []
    for (const method of ['GET', 'DELETE', 'DELETE'])
      statuses.push(await status(`${method} ${path}`))
    expect(statuses, path).toEqual([200, 204, 404])
  }
})

it.each([
  'overview',
  'nodes/samsa@2',
  'whoami',
  'feature-flags',
  'aliveness-test/%2F',
  'health/checks/alarms',
  'healthchecks/node/samsa@2',
  'health/checks/protocol-listener/amqp091',
  'exchanges/%2F/amq.default/bindings/source',
])('serves %s', async (path) => {
  await expect.poll(() => status(`GET ${path}`), { timeout: 60_000 }).toBe(200)
})

it('refuses web pages, wrong passwords and malformed requests, and changes nothing', async () => {
  const put = 'PUT queues/%2F/never'
  expect(await status(put, {}, { origin: 'http://page.example' })).toBe(403)
  expect(await status(put, {}, { 'sec-fetch-site': 'same-site' })).toBe(403)
  expect(await status(put, {}, { host: 'page.example:15672' })).toBe(401)
  expect((await managementAt(port, 'guest:no')(put)).status).toBe(401)
  const deep = `{"arguments":{"a":${'['.repeat(9_999)}${']'.repeat(9_999)}}}`
  for (const body of ['{x', 'null', '{"durable":1}', '{"arguments":7}', deep]) {
    expect(await status(put, Buffer.from(body))).toBe(400)
  }
  expect(await status(put, Buffer.alloc(2 ** 20 + 1, ' '))).toBe(413)
  expect(await status(`${put}%ff`)).toBe(400)
  expect(await status('POST queues/%2F/never')).toBe(405)
  expect(await status('GET queues/%2F/never')).toBe(404)
})

it("lists and closes another node's connection", async () => {
  const client = await connect(amqpUrl(nodes.portOf(2, 'AMQP')))
  const closed = once(client, 'close')
  const channel = await client.createChannel()
  await channel.assertQueue('mine', { exclusive: true })
  await channel.consume('mine', () => undefined, { consumerTag: 'worker-1' })
  await eventually('GET channels').toMatchObject([{ consumer_count: 1, node: 'samsa@2' }])
  expect(await samsa('queue', 'describe', 'mine')).toMatch(/worker-1 +guest/)
  const [{ name }] = await json('GET connections/')
  expect(await status(`DELETE connections/${encodeURIComponent(name)}`)).toBe(204)
  expect(await closed).toMatchObject([{ code: 320 }])
})

it('redrives dead letters in order, and keeps what it cannot send', async () => {
  const toDead = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'dead' }
  await api('PUT queues/%2F/dead')
  await api('PUT queues/%2F/jobs', { arguments: toDead })
  for (const payload of ['1', '2', '3']) await send('jobs', payload)
  await api('POST queues/%2F/jobs/get', getting('reject_requeue_false'))
  await eventually('GET queues/%2F/jobs/dead-letter-queues').toMatchObject([{ messages: 3 }])
  await send('dead', 'stray')
  const redrive = async () => (await runSamsaAt(nodes.port(1), ['queue', 'redrive', 'dead'])).stderr

  const definition = { 'max-length': 0, overflow: 'reject-publish' }
  await api('PUT policies/%2F/full', { pattern: '^jobs$', definition })
  expect(await redrive()).toContain("queue 'jobs' has not taken")
  await api('DELETE policies/%2F/full')
  expect(await samsa('queue', 'redrive', 'dead', '--count', '1')).toBe('1 message sent back\n')
  expect(await redrive()).toContain('not a dead letter')
  await expect(samsa('queue', 'redrive', 'jobs')).rejects.toThrow('of another queue')
  expect([await payloadsIn('jobs'), await payloadsIn('dead')]).toEqual([['1', '2', '3'], ['stray']])

  await samsa('queue', 'purge', 'jobs')
  await samsa('queue', 'delete', 'dead')
  expect(await samsa('queue', 'list')).toMatch(/TOPIC\n\/ +jobs +0 +0 +0 +jobs\n$/)
})

it('never reports 0 for a queue without a leader', async () => {
  await createTopicAt(nodes.port(1), 'lonely', { replicas: [3] })
  await api('PUT queues/%2F/lonely', { durable: true })
  await send('lonely', 'waiting')
  await nodes.stop(3)
  const [one, all, overview, listed] = await Promise.all([
    status('GET queues/%2F/lonely'),
    status('GET queues/%2F?page=1&name=lone'),
    json('GET overview'),
    samsa('queue', 'list'),
  ])
  expect([one, all]).toEqual([503, 503])
  expect(overview).toHaveProperty('rabbitmq_version')
  expect(overview).not.toHaveProperty('queue_totals')
  expect(listed).toMatch(/lonely +- +- +- +lonely/)
})
