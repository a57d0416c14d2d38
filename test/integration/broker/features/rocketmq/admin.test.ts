// The requests of mqadmin on three processes: rights, the audit log, resets that span nodes, and
// topics of Kafka's. The conformance suite has mqadmin itself.

import type { RequestName } from '@samsa/proto/rocketmq/codes'
import type { Fields } from '@samsa/proto/rocketmq/command'
import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../../../support/conformance/cluster.ts'
import { rocketMqConfigs } from '../../../../support/rocketmq/start-broker.ts'
import {
  decodeStored,
  locatorIn,
  succeeded,
  WireClient,
} from '../../../../support/rocketmq/wire-client.ts'

const plainModule = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const patience = { timeout: 60_000 }
const clients: WireClient[] = []
let cluster: Cluster
let root: WireClient
let shop: WireClient

const samsa = (line: string, input?: string) =>
  samsaOutput(cluster.bootstrap, line.split(' '), input === undefined ? {} : { input })
const json = ({ body }: { body: Buffer }) => JSON.parse(body.toString())
const topicOf = (topic: string, queues = 1, attributes = '') => {
  return { topic, readQueueNums: queues, writeQueueNums: queues, perm: 6, attributes }
}
const statsOf = (statsName: string, statsKey: string) => ({ statsName, statsKey })
const searchOf = (topic: string, key: string, more: Fields = {}) => {
  return { topic, key, maxNum: 64, beginTimestamp: 0, endTimestamp: 2n ** 63n - 1n, ...more }
}

async function at(id: number, accessKey = 'root'): Promise<WireClient> {
  const address = cluster.node(id).bootstrapOf('ROCKETMQ')
  const client = await WireClient.connect(address, { accessKey, secretKey: 'secret' })
  clients.push(client)
  return client
}

async function filled(topic: string, count: number): Promise<void> {
  await root.call('UPDATE_AND_CREATE_TOPIC', topicOf(topic))
  for (let n = 0; n < count; n++) succeeded(await root.send(topic, String(n)))
}

/** A consumer at that node, which knows the topic. */
async function consumerAt(id: number, consumerGroup: string, topic: string) {
  const client = await at(id)
  const queue = { consumerGroup, topic, queueId: 0 }
  await expect.poll(() => client.call('GET_MAX_OFFSET', queue), patience).toBeDefined()
  succeeded(await client.heartbeat(`at-${id}`, consumerGroup, { [topic]: '*' }))
  return {
    pull: (offset: number, more: Fields = {}) => client.pull(topic, offset, { ...queue, ...more }),
    /** Resolves with the stored offset. */
    async commit(commitOffset: number) {
      await client.call('UPDATE_CONSUMER_OFFSET', { ...queue, commitOffset })
      return Number((await root.call('QUERY_CONSUMER_OFFSET', queue)).fields.offset)
    },
  }
}

beforeAll(async () => {
  cluster = await startCluster({
    kind: 'samsa',
    nodes: 3,
    listeners: { ROCKETMQ: 'SASL_PLAINTEXT' },
    configs: {
      ...rocketMqConfigs,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config': `${plainModule} required user_root="secret" user_shop="secret";`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS;User:root',
      'samsa.audit.events': 'change',
      'samsa.audit.topic.enable': 'true',
    },
  })
  for (const type of ['topic', 'group']) {
    await samsa(`acl add --principal User:shop --operation All --${type} shop- --prefixed`)
    await samsa(`acl add --principal User:shop --operation Describe --${type} seen`)
  }
  root = await at(1)
  shop = await at(1, 'shop')
  await vi.waitFor(() => shop.call('GET_SUBSCRIPTIONGROUP_CONFIG', { group: 'seen' }), patience)
  for (const name of ['bank', 'seen', 'shop-orders']) {
    await filled(name, 1)
    await root.call('INVOKE_BROKER_TO_RESET_OFFSET', { topic: name, group: name, timestamp: 0 })
  }
})

afterAll(async () => {
  for (const client of clients) client.close()
  await cluster?.close()
})

