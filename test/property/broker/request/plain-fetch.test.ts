// The fetch fast path compared with the general path: two clients send the same requests, one
// through each path, and always get the same bytes at the same time.

import { FetchSessions } from '@samsa/broker/fetch-sessions/fetch-sessions'
import { fetch } from '@samsa/broker/handlers/fetch'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { ChunkPool } from '@samsa/broker/network/chunk-pool'
import type { Connection } from '@samsa/broker/network/connection'
import type { AdvanceListener } from '@samsa/broker/replica/partition'
import { encodeResponse } from '@samsa/broker/request/encode-response'
import { PlainFetches } from '@samsa/broker/request/plain-fetch/plain-fetch'
import { ConnectionRequestContext } from '@samsa/broker/request/request-context'
import type { Services } from '@samsa/broker/services'
import { apis } from '@samsa/proto/kafka/apis'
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
  sequencedBatch,
  topicId,
} from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'
import { turns } from '../../../support/turns.ts'

const partitionCount = 3
const correlationId = 7

const asked = fc.record({
  partition: fc.integer({ min: 0, max: partitionCount }),
  /** Distance back from the log end offset. */
  behind: fc.constantFrom(-1, 0, 0, 0, 1, 2, 100),
  currentLeaderEpoch: fc.constantFrom(-1, -1, 0, 1),
  lastFetchedEpoch: fc.constantFrom(-1, -1, 0, 1),
  partitionMaxBytes: fc.constantFrom(1, 100, 1 << 20),
})
const step = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('fetch' as const),
      version: fc.integer({ min: 4, max: 18 }),
      session: fc.constantFrom('none', 'new', 'next', 'next', 'next', 'wrong'),
      partitions: fc.array(asked, { maxLength: 4 }),
      forgotten: fc.array(fc.integer({ min: 0, max: 2 }), { maxLength: 1 }),
      minBytes: fc.constantFrom(0, 1, 1, 1, 300),
      maxBytes: fc.constantFrom(1, 200, 1 << 20),
      maxWaitMs: fc.constantFrom(0, 100, 500),
      isolationLevel: fc.integer({ min: 0, max: 1 }),
      isUnknown: fc.constantFrom(false, false, false, true),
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
  readonly #services: Services
  readonly #pool = new ChunkPool()
  readonly #connection = {
    principal: 'User:ada',
    listener: 'PLAINTEXT',
    signal: new AbortController().signal,
  } as unknown as Connection
  readonly #plain: PlainFetches | null
  #session = { id: 0, epoch: 0, version: 0 }
  #drawn = 0
  wentStraight = 0
  answer: Buffer | null = null
  isWaiting = false

  constructor(partitions: readonly FakePartition[], time: FakeTime, isStraight: boolean) {
    const topic = { id: topicId, name: 'events', partitions: partitions.map(() => ({})) }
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
    this.#services = {
      config: () => ({ fetchMaxBytes: 1 << 20, replicaSelectorClass: '' }),
      metadata: () => ({
        topicsById: new Map([[topicId, topic]]),
        topicsByName: new Map([['events', topic]]),
        brokers: new Map(),
      }),
      replicas: { replica: found, leader, inContact: true },
      quotas: { enforced: false },
      authorizer: () => null,
      logIn: { sessionOf: () => undefined, isOpen: () => true },
      fetchSessions: new FetchSessions({ slots: () => 2, random: () => ++this.#drawn / 1000 }),
      metrics: { onFetched: () => {} },
      clock: time,
      timers: time,
    } as unknown as Services
    const [services, pool, observer] = [this.#services, this.#pool, { onServed: () => {} }]
    this.#plain = isStraight ? new PlainFetches({ services, pool, observer }) : null
  }

  #contextOf({ apiVersion }: { readonly apiVersion: number }): ConnectionRequestContext {
    const [connection, pool] = [this.#connection, this.#pool]
    return new ConnectionRequestContext({ apiVersion, clientId: null, connection, pool })
  }

  ask(fetched: Fetch, ends: readonly number[]): void {
    const frame = this.#frameOf(fetched, ends)
    const version = frame.readInt16BE(2)
    const incoming = { frame, connection: this.#connection, receivedAtMs: 0 }
    const straight = this.#plain?.serve(incoming) ?? null
    if (straight !== null) this.wentStraight++
    this.isWaiting = true
    this.answer = null
    const answered = straight?.then(({ chunks }) => chunks ?? []) ?? this.#askGenerally(frame)
    void answered.then((chunks) => {
      this.isWaiting = false
      this.answer = Buffer.concat(chunks as Buffer[])
      const reader = new Reader(this.answer, version >= 12 ? 9 : 8)
      const { sessionId } = fetchResponse.decode(reader, version)
      if (fetched.session === 'new') this.#session = { id: sessionId, epoch: 1, version }
    })
  }

  async #askGenerally(frame: Buffer): Promise<Buffer[]> {
    const apiVersion = frame.readInt16BE(2)
    const reader = new Reader(frame)
    requestHeader.decode(reader, requestHeaderVersion(fetchRequest, apiVersion))
    const request = fetchRequest.decode(reader, apiVersion)
    const response = await fetch(request, this.#services, this.#contextOf({ apiVersion }))
    return encodeFetch({ apiVersion, correlationId }, response ?? {})
  }

  #frameOf({ version: drawn, session, ...fetched }: Fetch, ends: readonly number[]): Buffer {
    const isNext = session === 'next' && this.#session.id !== 0
    // The version that a session began with decides how its topics are named.
    const version = isNext ? this.#session.version : drawn
    const header = { requestApiKey: 1, requestApiVersion: version, correlationId, clientId: 'test' }
    const id = fetched.isUnknown ? 'AAAAAAAAAAAAAAAAAAAACQ' : topicId
    const name = fetched.isUnknown ? 'unknown' : 'events'
    const partitions = fetched.partitions.map(({ behind, ...each }) => ({
      ...each,
      ...(version < 12 ? { lastFetchedEpoch: -1 } : {}),
      fetchOffset: Math.max(0, (ends[each.partition] ?? 0) - behind),
    }))
    const naming = version >= 13 ? { topicId: id } : { topic: name }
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
        ...(version >= 7 ? ofSession : {}),
        topics: partitions.length === 0 ? [] : [{ ...naming, partitions }],
        forgottenTopicsData: isForgetting ? [{ ...naming, partitions: forgotten }] : [],
      },
      version,
    )
    return Buffer.concat(writer.finish())
  }
}

