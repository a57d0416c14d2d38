// A mirror and a restored backup have all that RocketMQ's clients have left in a cluster, and go on
// with it: offsets, locks, retries, dead letters, and timed and transactional messages that wait.

import { sysFlags } from '@samsa/proto/rocketmq/message'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import { GrpcWireClient } from '../../../../support/rocketmq/grpc/wire-client.ts'
import { succeeded, WireClient } from '../../../../support/rocketmq/wire-client.ts'
import { eventually, makeBucket, startTieredNode } from '../../../../support/tiering/tiered-node.ts'

const settings = [
  'listeners=PLAINTEXT://127.0.0.1:0,ROCKETMQ://127.0.0.1:0',
  'samsa.listener.protocol.map=ROCKETMQ:rocketmq',
  'samsa.rocketmq.delay.levels=0s 1h',
  'samsa.rocketmq.recall.enable=true',
  'offsets.topic.num.partitions=1',
  'share.coordinator.state.topic.num.partitions=1',
]
const quickChecks = '-c delivery.questions.first.ms=100 -c delivery.questions.interval.ms=1000'
const consumerGroup = 'shipping'
const queue = (queueId: number) => ({ topic: 'orders', brokerName: 'samsa', queueId })
const samsa = (node: TestNode, line: string) => samsaOutput(node.port, line.split(' '))

async function connect(node: TestNode): Promise<WireClient> {
  const client = await WireClient.connect(node.portOf('ROCKETMQ'))
  onTestFinished(() => client.close())
  return client
}

async function lock(client: WireClient, clientId: string): Promise<unknown> {
  const request = { consumerGroup, clientId, mqSet: [queue(1)] }
  return JSON.parse((await client.call('LOCK_BATCH_MQ', {}, request)).body.toString()).lockOKMQSet
}

async function heldIn(node: TestNode, topic: string): Promise<number> {
  return JSON.parse(await samsa(node, `topic held ${topic} --json`)).count
}

function grpcAt(node: TestNode): GrpcWireClient {
  const client = new GrpcWireClient(node.portOf('ROCKETMQ'))
  onTestFinished(() => client.close())
  return client
}

async function fillByGrpc(node: TestNode): Promise<void> {
  const client = grpcAt(node)
  await client.route('parcels')
  for (const text of ['done', 'dead', 'new']) await client.send('parcels', text)
  const [done, dead] = await client.take('parcels', 'couriers', 2)
  expect([await client.ack(done), await client.reject(dead)]).toEqual(['OK', 'OK'])
  await client.ack(...(await client.take('%DLQ%couriers', 'early', 1)))
}

async function goOnByGrpc(node: TestNode): Promise<void> {
  const take = (topic: string, group: string) =>
    eventually(() => grpcAt(node).take(topic, group, 1))
  expect(await take('parcels', 'couriers')).toMatchObject([{ text: 'new', attempt: 1 }])
  expect(await take('%DLQ%couriers', 'late')).toMatchObject([{ text: 'dead' }])
}

/** Returns the recall handle of the timed message. */
async function fill(node: TestNode): Promise<string | undefined> {
  await fillByGrpc(node)
  const client = await connect(node)
  for (const text of ['retried', 'waits', 'dead']) succeeded(await client.send('orders', text))
  const levels = [1, 2, -1]
  for (const [index, { locator }] of (await client.messages('orders', 3)).entries()) {
    const fields = { group: consumerGroup, offset: locator, delayLevel: levels[index] }
    await client.call('CONSUMER_SEND_MSG_BACK', fields)
  }
  await client.messages('%RETRY%shipping', 1, { consumerGroup })
  await client.call('UPDATE_CONSUMER_OFFSET', { consumerGroup, ...queue(0), commitOffset: 3 })
  await lock(client, 'owner')
  const timed = succeeded(await client.send('orders', 'timed', { TIMER_DELAY_SEC: '3600' }))
  succeeded(await client.send('orders', 'undecided', { TRAN_MSG: 'true', PGROUP: 'shop' }))
  return timed.fields.recallHandle
}

