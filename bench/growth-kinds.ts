// The kinds of things that people have many of, for `npm run bench -- growth`: how a client creates
// one of each, and how it sees that a restarted node serves them again.

import { randomBytes } from 'node:crypto'
import { connect as connectTcp } from 'node:net'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { type ConfirmChannel, connect as connectAmqp } from 'amqplib'
import type { ClusterNode } from '../test/support/conformance/cluster-node.ts'
import { produceRow } from '../test/support/conformance/raw-produce.ts'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { RawClient } from '../test/support/mqtt/raw-client.ts'
import { amqpUrl, hostAndPort } from '../test/support/rabbit/broker.ts'
import { call, record } from '../test/support/schemas/rest.ts'
import { createTopic } from '../test/support/topics.ts'
import { untilServed } from './scale-clients.ts'

export interface Client {
  /** Resolves when the node has stored the thing. */
  create(index: number): Promise<unknown>
  close(): Promise<unknown>
}

export interface Kind {
  readonly about: string
  /** How many an ordinary cluster has. */
  readonly usualCount: number
  /** Creates what the things need, unless that exists. Rejects while the node does not serve. */
  connect(node: ClusterNode): Promise<Client>
}

export function checked(
  row: { errorCode: number; errorMessage?: string | null } | undefined,
): void {
  if (row?.errorCode !== 0) throw new Error(`error ${row?.errorCode} ${row?.errorMessage ?? ''}`)
}

export function overKafka(create: (client: KafkaClient, index: number) => Promise<unknown>) {
  return async ({ port }: ClusterNode): Promise<Client> => {
    const client = await KafkaClient.connect({ port })
    await client.send('metadata', 9, { topics: [{ name: 'shared' }], allowAutoTopicCreation: true })
    await client.send('findCoordinator', 3, { key: 'first' })
    return { create: (index) => create(client, index), close: () => client.close() }
  }
}

export function overAmqp(create: (channel: ConfirmChannel, index: number) => Promise<unknown>) {
  return async (node: ClusterNode): Promise<Client> => {
    const connection = await connectAmqp(amqpUrl(node.bootstrapOf('AMQP')), { noDelay: true })
    const channel = await connection.createConfirmChannel()
    // The calls reject with the same errors.
    for (const emitter of [connection, channel]) emitter.on('error', () => undefined)
    await channel.assertExchange('shared', 'topic')
    await channel.assertQueue('shared')
    return { create: (index) => create(channel, index), close: () => connection.close() }
  }
}

function publish(channel: ConfirmChannel, routingKey: string): Promise<void> {
  channel.publish('shared', routingKey, Buffer.from('x'), { persistent: true })
  return channel.waitForConfirms()
}

async function connectMqtt(node: ClusterNode, clientId: string): Promise<RawClient> {
  const socket = connectTcp({ ...hostAndPort(node.bootstrapOf('MQTT')), noDelay: true })
  const client = new RawClient(socket, 5)
  const properties = { sessionExpiryInterval: 86_400 }
  client.send({ cmd: 'connect', protocolVersion: 5, clientId, clean: false, properties })
  const { reasonCode } = await client.next('connack')
  if (reasonCode !== 0) throw new Error(`CONNECT was refused with ${reasonCode}`)
  return client
}

async function subscribe(client: RawClient, filter: string): Promise<void> {
  const reasonCode = await client.subscribe(filter)
  if (reasonCode !== 1) throw new Error(`SUBSCRIBE was refused with ${Number(reasonCode)}`)
}

function overMqtt(create: (client: RawClient, index: number) => Promise<unknown>) {
  return async (node: ClusterNode): Promise<Client> => {
    const client = await connectMqtt(node, 'shared')
    return { create: (index) => create(client, index), close: () => client.disconnect() }
  }
}

