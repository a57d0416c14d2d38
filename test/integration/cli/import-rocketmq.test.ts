// `samsa import` with the topics.json and subscriptionGroup.json of RocketMQ's brokers.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { WireClient } from '../../support/rocketmq/wire-client.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-import-'))
let node: TestNode
let client: WireClient
let fileCount = 0

const samsa = (line: string) => samsaOutput(node.port, line.split(' '))
const imported = (...args: string[]) => runSamsaAt(node.port, ['import', ...args])
const topic = (queues: number, more = {}) => {
  return { readQueueNums: queues, writeQueueNums: queues, perm: 6, topicSysFlag: 0, ...more }
}

function fileOf(content: object | string): string {
  const file = join(folder, `${fileCount++}.json`)
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content, null, '\t'))
  return file
}

const topicsOf = (timestamp: number, topicConfigTable: object) => [
  '--rocketmq-topics',
  fileOf({ dataVersion: { counter: 1, timestamp }, topicConfigTable }),
]

async function configOf(
  request: 'GET_TOPIC_CONFIG' | 'GET_SUBSCRIPTIONGROUP_CONFIG',
  name: string,
) {
  return JSON.parse((await client.call(request, { topic: name, group: name })).body.toString())
}

beforeAll(async () => {
  node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,ROCKETMQ://127.0.0.1:0',
    'samsa.listener.protocol.map=ROCKETMQ:rocketmq',
    'offsets.topic.num.partitions=1',
  ])
  client = await WireClient.connect(node.portOf('ROCKETMQ'))
})

afterAll(async () => {
  client?.close()
  await node?.close()
  rmSync(folder, { recursive: true })
})

it('gives a topic the queues of all masters, with its perm and its attributes, once', async () => {
  await samsa('topic create mine --partitions 1')
  const first = {
    orders: topic(2, { attributes: { 'message.type': 'FIFO', 'reserve.time': '48' } }),
    'eu%closed': topic(1, { perm: 4, attributes: { 'cleanup.policy': 'COMPACTION' } }),
    mine: topic(4),
    '%RETRY%billing': topic(1),
    TBW102: topic(8, { perm: 7 }),
    'broker-a': topic(1, { perm: 7 }),
    Shop: topic(16, { perm: 7 }),
    Shop_REPLY_TOPIC: topic(1),
  }
  const files = [topicsOf(1, first), topicsOf(1, first), topicsOf(2, { orders: topic(3) })].flat()
  const plan = succeeded(await imported(...files)).stdout
  expect(plan).toMatch(/topic +2 +1 +0\n/)
  expect(plan).toContain('cleanup.policy=COMPACTION is not carried over')
  expect(plan).toContain("'mine': it keeps its 1 queues")
  expect(plan).toContain('own topics Shop, Shop_REPLY_TOPIC, TBW102, broker-a\n')
  expect(await samsa('topic list')).not.toContain('orders')

  expect(succeeded(await imported(...files, '--execute')).stdout).toBe(plan)
  expect(await configOf('GET_TOPIC_CONFIG', 'orders')).toMatchObject({ writeQueueNums: 5, perm: 6 })
  expect(await samsa('config get retention.ms --topic orders')).toContain('172800000')
  expect((await client.send('orders', 'half', { TRAN_MSG: 'true' })).code).toBe('SUCCESS')
  expect((await client.send('eu%closed', 'one')).code).toBe('NO_PERMISSION')
  expect(succeeded(await imported(...files, '--execute')).stdout).toMatch(/topic +0 +3 +0\n/)
})

it('gives a group its order, its retries and its pause, and changes none that exists', async () => {
  await client.call(
    'UPDATE_AND_CREATE_SUBSCRIPTIONGROUP',
    {},
    { groupName: 'known', retryMaxTimes: 5 },
  )
  const file = fileOf({
    forbiddenTable: { banned: { orders: 4 } },
    subscriptionGroupTable: {
      fifo: { consumeMessageOrderly: true, retryMaxTimes: 3, retryQueueNums: 2 },
      paused: { consumeEnable: false },
      banned: { consumeEnable: true, consumeBroadcastEnable: false },
      known: { consumeEnable: false },
      TOOLS_CONSUMER: {},
    },
  })
  const groupOf = (name: string) => configOf('GET_SUBSCRIPTIONGROUP_CONFIG', name)
  const plan = succeeded(await imported('--rocketmq-groups', file)).stdout
  expect(plan).toMatch(/group +3 +1 +0\n/)
  for (const remark of [
    'retryQueueNums 2 is not',
    'ban on reading orders',
    'carried over for banned',
  ]) {
    expect(plan).toContain(remark)
  }
  expect(await groupOf('paused')).toMatchObject({ consumeEnable: true })
  expect(succeeded(await imported('--rocketmq-groups', file, '--execute')).stdout).toBe(plan)
  expect(await Promise.all(['fifo', 'paused', 'banned', 'known'].map(groupOf))).toMatchObject([
    { consumeEnable: true, consumeMessageOrderly: true, retryMaxTimes: 3 },
    { consumeEnable: false },
    { consumeEnable: false },
    { consumeEnable: true, retryMaxTimes: 5 },
  ])
  const again = succeeded(await imported('--rocketmq-groups', file, '--execute')).stdout
  expect(again).toMatch(/group +0 +4 +0\n/)
  expect(again.match(/keeps the other settings/g)).toHaveLength(1)
})

it('goes on after a topic that the cluster refuses, and fails at the end', async () => {
  const result = await imported(
    ...topicsOf(3, { 'a%b': topic(1), a_b: topic(1), c: topic(1) }),
    '--execute',
  )
  expect([result.code, result.stdout]).toEqual([1, expect.stringContaining("failed: topic 'a_b'")])
  expect(await configOf('GET_TOPIC_CONFIG', 'c')).toMatchObject({ writeQueueNums: 1 })
})

it.each([
  ['secretKey: hidden', 'it is not JSON'],
  [{ topicConfigTable: {} }, 'it has no subscriptionGroupTable'],
  [
    { subscriptionGroupTable: { g: { consumeEnable: 'false' } } },
    'consumeEnable of the group g must be',
  ],
])('changes nothing if a file is %j', async (content, reason) => {
  const files = [...topicsOf(4, { innocent: topic(1) }), '--rocketmq-groups', fileOf(content)]
  const { code, stderr } = await imported(...files, '--execute')
  expect([code, stderr]).toEqual([2, expect.stringContaining(reason)])
  expect(stderr).not.toContain('hidden')
  expect(await samsa('topic list')).not.toContain('innocent')
})
