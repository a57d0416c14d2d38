// ShareFetch and ShareAcknowledge as a member sees them: sessions, records, acknowledgements, and
// what happens to its records when it leaves.

import { getEventListeners } from 'node:events'
import type { RequestContext, RequestOf } from '@samsa/broker/protocols/kafka/handlers/handler'
import { shareAcknowledge } from '@samsa/broker/protocols/kafka/handlers/share-acknowledge'
import { shareFetch } from '@samsa/broker/protocols/kafka/handlers/share-fetch'
import type { WholeShareFetch } from '@samsa/broker/protocols/kafka/handlers/shared/whole-share-fetch'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { describe, expect, it, vi } from 'vitest'
import { batchOf, topicId } from '../../../../../support/disk/log-fixture.ts'
import {
  loaded,
  openSharePartitions,
  settled,
  sharedTopic,
} from '../../../../../support/share-partition.ts'
import { turns } from '../../../../../support/turns.ts'

type FetchRequest = RequestOf<'shareFetch'>
type Batch = FetchRequest['topics'][number]['partitions'][number]['acknowledgementBatches'][number]

const types = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 }

const nameOf = (errorCode = 0) => errorByCode(errorCode).name

function ack(type: keyof typeof types, firstOffset: number, lastOffset = firstOffset): Batch {
  return { firstOffset, lastOffset, acknowledgeTypes: [types[type]] }
}

async function openGroup(settings: Parameters<typeof openSharePartitions>[0] = {}) {
  const opened = await openSharePartitions(settings)
  const { replicas, sharePartitions, time } = opened
  const image = {
    features: new Map([['share.version', 1]]),
    topicsById: new Map([[topicId, sharedTopic]]),
    brokers: new Map(),
  }
  const services = {
    nodeId: 1,
    config: () => ({ fetchMaxBytes: 1 << 26 }),
    metadata: () => image,
    replicas,
    sharePartitions,
    quotas: { enforced: false },
    metrics: { onFetched: () => {} },
    clock: time,
    timers: time,
  } as unknown as Services
  return { ...opened, image, services, connect: () => new Member(services) }
}

let members = 0

class Member {
  readonly #services: Services
  readonly #connection = new AbortController()
  readonly memberId = `member-${members++}`
  epoch = 0
  allocatedBytes = 0

  constructor(services: Services) {
    this.#services = services
  }

  get #context(): RequestContext {
    return {
      apiVersion: 2,
      listener: 'PLAINTEXT',
      signal: this.#connection.signal,
      connection: this.#connection,
      allocatableBytes: () => 1 << 26,
      allocate: (sizeBytes: number) => {
        this.allocatedBytes += sizeBytes
        return Buffer.alloc(sizeBytes)
      },
      release: () => {
        this.allocatedBytes = 0
      },
    } as unknown as RequestContext
  }

  get closeListeners(): number {
    return getEventListeners(this.#connection.signal, 'abort').length
  }

  disconnect(): void {
    this.#connection.abort()
  }

  async fetch(asked: Partial<WholeShareFetch> & { acks?: Batch[] } = {}) {
    const { acks = [], ...rest } = asked
    const isNamed = this.epoch === 0 || acks.length > 0
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: acks }]
    const request: WholeShareFetch = {
      groupId: 'group',
      memberId: this.memberId,
      shareSessionEpoch: this.epoch,
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 1 << 20,
      maxRecords: 500,
      batchSize: 500,
      shareAcquireMode: 0,
      isRenewAck: false,
      topics: isNamed ? [{ topicId, partitions }] : [],
      forgottenTopicsData: [],
      ...rest,
    }
    const response = await shareFetch(request, this.#services, this.#context)
    const error = nameOf(response?.errorCode)
    if (error === 'NONE') this.epoch++
    const row = response?.responses?.[0]?.partitions[0]
    return {
      error,
      row,
      served: (response?.responses?.[0]?.partitions ?? [])
        .filter(({ acquiredRecords }) => acquiredRecords.length > 0)
        .map(({ partitionIndex }) => partitionIndex),
      acquired: row?.acquiredRecords?.map(({ firstOffset, lastOffset }) => [
        firstOffset,
        lastOffset,
      ]),
      acknowledged: nameOf(row?.acknowledgeErrorCode),
    }
  }

  async acknowledge(acks: Batch[], asked: Partial<RequestOf<'shareAcknowledge'>> = {}) {
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: acks }]
    const request = {
      groupId: 'group',
      memberId: this.memberId,
      shareSessionEpoch: this.epoch,
      isRenewAck: false,
      topics: [{ topicId, partitions }],
      ...asked,
    }
    const response = await shareAcknowledge(request, this.#services, this.#context)
    const error = nameOf(response?.errorCode)
    if (error === 'NONE') this.epoch++
    const partition = nameOf(response?.responses?.[0]?.partitions[0]?.errorCode)
    return error === 'NONE' ? partition : error
  }
}

