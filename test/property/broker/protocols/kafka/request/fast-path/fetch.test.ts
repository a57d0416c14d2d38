// The fetch fast path compared with the general path: two clients send the same requests, one
// through each path, and always get the same bytes at the same time and the same audit events,
// under ACLs that change between requests and while one waits.

import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { ChunkPool } from '@samsa/broker/network/chunk-pool'
import type { Connection } from '@samsa/broker/network/connection'
import type { AdvanceListener } from '@samsa/broker/partition/replica/partition'
import { FetchSessions } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-sessions'
import { fetch } from '@samsa/broker/protocols/kafka/handlers/fetch'
import { wholeFetch } from '@samsa/broker/protocols/kafka/handlers/shared/whole-fetch'
import { apiTable, register } from '@samsa/broker/protocols/kafka/request/api-table'
import { Dispatcher } from '@samsa/broker/protocols/kafka/request/dispatcher'
import { FastPathFetches } from '@samsa/broker/protocols/kafka/request/fast-path/fetch'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import { fetchRequest, fetchResponse } from '@samsa/proto/kafka/fetch'
import { requestHeader, requestHeaderVersion } from '@samsa/proto/kafka/headers'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  batchOf,
  FakeTime,
  openLog,
  openManager,
  otherTopicId,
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

const partitionCount = 3
const correlationId = 7
/** The two known topics have the same partitions; only their rights differ. */
const topicIds = { events: topicId, users: otherTopicId, unknown: 'AAAAAAAAAAAAAAAAAAAACQ' }
const servedApis = apiTable([register('fetch', fetch, wholeFetch)])

const request = fc.record({
  partition: fc.integer({ min: 0, max: partitionCount }),
  /** Distance back from the log end offset. */
  behind: fc.constantFrom(-1, 0, 0, 0, 1, 2, 100),
  currentLeaderEpoch: fc.constantFrom(-1, -1, 0, 1),
  lastFetchedEpoch: fc.constantFrom(-1, -1, 0, 1),
  partitionMaxBytes: fc.constantFrom(1, 100, 1 << 20),
})
const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('fetch' as const),
      version: fc.integer({ min: 4, max: 18 }),
      session: fc.constantFrom('none', 'new', 'new', 'next', 'next', 'next', 'next', 'wrong'),
      partitions: fc.array(request, { maxLength: 4 }),
      forgotten: fc.array(fc.integer({ min: 0, max: 2 }), { maxLength: 1 }),
      minBytes: fc.constantFrom(0, 1, 1, 1, 300),
      maxBytes: fc.constantFrom(1, 200, 1 << 20),
      maxWaitMs: fc.constantFrom(0, 100, 500),
      isolationLevel: fc.integer({ min: 0, max: 1 }),
      topic: fc.constantFrom('events', 'events', 'users', 'users', 'unknown'),
      replicaId: fc.constantFrom(-1, -1, -1, -1, -1, -1, -1, 2),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom('append', 'append in a transaction', 'end the transaction'),
      partition: fc.integer({ min: 0, max: partitionCount - 1 }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('wait' as const) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('change ACLs' as const), acls }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constantFrom('resign', 'lead'),
      partition: fc.integer({ min: 0, max: partitionCount - 1 }),
    }),
  },
)
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never
type Fetch = Extract<Step, { kind: 'fetch' }>

/** Begins a session, so that later requests fetch a topic that they do not name. */
const opening: fc.Arbitrary<Fetch> = fc.record({
  kind: fc.constant('fetch'),
  version: fc.integer({ min: 7, max: 18 }),
  session: fc.constant('new'),
  partitions: fc.array(request, { minLength: 1, maxLength: 2 }),
  forgotten: fc.constant<number[]>([]),
  minBytes: fc.constant(1),
  maxBytes: fc.constant(1 << 20),
  maxWaitMs: fc.constant(0),
  isolationLevel: fc.constant(0),
  topic: fc.constantFrom('events', 'users'),
  replicaId: fc.constant(-1),
})

class FakePartition {
  readonly topic = 'events'
  readonly topicId = topicId
  readonly leading = null
  readonly isGone = false
  isLeader = true
  readonly #listeners = new Set<AdvanceListener>()
  #sequence = 0
  readonly log: PartitionLog

  constructor(log: PartitionLog) {
    this.log = log
  }

  epochError(epoch: number) {
    return epoch === 1 ? 'UNKNOWN_LEADER_EPOCH' : null
  }