it("forgets an orderly topic's queues with the topic, as deleteSubGroup asks", async () => {
  const forget = (key: string, namespace = 'ORDER_TOPIC_CONFIG') =>
    root.request('DELETE_KV_CONFIG', { namespace, key })
  succeeded(await forget('%DLQ%gone'))
  expect((await forget('bank')).code).toBe('ILLEGAL_OPERATION')
  expect((await forget('any', 'OTHER')).code).toBe('REQUEST_CODE_NOT_SUPPORTED')
})

it('lists only what the caller may describe', async () => {
  const reset = { topic: 'bank', group: 'seen', timestamp: 0 }
  await root.call('INVOKE_BROKER_TO_RESET_OFFSET', reset)
  const { topicList } = json(await shop.call('GET_ALL_TOPIC_LIST_FROM_NAMESERVER'))
  expect(topicList).toEqual(['%RETRY%seen', '%RETRY%shop-orders', 'seen', 'shop-orders'])
  const { topicConfigTable } = json(await shop.call('GET_ALL_TOPIC_CONFIG'))
  expect(Object.keys(topicConfigTable).toSorted()).toEqual(['seen', 'shop-orders'])
  const { subscriptionGroupTable } = json(await shop.call('GET_ALL_SUBSCRIPTIONGROUP_CONFIG'))
  expect(Object.keys(subscriptionGroupTable)).toEqual(['seen', 'shop-orders'])
  const topicsOf = async (client: WireClient) => {
    const { body } = await client.call('GET_CONSUME_STATS', { consumerGroup: 'seen' })
    return body
      .toString()
      .match(/(?<="topic":")\w+/g)
      ?.toSorted()
  }
  expect([await topicsOf(shop), await topicsOf(root)]).toEqual([['seen'], ['bank', 'seen']])
})

it('needs the rights of the counterparts in Kafka', async () => {
  const offset = locatorIn(await root.send('seen', 'x'))
  const msgId = offset.toString(16).padStart(32, '0')
  const consumer = { consumerGroup: 'shop-a', clientId: 'a' }
  const cases: [string, RequestName, Fields, object?][] = [
    ['CREATE on the topic new', 'UPDATE_AND_CREATE_TOPIC', topicOf('new')],
    ['CREATE on the topic bank', 'UPDATE_AND_CREATE_TOPIC', topicOf('bank')],
    ['ALTER on the topic seen', 'UPDATE_AND_CREATE_TOPIC', topicOf('seen', 2)],
    [
      'ALTER_CONFIGS on the topic seen',
      'UPDATE_AND_CREATE_TOPIC',
      topicOf('seen', 1, '+reserve.time=1'),
    ],
    ['DELETE on the topic seen', 'DELETE_TOPIC_IN_BROKER', { topic: 'seen' }],
    ['DELETE on the topic missing', 'DELETE_TOPIC_IN_BROKER', { topic: 'missing' }],
    ['DESCRIBE on the topic bank', 'GET_TOPIC_STATS_INFO', { topic: 'bank' }],
    ['DESCRIBE on the topic bank', 'GET_TOPIC_CONFIG', { topic: 'bank' }],
    ['DESCRIBE on the topic bank', 'QUERY_TOPIC_CONSUME_BY_WHO', { topic: 'bank' }],
    ['DESCRIBE on the group bank', 'GET_CONSUME_STATS', { consumerGroup: 'bank' }],
    ['DESCRIBE on the group bank', 'GET_CONSUMER_CONNECTION_LIST', { consumerGroup: 'bank' }],
    ['DESCRIBE on the cluster', 'GET_PRODUCER_CONNECTION_LIST', { producerGroup: 'shop-a' }],
    [
      'READ on the group seen',
      'GET_CONSUMER_RUNNING_INFO',
      { consumerGroup: 'seen', clientId: 'a' },
    ],
    [
      'ALTER_CONFIGS on the group seen',
      'UPDATE_AND_CREATE_SUBSCRIPTIONGROUP',
      {},
      { groupName: 'seen' },
    ],
    ['DELETE on the group seen', 'DELETE_SUBSCRIPTIONGROUP', { groupName: 'seen' }],
    [
      'READ on the group seen',
      'INVOKE_BROKER_TO_RESET_OFFSET',
      { group: 'seen', topic: 'shop-orders' },
    ],
    ['READ on the topic seen', 'INVOKE_BROKER_TO_RESET_OFFSET', { group: 'shop-a', topic: 'seen' }],
    ['ALTER_CONFIGS on the topic seen', 'UPDATE_AND_CREATE_TOPIC', { ...topicOf('seen'), perm: 4 }],
    ['DESCRIBE on the group bank', 'CLONE_GROUP_OFFSET', { srcGroup: 'bank' }],
    ['READ on the group seen', 'CLONE_GROUP_OFFSET', { srcGroup: 'seen', destGroup: 'seen' }],
    ['DESCRIBE on the cluster', 'GET_ALL_PRODUCER_INFO', {}],
    ['DESCRIBE_CONFIGS on the cluster', 'GET_BROKER_CONFIG', {}],
    ['DESCRIBE on the cluster', 'VIEW_BROKER_STATS_DATA', statsOf('BROKER_PUT_NUMS', 'any')],
    ['DESCRIBE on the topic bank', 'VIEW_BROKER_STATS_DATA', statsOf('TOPIC_PUT_NUMS', 'bank')],
    [
      'DESCRIBE on the group bank',
      'VIEW_BROKER_STATS_DATA',
      statsOf('GROUP_GET_NUMS', 'seen@bank'),
    ],
    ['READ on the topic seen', 'QUERY_MESSAGE', searchOf('seen', 'key')],
    ['READ on the topic seen', 'VIEW_MESSAGE_BY_ID', { offset }],
    ['READ on the topic seen', 'CONSUME_MESSAGE_DIRECTLY', { ...consumer, msgId }],
  ]
  for (const [right, name, fields, body] of cases) {
    const { code, remark } = await shop.request(name, fields, body)
    expect(`${name} ${code} ${remark}`).toMatch(new RegExp(`NO_PERMISSION .* ${right}`))
  }
  const { remark } = await root.request('DELETE_TOPIC_IN_BROKER', { topic: '__consumer_offsets' })
  expect(remark).toContain('belongs to the brokers')
})

it('writes its changes to the audit log', async () => {
  const [topic, group] = ['shop-audited', 'shop-audited']
  await shop.call('UPDATE_AND_CREATE_TOPIC', topicOf(topic))
  // The second changes nothing.
  for (const _ of [1, 2]) {
    await shop.call('UPDATE_AND_CREATE_TOPIC', topicOf(topic, 2, '+reserve.time=2'))
  }
  await shop.call('INVOKE_BROKER_TO_RESET_OFFSET', { topic, group, timestamp: -1 })
  await shop.call('DELETE_SUBSCRIPTIONGROUP', { groupName: group, cleanOffset: true })
  await shop.call('DELETE_TOPIC_IN_BROKER', { topic })
  const changes = async () =>
    (await samsa('consume __samsa_audit --from-beginning --until-end'))
      .split('\n')
      .filter((line) => line.includes(topic))
      .map((line) => JSON.parse(line))
      .map(({ principal, resource, change }) => `${principal} ${resource} ${change}`)
  await expect
    .poll(changes, patience)
    .toEqual([
      expect.stringContaining(`User:shop TOPIC:${topic} created: partitions=1 replicas=3`),
      `User:shop TOPIC:${topic} partitions=2`,
      `User:shop TOPIC:${topic} retention.ms=7200000`,
      `User:shop GROUP:${group} offsets of 2 partitions of ${topic} reset`,
      `User:shop GROUP:${group} deleted`,
      `User:shop TOPIC:${topic} deleted`,
    ])
})

it('keeps a reset against the commits of a consumer at another node', async () => {
  await filled('replayed', 9)
  const consumer = await consumerAt(2, 'replay', 'replayed')
  const reset = (offset: number) => {
    const fields = { topic: 'replayed', group: 'replay', timestamp: 0, queueId: 0, offset }
    return root.request('INVOKE_BROKER_TO_RESET_OFFSET', fields)
  }
  expect(await consumer.commit(9)).toBe(9)
  const waiting = consumer.pull(9, { suspendTimeoutMillis: 60_000 })
  succeeded(await reset(2))
  expect(await waiting).toMatchObject({ code: 'PULL_OFFSET_MOVED', next: 2 })
  expect(await consumer.commit(9)).toBe(2)
  expect((await consumer.pull(2, { maxMsgNums: 2 })).next).toBe(4)
  await consumer.pull(4, { maxMsgNums: 1 })
  expect([await consumer.commit(9), await consumer.commit(4)]).toEqual([2, 4])

  // The reset is over for a consumer that takes the queue at a third node.
  const next = await consumerAt(3, 'replay', 'replayed')
  expect((await next.pull(4)).code).toBe('SUCCESS')
  expect(await next.commit(5)).toBe(5)

  succeeded(await reset(9))
  expect(await next.commit(6)).toBe(9)
  expect(await next.pull(9)).toMatchObject({ code: 'PULL_OFFSET_MOVED', next: 9 })
  expect((await next.pull(9)).code).toBe('PULL_NOT_FOUND')
  expect(await next.commit(7)).toBe(9)
  expect((await reset(10)).remark).toBe('the queue has the offsets 0 to 9')
  const deletion = await root.request('DELETE_SUBSCRIPTIONGROUP', { groupName: 'replay' })
  expect(deletion.remark).toContain('has consumers')
})

it('only goes back without force', async () => {
  await filled('unforced', 3)
  const reset = async (timestamp: number, isForce: boolean) => {
    const fields = { topic: 'unforced', group: 'unforced', timestamp, isForce }
    return /:(\d+)}}$/.exec(
      (await root.call('INVOKE_BROKER_TO_RESET_OFFSET', fields)).body.toString(),
    )?.[1]
  }
  const offsets = [await reset(-1, true), await reset(0, false), await reset(-1, false)]
  expect(offsets).toEqual(['3', '0', '0'])
})

