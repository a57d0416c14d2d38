// Produce requests through the fast path and the general path, each on its own broker: responses
// and logs are byte-identical, and the audit logs equal, under ACLs that change between requests.
// Plain requests that are wholly allowed, and only those, take the fast path.

import { catalog } from '@samsa/broker/features/table'
import { checkBatch } from '@samsa/broker/log/append/batch-check'
import type { LogConfig } from '@samsa/broker/log/log-config'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { ChunkPool } from '@samsa/broker/network/chunk-pool'
import type { IncomingRequest } from '@samsa/broker/network/connection'
import { ClientAppends } from '@samsa/broker/partition/io/client-appends'
import { CommitTimeouts } from '@samsa/broker/partition/replica/commit-waits'
import { Leading } from '@samsa/broker/partition/replica/leading'
import type { PartitionContext } from '@samsa/broker/partition/replica/partition-context'
import { produce } from '@samsa/broker/protocols/kafka/handlers/produce'
import { apiTable, register } from '@samsa/broker/protocols/kafka/request/api-table'
import { Dispatcher } from '@samsa/broker/protocols/kafka/request/dispatcher'
import { serveFastPathProduce } from '@samsa/broker/protocols/kafka/request/fast-path/produce'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import type { PartitionImage, TopicImage } from '@samsa/controller/image'
import { apis } from '@samsa/proto/kafka/apis'
import { requestHeader } from '@samsa/proto/kafka/headers'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { Writer } from '@samsa/proto/wire/writer'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  batchOf,
  FakeTime,
  logConfig,
  openManager,
  otherTopicId,
  readFrom,
  sequencedBatch,
  topicId,
} from '../../../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../../../support/disk/memory-disk.ts'
import {
  Access,
  type AccessSetup,
  accessSetup,
  acls,
  ada,
} from '../../../../../../support/rights/random-acls.ts'
import { turns } from '../../../../../../support/turns.ts'

interface Place {
  readonly topic: string
  readonly topicId: string
  readonly index: number
  readonly isr: readonly number[]
  readonly config: Partial<LogConfig>
}

const alone = [1]
const events = { topic: 'events', topicId }
const places: readonly Place[] = [
  { ...events, index: 0, isr: alone, config: {} },
  { ...events, index: 1, isr: alone, config: { messageTimestampType: 'LogAppendTime' } },
  // Replicas 1 and 2: either only 1 is in sync, or 2 is in sync but never answers.
  { ...events, index: 2, isr: [1], config: { maxMessageBytes: 300 } },
  { ...events, index: 3, isr: [1, 2], config: {} },
  {
    topic: 'users',
    topicId: otherTopicId,
    index: 0,
    isr: alone,
    config: { cleanupPolicy: { compact: true, delete: false } },
  },
]
const elsewhere = 4

function imageOf({ index, isr }: Pick<Place, 'index' | 'isr'>, leader = 1): PartitionImage {
  const replicas = isr === alone ? [1] : [1, 2]
  return {
    index,
    replicas,
    isr,
    leader,
    leaderEpoch: 3,
    partitionEpoch: 1,
    addingReplicas: [],
    removingReplicas: [],
    directories: [],
    elr: [],
    lastKnownElr: [],
    recovering: false,
  }
}

const topics: readonly TopicImage[] = ['events', 'users'].map((name) => {
  const own = places.filter(({ topic }) => topic === name)
  const partitions = own.map((topicPartition) => imageOf(topicPartition))
  if (name === 'events') partitions.push(imageOf({ index: elsewhere, isr: [1, 2] }, 2))
  return { name, id: own[0]?.topicId ?? '', partitions }
})

class World {
  readonly time = new FakeTime()
  readonly #logs = new Map<Place, PartitionLog>()
  readonly #leaders = new Map<string, Leading>()
  readonly produced: unknown[] = []
  readonly access: Access

  constructor(setup: AccessSetup) {
    this.access = new Access(setup)
    Object.assign(this.services, this.access.services)
  }

  async open(): Promise<this> {
    const { time } = this
    const manager = await openManager(new MemoryDisk(), { time })
    const timeouts = new CommitTimeouts(time, time)
    const context: Partial<PartitionContext> = {
      nodeId: 1,
      clock: time,
      timers: time,
      timeouts,
      brokers: { nodesAmong: (ids) => ids.length, epochOf: () => 1, isActive: () => true },
      minInsyncReplicas: (topic) => (topic === 'events' ? 2 : 1),
      lagTimeMaxMs: () => 30_000,
      requestIsrChange: () => undefined,
    }
    for (const topicPartition of places) {
      const { topic, topicId: id, index, config } = topicPartition
      const log = await manager.getOrCreate(topic, id, index, { ...logConfig, ...config })
      const leading = new Leading({
        topic,
        topicId: id,
        index,
        image: imageOf(topicPartition),
        log,
        context: context as PartitionContext,
        onAppended: () => undefined,
        offerHandover() {},
        onAdvance: () => undefined,
      })
      this.#logs.set(topicPartition, log)
      this.#leaders.set(`${topic}-${index}`, leading)
    }
    return this
  }