  listen(listener: AdvanceListener): void {
    this.#listeners.add(listener)
  }

  unlisten(listener: AdvanceListener): void {
    this.#listeners.delete(listener)
  }

  async append(kind: string = 'append'): Promise<void> {
    const batch = this.#batchOf(kind)
    const append = this.log.append(batch, { leaderEpoch: 0, origin: 'coordinator' })
    await append.written
    this.log.updateHighWatermark(this.log.logEndOffset)
    for (const listener of this.#listeners) listener.onAdvance(batch.length)
  }

  #batchOf(kind: string): Buffer {
    const producer = { producerId: 1, producerEpoch: 0 }
    if (kind === 'append') return batchOf(['a record'])
    if (kind === 'end the transaction') {
      const marker = { type: 'abort', coordinatorEpoch: 0 } as const
      return encodeEndTransactionMarker(marker, { ...producer, timestampMs: 0 })
    }
    return sequencedBatch({ ...producer, sequence: this.#sequence++, isTransactional: true })
  }

  become(isLeader: boolean): void {
    this.isLeader = isLeader
    for (const listener of this.#listeners) listener.onUnavailable()
  }
}

/** An independent client with its own sessions. */
class Client {
  readonly access: Access
  readonly #dispatcher: Dispatcher
  readonly #connection = {
    ...ada,
    signal: new AbortController().signal,
  } as unknown as Connection
  readonly #plain: FastPathFetches | null
  #session = { id: 0, epoch: 0, version: 0 }
  #drawn = 0
  wentStraight = 0
  wentStraightInSession = 0
  response: Buffer | null = null
  isWaiting = false

  constructor(
    partitions: readonly FakePartition[],
    time: FakeTime,
    setup: AccessSetup,
    isStraight: boolean,
  ) {
    this.access = new Access(setup)
    const topics = (['events', 'users'] as const).map((name) => ({
      id: topicIds[name],
      name,
      partitions: partitions.map(() => ({})),
    }))
    const found = (_: unknown, index: number) => {
      const partition = partitions[index]
      if (partition === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION'
      return partition
    }
    const leader = (_: unknown, index: number) => {
      const partition = found(_, index)
      const isLed = typeof partition === 'string' || partition.isLeader
      return isLed ? partition : 'NOT_LEADER_OR_FOLLOWER'
    }
    const services = {
      config: () => ({ fetchMaxBytes: 1 << 20, replicaSelectorClass: '' }),
      metadata: () => ({
        topicsById: new Map(topics.map((topic) => [topic.id, topic])),
        topicsByName: new Map(topics.map((topic) => [topic.name, topic])),
        brokers: new Map(),
      }),
      replicas: { replica: found, leader, inContact: true },
      quotas: { enforced: false },
      ...this.access.services,
      logIn: { sessionOf: () => undefined, isOpen: () => true },
      fetchSessions: new FetchSessions({ slots: () => 2, random: () => ++this.#drawn / 1000 }),
      metrics: { onFetched: () => {} },
      clock: time,
      timers: time,
    } as unknown as Services
    const shared = { services, pool: new ChunkPool(), observer: { onServed: () => {} } }
    this.#dispatcher = new Dispatcher({ ...shared, apis: servedApis })
    this.#plain = isStraight ? new FastPathFetches(shared) : null
  }

  call(fetched: Fetch, ends: readonly number[]): void {
    const frame = this.#frameOf(fetched, ends)
    const version = frame.readInt16BE(2)
    const incoming = { frame, connection: this.#connection, receivedAtMs: 0 }
    const straight = this.#plain?.serve(incoming) ?? null
    if (straight !== null) this.wentStraight++
    const isInSession = fetched.session === 'next' && this.#session.id !== 0
    if (straight !== null && isInSession) this.wentStraightInSession++
    this.isWaiting = true
    this.response = null
    void (straight ?? this.#dispatcher.serve(incoming)).then(({ chunks }) => {
      this.isWaiting = false
      this.response = Buffer.concat(chunks as Buffer[])
      const reader = new Reader(this.response, version >= 12 ? 9 : 8)
      const { sessionId } = fetchResponse.decode(reader, version)
      if (fetched.session === 'new') this.#session = { id: sessionId, epoch: 1, version }
    })
  }

  #frameOf({ version: drawn, session, ...fetched }: Fetch, ends: readonly number[]): Buffer {
    const isNext = session === 'next' && this.#session.id !== 0
    // The version that a session began with decides how its topics are named.
    const version = isNext ? this.#session.version : drawn
    const header = { requestApiKey: 1, requestApiVersion: version, correlationId, clientId: 'test' }
    const { topic: name, replicaId } = fetched
    const partitions = fetched.partitions.map(({ behind, ...each }) => ({
      ...each,
      ...(version < 12 ? { lastFetchedEpoch: -1 } : {}),
      fetchOffset: Math.max(0, (ends[each.partition] ?? 0) - behind),
    }))
    const naming = version >= 13 ? { topicId: topicIds[name] } : { topic: name }
    const { forgotten, minBytes, maxBytes, maxWaitMs, isolationLevel } = fetched
    const ofSession = {
      none: {},
      new: { sessionEpoch: 0 },
      next: isNext ? { sessionId: this.#session.id, sessionEpoch: this.#session.epoch++ } : {},
      wrong: { sessionId: 99, sessionEpoch: 5 },
    }[session as 'none']
    const isForgetting = version >= 7 && forgotten.length > 0
    const writer = new Writer()
    requestHeader.encode(writer, header, requestHeaderVersion(fetchRequest, version))
    fetchRequest.encode(
      writer,
      {
        minBytes,
        maxBytes,
        maxWaitMs,
        isolationLevel,
        ...(version >= 15 ? { replicaState: { replicaId, replicaEpoch: -1 } } : { replicaId }),
        ...(version >= 7 ? ofSession : {}),
        topics: partitions.length === 0 ? [] : [{ ...naming, partitions }],
        forgottenTopicsData: isForgetting ? [{ ...naming, partitions: forgotten }] : [],
      },
      version,
    )
    return Buffer.concat(writer.finish())
  }
}

/** Runs all pending work that does not wait for a timer. */
async function settled(): Promise<void> {
  await turns(8)
}

const seen = { straight: 0, withAuthorizer: 0, inSessionWithAuthorizer: 0, denied: 0 }

async function run(setup: AccessSetup, steps: readonly Step[]): Promise<void> {
  const time = new FakeTime()
  const manager = await openManager(new MemoryDisk(), { time })
  const partitions: FakePartition[] = []
  for (let index = 0; index < partitionCount; index++) {
    const partition = new FakePartition(await openLog(manager, {}, index))
    partition.log.assignEpochStart(0)
    await partition.append()
    partitions.push(partition)
  }
  const [straight, general] = [true, false].map((way) => new Client(partitions, time, setup, way))
  if (straight === undefined || general === undefined) return
  const both = async () => {
    await settled()
    expect(straight.response?.toString('hex')).toBe(general.response?.toString('hex'))
    expect(straight.access.audited).toEqual(general.access.audited)
  }
  for (const each of steps) {
    if (each.kind === 'fetch') {
      if (general.isWaiting) time.advance(500)
      await both()
      const ends = partitions.map(({ log }) => log.logEndOffset)
      for (const client of [straight, general]) client.call(each, ends)
    } else if (each.kind === 'change ACLs') {
      for (const client of [straight, general]) client.access.replace(each.acls)
    } else if (each.kind === 'wait') time.advance(100)
    else if (each.kind === 'lead' || each.kind === 'resign') {
      partitions[each.partition]?.become(each.kind === 'lead')
    } else await partitions[each.partition]?.append(each.kind)
    await both()
  }
  seen.straight += straight.wentStraight
  if (setup.hasAuthorizer) {
    seen.withAuthorizer += straight.wentStraight
    seen.inSessionWithAuthorizer += straight.wentStraightInSession
  }
  seen.denied += general.access.audited.filter(({ event }) => event === 'denied').length
  await manager.close()
}

it('both fetch paths respond and audit alike, at the same time', { timeout: 60_000 }, async () => {
  const some = fc.array(step, { minLength: 1, maxLength: 30, size: 'max' })
  const inSession = fc.tuple(opening, some).map(([first, rest]) => [first, ...rest])
  const steps = fc.oneof(some, inSession, inSession)
  await fc.assert(fc.property(accessSetup, steps, run), { numRuns: 300 })
  expect(seen.straight - seen.withAuthorizer).toBeGreaterThan(100)
  expect(seen.withAuthorizer).toBeGreaterThan(100)
  expect(seen.inSessionWithAuthorizer).toBeGreaterThan(30)
  expect(seen.denied).toBeGreaterThan(100)
})