function encodeFetch(
  request: { readonly apiVersion: number; readonly correlationId: number },
  response: object,
): Buffer[] | Promise<Buffer[]> {
  return encodeResponse({ api: apis.fetch, ...request }, response) as Buffer[] | Promise<Buffer[]>
}

/** Runs all pending work that does not wait for a timer. */
async function settled(): Promise<void> {
  await turns(8)
}

let wentStraight = 0

async function run(steps: readonly Step[]): Promise<void> {
  const time = new FakeTime()
  const manager = await openManager(new MemoryDisk(), { time })
  const partitions: FakePartition[] = []
  for (let index = 0; index < partitionCount; index++) {
    const partition = new FakePartition(await openLog(manager, {}, index))
    partition.log.assignEpochStart(0)
    await partition.append()
    partitions.push(partition)
  }
  const [straight, general] = [true, false].map((way) => new Client(partitions, time, way))
  if (straight === undefined || general === undefined) return
  const both = async () => {
    await settled()
    expect(straight.answer?.toString('hex')).toBe(general.answer?.toString('hex'))
  }
  for (const each of steps) {
    if (each.kind === 'fetch') {
      if (general.isWaiting) time.advance(500)
      await both()
      const ends = partitions.map(({ log }) => log.logEndOffset)
      for (const client of [straight, general]) client.ask(each, ends)
    } else if (each.kind === 'wait') time.advance(100)
    else if (each.kind === 'lead' || each.kind === 'resign') {
      partitions[each.partition]?.become(each.kind === 'lead')
    } else await partitions[each.partition]?.append(each.kind)
    await both()
  }
  wentStraight += straight.wentStraight
  await manager.close()
}

it('both fetch paths respond alike and at the same time', { timeout: 30_000 }, async () => {
  await fc.assert(fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 20 }), run), {
    numRuns: 150,
  })
  expect(wentStraight).toBeGreaterThan(100)
})
