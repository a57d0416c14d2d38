// Test data for the cluster of the browser tests: many topics and groups, hostile text wherever a
// client can put it, records with schemas, groups of all kinds, transactions, users and ACLs.

import { addAcls } from '@samsa/kafka-client/access/acls'
import { alterQuota } from '@samsa/kafka-client/access/quotas'
import { saltedCredential } from '@samsa/kafka-client/access/scram'
import { alterScram } from '@samsa/kafka-client/access/users'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { throwIfError } from '@samsa/kafka-client/errors'
import { resetOffsets } from '@samsa/kafka-client/groups/groups'
import { ShareConsumer } from '@samsa/kafka-client/queues/share-consumer'
import { logEnds } from '@samsa/kafka-client/records/log-ends'
import { latestTimestamp } from '@samsa/kafka-client/records/offsets'
import { Producer } from '@samsa/kafka-client/records/producer'
import { changeConfigs } from '@samsa/kafka-client/topics/configs'
import { createTopics, waitForLeaders } from '@samsa/kafka-client/topics/topics'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { patienceMs } from '../conformance/browser.ts'
import { targetKind } from '../conformance/target.ts'
import { waitFor } from '../conformance/wait.ts'
import { KafkaClient } from '../kafka-client.ts'
import type { Registered } from '../schema-registry.ts'
import { TransactionalClient } from '../transactional-client.ts'
import { controls, hostile, markup } from './hostile.ts'
import { join } from './members.ts'

/** Both scales have more rows than a table renders at once. */
export const scale =
  process.env.SAMSA_CONSOLE_SCALE === 'full'
    ? { topics: 5_000, groups: 1_000 }
    : { topics: 300, groups: 200 }

/** Apache Kafka has neither delayed delivery nor dead letters. */
export const hasQueues = targetKind() === 'samsa'

export const largeBytes = 5_000_000
export const orderCount = 120
export const password = 'a long password'

const minuteMs = 60_000
const firstOrderMs = Math.floor(Date.now() / minuteMs - 2 * orderCount) * minuteMs

/**
 * The time of order n, formatted for a time field. Orders are a minute apart, and order n is in
 * partition n % 3.
 */
export function timeOfOrder(n: number): string {
  return new Date(firstOrderMs + n * minuteMs).toISOString().slice(0, 16)
}

export const schemas: readonly Registered[] = [
  {
    id: 1,
    subject: 'sales-value',
    version: 1,
    schema: '{"type":"record","name":"Sale","fields":[{"name":"item","type":"string"}]}',
  },
  {
    id: 2,
    subject: 'sales-protobuf',
    version: 1,
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; message Sale { string item = 1; }',
  },
  { id: 3, subject: 'sales-json', version: 1, schemaType: 'JSON', schema: '{"type":"object"}' },
]

/** Confluent's framing: a zero, the id of the schema, then these bytes and this text. */
export function framed(id: number, bytes: readonly number[], text: string): Buffer {
  return Buffer.concat([Buffer.from([0, 0, 0, 0, id, ...bytes]), Buffer.from(text)])
}

export interface Closable {
  close(): Promise<void>
}

/** Adds to `opened` the connections and members that must stay open while the tests run. */
export async function fill(client: Cluster, opened: Closable[]): Promise<void> {
  await addRecords(client)
  await addGroups(client, opened)
  if (hasQueues) await addQueues(client)
  await addTransactions(client, opened)
  await addRights(client)
  await addMany(client)
}

export interface TopicShape {
  readonly partitions?: number
  readonly copies?: number
  readonly configs?: Readonly<Record<string, string>>
}

export async function addTopics(
  client: Cluster,
  names: readonly string[],
  { partitions = 1, copies = 3, configs = {} }: TopicShape = {},
): Promise<void> {
  const one = {
    partitions,
    replicationFactor: copies,
    assignments: [],
    configs: Object.entries(configs),
  }
  const wanted = names.map((name) => ({ ...one, name }))
  for (const { error } of await createTopics(client, wanted, false)) {
    // A retried request finds the topic that its first attempt created.
    if (error !== undefined && error.kafkaError !== 'TOPIC_ALREADY_EXISTS') throw error
  }
  // Wait for all brokers, because the console may query any of them.
  const isKnownTo = async (id: number) => {
    const body = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false }
    const { response } = await client.toBroker(id, 'metadata', body)
    return response.topics.every(({ errorCode }) => errorCode === 0)
  }
  for (const { id } of client.brokers) {
    await waitFor(() => isKnownTo(id), { what: `topics at ${id}`, timeoutMs: patienceMs })
  }
  await waitForLeaders(client, names)
}