describe('a member of a share group', () => {
  it('acquires records, and acknowledges them with its next fetch', async () => {
    const { partition, connect, persister } = await openGroup()
    await partition.produce(3)
    const member = connect()
    expect((await member.fetch()).acquired).toEqual([[0, 2]])
    const next = await member.fetch({ acks: [ack('accept', 0, 1), ack('release', 2)] })
    expect(next).toMatchObject({ acknowledged: 'NONE', acquired: [[2, 2]] })
    expect(persister.writes.at(-1)).toMatchObject({ startOffset: 2 })
  })

  it('waits for records, and is woken by them', async () => {
    const { partition, connect } = await openGroup()
    const member = connect()
    const fetching = member.fetch()
    await settled()
    await partition.produce(2)
    expect((await fetching).acquired).toEqual([[0, 1]])
  })

  it('gets an empty response after maxWaitMs', async () => {
    const { connect, time } = await openGroup()
    const member = connect()
    const fetching = member.fetch({ maxWaitMs: 500 })
    await settled()
    time.advance(500)
    expect(await fetching).toMatchObject({ error: 'NONE', acquired: [] })
    const again = member.fetch()
    await settled()
    time.advance(500)
    // The partition is unchanged, so it has no row.
    expect((await again).row).toBeUndefined()
  })

  it('is answered once its acknowledgements are stored, even without new records', async () => {
    const { partition, connect } = await openGroup()
    await partition.produce(1)
    const member = connect()
    await member.fetch()
    expect(await member.fetch({ acks: [ack('accept', 0)] })).toMatchObject({ acknowledged: 'NONE' })
  })

  it('is given nothing more before its acknowledgements are stored', async () => {
    const { partition, connect, persister } = await openGroup()
    await partition.produce(1)
    const [first, second] = [connect(), connect()]
    await first.fetch()
    await partition.produce(1)
    persister.isHolding = true
    const fetching = first.fetch({ acks: [ack('accept', 0)] })
    await settled()
    expect((await second.fetch({ maxWaitMs: 0 })).acquired).toEqual([[1, 1]])
    persister.letGo()
    expect(await fetching).toMatchObject({ acknowledged: 'NONE', acquired: [] })
  })

  it('waits for records that another member releases, or whose lock expires', async () => {
    const { partition, connect, time } = await openGroup()
    await partition.produce(1)
    const [first, second, third] = [connect(), connect(), connect()]
    await first.fetch()
    const fetching = second.fetch({ maxWaitMs: 60_000 })
    await settled()
    expect(await first.acknowledge([ack('release', 0)])).toBe('NONE')
    expect((await fetching).acquired).toEqual([[0, 0]])
    const other = third.fetch({ maxWaitMs: 60_000 })
    await settled()
    time.advance(30_000)
    expect((await other).acquired).toEqual([[0, 0]])
  })

  it('waits at the limit of record locks until another member accepts a record', async () => {
    const { partition, connect } = await openGroup({ recordLocksMax: 1 })
    await partition.produce(1)
    await partition.produce(1)
    const [first, second] = [connect(), connect()]
    expect((await first.fetch()).acquired).toEqual([[0, 0]])
    const fetching = second.fetch({ maxWaitMs: 60_000 })
    expect(await Promise.race([fetching, settled()])).toBeUndefined()
    expect(await first.acknowledge([ack('accept', 0)])).toBe('NONE')
    expect((await fetching).acquired).toEqual([[1, 1]])
  })

  // KAFKA-19015
  it('releases its records at once when its connection closes', async () => {
    const { partition, connect } = await openGroup()
    await partition.produce(2)
    const [first, second] = [connect(), connect()]
    await first.fetch()
    const fetching = second.fetch({ maxWaitMs: 60_000 })
    await settled()
    first.disconnect()
    const { row } = await fetching
    expect(row?.acquiredRecords).toEqual([{ firstOffset: 0, lastOffset: 1, deliveryCount: 2 }])
  })

  // KAFKA-17396
  it('releases its records before the request that closes its session returns', async () => {
    const { partition, connect } = await openGroup()
    await partition.produce(2)
    const [first, second] = [connect(), connect()]
    await first.fetch()
    first.epoch = -1
    expect(await first.acknowledge([ack('accept', 0)])).toBe('NONE')
    expect((await second.fetch()).acquired).toEqual([[1, 1]])
    first.epoch = 2
    expect((await first.fetch()).error).toBe('SHARE_SESSION_NOT_FOUND')
  })

  // KAFKA-18164
  it('advances its session epoch once per request, with or without acks', async () => {
    const { partition, connect } = await openGroup()
    await partition.produce(1)
    const member = connect()
    await member.fetch()
    await member.fetch({ acks: [ack('accept', 0)] })
    expect(member.epoch).toBe(2)
    expect(await member.acknowledge([])).toBe('NONE')
    member.epoch = 2
    expect((await member.fetch()).error).toBe('INVALID_SHARE_SESSION_EPOCH')
  })

  // KAFKA-18164
  it('keeps its records when it reopens its session on the same connection', async () => {
    const { partition, connect } = await openGroup()
    await partition.produce(1)
    const member = connect()
    await member.fetch()
    member.epoch = 0
    await member.fetch({ maxWaitMs: 0 })
    expect(await member.acknowledge([ack('accept', 0)])).toBe('NONE')
  })

  // KAFKA-18164
  it('cannot open a session with acknowledgements', async () => {
    const member = (await openGroup()).connect()
    expect((await member.fetch({ acks: [ack('accept', 0)] })).error).toBe('INVALID_REQUEST')
    expect(await member.acknowledge([])).toBe('INVALID_SHARE_SESSION_EPOCH')
  })

  it('renews locks with isRenewAck, in a fetch that asks for no records', async () => {
    const { partition, connect, time } = await openGroup()
    await partition.produce(1)
    const member = connect()
    await member.fetch()
    time.advance(20_000)
    expect(await member.acknowledge([ack('renew', 0)])).toBe('INVALID_REQUEST')
    const nothing = { isRenewAck: true, maxBytes: 0, minBytes: 0, maxRecords: 0, maxWaitMs: 0 }
    const asked = { ...nothing, acks: [ack('renew', 0)] }
    expect(await member.fetch({ ...asked, maxBytes: 1 })).toMatchObject({
      error: 'INVALID_REQUEST',
    })
    expect(await member.fetch(asked)).toMatchObject({ error: 'NONE', acknowledged: 'NONE' })
    time.advance(20_000)
    expect(await member.acknowledge([ack('accept', 0)])).toBe('NONE')
  })

  it('is told that its acceptance was not stored, and still has the record', async () => {
    const { partition, connect, persister } = await openGroup()
    await partition.produce(1)
    const member = connect()
    await member.fetch()
    persister.error = 'COORDINATOR_NOT_AVAILABLE'
    expect(await member.acknowledge([ack('accept', 0)])).toBe('UNKNOWN_SERVER_ERROR')
    persister.error = null
    expect(await member.acknowledge([ack('accept', 0)])).toBe('NONE')
  })

  it('is told that a log cannot be read, and gets its records when it can', async () => {
    const { partition, connect, time } = await openGroup()
    await partition.produce(3)
    const failure = new BrokerError('KAFKA_STORAGE_ERROR', 'a bad sector')
    vi.spyOn(partition.log, 'read').mockRejectedValueOnce(failure)
    const member = connect()
    const fetching = member.fetch()
    await settled()
    time.advance(500)
    expect(nameOf((await fetching).row?.errorCode)).toBe('KAFKA_STORAGE_ERROR')
    const again = member.fetch({ maxWaitMs: 60_000 })
    await settled()
    time.advance(1000)
    expect((await again).acquired).toEqual([[0, 2]])
  })

  it('reads once if the read is empty, and holds no memory while it waits', async () => {
    const { partition, connect, time } = await openGroup()
    await partition.produce(1)
    const nothing = { records: Buffer.alloc(0), nextOffset: 0, abortedTransactions: null }
    const read = vi.spyOn(partition.log, 'read').mockImplementation(async ({ allocate }) => {
      allocate?.(100)
      return nothing
    })
    const member = connect()
    const fetching = member.fetch()
    await settled()
    expect(read).toHaveBeenCalledTimes(1)
    expect(member.allocatedBytes).toBe(0)
    time.advance(500)
    await fetching
  })

  it('gets no records on its old connection after it has reconnected', async () => {
    const { partition, connect } = await openGroup()
    const [old, next] = [connect(), connect()]
    const { memberId } = old
    const forgotten = old.fetch({ maxWaitMs: 60_000 })
    await settled()
    const fetching = next.fetch({ memberId, maxWaitMs: 60_000 })
    await settled()
    await partition.produce(1)
    expect((await fetching).acquired).toEqual([[0, 0]])
    expect((await forgotten).acquired).toEqual([])
  })

  it('is told of a leader change, and resumes from the stored state', async () => {
    const { partition, connect } = await openGroup()
    await partition.produce(4)
    const member = connect()
    await member.fetch()
    await member.acknowledge([ack('accept', 0)])
    const fetching = member.fetch({ maxWaitMs: 60_000 })
    await settled()
    partition.resign()
    expect(nameOf((await fetching).row?.errorCode)).toBe('NOT_LEADER_OR_FOLLOWER')
    partition.elect()
    const { acquired } = await member.fetch()
    expect(acquired).toEqual([[1, 3]])
  })

  it('gets no records from a leader that may have been replaced', async () => {
    const { partition, connect } = await openGroup()
    await partition.produce(1)
    const member = connect()
    await member.fetch()
    await partition.produce(1)
    partition.mayWrite = false
    const { row } = await member.fetch()
    expect(nameOf(row?.errorCode)).toBe('NOT_LEADER_OR_FOLLOWER')
    expect(await member.acknowledge([ack('accept', 0)])).toBe('NONE')
    partition.mayWrite = true
    expect((await member.fetch()).acquired).toEqual([[1, 1]])
  })

  it.each([
    [true, 'NONE', [[1, 1]]],
    [false, 'NOT_LEADER_OR_FOLLOWER', []],
  ])('waits while it is unsure whether the broker leads: %s', async (leads, error, records) => {
    const { partition, connect } = await openGroup()
    await partition.produce(1)
    const member = connect()
    await member.fetch()
    await partition.produce(1)
    const { promise, resolve } = Promise.withResolvers<void>()
    partition.unsure = promise
    const fetching = member.fetch()
    expect(await Promise.race([fetching, turns(20).then(() => 'waits')])).toBe('waits')
    Object.assign(partition, { unsure: null, mayWrite: leads })
    resolve()
    const { row, acquired } = await fetching
    expect([nameOf(row?.errorCode), acquired]).toEqual([error, records])
  })

  // KAFKA-20736
  it('is refused at the session limit, until another session’s partitions move', async () => {
    const { partition, connect, time, limits } = await openGroup()
    await partition.produce(1)
    limits.sessions = 1
    const [old, next] = [connect(), connect()]
    await old.fetch()
    const refused = next.fetch()
    await settled()
    time.advance(500)
    expect((await refused).error).toBe('SHARE_SESSION_LIMIT_REACHED')
    // The client keeps retrying, so refusals must not leave close listeners behind.
    expect(next.closeListeners).toBe(0)
    partition.resign()
    expect((await next.fetch()).error).toBe('NONE')
  })

  it('gets no session if its connection closed before the request was handled', async () => {
    const { connect, time, sharePartitions } = await openGroup()
    const member = connect()
    member.disconnect()
    const fetching = member.fetch()
    await settled()
    time.advance(500)
    await fetching
    expect(sharePartitions.sessions.count).toBe(0)
  })

  it('can neither fetch nor acknowledge a topic once it loses authorization', async () => {
    const { partition, connect } = await openGroup()
    await partition.produce(1)
    const member = connect()
    await member.fetch()
    const asked = { refusedTopics: [topicId], acks: [ack('accept', 0)], maxWaitMs: 0 }
    const { row, acknowledged } = await member.fetch(asked)
    expect(nameOf(row?.errorCode)).toBe('TOPIC_AUTHORIZATION_FAILED')
    expect(acknowledged).toBe('TOPIC_AUTHORIZATION_FAILED')
    expect(await member.acknowledge([ack('accept', 0)])).toBe('NONE')
  })

  it('is refused while share.version is 0, or with an invalid member or group id', async () => {
    const { connect, image } = await openGroup()
    const member = connect()
    const asked = { memberId: 'x'.repeat(37) }
    expect((await member.fetch(asked)).error).toBe('INVALID_REQUEST')
    expect((await member.fetch({ groupId: null })).error).toBe('INVALID_REQUEST')
    image.features.set('share.version', 0)
    expect((await member.fetch()).error).toBe('UNSUPPORTED_VERSION')
    expect(await member.acknowledge([])).toBe('UNSUPPORTED_VERSION')
  })
})

