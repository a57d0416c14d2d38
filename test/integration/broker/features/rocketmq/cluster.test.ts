// RocketMQ's routes, groups and locks on three processes, with clients at different nodes, and a
// coordinator that is killed.

import type { RequestName } from '@samsa/proto/rocketmq/codes'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../../../support/cli/run-cli.ts'
import type { Cluster } from '../../../../support/conformance/cluster.ts'
import { type Delivered, GrpcWireClient } from '../../../../support/rocketmq/grpc/wire-client.ts'
import { startRocketMqCluster } from '../../../../support/rocketmq/start-broker.ts'
import { succeeded, WireClient } from '../../../../support/rocketmq/wire-client.ts'

let cluster: Cluster
const clients: WireClient[] = []
const patience = { timeout: 60_000 }

const samsa = (line: string) => samsaOutput(cluster.bootstrap, line.split(' '))
const addressOf = (id: number) => cluster.node(id).bootstrapOf('ROCKETMQ')
const json = ({ body }: { body: Buffer }) => JSON.parse(body.toString())
const queue = (consumerGroup: string) => ({ consumerGroup, topic: 'orders', queueId: 1 })

async function at(id: number): Promise<WireClient> {
  clients.push(await WireClient.connect(addressOf(id)))
  return clients.at(-1) as WireClient
}

async function locks(client: WireClient, clientId: string, name: RequestName = 'LOCK_BATCH_MQ') {
  const mqSet = [0, 1].map((queueId) => ({ topic: 'orders', brokerName: 'samsa', queueId }))
  const response = await client.call(name, {}, { consumerGroup: 'orderly', clientId, mqSet })
  return response.body.length === 0 ? 0 : json(response).lockOKMQSet.length
}

async function offsetOf(client: WireClient, group: string): Promise<string | undefined> {
  return (await client.call('QUERY_CONSUMER_OFFSET', queue(group))).fields.offset
}

beforeAll(async () => {
  cluster = await startRocketMqCluster({
    nodes: 3,
    configs: { 'offsets.topic.num.partitions': '1', 'offsets.topic.replication.factor': '3' },
  })
  const producer = await at(1)
  for (let count = 0; count < 9; count++) {
    succeeded(await producer.send('orders', 'x', {}, { queueId: 1 }))
  }
})

afterAll(async () => {
  for (const client of clients) client.close()
  await cluster?.close()
})

it('routes to the node that is asked, and producers also to the next one', async () => {
  const route = json(await (await at(3)).call('GET_ROUTEINFO_BY_TOPIC', { topic: 'orders' }))
  expect(route).toMatchObject({
    brokerDatas: [{ brokerAddrs: { 0: addressOf(3) } }, { brokerAddrs: { 0: addressOf(1) } }],
    queueDatas: [
      { brokerName: 'samsa', perm: 6, writeQueueNums: 2 },
      { brokerName: 'samsa-standby', perm: 2, writeQueueNums: 2 },
    ],
  })
})

it("lists a group's consumers of all nodes, and tells them who comes and goes", async () => {
  const [ann, bob, bobAgain] = [await at(1), await at(2), await at(3)]
  const list = async () =>
    json(await ann.call('GET_CONSUMER_LIST_BY_GROUP', { consumerGroup: 'team' })).consumerIdList
  succeeded(await ann.heartbeat('ann', 'team', { orders: '*' }))
  await ann.next('NOTIFY_CONSUMER_IDS_CHANGED')
  for (const one of [bob, bobAgain]) {
    succeeded(await one.heartbeat('bob', 'team', { orders: '*' }))
    await ann.next('NOTIFY_CONSUMER_IDS_CHANGED')
  }
  expect(await list()).toEqual(['ann', 'bob'])
  await bob.pull('orders', 5, { ...queue('team'), commitOffset: 5 })
  for (const one of [bob, bobAgain]) {
    one.close()
    await ann.next('NOTIFY_CONSUMER_IDS_CHANGED')
  }
  expect(await list()).toEqual(['ann'])
  expect(await offsetOf(ann, 'team')).toBe('5')
})

it('protects the offsets of running consumers from a reset, and frees them at the end', async () => {
  const client = await at(2)
  const reset = () =>
    runSamsaAt(cluster.bootstrap, 'group reset busy --topic orders --to earliest --yes'.split(' '))
  succeeded(await client.heartbeat('one', 'busy', { orders: '*' }))
  await client.call('UPDATE_CONSUMER_OFFSET', { ...queue('busy'), commitOffset: 7 })
  expect(await samsa('group describe busy')).toMatch(/orders +1 +7 +9 +2/)
  expect((await reset()).stderr).toMatch(/members|active/)
  await client.call('UNREGISTER_CLIENT', { clientID: 'one', consumerGroup: 'busy' })
  expect((await reset()).stderr).not.toMatch(/members|active/)
  expect(await offsetOf(client, 'busy')).toBe('0')
})

const ask = (client: WireClient, id: string, ttl: number) =>
  client.send('orders', 'ping', { CORRELATION_ID: id, REPLY_TO_CLIENT: 'asking', TTL: `${ttl}` })
const reply = (client: WireClient, id: string) =>
  client.request(
    'SEND_REPLY_MESSAGE_V2',
    { a: 'p', b: 'DefaultCluster_REPLY_TOPIC', e: 0, g: 1, i: `CORRELATION_ID\u0001${id}` },
    'pong',
  )