it("finds Kafka's records by their keys and ids, at one of a route's two brokers", async () => {
  await samsa('topic create events.raw --partitions 2')
  const lines = Array.from({ length: 10_000 }, (_, n) => `key-${n % 5_000}:${n}\n`)
  await samsa('produce events.raw --key-separator :', lines.join(''))
  const standby = await at(2)
  const find = async (key: string, more?: Fields) => {
    const request = searchOf('events%raw', key, more)
    const both = [root, standby].map((client) => client.request('QUERY_MESSAGE', request))
    return (await Promise.all(both)).flatMap(({ body }) => decodeStored(body))
  }
  const found = await find('key-7')
  expect(found.map(({ text }) => text).toSorted()).toEqual(['5007', '7'])
  const byId = await find(found[0]?.properties.UNIQ_KEY ?? '', { _UNIQUE_KEY_QUERY: true })
  expect(byId.map(({ text }) => text)).toEqual([found[0]?.text])
})

it("gives a topic of Kafka's the configs of a message type, when asked to", async () => {
  await samsa('topic create plain --partitions 1')
  const send = async (properties: Record<string, string>) =>
    (await root.send('plain', 'x', properties)).code
  const sends = async () => [await send({ DELAY: '1' }), await send({ TRAN_MSG: 'true' })]
  const update = (type: string) =>
    root.call('UPDATE_AND_CREATE_TOPIC', topicOf('plain', 1, `+message.type=${type}`))
  await update('NORMAL')
  const holds = () => samsa('config get queue.enable --topic plain')
  expect(await holds()).toMatch(/\bfalse\b/)
  await update('DELAY')
  expect(await holds()).toMatch(/\btrue\b/)
  expect(await sends()).toEqual(['SUCCESS', 'MESSAGE_ILLEGAL'])
  await update('TRANSACTION')
  expect(await sends()).toEqual(['SUCCESS', 'SUCCESS'])
})