describe('a member with several partitions', () => {
  /** Each partition gets its number of batches, of 10 records and about 10 KB. */
  async function openMember(batches: number[]) {
    const group = await openGroup()
    const all = await Promise.all(
      batches.map(async (count) => {
        const { partition, sharePartitions } = await openSharePartitions()
        const values = Array.from({ length: 10 }, () => 'x'.repeat(1000))
        for (let made = 0; made < count; made++) await partition.produce(10, batchOf(values))
        return loaded(sharePartitions)
      }),
    )
    vi.spyOn(group.sharePartitions, 'find').mockImplementation(
      (_, __, index) => all[index] ?? 'UNKNOWN_TOPIC_OR_PARTITION',
    )
    const member = group.connect()
    const partitions = all.map((_, index) => ({
      partitionIndex: index,
      acknowledgementBatches: [],
    }))
    await member.fetch({ topics: [{ topicId, partitions }], maxRecords: 0 })
    return member
  }

  it('gets each in turn, also if it acknowledges by requests of their own', async () => {
    const member = await openMember([9, 9, 9, 9])
    const served = []
    for (let fetches = 0; fetches < 4; fetches++) {
      served.push(...(await member.fetch({ maxRecords: 10 })).served)
      expect(await member.acknowledge([])).toBe('NONE')
    }
    expect(served.toSorted((a, b) => a - b)).toEqual([0, 1, 2, 3])
  })

  it('alternates between two busy ones among idle ones', async () => {
    const member = await openMember([0, 0, 0, 0, 9, 9, 0, 0])
    const served = []
    for (let fetches = 0; fetches < 4; fetches++) {
      served.push(...(await member.fetch({ maxRecords: 10 })).served)
    }
    expect(served).toEqual([4, 5, 4, 5])
  })

  it.each([
    { maxRecords: 45, maxBytes: 100_000 },
    { maxRecords: 500, maxBytes: 85_000 },
  ])('gets a response from one that can fill it: %o', async (limits) => {
    const member = await openMember([30, 30, 30])
    // The first read of each partition shows the size of its records.
    for (let fetches = 0; fetches < 3; fetches++) await member.fetch({ maxRecords: 10 })
    expect((await member.fetch(limits)).served).toHaveLength(1)
  })

  it('gets a response from all if each has few records', async () => {
    const member = await openMember([1, 1, 1])
    expect((await member.fetch()).served).toEqual([0, 1, 2])
  })
})