  #writable(topic: TopicImage | undefined, index: number) {
    const leading = this.#leaders.get(`${topic?.name}-${index}`)
    if (leading !== undefined) return { leading, lead: () => leading }
    return index === elsewhere ? 'NOT_LEADER_OR_FOLLOWER' : 'UNKNOWN_TOPIC_OR_PARTITION'
  }

  readonly services = {
    nodeId: 1,
    clock: this.time,
    quotas: { enforced: false },
    config: () => ({ internalTopics: catalog.internalTopics }),
    logIn: { sessionOf: () => undefined, isOpen: () => true },
    topicConfig: () => ({ holdsRecords: true }),
    metadata: () => ({
      topicsByName: new Map(topics.map((topic) => [topic.name, topic])),
      topicsById: new Map(topics.map((topic) => [topic.id, topic])),
      brokers: new Map(),
    }),
    replicas: {
      inContact: true,
      writable: (topic: TopicImage | undefined, index: number) => this.#writable(topic, index),
    },
    appends: new ClientAppends({
      largeBatches: { check: async (batch, check) => checkBatch(Buffer.from(batch), check) },
      mayWrite: () => true,
      onProduced: (...one) => void this.produced.push(one),
    }),
  } as unknown as Services

  /** The stored bytes of each partition. */
  async logs(): Promise<Buffer[]> {
    const found: Buffer[] = []
    for (const log of this.#logs.values()) {
      await log.flush()
      found.push((await readFrom(log, 0, 100_000_000)).records)
    }
    return found
  }
}

interface Asked {
  readonly apiVersion: number
  readonly acks: number
  readonly transactionalId: string | null
  readonly topics: readonly {
    readonly name: string
    readonly partitions: readonly { readonly index: number; readonly batch: string }[]
  }[]
}

const batches: Readonly<Record<string, () => Buffer | null>> = {
  one: () => batchOf(['a']),
  some: () => batchOf(['a', 'b', 'c']),
  long: () => batchOf(['x'.repeat(400)]),
  packed: () => batchOf(['a'.repeat(500), 'b'], { compression: 'gzip' }),
  large: () => batchOf(['a', Buffer.alloc(300_000, 'b')], { compression: 'gzip' }),
  first: () => sequencedBatch({ producerId: 7, sequence: 0, count: 2 }),
  second: () => sequencedBatch({ producerId: 7, sequence: 2 }),
  third: () => sequencedBatch({ producerId: 7, sequence: 3 }),
  old: () => batchOf(['a'], { timestampMs: 1_000 }),
  late: () => batchOf(['a'], { timestampMs: 2_000_000_000_000 }),
  keyless: () => encodeBatch([{ key: null, value: Buffer.from('a'), timestampMs: 1 }], {}),
  damaged: () => changed(batchOf(['a']), 65),
  foreign: () => changed(batchOf(['a']), 16),
  two: () => Buffer.concat([batchOf(['a']), batchOf(['b'])]),
}
const unusualBatches: typeof batches = {
  none: () => null,
  short: () => Buffer.alloc(60),
  transactional: () => sequencedBatch({ producerId: 9, sequence: 0, isTransactional: true }),
}

function changed(batch: Buffer, at: number): Buffer {
  batch[at] = (batch[at] ?? 0) ^ 1
  return batch
}

const partition = fc.record({
  index: fc.nat({ max: 3 }),
  batch: fc.constantFrom(...Object.keys(batches)),
})
const usersPartition = partition.map(({ batch }) => ({ index: 0, batch }))
const topic = fc.oneof(
  fc.record({
    name: fc.constant('events'),
    partitions: fc.array(partition, { minLength: 1, maxLength: 4 }),
  }),
  fc.record({
    name: fc.constant('users'),
    partitions: fc.array(usersPartition, { minLength: 1, maxLength: 2 }),
  }),
)
const plain: fc.Arbitrary<Asked> = fc.record({
  apiVersion: fc.integer({ min: 9, max: 13 }),
  acks: fc.constantFrom(-1, 1),
  transactionalId: fc.constant(null),
  topics: fc.array(topic, { minLength: 1, maxLength: 3 }),
})
/** Requests that are plain except for one property. */
const unusual: fc.Arbitrary<Asked> = fc.oneof(
  fc.record({ to: plain, acks: fc.constantFrom(0, 2) }).map(({ to, acks }) => ({ ...to, acks })),
  plain.map((to) => ({ ...to, apiVersion: 8 })),
  plain.map((to) => ({ ...to, topics: [] })),
  plain.map((to) => ({ ...to, topics: [...to.topics, { name: 'events', partitions: [] }] })),
  fc
    .record({
      to: plain,
      topic: fc.constantFrom('events', 'nowhere', '__consumer_offsets'),
      index: fc.constantFrom(elsewhere, 9, -1),
    })
    .map(({ to, topic: name, index }) => ({
      ...to,
      topics: [...to.topics, { name, partitions: [{ index, batch: 'one' }] }],
    })),
  fc
    .record({ to: plain, batch: fc.constantFrom(...Object.keys(unusualBatches)) })
    .map(({ to, batch }) => ({
      ...to,
      topics: [{ name: 'events', partitions: [{ index: 0, batch }] }, ...to.topics],
    })),
)