it("adds queues while a transaction is undecided, unless it is a Kafka producer's", async () => {
  const [topic, msgId] = ['payments', 'AB'.repeat(16)]
  await root.call('UPDATE_AND_CREATE_TOPIC', topicOf(topic, 2))
  const half = await root.send(
    topic,
    'paid',
    { TRAN_MSG: 'true', UNIQ_KEY: msgId, KEYS: 'k' },
    { queueId: 1 },
  )
  await root.call('UPDATE_AND_CREATE_TOPIC', topicOf(topic, 5))
  await root.call('END_TRANSACTION', {
    msgId,
    commitLogOffset: locatorIn(half),
    commitOrRollback: 8,
  })
  expect(await root.messages(topic, 1, { queueId: 1 })).toMatchObject([{ text: 'paid' }])
  await samsa(`produce ${topic} --header x-half-id=own`, 'undecided\n')
  const growth = await root.request('UPDATE_AND_CREATE_TOPIC', topicOf(topic, 6))
  expect(growth).toMatchObject({ code: 'SYSTEM_ERROR', remark: expect.stringContaining('half') })
})

it('pauses a group, also a pull that waits at another node', async () => {
  const groupName = 'mails'
  await filled('mails', 1)
  const consumer = await consumerAt(2, groupName, 'mails')
  const second = await at(2)
  const isEnabled = async () =>
    json(await second.call('GET_SUBSCRIPTIONGROUP_CONFIG', { group: groupName })).consumeEnable
  const waiting = consumer.pull(1, { suspendTimeoutMillis: 60_000 })
  await root.call('UPDATE_AND_CREATE_SUBSCRIPTIONGROUP', {}, { groupName, consumeEnable: false })
  await expect.poll(isEnabled, patience).toBe(false)
  succeeded(await root.send('mails', 'missed'))
  expect(await waiting).toMatchObject({ code: 'NO_PERMISSION', messages: [] })
  expect(await consumer.commit(1)).toBe(1)
  await samsa(`group resume ${groupName}`)
  await expect.poll(isEnabled, patience).toBe(true)
  expect((await consumer.pull(1)).messages).toMatchObject([{ text: 'missed' }])
  await samsa(`group pause ${groupName}`)
  await expect.poll(async () => (await consumer.pull(1)).remark, patience).toContain('is paused')
})

