// A worker's stream, with a model of a call and a real share partition.

import { EventEmitter } from 'node:events'
import type { ShareGroupSettings } from '@samsa/broker/config/share-groups'
import { StorageError } from '@samsa/broker/protocols/grpc/failure'
import { type WorkCall, WorkStream } from '@samsa/broker/protocols/grpc/work-stream'
import { SharePartitions } from '@samsa/broker/queues/share-partition/share-partitions'
import { AcknowledgeType, type WorkResponseInit } from '@samsa/proto/grpc/gen/storage'
import { describe, expect, it } from 'vitest'
import {
  loaded,
  openSharePartitions,
  settled,
  sharedTopic,
  takeFrom,
} from '../../../../support/share-partition.ts'
import { turns } from '../../../../support/turns.ts'

class FakeCall extends EventEmitter {
  /** Each as its offset and its delivery count. */
  readonly records: [number, number][] = []
  readonly results: string[] = []
  readonly failures: unknown[] = []
  readonly caller = { identity: { listener: 'APPS' }, require: () => undefined }
  readonly #closed = new AbortController()
  readonly signal = this.#closed.signal

  send({ records, results }: WorkResponseInit) {
    for (const one of records ?? [])
      this.records.push([one.record?.offset ?? -1, one.deliveryCount ?? 0])
    for (const { error } of results ?? []) this.results.push(error?.name ?? 'NONE')
    return new Promise((resolve) => setImmediate(resolve))
  }

  onClosed(listener: () => void) {
    this.signal.addEventListener('abort', listener)
  }

  fail(error: unknown) {
    this.failures.push(error)
    this.#closed.abort()
  }

  disconnect() {
    this.#closed.abort()
  }

  end() {}
  pause() {}
  resume() {}
}

/** Limit on metadata reads, to detect an endless loop: each attempt to find records makes one. */
const looksMax = 500

async function open(settings: Partial<ShareGroupSettings> = {}) {
  const { options, replicas, time, partition, persister } = await openSharePartitions(settings)
  const cluster = { isFinalized: true }
  const sharePartitions = new SharePartitions({
    ...options,
    storesHolders: () => cluster.isFinalized,
  })
  let looks = 0
  const metadata = () => {
    if (++looks > looksMax) throw new Error('looks for records without end')
    return {
      brokers: new Map(),
      features: new Map([['share.version', 1]]),
      topicsById: new Map([[sharedTopic.id, { ...sharedTopic, partitions: [] }]]),
    }
  }
  const metrics = { onFetched: () => undefined }
  const services = { sharePartitions, replicas, metadata, metrics, clock: time, timers: time }
  const work = (memberId: string, { topicIds = [sharedTopic.id], moreRecords = 10 } = {}) => {
    const call = new FakeCall()
    const stream = new WorkStream(call as unknown as WorkCall, {
      services: services as never,
      shareBytes: () => 1 << 20,
    })
    const partitions = topicIds.map((topicId) => ({ topic: 'events', topicId, partition: 0 }))
    const request = { groupId: 'group', memberId, partitions: { partitions }, reportsStarts: true }
    call.emit('data', { ...request, moreRecords, acknowledgements: [] })
    /** Resolves with the result. */
    const say = async (type: keyof typeof AcknowledgeType, offset = 0) => {
      const lock = {
        topicId: sharedTopic.id,
        partition: 0,
        firstOffset: offset,
        lastOffset: offset,
      }
      const rest = { deliveryCount: 1, delayMs: 0, error: '', report: null }
      const acknowledgements = [{ ...lock, ...rest, type: AcknowledgeType[type] }]
      call.emit('data', { partitions: null, moreRecords: 0, acknowledgements })
      await turns(20)
      return call.results.pop()
    }
    return { call, failures: call.failures, stream, say }
  }
  const joined = async (memberId: string, moreRecords = 10) => {
    const member = work(memberId, { moreRecords })
    await turns(20)
    return member
  }
  const pass = async (durationMs: number) => {
    time.advance(durationMs)
    await turns(20)
  }
  return { partition, persister, cluster, sharePartitions, work, joined, pass }
}

it('a stream fails when its member opens another one', async () => {
  const { partition, work } = await open()
  const former = work('member')
  await settled()
  const latter = work('member')
  await settled()
  await partition.produce(3)
  await settled()
  expect(former.failures).toEqual([expect.any(StorageError)])
  expect(former.failures[0]).toMatchObject({ kafkaError: 'SHARE_SESSION_NOT_FOUND' })
  await settled()
  expect(latter.call.records).toHaveLength(3)
  expect(latter.failures).toEqual([])
})

it('a stream keeps no session state for partitions that it has refused', async () => {
  const { sharePartitions, work } = await open()
  work('member', { topicIds: ['gone', sharedTopic.id, 'gone, too'] })
  await settled()
  expect(sharePartitions.sessions.partitionCount).toBe(1)
})

const lasting = { hasConnectionLocks: true, hasHandover: true, marksDeliveries: true }