function encode(
  { apiVersion, acks, transactionalId, topics: asked }: Asked,
  correlationId: number,
  clientId = 'me',
) {
  const writer = new Writer()
  const header = { requestApiKey: 0, requestApiVersion: apiVersion, correlationId, clientId }
  requestHeader.encode(writer, header, apiVersion >= 9 ? 2 : 1)
  const topicData = asked.map(({ name, partitions }) => ({
    name,
    topicId: topics.find((known) => known.name === name)?.id ?? 'AAAAAAAAAAAAAAAAAAAACQ',
    partitionData: partitions.map(({ index, batch }) => ({
      index,
      records: (batches[batch] ?? unusualBatches[batch])?.() ?? null,
    })),
  }))
  const body = { transactionalId, acks, timeoutMs: 5_000, topicData }
  apis.produce.request.encode(writer, body, apiVersion)
  return writer.toBuffer()
}

/** Too long for the fast path, and without effect on the response. */
const longClientId = 'x'.repeat(1_001)
const servedApis = apiTable([register('produce', produce)])

function incomingOf(frame: Buffer): IncomingRequest {
  return { frame, connection: ada, receivedAtMs: 0 } as unknown as IncomingRequest
}

/** The dispatcher, with its guard, for a request that the fast path has declined. */
async function generally(frame: Buffer, services: Services): Promise<Buffer | null> {
  const observer = { onServed: () => undefined }
  const dispatcher = new Dispatcher({ apis: servedApis, services, pool: new ChunkPool(), observer })
  const { chunks } = await dispatcher.serve(incomingOf(frame))
  return chunks === null ? null : Buffer.concat(chunks as Buffer[])
}

/** The fast path; returns null if the request is not plain. */
function straight(frame: Buffer, services: Services): Promise<Buffer> | null {
  const served = serveFastPathProduce(incomingOf(frame), { services, onServed: () => undefined })
  return served?.then(({ chunks }) => Buffer.concat((chunks ?? []) as Buffer[])) ?? null
}

/** All requests are sent before any is answered; those that wait for a replica time out. */
async function settle(world: World, responses: Promise<Buffer | null>[]): Promise<unknown[]> {
  const settled = Promise.allSettled(responses)
  await world.logs()
  await turns(20)
  world.time.advance(10_000)
  return (await settled).map((one) => (one.status === 'fulfilled' ? one.value : String(one.reason)))
}

function mayWriteAll({ authorizer }: Access, asked: Asked): boolean {
  const caller = { principal: ada.principal, host: ada.remoteHost }
  return asked.topics.every(({ name }) => authorizer?.allows(caller, 'WRITE', 'TOPIC', name))
}

it('both produce paths respond, store and audit alike', { timeout: 60_000 }, async () => {
  const request = fc.oneof(
    { weight: 5, arbitrary: plain.map((asked) => ({ asked, isPlain: true })) },
    { weight: 1, arbitrary: unusual.map((asked) => ({ asked, isPlain: false })) },
  )
  const step = fc.tuple(request, fc.option(acls, { freq: 2 }))
  const steps = fc.array(step, { minLength: 1, maxLength: 6 })
  const seen = { straightWithAuthorizer: 0, denied: 0 }
  await fc.assert(
    fc.property(accessSetup, steps, async (setup, requests) => {
      const [quick, slow] = [await new World(setup).open(), await new World(setup).open()]
      const byQuick = requests.map(([{ asked, isPlain }, newAcls], id) => {
        if (newAcls !== null) quick.access.replace(newAcls)
        const frame = encode(asked, id)
        const served = straight(frame, quick.services)
        const isAllowed = setup.watched !== 'all' && mayWriteAll(quick.access, asked)
        expect(served !== null).toBe(isPlain && (!setup.hasAuthorizer || isAllowed))
        if (served !== null && setup.hasAuthorizer) seen.straightWithAuthorizer++
        return served ?? generally(frame, quick.services)
      })
      const bySlow = requests.map(([{ asked }, newAcls], id) => {
        if (newAcls !== null) slow.access.replace(newAcls)
        const frame = encode(asked, id, longClientId)
        expect(straight(frame, slow.services)).toBeNull()
        return generally(frame, slow.services)
      })
      const responses = await Promise.all([settle(quick, byQuick), settle(slow, bySlow)])
      expect(responses[0]).toEqual(responses[1])
      expect(await quick.logs()).toEqual(await slow.logs())
      expect(quick.produced).toEqual(slow.produced)
      expect(quick.access.audited).toEqual(slow.access.audited)
      seen.denied += slow.access.audited.filter(({ event }) => event === 'denied').length
    }),
    { numRuns: 250 },
  )
  expect(seen.straightWithAuthorizer).toBeGreaterThan(50)
  expect(seen.denied).toBeGreaterThan(50)
})