export interface Written {
  readonly key?: string
  readonly value: string | Buffer
  readonly headers?: Readonly<Record<string, string>>
  readonly timestampMs?: number
  readonly partition?: number
}

export async function write(
  client: Cluster,
  topic: string,
  records: readonly Written[],
): Promise<void> {
  const options = { acks: 'all', compression: 'none', deliveryTimeoutMs: patienceMs } as const
  const producer = await Producer.open(client, { topic, ...options })
  for (const { key, value, headers = {}, timestampMs, partition } of records) {
    producer.add({
      key: key === undefined ? null : Buffer.from(key),
      value: Buffer.from(value),
      headers: Object.entries(headers).map(([name, text]) => {
        return { key: name, value: Buffer.from(text) }
      }),
      timestampMs,
      partition,
    })
  }
  await producer.flush()
  producer.close()
}

async function addRecords(client: Cluster): Promise<void> {
  await addTopics(client, ['hostile', 'sales'], { configs: { 'max.message.bytes': '10000000' } })
  await addTopics(client, ['orders'], { partitions: 3 })
  await write(client, 'hostile', [
    { key: markup, value: markup, headers: { [markup]: markup } },
    { key: controls.text, value: controls.text, headers: { [controls.text]: controls.text } },
    { key: 'large', value: Buffer.alloc(largeBytes, 'large ') },
  ])
  const orders = Array.from({ length: orderCount }, (_, n) => ({
    key: `key-${n}`,
    value: `{"id":"order-${n}"}`,
    headers: { source: 'shop' },
    timestampMs: firstOrderMs + n * minuteMs,
    partition: n % 3,
  }))
  await write(client, 'orders', orders)
  await write(client, 'sales', [
    { value: framed(1, [2 * '<b id=injected>tea'.length], '<b id=injected>tea') },
    { value: framed(2, [0, 0x0a, 'coffee'.length], 'coffee') },
    { value: framed(3, [], '{"item":"cocoa"}') },
    { value: framed(99, [], 'of no schema') },
  ])
}

/** Adds topic-0, topic-1... and group-0, group-1...; group-n has a committed offset in topic-n. */
async function addMany(client: Cluster): Promise<void> {
  const atOnce = 100
  // One replica each: three would triple the start-up time and test nothing new.
  const shape = { copies: 1, configs: { 'min.insync.replicas': '1' } }
  for (let from = 0; from < scale.topics; from += atOnce) {
    const names = Array.from({ length: atOnce }, (_, n) => `topic-${from + n}`)
    await addTopics(client, names, shape)
  }
  for (let n = 0; n < scale.groups; n++) {
    await resetOffsets(client, `group-${n}`, [{ topic: `topic-${n}`, partition: 0, offset: 0 }])
  }
}

/** Commits this offset for each partition of `orders`. */
export async function commitOrders(client: Cluster, groupId: string, offset: number) {
  const offsets = [0, 1, 2].map((partition) => ({ topic: 'orders', partition, offset }))
  await resetOffsets(client, groupId, offsets)
}

async function addGroups(client: Cluster, opened: Closable[]): Promise<void> {
  await commitOrders(client, 'billing', 5)
  for (const kind of ['classic', 'consumer', 'streams'] as const) {
    const groupId = hostile(kind).text
    opened.push(await join(client, kind, { groupId, topic: 'orders' }))
  }
  const worker = shareConsumer(client, hostile('share').text, 'orders')
  opened.push(worker)
  await worker.poll(0)
}

function shareConsumer(client: Cluster, groupId: string, topic: string): ShareConsumer {
  const onRefused = () => undefined
  const options = { groupId, topics: [topic], acknowledgement: 'explicit', onRefused } as const
  return new ShareConsumer(client, options)
}