it('lists a group from its creation to its deletion', async () => {
  const groupName = 'planned'
  const listed = async () =>
    json(await root.call('GET_ALL_SUBSCRIPTIONGROUP_CONFIG')).subscriptionGroupTable[groupName]
  await root.call('UPDATE_AND_CREATE_SUBSCRIPTIONGROUP', {}, { groupName })
  expect(await listed()).toMatchObject({ consumeEnable: true })
  await root.call('DELETE_SUBSCRIPTIONGROUP', { groupName })
  expect(await listed()).toBeUndefined()
})

it("does not pretend to pause Kafka's consumers", async () => {
  const groupName = 'of-kafka'
  const consumer = new Kafka({ brokers: cluster.bootstrap.split(','), logLevel: 0 }).consumer({
    groupId: groupName,
  })
  onTestFinished(() => consumer.disconnect())
  await consumer.subscribe({ topics: ['bank'] })
  await consumer.run({ eachMessage: () => Promise.resolve() })
  const pause = () =>
    root.request('UPDATE_AND_CREATE_SUBSCRIPTIONGROUP', {}, { groupName, consumeEnable: false })
  await expect.poll(async () => (await pause()).remark, patience).toContain('cannot be paused')
})

it('closes a topic to producers or to consumers, and still decides its transactions', async () => {
  const [topic, msgId] = ['closing', 'CD'.repeat(16)]
  await filled(topic, 1)
  const half = await root.send(topic, 'half', { TRAN_MSG: 'true', UNIQ_KEY: msgId })
  const withPerm = async (perm: number) => {
    await root.call('UPDATE_AND_CREATE_TOPIC', { ...topicOf(topic), perm })
    const { queueDatas } = json(await root.call('GET_ROUTEINFO_BY_TOPIC', { topic }))
    const perms = queueDatas.map((one: { perm: number }) => one.perm)
    return [...perms, (await root.send(topic, 'x')).code, (await root.pull(topic, 0)).code]
  }
  expect(await withPerm(4)).toEqual([4, 0, 'NO_PERMISSION', 'SUCCESS'])
  await root.call('END_TRANSACTION', {
    msgId,
    commitLogOffset: locatorIn(half),
    commitOrRollback: 8,
  })
  expect(await root.messages(topic, 2)).toMatchObject([{ text: '0' }, { text: 'half' }])
  expect(await withPerm(2)).toEqual([2, 2, 'SUCCESS', 'NO_PERMISSION'])
  expect(await withPerm(6)).toEqual([6, 2, 'SUCCESS', 'SUCCESS'])
})

