// Searches for messages on real nodes: those that wait, the index at each replica and after a kill,
// records in the bucket, and the console's search with its rights.

import { readdirSync } from 'node:fs'
import { recordRoutes } from '@samsa/console/api/records'
import type { RecordPage, WholeRecord } from '@samsa/console/model'
import { Cluster } from '@samsa/kafka-client/cluster'
import { heldMessage } from '@samsa/kafka-client/records/message-search'
import { describePartitions } from '@samsa/kafka-client/topics/partitions'
import type { Fields } from '@samsa/proto/rocketmq/command'
import { sysFlags } from '@samsa/proto/rocketmq/message'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { callOf } from '../../../../support/console/call.ts'
import { startTestNode } from '../../../../support/node.ts'
import { startRocketMqCluster } from '../../../../support/rocketmq/start-broker.ts'
import {
  decodeStored,
  locatorIn,
  succeeded,
  WireClient,
} from '../../../../support/rocketmq/wire-client.ts'
import { eventually, makeBucket, startTieredNode } from '../../../../support/tiering/tiered-node.ts'

const settings = [
  'listeners=PLAINTEXT://127.0.0.1:0,ROCKETMQ://127.0.0.1:0',
  'samsa.listener.protocol.map=ROCKETMQ:rocketmq',
  'samsa.rocketmq.recall.enable=true',
]
const large = 'x'.repeat(900_000)

async function connect(address: number | string): Promise<WireClient> {
  const client = await WireClient.connect(address)
  onTestFinished(() => client.close())
  return client
}

async function find(client: WireClient, topic: string, key: string, more: Fields = {}) {
  const times = { beginTimestamp: 0, endTimestamp: 2n ** 63n - 1n }
  const response = await client.request('QUERY_MESSAGE', {
    topic,
    key,
    maxNum: 64,
    ...times,
    ...more,
  })
  if (response.code === 'QUERY_NOT_FOUND') return []
  return decodeStored(succeeded(response).body).map(({ text }) => text.slice(0, 20))
}

const indexFiles = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /\/keys\.[\d.]+$/.test(path),
  )

function clusterAt(port: number, host = '127.0.0.1'): Cluster {
  const { signal } = new AbortController()
  const cluster = new Cluster({ bootstrap: [{ host, port }], requestTimeoutMs: 60_000, signal })
  onTestFinished(() => cluster.close())
  return cluster
}

function consoleAt(port: number) {
  const cluster = clusterAt(port)
  return <T = RecordPage>(route: string, topic: string, query: string) => {
    const found = recordRoutes.find(({ path }) => path === `/api/topics/:topic/${route}`)
    const request = { socket: { destroyed: false } } as never
    const call = callOf({ cluster, request, names: { topic }, query: new URLSearchParams(query) })
    return found?.handle(call) as Promise<T>
  }
}

it('finds a message while it waits, once after its delivery, and not after it is taken back', async () => {
  const node = await startTestNode(settings)
  onTestFinished(() => node.close())
  const client = await connect(node.portOf('ROCKETMQ'))
  const send = async (id: string, properties: Record<string, string>, fields: Fields = {}) =>
    succeeded(
      await client.send('orders', id, { KEYS: `all ${id}`, UNIQ_KEY: id, ...properties }, fields),
    )
  const half = (id: string) =>
    send(id, { TRAN_MSG: 'true', PGROUP: 'shop' }, { sysFlag: sysFlags.prepared })
  await send('plain', { TAGS: 'paid' })
  const timed = await send('timed', { TIMER_DELAY_SEC: '3600' })
  const [kept, dropped] = [await half('kept'), await half('dropped')]
  expect(await find(client, 'orders', 'all')).toEqual(['plain', 'timed', 'kept', 'dropped'])
  expect(await find(client, 'orders', 'kept', { _UNIQUE_KEY_QUERY: true })).toEqual(['kept'])
  expect(await find(client, 'orders', 'paid', { indexType: 'T' })).toEqual(['plain'])
  const viewed = await client.call('VIEW_MESSAGE_BY_ID', { offset: locatorIn(timed) })
  expect(decodeStored(viewed.body)).toMatchObject([{ text: 'timed' }])

  const ask = consoleAt(node.port)
  const rows = async (query: string) => {
    const page = await ask('records', 'orders', query)
    return {
      ...page,
      texts: page.records.map((row) => `${row.value?.text}${row.isWaiting ? ' waits' : ''}`),
    }
  }
  const first = await rows('lookup=all&limit=3')
  expect(first).toMatchObject({
    texts: ['dropped waits', 'kept waits', 'timed waits'],
    isDone: false,
  })
  const second = await rows(`lookup=all&limit=3&back=1&cursor=${first.cursor}`)
  expect(second).toMatchObject({ texts: ['plain'], isDone: true })
  expect(await rows('lookup=all&find=PLAIN')).toMatchObject({ texts: ['plain'] })
  expect(await rows('lookup=all&partition=1')).toMatchObject({ texts: [], isDone: true })
  const open = (offset = 0) => ask<WholeRecord>('record', 'orders', `partition=0&offset=${offset}`)
  expect(await open(first.records[0]?.offset)).toMatchObject({ value: { base64: btoa('dropped') } })

  for (const [sent, msgId, commitOrRollback] of [
    [kept, 'kept', sysFlags.commit],
    [dropped, 'dropped', sysFlags.rollback],
  ] as const) {
    const fields = { topic: 'orders', producerGroup: 'shop', commitLogOffset: locatorIn(sent) }
    await client.call('END_TRANSACTION', {
      ...fields,
      msgId,
      transactionId: msgId,
      commitOrRollback,
    })
  }
  await client.call('RECALL_MESSAGE', { topic: 'orders', recallHandle: timed.fields.recallHandle })
  await send('soon', { TIMER_DELAY_MS: '300' })
  // Also at the moment of its delivery.
  while ((await rows('lookup=soon')).texts.join() !== 'soon') {
    expect(await find(client, 'orders', 'soon')).toEqual(['soon'])
  }
  expect((await find(client, 'orders', 'all')).toSorted()).toEqual(['kept', 'plain', 'soon'])
  await expect(open(first.records[0]?.offset)).rejects.toThrow('no message at offset')
})