describe('a share group', () => {
  it('without stored state is reported once, however often members fetch', async () => {
    const { connect, persister, refusals, time } = await openGroup()
    vi.spyOn(persister, 'read').mockResolvedValue('INVALID_REQUEST')
    const member = connect()
    for (let round = 0; round < 3; round++) {
      const fetching = member.fetch()
      await settled()
      time.advance(500)
      expect(nameOf((await fetching).row?.errorCode)).toBe('UNKNOWN_SERVER_ERROR')
    }
    expect(refusals).toEqual(['INVALID_REQUEST'])
  })

  it('starts at its configured offset reset, and stores that offset at once', async () => {
    const { partition, connect, persister } = await openGroup({ offsetReset: { type: 'latest' } })
    await partition.produce(5)
    const member = connect()
    const fetching = member.fetch()
    await settled()
    expect(persister.writes).toMatchObject([{ startOffset: 5, deliveryCompleteCount: 0 }])
    await partition.produce(1)
    expect((await fetching).acquired).toEqual([[5, 5]])
  })

  it('has one state write in flight, and batches acknowledgements in the next', async () => {
    const { partition, connect, persister, sharePartitions } = await openGroup()
    await partition.produce(10)
    const member = connect()
    await member.fetch()
    const before = persister.writes.length
    persister.isHolding = true
    const [shared] = sharePartitions.all()
    const [session] = sharePartitions.sessions.all()
    const responses = [0, 1, 2, 3].map(async (offset) => {
      return shared?.acknowledge(session?.owner ?? 0, [ack('accept', offset)])
    })
    await settled()
    persister.isHolding = false
    persister.letGo()
    expect(await Promise.all(responses)).toEqual([null, null, null, null])
    const startOffsets = persister.writes.slice(before).map(({ startOffset }) => startOffset)
    expect(startOffsets).toEqual([1, 4])
  })
})