describe('a worker whose connection breaks', () => {
  /** It has started the records 0 and 1, and buffered 2. */
  async function working() {
    const setup = await open(lasting)
    await setup.partition.produce(3)
    const worker = await setup.joined('worker', 3)
    for (const offset of [0, 1]) expect(await worker.say('ACKNOWLEDGE_START', offset)).toBe('NONE')
    return { ...setup, worker, other: await setup.joined('other') }
  }

  it.each([true, false])('keeps what it renews; the broker has noticed: %s', async (isNoticed) => {
    const { worker, other, joined, pass } = await working()
    if (isNoticed) worker.call.disconnect()
    await pass(1_900)
    const again = await joined('worker', 0)
    expect(other.call.records).toEqual([[2, 1]])
    expect(await again.say('ACKNOWLEDGE_RENEW', 0)).toBe('NONE')
    await pass(60_000)
    expect(other.call.records.slice(1)).toEqual([[1, 2]])
    expect(await again.say('ACKNOWLEDGE_ACCEPT', 0)).toBe('NONE')
  })

  it('loses its locks if it does not come back in time', async () => {
    const { worker, other, joined, pass } = await working()
    worker.call.disconnect()
    await pass(0)
    await pass(2_000)
    expect(other.call.records.slice(1).flat()).toEqual([0, 2, 1, 2])
    const again = await joined('worker', 0)
    expect(await again.say('ACKNOWLEDGE_RENEW', 0)).toBe('INVALID_RECORD_STATE')
  })

  it('is not waited for when it has ended its stream', async () => {
    const { worker, other, pass } = await working()
    worker.call.emit('end')
    await pass(0)
    expect(other.call.records.flat()).toEqual([0, 2, 1, 2, 2, 1])
  })

  it('gets the first result for an acknowledgement that it repeats', async () => {
    const { worker, joined } = await working()
    expect(await worker.say('ACKNOWLEDGE_ACCEPT', 1)).toBe('NONE')
    worker.call.disconnect()
    await joined('worker', 0)
    const again = await joined('worker', 0)
    expect(await again.say('ACKNOWLEDGE_REJECT', 1)).toBe('INVALID_RECORD_STATE')
    expect(await again.say('ACKNOWLEDGE_ACCEPT', 1)).toBe('NONE')
  })
})

describe('the backlog at a new leader', () => {
  /** The first worker has the record 0, the second 1. */
  async function working({ isFinalized = true } = {}) {
    const setup = await open(lasting)
    setup.cluster.isFinalized = isFinalized
    await setup.partition.produce(4)
    const workers = [await setup.joined('first', 1), await setup.joined('second', 1)] as const
    const elect = async () => {
      setup.partition.resign()
      setup.partition.elect()
      const { call } = await setup.joined('new')
      return () => call.records.map(([offset]) => offset)
    }
    const claim = async (index: 0 | 1) => {
      expect(await workers[index].say('ACKNOWLEDGE_RENEW', index)).toBe('NONE')
      expect(await workers[index].say('ACKNOWLEDGE_CLAIMED')).toBe('NONE')
    }
    return { ...setup, workers, elect, claim }
  }

  it('goes on once all workers have claimed their records, at each leader', async () => {
    const { elect, claim } = await working()
    await elect()
    await claim(0)
    const delivered = await elect()
    await claim(1)
    expect(delivered()).toEqual([])
    await claim(0)
    expect(delivered()).toEqual([2, 3])
  })

  it('waits for an absent worker as long as a lock lasts, and only once', async () => {
    const { elect, claim, pass, persister } = await working()
    const delivered = await elect()
    await claim(0)
    await pass(29_000)
    expect(delivered()).toEqual([])
    await pass(1_000)
    expect(delivered()).toEqual([1, 2, 3])
    expect(persister.writes.findLast(({ holders }) => holders)?.holders).toEqual(['first', 'new'])
  })

  it('does not wait for a worker that has left', async () => {
    const { elect, claim, workers, pass } = await working()
    workers[1].call.emit('end')
    await pass(0)
    const delivered = await elect()
    await claim(0)
    expect(delivered()).toEqual([1, 2, 3])
  })

  it('waits for a member that cannot claim, while that may have records', async () => {
    const { elect, claim, sharePartitions } = await working()
    const shares = await loaded(sharePartitions)
    expect((await takeFrom(shares, 1, -100)).offsets).toEqual([])
    await settled()
    expect((await takeFrom(shares, 1, -100)).offsets).toEqual([2])
    const delivered = await elect()
    await claim(0)
    await claim(1)
    expect(delivered()).toEqual([])
  })

  it('knows of a worker before that gets its first record', async () => {
    const { persister, joined, pass } = await working()
    persister.isHolding = true
    const { call } = await joined('third', 1)
    expect(call.records).toEqual([])
    persister.letGo()
    await pass(0)
    expect([call.records, persister.writes.at(-1)?.holders]).toEqual([
      [[2, 1]],
      ['first', 'second', 'third'],
    ])
  })

  it('waits for everybody until the upgrade is finalized', async () => {
    const { elect, claim, persister } = await working({ isFinalized: false })
    const delivered = await elect()
    await claim(0)
    await claim(1)
    expect([delivered(), persister.writes.filter(({ holders }) => holders)]).toEqual([[], []])
  })
})
