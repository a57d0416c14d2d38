// Expired records in a queue topic are not delivered and do not count as lag.

import { decodeRecords } from '@samsa/proto/record/records'
import { describe, expect, it, vi } from 'vitest'
import { queueBatch } from '../../../../support/queue-records.ts'
import {
  loaded,
  openSharePartitions,
  settled,
  sharedTopic,
  takeFrom,
} from '../../../../support/share-partition.ts'

const queue = { isEnabled: true, ttlMs: Number.POSITIVE_INFINITY }
const brief = { headers: { 'x-ttl-ms': '100' } }

async function open(options = queue) {
  const opened = await openSharePartitions({}, options)
  return { ...opened, shared: await loaded(opened.sharePartitions) }
}

it('expired records are not delivered, even after a release', async () => {
  const { partition, shared, time } = await open()
  await partition.produce(4, queueBatch([{}, brief, brief, {}]))
  expect((await takeFrom(shared, 2)).offsets).toEqual([0, 1])
  time.advance(101)
  shared.release(1)
  expect((await takeFrom(shared)).offsets).toEqual([0, 3])
  expect((await takeFrom(shared)).offsets).toEqual([])
})

it('expired records stay with a member that has already acquired them', async () => {
  const { partition, shared, time } = await open()
  await partition.produce(2, queueBatch([{}, brief]))
  expect((await takeFrom(shared)).offsets).toEqual([0, 1])
  time.advance(101)
  await partition.produce(1, queueBatch([{}]))
  expect((await takeFrom(shared, 500, 2)).offsets).toEqual([2])
  const accepted = [{ firstOffset: 0, lastOffset: 1, acknowledgeTypes: [1] }]
  expect(await shared.acknowledge(1, accepted)).toBeNull()
})

it('records also expire by the TTL of their topic', async () => {
  const { partition, shared, time } = await open({ isEnabled: true, ttlMs: 50 })
  await partition.produce(1, queueBatch([{}]))
  time.advance(51)
  await partition.produce(1, queueBatch([{ timestampMs: time.now }]))
  expect((await takeFrom(shared)).offsets).toEqual([1])
})

it('records do not expire on a topic that is not a queue', async () => {
  const { partition, shared, time } = await open({ isEnabled: false, ttlMs: 1 })
  await partition.produce(2, queueBatch([brief, {}]))
  time.advance(1000)
  expect((await takeFrom(shared)).offsets).toEqual([0, 1])
})

it('expired records do not count as lag, even if no member fetches', async () => {
  const { partition, persister, sharePartitions, time } = await openSharePartitions({}, queue)
  await loaded(sharePartitions)
  await partition.produce(3, queueBatch([brief, brief, {}]))
  time.advance(101)
  const topic = { id: partition.topicId, name: 'events', partitions: [{}] }
  await sharePartitions.settle('group', topic as never, [0])
  expect(persister.writes.at(-1)).toMatchObject({ startOffset: 2 })
  expect(sharePartitions.count, 'nothing is kept for a group without members').toBe(0)
})

it('a batch with only expired records is left out of the response', async () => {
  const { partition, shared, time } = await open()
  await partition.produce(1, queueBatch([{ value: 'a' }]))
  await partition.produce(2, queueBatch([brief, brief]))
  await partition.produce(1, queueBatch([{ value: 'b' }]))
  time.advance(101)
  const { offsets, batches } = await takeFrom(shared)
  expect(offsets).toEqual([0, 3])
  expect(Array.from(decodeRecords(batches), ({ value }) => String(value))).toEqual(['a', 'b'])
})

it('expired records get dead letters with the reason, if the group enables that', async () => {
  const deadLetters = {
    topic: 'dlq',
    copiesRecords: false,
    takesExpired: true,
    archivesOnFailure: false,
  }
  const opened = await openSharePartitions({ deadLetters }, queue)
  const shared = await loaded(opened.sharePartitions)
  await opened.partition.produce(3, queueBatch([brief, {}, brief]))
  opened.time.advance(101)
  expect((await takeFrom(shared)).offsets).toEqual([1])
  await settled()
  const reasons = opened.deadLetters.letters.map((one) => one['__dlq.errors.reason'])
  expect(reasons).toEqual(['expired', 'expired'])
  expect(opened.deadLetters.offsets).toEqual([0, 2])
})

describe('expired records behind one that does not expire', () => {
  const deadLetters = {
    topic: 'dlq',
    copiesRecords: false,
    takesExpired: true,
    archivesOnFailure: false,
  }
  const later = { headers: { 'x-ttl-ms': '500' } }

  async function openBacklog() {
    const opened = await openSharePartitions({ deadLetters }, queue)
    const lettersAfter = async (ms: number) => {
      opened.time.advance(ms)
      await opened.sharePartitions.settle('group', sharedTopic as never, [0])
      await settled()
      return opened.deadLetters.offsets
    }
    return { ...opened, lettersAfter }
  }

  it('get their dead letters without a member, each at its time', async () => {
    const { partition, sharePartitions, lettersAfter } = await openBacklog()
    await partition.produce(4, queueBatch([{}, later, brief, {}]))
    expect(await lettersAfter(100)).toEqual([])
    expect(await lettersAfter(1)).toEqual([2])
    expect(await lettersAfter(400)).toEqual([2, 1])
    expect((await takeFrom(await loaded(sharePartitions))).offsets).toEqual([0, 3])
  })

  it('get them after their member has released them', async () => {
    const { partition, sharePartitions, lettersAfter } = await openBacklog()
    sharePartitions.openSession('group', 'member', { signal: new AbortController().signal })
    const shared = await loaded(sharePartitions)
    await partition.produce(2, queueBatch([{}, brief]))
    await takeFrom(shared)
    expect(await lettersAfter(101)).toEqual([])
    shared.release(1)
    expect(await lettersAfter(0)).toEqual([1])
  })

  it('cost no reads of the backlog until they expire', async () => {
    const { partition, lettersAfter } = await openBacklog()
    const large = { value: Buffer.alloc(200_000) }
    for (let batch = 0; batch < 10; batch++) await partition.produce(1, queueBatch([large]))
    await partition.produce(1, queueBatch([later]))
    await lettersAfter(0)
    const read = vi.spyOn(partition.log, 'read')
    await lettersAfter(500)
    expect(read.mock.calls.map(([{ offset }]) => offset)).toEqual([0])
    expect(await lettersAfter(1)).toEqual([10])
    expect(read.mock.calls.length).toBeLessThanOrEqual(3)
  })
})