/** A held record in `mails.later`, and one of `mails` that the group `mailers` has rejected. */
async function addQueues(client: Cluster): Promise<void> {
  await addTopics(client, ['mails'])
  await addTopics(client, ['mails.later'], { configs: { 'delivery.target': 'mails' } })
  await addTopics(client, ['dlq.mails'], {
    configs: { 'errors.deadletterqueue.group.enable': 'true' },
  })
  const headers = { 'x-delay-id': hostile('invoice').text, 'x-delay-ms': String(180 * minuteMs) }
  await write(client, 'mails.later', [{ value: 'Please pay.', headers }])
  const group = { type: 'group', name: 'mailers' } as const
  const name = 'errors.deadletterqueue.topic.name'
  await changeConfigs(client, group, [
    { name, value: 'dlq.mails' },
    { name: 'errors.deadletterqueue.copy.record.enable', value: 'true' },
    { name: 'share.auto.offset.reset', value: 'earliest' },
  ])
  await write(client, 'mails', [{ value: 'To nobody.' }])
  const worker = shareConsumer(client, group.name, 'mails')
  const polled = async () => (await worker.poll(1_000))[0]
  worker.acknowledge(await waitFor(polled, { what: 'a mail', timeoutMs: patienceMs }), 'reject')
  await worker.commit()
  await worker.close()
  const isDead = async () => {
    const led = { topic: 'dlq.mails', partition: 0, leader: await client.leaderOf('dlq.mails', 0) }
    return (await logEnds(client, [led], latestTimestamp)).offsets.get('dlq.mails-0') === 1
  }
  await waitFor(isDead, { what: 'the dead letter', timeoutMs: patienceMs })
}

/** Adds an open transaction in `payments`, and one unknown to any coordinator in `stuck`. */
async function addTransactions(client: Cluster, opened: Closable[]): Promise<void> {
  await addTopics(client, ['payments', 'stuck'])
  const connect = async (id: number) => {
    const port = client.brokers.find((broker) => broker.id === id)?.port ?? 0
    const connection = await KafkaClient.connect({ port })
    opened.push(connection)
    return connection
  }
  const producer = new TransactionalClient(hostile('payer').text, { connect }, await connect(1))
  const succeeds = (what: string, call: () => Promise<string>) =>
    waitFor(async () => (await call()) === 'NONE', { what, timeoutMs: patienceMs })
  await succeeds('a producer id', () => producer.init({ timeoutMs: 60 * minuteMs }))
  await succeeds('a transaction', () => producer.produce('payments', 0, 'under way'))

  const unknown = { producerId: 77_777, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  const record = { key: null, value: Buffer.from('hangs'), timestampMs: firstOrderMs }
  const partitionData = [{ index: 0, records: encodeBatch([record], unknown) }]
  await client.retrying(async () => {
    const leader = await producer.leaderOf('stuck', 0)
    const { responses } = await leader.send('produce', 11, {
      transactionalId: 'nobody',
      acks: -1,
      timeoutMs: patienceMs,
      topicData: [{ name: 'stuck', partitionData }],
    })
    throwIfError(responses[0]?.partitionResponses[0]?.errorCode ?? -1, 'stuck')
  })
  await write(client, 'stuck', [{ value: 'behind it' }])
}

/** `billing` and a hostile user may read `orders`; `billing` may not write to it. */
async function addRights(client: Cluster): Promise<void> {
  const users = ['billing', hostile('user').text]
  const credential = await saltedCredential('SCRAM-SHA-512', password, 4_096)
  for (const user of users) await alterScram(client, user, { set: [credential], remove: [] })
  const orders = {
    resourceType: 'topic',
    resourceName: 'orders',
    patternType: 'literal',
    host: '*',
  } as const
  const reads = { ...orders, operation: 'Read', permission: 'allow' } as const
  await addAcls(client, [
    ...users.map((user) => ({ ...reads, principal: `User:${user}` })),
    { ...orders, principal: 'User:billing', operation: 'Write', permission: 'deny' },
  ])
  const entity = [{ type: 'client-id', name: hostile('quota').text }] as const
  await alterQuota(client, entity, { producer_byte_rate: 1_000_000 })
}
