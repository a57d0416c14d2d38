// All that clients can create, each kind on a real node with a small heap: the node refuses it
// before the heap is full, and starts again with all that it has accepted.

import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { connect as connectTcp } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { connect as connectAmqp } from 'amqplib'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../support/conformance/cluster.ts'
import type { ClusterNode } from '../../support/conformance/cluster-node.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { httpPortOffset } from '../../support/conformance/samsa-server.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { RawClient } from '../../support/mqtt/raw-client.ts'
import { amqpUrl, hostAndPort } from '../../support/rabbit/broker.ts'
import { sendPatiently } from '../../support/schemas/rest.ts'
import { askForTopic, createTopic } from '../../support/topics.ts'

const patience = { timeout: 120_000 }
const options = { timeout: 400_000 }
const protocols = ['AMQP', 'MQTT', 'REGISTRY']
const heapOf = (mebibytes: number) => `--max-old-space-size=${mebibytes}`

async function startNode(env = { NODE_OPTIONS: heapOf(64) }) {
  const bucket = mkdtempSync(join(tmpdir(), 'samsa-what-fits-'))
  const cluster = await startCluster({
    kind: 'samsa',
    nodes: 1,
    place: () => ({ env }),
    listeners: Object.fromEntries(protocols.map((name) => [name, 'PLAINTEXT'])),
    configs: {
      'samsa.listener.protocol.map': protocols.map((one) => `${one}:${one.toLowerCase()}`).join(),
      'samsa.guest.enable': 'true',
      'samsa.mqtt.anonymous.listeners': 'MQTT',
      'samsa.bucket': bucket,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
      'offsets.topic.num.partitions': '1',
    },
  })
  onTestFinished(async () => {
    await cluster.close()
    rmSync(bucket, { recursive: true })
  })
  return cluster.first
}

/** Large things fill the heap in few requests. The last character doubles their memory. */
const long = (index: number, length = 30_000) => `${index}-`.padEnd(length, 'x').concat('ā')

type Row = { errorCode: number; errorMessage?: string | null } | undefined
const refusalIn = (row: Row) =>
  row?.errorCode === 0 ? null : `${errorByCode(row?.errorCode ?? -1).name} ${row?.errorMessage}`

interface Kind {
  /** Resolves with the refusal; with null if the thing was created, or was there already. */
  readonly create: (index: number, kafka: KafkaClient, node: ClusterNode) => Promise<string | null>
  readonly refusal: RegExp
}

const topicsOf = (partitions: number, configs = {}): Kind => ({
  refusal: /POLICY_VIOLATION The memory of broker 1 for topics and partitions is 16 MiB/,
  async create(index, kafka) {
    const shape = { partitions, configs, timeoutMs: patience.timeout }
    const refusal = refusalIn(await askForTopic(kafka, `topic-${index}`, shape))
    return refusal?.startsWith('TOPIC_ALREADY_EXISTS') ? null : refusal
  },
})
const noRoomForSettings = /POLICY_VIOLATION The memory of broker 1 for users, ACLs.* is 8 MiB/

