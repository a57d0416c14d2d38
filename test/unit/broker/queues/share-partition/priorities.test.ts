// Urgent records of a queue topic go first, and the others still get their turn.

import { BrokerError } from '@samsa/broker/runtime/errors'
import { expect, it, vi } from 'vitest'
import { queueBatch } from '../../../../support/queue-records.ts'
import { loaded, openSharePartitions, takeFrom } from '../../../../support/share-partition.ts'

const ttlMs = Number.POSITIVE_INFINITY
const of = (priority: number | string) => ({ headers: { 'x-priority': String(priority) } })

async function open(settings = {}) {
  const opened = await openSharePartitions(settings, { isEnabled: true, ttlMs })
  const { partition } = opened
  const produce = async (count: number, record: object) => {
    await partition.produce(count, queueBatch(Array.from({ length: count }, () => record)))
  }
  return { ...opened, produce, shared: await loaded(opened.sharePartitions) }
}

it('urgent records are delivered before older ones, highest priority first', async () => {
  const { produce, shared } = await open()
  for (let batch = 0; batch < 20; batch++) await produce(100, {})
  await produce(1, of(4))
  await produce(2, of(9))
  await produce(10, of('10'))
  expect((await takeFrom(shared, 5)).offsets).toEqual([2001, 2002])
  expect((await takeFrom(shared, 5)).offsets).toEqual([2000])
  expect((await takeFrom(shared, 5)).offsets).toEqual([0, 1, 2, 3, 4])
  await produce(1, of(1))
  expect((await takeFrom(shared, 5)).offsets).toEqual([2013])
})

it('urgent records come first again after a release', async () => {
  const { produce, shared } = await open()
  await produce(100, {})
  await produce(1, of(1))
  expect((await takeFrom(shared, 5, 1)).offsets).toEqual([100])
  expect((await takeFrom(shared, 5, 2)).offsets).toEqual([0, 1, 2, 3, 4])
  shared.release(1)
  expect((await takeFrom(shared, 5, 2)).offsets).toEqual([100])
})

it('every sixteenth response goes to the oldest records', async () => {
  const { produce, shared } = await open()
  await produce(10, {})
  await produce(200, of(9))
  const firsts: (number | undefined)[] = []
  for (let turn = 0; turn < 32; turn++) firsts.push((await takeFrom(shared, 2)).offsets[0])
  expect(firsts.indexOf(0)).toBe(15)
  expect(firsts.indexOf(2)).toBe(31)
  expect(firsts.filter((offset) => (offset ?? 0) >= 10)).toHaveLength(30)
})

it.each([
  ['no more than it asks for once priorities are used', of(0), 5],
  ['the whole batch where they are not', {}, 300],
])('a member that takes whole batches gets %s', async (_, record, count) => {
  const { produce, shared } = await open()
  await produce(300, record)
  expect((await takeFrom(shared, 5, 1, { isRecordLimited: false })).offsets).toHaveLength(count)
})

it('the turn of the oldest records lets no whole batch overtake urgent ones', async () => {
  const { produce, shared } = await open()
  await produce(300, {})
  await produce(100, of(9))
  const taken: number[] = []
  for (let turn = 0; turn < 21; turn++) {
    taken.push(...(await takeFrom(shared, 5, 1, { isRecordLimited: false })).offsets)
  }
  expect(taken.filter((offset) => offset < 300)).toEqual([0, 1, 2, 3, 4])
  expect(taken).toHaveLength(105)
})

it('urgent records that have expired let no older ones overtake the next', async () => {
  const { produce, shared, time } = await open()
  await produce(10, {})
  await produce(2_000, { headers: { 'x-priority': '9', 'x-ttl-ms': '1' } })
  await produce(1, of(4))
  time.advance(2)
  expect((await takeFrom(shared, 1)).offsets).toEqual([2_010])
})

it('records are delivered in offset order if the group disables priorities', async () => {
  const { produce, shared } = await open({ hasPriorities: false })
  await produce(10, {})
  await produce(1, of(9))
  expect((await takeFrom(shared, 2)).offsets).toEqual([0, 1])
})

it('accepting an urgent record is stored without moving the start offset', async () => {
  const { produce, persister, shared } = await open()
  await produce(10, {})
  await produce(1, of(9))
  await takeFrom(shared, 2)
  const accepted = [{ firstOffset: 10, lastOffset: 10, acknowledgeTypes: [1] }]
  expect(await shared.acknowledge(1, accepted)).toBeNull()
  expect(persister.writes.at(-1)).toMatchObject({
    startOffset: 0,
    batches: [{ firstOffset: 10, lastOffset: 10, deliveryState: 2 }],
  })
  expect((await takeFrom(shared)).offsets).toEqual(Array.from({ length: 10 }, (_, index) => index))
})

/** 6 MB, three times what one fetch scans, followed by the urgent record 6000. */
async function fill({ produce }: Awaited<ReturnType<typeof open>>): Promise<void> {
  for (let batch = 0; batch < 60; batch++) await produce(100, { value: Buffer.alloc(1024) })
  await produce(1, of(9))
}

it('urgent records are found behind a long backlog while no member fetches', async () => {
  const opened = await open()
  await fill(opened)
  await opened.sharePartitions.scans.done
  expect((await takeFrom(opened.shared, 5)).offsets).toEqual([6000])
})

it('urgent records are found after one fetch in a backlog older than the group', async () => {
  const opened = await open()
  await fill(opened)
  const late = await loaded(opened.sharePartitions, 'late')
  await takeFrom(late, 5)
  await opened.sharePartitions.scans.done
  expect((await takeFrom(late, 5)).offsets).toEqual([6000])
})

it('urgent records are still found after a background read has failed', async () => {
  const { partition, produce, shared, sharePartitions } = await open()
  const read = vi.spyOn(partition.log, 'read')
  read.mockRejectedValueOnce(new BrokerError('KAFKA_STORAGE_ERROR', 'unreadable'))
  await produce(1000, {})
  await sharePartitions.scans.done
  expect(read).toHaveBeenCalledOnce()
  await produce(1, of(9))
  expect((await takeFrom(shared, 5)).offsets).toEqual([1000])
})

it('a topic that is not a queue is not scanned for urgent records', async () => {
  const { partition, sharePartitions } = await openSharePartitions()
  await loaded(sharePartitions)
  const read = vi.spyOn(partition.log, 'read')
  await partition.produce(1000)
  await sharePartitions.scans.done
  expect(read).not.toHaveBeenCalled()
})