it('shows the console nothing of a topic that its user may not read', async () => {
  const node = await startTestNode([
    ...settings,
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found=true',
  ])
  onTestFinished(() => node.close())
  const client = await connect(node.portOf('ROCKETMQ'))
  succeeded(await client.send('secrets', 'one', { KEYS: 'one', TIMER_DELAY_SEC: '3600' }))
  const ask = consoleAt(node.port)
  expect((await ask('records', 'secrets', 'lookup=one')).records).toHaveLength(1)
  const acl = 'acl add --principal User:ANONYMOUS --topic secrets --operation Write'
  await samsaOutput(node.port, acl.split(' '))
  await eventually(() => expect(ask('records', 'secrets', 'lookup=one')).rejects.toThrow('READ'))
  await expect(
    heldMessage(clusterAt(node.port), { topic: 'secrets', partition: 0, offset: 0 }),
  ).rejects.toThrow('READ')
})

it('indexes records that only the bucket has, once a search has needed that', async () => {
  const { node, offDisk } = await startTieredNode(makeBucket(), settings)
  const configs = '-c remote.storage.enable=true -c local.retention.ms=1'
  await samsaOutput(node.port, `topic create old --partitions 1 ${configs}`.split(' '))
  for (let n = 0; n < 40; n++) {
    await samsaOutput(node.port, ['produce', 'old', '--key', `key-${n}`], { input: `${n}${large}` })
  }
  await offDisk('old')
  expect(indexFiles(node.dataDir)).toEqual([])
  const client = await connect(node.portOf('ROCKETMQ'))
  expect(await find(client, 'old', 'key-1')).toEqual([`1${'x'.repeat(19)}`])
  await eventually(() => expect(indexFiles(node.dataDir)).toHaveLength(1))
  expect(await find(client, 'old', 'key-2')).toEqual([`2${'x'.repeat(19)}`])
}, 180_000)

it('has an index at each replica, and never says "none" for a queue without a leader', async () => {
  const cluster = await startRocketMqCluster({ nodes: 3 })
  onTestFinished(() => cluster.close())
  const samsa = (line: string, input = '') =>
    samsaOutput(cluster.bootstrap, line.split(' '), { input })
  await samsa('topic create orders --partitions 1 --replication-factor 3')
  await samsa('topic create kafka --partitions 1 --replication-factor 3')
  await samsa('produce kafka', `${large}\n`.repeat(12))
  const admin = clusterAt(cluster.node(1).port, cluster.node(1).host)
  const leader = cluster.node((await describePartitions(admin, ['orders']))[0]?.leader ?? 0)
  await samsa(`topic create single --replica-assignment ${leader.id}`)
  const other = cluster.nodes.find((node) => node !== leader) ?? leader
  const client = await connect(other.bootstrapOf('ROCKETMQ'))
  for (let n = 0; n < 12; n++)
    succeeded(await client.send('orders', `${n}${large}`, { KEYS: `key-${n}` }))
  for (const { dataDir } of cluster.nodes) {
    await eventually(() =>
      expect(indexFiles(dataDir)).toEqual([expect.stringContaining('orders-0/')]),
    )
  }
  await leader.kill9()
  // Each request differs, or the second would count as that for the standby broker.
  let maxNum = 64
  const again = (topic: string) => find(client, topic, 'key-0', { maxNum: maxNum++ })
  await expect(again('single')).rejects.toThrow(
    'SYSTEM_ERROR: the search is incomplete in partition 0',
  )
  expect(await eventually(() => again('orders'))).toEqual([`0${'x'.repeat(19)}`])
}, 240_000)