const kinds: Record<string, Kind> = {
  partitions: topicsOf(600),
  tables: topicsOf(60, { 'table.enable': 'true' }),
  groups: {
    refusal: /COORDINATOR_NOT_AVAILABLE/,
    async create(index, kafka) {
      const name = 'read'
      const indexes = Array.from({ length: 20 }, (_, partitionIndex) => ({ partitionIndex }))
      if (index === 0) {
        await askForTopic(kafka, name, { partitions: indexes.length })
        await kafka.send('findCoordinator', 3, { key: 'any' })
      }
      const offset = { committedOffset: 0, committedMetadata: long(0, 4_000) }
      const topics = [{ name, partitions: indexes.map((one) => ({ ...one, ...offset })) }]
      const request = { groupId: `group-${index}`, memberId: '', generationIdOrMemberEpoch: -1 }
      const response = await kafka.send('offsetCommit', 8, { ...request, topics })
      return refusalIn(response.topics[0]?.partitions.at(-1))
    },
  },
  users: {
    refusal: noRoomForSettings,
    async create(index, kafka) {
      const secrets = { salt: randomBytes(16), saltedPassword: randomBytes(32) }
      const upsertions = [{ name: long(index), mechanism: 1, iterations: 4_096, ...secrets }]
      const request = { deletions: [], upsertions }
      return refusalIn((await kafka.send('alterUserScramCredentials', 0, request)).results[0])
    },
  },
  ACLs: {
    refusal: noRoomForSettings,
    async create(index, kafka) {
      const resource = { resourceType: 3, resourceName: long(index), resourcePatternType: 4 }
      const entry = { principal: 'User:ada', host: '*', operation: 3, permissionType: 3 }
      const creations = [{ ...resource, ...entry }]
      return refusalIn((await kafka.send('createAcls', 3, { creations })).results[0])
    },
  },
  exchanges: {
    refusal: /PRECONDITION.FAILED.*the memory for definitions \(21 MiB\) is used up/,
    async create(index, _kafka, node) {
      const connection = await connectAmqp(amqpUrl(node.bootstrapOf('AMQP')), { noDelay: true })
      const channel = await connection.createChannel()
      // The calls reject with the same errors.
      for (const emitter of [connection, channel]) emitter.on('error', () => undefined)
      const declare = (at: number) =>
        channel.assertExchange(`e-${index}-${at}`, 'topic', {
          arguments: { note: 'x'.repeat(4_000) },
        })
      const refusal = await Promise.all(Array.from({ length: 20 }, (_, at) => declare(at))).then(
        () => null,
        String,
      )
      await connection.close()
      return refusal
    },
  },
  schemas: {
    refusal: /memory/,
    async create(index, _, node) {
      const type = { type: 'record', name: 'Row', doc: long(index, 200_000), fields: [] }
      const request = `POST /subjects/subject-${index}/versions`
      const { status, text } = await sendPatiently(node, request, { schema: JSON.stringify(type) })
      return status === 200 ? null : text
    },
  },
  sessions: {
    refusal: /reason 151/,
    async create(index, _, node) {
      const client = new RawClient(connectTcp(hostAndPort(node.bootstrapOf('MQTT'))), 5)
      const session = { clean: false, properties: { sessionExpiryInterval: 86_400 } }
      client.send({ cmd: 'connect', protocolVersion: 5, clientId: `device-${index}`, ...session })
      let reason = (await client.next('connack')).reasonCode ?? 0
      for (let at = 0; at < 4 && reason <= 1; at++)
        reason = Number(await client.subscribe(long(at)))
      await client.disconnect()
      return reason <= 1 ? null : `reason ${reason}`
    },
  },
}

async function connect({ port }: ClusterNode): Promise<KafkaClient> {
  const kafka = await KafkaClient.connect({ port })
  onTestFinished(() => kafka.close())
  return kafka
}

it.each(Object.entries(kinds))('refuses %s in time, and starts again', options, async (_, kind) => {
  const node = await startNode()
  let kafka = await connect(node)
  const create = (index: number) => kind.create(index, kafka, node)
  await expect.poll(() => create(0), patience).toBeNull()
  let count = 1
  while ((await create(count)) === null) count++
  expect(await create(count)).toMatch(kind.refusal)
  expect(count).toBeGreaterThan(2)

  await node.kill9()
  await node.start()
  kafka = await connect(node)
  await expect.poll(() => create(count - 1), patience).toBeNull()
  expect(await create(count + 1)).toMatch(kind.refusal)
})

it('starts with more partitions than fit, so that topics can be deleted', options, async () => {
  const env = { NODE_OPTIONS: heapOf(128) }
  const node = await startNode(env)
  const records = encodeBatch([{ key: null, value: Buffer.from('x'), timestampMs: Date.now() }])
  const produce = async (kafka: KafkaClient, topic: string) => produceRaw(kafka, { topic, records })
  const before = await connect(node)
  for (const [name, partitions] of Object.entries({ small: 1, kept: 950, deleted: 950 })) {
    await createTopic(before, name, { partitions, timeoutMs: patience.timeout })
    await expect.poll(() => produce(before, name), patience).toMatchObject({ error: 'NONE' })
  }
  const offline = async () => {
    const metrics = await fetch(`http://${node.host}:${node.port + httpPortOffset}/metrics`)
    return Number(/^samsa_\w+\{state="offline"\} (\d+)/m.exec(await metrics.text())?.[1])
  }

  await node.kill9()
  env.NODE_OPTIONS = heapOf(48)
  await node.start()
  const over = await connect(node)
  expect(await offline()).toBe(1_900)
  await expect
    .poll(() => produce(over, 'small'), patience)
    .toEqual({ error: 'NONE', baseOffset: 1 })
  expect((await produce(over, 'kept')).error).toBe('NOT_LEADER_OR_FOLLOWER')
  await over.send('deleteTopics', 5, { topicNames: ['deleted'], timeoutMs: patience.timeout })
  const folders = () => readdirSync(node.dataDir).filter((name) => /^deleted-\d+$/.test(name))
  await expect.poll(folders, patience).toEqual([])

  await node.stop()
  await node.start()
  const after = await connect(node)
  expect(await offline()).toBe(0)
  await expect
    .poll(() => produce(after, 'kept'), patience)
    .toEqual({ error: 'NONE', baseOffset: 1 })
})