async function goOn(node: TestNode, recallHandle: string | undefined): Promise<void> {
  const client = await connect(node)
  const offsetOf = async (queueId: number) =>
    (await client.call('QUERY_CONSUMER_OFFSET', { consumerGroup, ...queue(queueId) })).fields.offset
  await expect.poll(() => offsetOf(0), { timeout: 60_000 }).toBe('3')
  expect(await offsetOf(1)).toBe('0')
  expect(await lock(client, 'owner')).toEqual([queue(1)])

  const copy = { reconsumeTimes: 1, properties: { RETRY_TOPIC: 'orders' } }
  const firstOf = (topic: string) => eventually(() => client.messages(topic, 1, { consumerGroup }))
  expect(await firstOf('%RETRY%shipping')).toMatchObject([{ ...copy, text: 'retried' }])
  expect(await firstOf('%DLQ%shipping')).toMatchObject([{ ...copy, text: 'dead' }])
  expect(await eventually(() => heldIn(node, 'rocketmq.retry.shipping'))).toBe(1)
  expect(await eventually(() => heldIn(node, 'orders'))).toBe(2)

  await client.call('HEART_BEAT', {}, { clientID: 'a', producerDataSet: [{ groupName: 'shop' }] })
  await samsa(node, `topic alter orders ${quickChecks}`)
  const check = Object.fromEntries((await client.next('CHECK_TRANSACTION_STATE')).fields)
  await client.call('END_TRANSACTION', { ...check, commitOrRollback: sysFlags.commit })
  expect((await client.messages('orders', 4)).at(-1)?.text).toBe('undecided')
  await client.call('RECALL_MESSAGE', { topic: 'orders', recallHandle })
  await expect.poll(() => heldIn(node, 'orders'), { timeout: 60_000 }).toBe(0)
  await goOnByGrpc(node)
}

it('a promoted mirror goes on', { timeout: 200_000 }, async () => {
  const [east, west] = await Promise.all([startTestNode(settings), startTestNode(settings)])
  onTestFinished(() => east.close())
  onTestFinished(() => west.close())
  const recallHandle = await fill(east)
  await samsa(west, `mirror create east --source 127.0.0.1:${east.port} --execute`)
  await samsa(west, 'mirror promote east --execute')
  await goOn(west, recallHandle)
})

it('a mirror follows a group to gRPC and back', { timeout: 200_000 }, async () => {
  const [east, west] = await Promise.all([startTestNode(settings), startTestNode(settings)])
  onTestFinished(() => east.close())
  onTestFinished(() => west.close())
  const [client, grpc] = [await connect(east), grpcAt(east)]
  for (const text of ['a', 'b', 'c']) succeeded(await client.send('orders', text))
  const place = { consumerGroup, ...queue(0) }
  await client.call('UPDATE_CONSUMER_OFFSET', { ...place, commitOffset: 1 })
  await samsa(west, `mirror create east --source 127.0.0.1:${east.port} --execute`)
  const copied = (type: RegExp) =>
    eventually(async () => expect(await samsa(west, 'group list')).toMatch(type))
  await copied(/shipping +Empty +classic/)

  await grpc.ack(...(await grpc.take('orders', consumerGroup, 1, { batchSize: 1 })))
  await copied(/shipping +Empty +share/)
  await eventually(async () =>
    succeeded(await client.heartbeat('one', consumerGroup, { orders: '*' })),
  )
  await client.call('UNREGISTER_CLIENT', { clientID: 'one', consumerGroup })
  await copied(/shipping +Empty +classic/)
  await eventually(() => samsa(west, 'mirror promote east --execute'))
  const { fields } = await (await connect(west)).call('QUERY_CONSUMER_OFFSET', place)
  expect(fields.offset).toBe('2')
})

it('a restored cluster goes on', { timeout: 200_000 }, async () => {
  const bucket = makeBucket()
  const lost = await startTieredNode(bucket, settings)
  const recallHandle = await fill(lost.node)
  await lost.backUp()
  await lost.close()
  const { node } = await startTieredNode(bucket, [...settings, 'samsa.restore.from=latest'])
  await goOn(node, recallHandle)
})