it('clones offsets to a group whose consumer runs', async () => {
  await filled('cloned', 5)
  expect(await (await consumerAt(2, 'blue', 'cloned')).commit(2)).toBe(2)
  const green = await consumerAt(3, 'green', 'cloned')
  expect(await green.commit(5)).toBe(5)
  await root.call('CLONE_GROUP_OFFSET', { srcGroup: 'blue', destGroup: 'green', topic: 'cloned' })
  expect(await green.pull(5)).toMatchObject({ code: 'PULL_OFFSET_MOVED', next: 2 })
  expect(await green.commit(5)).toBe(2)
})

it("counts the messages of all nodes, once for a route's two brokers", async () => {
  const [topic, group] = ['counted', 'counters']
  const runtime = async () => json(await root.call('GET_BROKER_RUNTIME_INFO')).table
  const before = await runtime()
  await filled(topic, 2)
  const consumer = await consumerAt(3, group, topic)
  const [standby, third] = [await at(2), await at(3)]
  const offset = locatorIn(succeeded(await third.send(topic, 'four')))
  expect((await consumer.pull(0, { maxMsgNums: 1 })).messages).toHaveLength(1)
  await third.call('CONSUMER_SEND_MSG_BACK', { group, offset })
  const daySum = async (name: string, key: string) => {
    const { statsDay } = json(await root.call('VIEW_BROKER_STATS_DATA', statsOf(name, key)))
    const { remark } = await standby.request('VIEW_BROKER_STATS_DATA', statsOf(name, key))
    expect([remark, statsDay.tps > 0]).toEqual([`The stats <${name}> <${key}> not exist`, true])
    return statsDay.sum
  }
  // A repetition at the same node is not the question to the second broker.
  await root.call('VIEW_BROKER_STATS_DATA', statsOf('TOPIC_PUT_NUMS', topic))
  expect(await daySum('TOPIC_PUT_NUMS', topic)).toBe(3)
  expect(await daySum('TOPIC_PUT_SIZE', topic)).toBe(6)
  expect(await daySum('GROUP_GET_NUMS', `${topic}@${group}`)).toBe(1)
  expect(await daySum('SNDBCK_PUT_NUMS', `${topic}@${group}`)).toBe(1)
  const tps = async (client: WireClient) => {
    const { body } = await client.call('GET_CONSUME_STATS', { consumerGroup: group })
    return Number(/"consumeTps":([\d.]+)/.exec(body.toString())?.[1])
  }
  expect([(await tps(root)) > 0, await tps(standby)]).toEqual([true, 0])
  const after = await runtime()
  const grown = (name: string) => after[name] - before[name]
  expect([grown('msgPutTotalTodayNow'), grown('msgGetTotalTodayNow')]).toEqual([3, 1])
  expect(json(await shop.call('GET_BROKER_RUNTIME_INFO')).table.commitLogDiskRatio).toBe('-1')
  expect(after.commitLogDirCapacity).toMatch(/^Total : [\d.]+ GiB, Free : [\d.]+ GiB\.$/)

  for (const client of [root, third]) {
    await client.call(
      'HEART_BEAT',
      {},
      { clientID: 'one', producerDataSet: [{ groupName: 'tills' }] },
    )
  }
  const { data } = json(await standby.call('GET_ALL_PRODUCER_INFO'))
  expect(data.tills).toMatchObject([{ clientId: 'one' }])
})