it('takes a reply at any node to the producer that waits for it', async () => {
  const [asking, answering] = [await at(2), await at(3)]
  succeeded(await ask(asking, 'c', 60_000))
  expect((await reply(answering, 'other')).code).toBe('SYSTEM_ERROR')
  succeeded(await reply(answering, 'c'))
  expect((await asking.next('PUSH_REPLY_MESSAGE_TO_CLIENT')).body.toString()).toBe('pong')
})

it("reads the timeout of a request as seconds from Go's client, else as milliseconds", async () => {
  const [go, java, answering] = [await at(2), await at(2), await at(3)]
  go.isOfGo = true
  succeeded(await ask(go, 'of-go', 200))
  succeeded(await ask(java, 'of-java', 200))
  const toJava = async () => (await reply(answering, 'of-java')).code
  await expect.poll(toJava, { ...patience, interval: 500 }).toBe('SYSTEM_ERROR')
  succeeded(await reply(answering, 'of-go'))
})

it('moves a group between consumers that pull, gRPC and POP at different nodes', async () => {
  const [puller, popper, grpc] = [await at(1), await at(2), new GrpcWireClient(addressOf(3))]
  onTestFinished(() => grpc.close())
  await puller.call('UPDATE_CONSUMER_OFFSET', { ...queue('movers'), commitOffset: 6 })
  const fromSix = () => grpc.receive('orders', 'movers', { batchSize: 1 })
  const places: (number | null | undefined)[] = []
  await expect
    .poll(async () => {
      for (const one of (await fromSix()).messages) {
        const { queueId, queueOffset } = one.message.systemProperties ?? {}
        if (queueId === 1) places.push(queueOffset)
        await grpc.ack(one)
      }
      return places
    }, patience)
    .toEqual([6])
  const { messages } = await popper.pop('orders', 'movers', {
    queueId: 1,
    maxMsgNums: 1,
    pollTime: 30_000,
  })
  expect(messages).toMatchObject([{ offset: 7 }])
  succeeded(await popper.ack('movers', ...messages))
  expect((await puller.heartbeat('one', 'movers', { orders: '*' })).remark).toContain('gRPC or POP')
  await expect
    .poll(async () => (await puller.heartbeat('one', 'movers', { orders: '*' })).code, patience)
    .toBe('SUCCESS')
  expect(await offsetOf(puller, 'movers')).toBe('8')
})

it("keeps locks, offsets and waiting pulls when a group's coordinator dies", async () => {
  const described = JSON.parse(await samsa('topic describe __consumer_offsets --json'))
  const { leader } = [described].flat()[0].partitions[0]
  const others = [1, 2, 3].filter((id) => id !== leader)
  const [ann, bob] = (await Promise.all(others.map(at))) as [WireClient, WireClient]
  succeeded(await ann.heartbeat('ann', 'orderly', { orders: '*' }))
  expect([await locks(ann, 'ann'), await locks(bob, 'bob')]).toEqual([2, 0])
  await ann.call('UPDATE_CONSUMER_OFFSET', { ...queue('orderly'), commitOffset: 3 })
  const waiting = ann.pull('orders', 9, { queueId: 1, suspendTimeoutMillis: 60_000 })

  await cluster.node(leader).kill9()
  await expect.poll(() => locks(bob, 'bob'), patience).toBe(0)
  expect(await locks(ann, 'ann')).toBe(2)
  succeeded(await bob.send('orders', 'after', {}, { queueId: 1 }))
  expect((await waiting).messages).toMatchObject([{ text: 'after' }])

  ann.oneWay('UPDATE_CONSUMER_OFFSET', { ...queue('orderly'), commitOffset: 10 })
  await locks(ann, 'ann', 'UNLOCK_BATCH_MQ')
  expect(await locks(bob, 'bob')).toBe(2)
  expect(await offsetOf(bob, 'orderly')).toBe('10')
})

it("keeps the locks, counts and order of gRPC's consumers when all nodes are killed", async () => {
  await Promise.all(cluster.nodes.filter((one) => !one.isRunning).map((one) => one.start()))
  await samsa('topic create steps --partitions 1 --replication-factor 3')
  await samsa('config set share.delivery.order=key --group steppers')
  const grpc = (id: number) => {
    const client = new GrpcWireClient(addressOf(id))
    onTestFinished(() => client.close())
    return client
  }
  const before = grpc(1)
  await expect
    .poll(async () => (await before.receive('steps', 'steppers')).code, patience)
    .toBe('MESSAGE_NOT_FOUND')
  for (const body of ['a1', 'b1', 'c1', 'a2', 'b2']) {
    expect((await before.send('steps', body, { messageGroup: body.charAt(0) })).code).toBe('OK')
  }
  const [a1, b1, c1] = (await before.take('steps', 'steppers', 3)) as [
    Delivered,
    Delivered,
    Delivered,
  ]
  expect([await grpc(2).ack(b1), await grpc(3).hide(c1, 0)]).toEqual(['OK', 'OK'])
  await cluster.kill9()
  await Promise.all(cluster.nodes.map((one) => one.start()))

  const after = grpc(2)
  const got: string[] = []
  const receive = async () => {
    const { messages } = await after.receive('steps', 'steppers')
    got.push(...messages.map(({ text, attempt }) => `${text} ${attempt}`))
    return got
  }
  await expect.poll(receive, patience).toEqual(['c1 2', 'b2 1'])
  expect(await after.ack(a1)).toBe('OK')
  await expect.poll(receive, patience).toEqual(['c1 2', 'b2 1', 'a2 1'])
})