async function produce(client: KafkaClient, topic: string, headers: Record<string, string> = {}) {
  const fields = Object.entries(headers).map(([key, text]) => ({ key, value: Buffer.from(text) }))
  const one = { key: null, value: Buffer.from('x'), timestampMs: Date.now(), headers: fields }
  checked(await produceRow(client, { topic, records: encodeBatch([one]) }))
}

export const kinds: Readonly<Record<string, Kind>> = {
  topics: {
    about: 'of one partition, with a record in each',
    usualCount: 300,
    connect: overKafka(async (client, index) => {
      await createTopic(client, `topic-${index}`)
      await produce(client, `topic-${index}`)
    }),
  },
  groups: {
    about: 'consumer groups with a committed offset',
    usualCount: 1_000,
    connect: overKafka(async (client, index) => {
      const groupId = `group-${index}`
      const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }]
      const request = { groupId, memberId: '', generationIdOrMemberEpoch: -1 }
      const topics = [{ name: 'shared', partitions }]
      const commit = async () => {
        const response = await client.send('offsetCommit', 8, { ...request, topics })
        checked(response.topics[0]?.partitions[0])
      }
      // The coordinator may still be loading.
      await commit().catch(() => untilServed(client, [groupId]).then(commit))
    }),
  },
  queues: {
    about: 'durable AMQP queues, each bound and with a message',
    usualCount: 300,
    connect: overAmqp(async (channel, index) => {
      await channel.assertQueue(`queue-${index}`)
      await channel.bindQueue(`queue-${index}`, 'shared', `tenant.${index}`)
      await publish(channel, `tenant.${index}`)
    }),
  },
  bindings: {
    about: 'of a topic exchange to one queue, each used by a message',
    usualCount: 1_000,
    connect: overAmqp(async (channel, index) => {
      await channel.bindQueue('shared', 'shared', `tenant.${index}.*`)
      await publish(channel, `tenant.${index}.created`)
    }),
  },
  sessions: {
    about: 'persistent MQTT sessions with a subscription, disconnected',
    usualCount: 1_000,
    connect: async (node) => ({
      async create(index) {
        const client = await connectMqtt(node, `device-${index}`)
        await subscribe(client, `devices/${index}/commands`)
        await client.disconnect()
      },
      close: () => Promise.resolve(),
    }),
  },
  subscriptions: {
    about: 'of one persistent MQTT session',
    usualCount: 500,
    connect: overMqtt((client, index) => subscribe(client, `devices/${index}/+`)),
  },
  retained: {
    about: 'MQTT messages',
    usualCount: 2_000,
    connect: overMqtt((client, index) =>
      client.publish(`devices/${index}/state`, 'on', { retain: true }),
    ),
  },
  schemas: {
    about: 'subjects with one Avro schema',
    usualCount: 500,
    connect: async (node) => ({
      create: (index) =>
        call(node, `POST /subjects/subject-${index}/versions`, record(`Row${index}`, 'id')),
      close: () => Promise.resolve(),
    }),
  },
  users: {
    about: 'with a SCRAM credential',
    usualCount: 1_000,
    connect: overKafka(async (client, index) => {
      const secrets = { salt: randomBytes(16), saltedPassword: randomBytes(32) }
      const upsertions = [{ name: `user-${index}`, mechanism: 1, iterations: 4_096, ...secrets }]
      const request = { deletions: [], upsertions }
      checked((await client.send('alterUserScramCredentials', 0, request)).results[0])
    }),
  },
  acls: {
    about: 'each for another user and topic',
    usualCount: 1_000,
    connect: overKafka(async (client, index) => {
      const resource = { resourceType: 2, resourceName: `topic-${index}`, resourcePatternType: 3 }
      const entry = { principal: `User:user-${index}`, host: '*', operation: 3, permissionType: 3 }
      const creations = [{ ...resource, ...entry }]
      checked((await client.send('createAcls', 3, { creations })).results[0])
    }),
  },
  delayed: {
    about: 'records of one partition that are due in a day',
    usualCount: 2_000,
    connect: overKafka((client) => produce(client, 'shared', { 'x-delay-ms': '86400000' })),
  },
}
