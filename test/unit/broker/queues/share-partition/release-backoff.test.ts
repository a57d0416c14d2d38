// Release backoff (KIP-1395): a released record is redelivered only after a delay.

import { releaseDelayMs } from '@samsa/broker/queues/share-partition/release-backoff'
import { expect, it } from 'vitest'
import {
  loaded,
  openSharePartitions,
  settled,
  takeFrom,
} from '../../../../support/share-partition.ts'

const release = [{ firstOffset: 1, lastOffset: 1, acknowledgeTypes: [2] }]

it('holds a released record back, and none of the others', async () => {
  const releaseBackoff = { isExponential: false, firstMs: 5_000, maxMs: 2_000 }
  const { partition, sharePartitions, time } = await openSharePartitions({ releaseBackoff })
  const shared = await loaded(sharePartitions)
  await partition.produce(3)
  expect((await takeFrom(shared)).offsets).toEqual([0, 1, 2])
  expect(await shared.acknowledge(1, release)).toBeNull()
  await partition.produce(1)
  expect((await takeFrom(shared, 500, 2)).offsets).toEqual([3])
  time.advance(1_999)
  expect(shared.isReady).toBe(false)
  let woken = 0
  shared.waiting.add({ wake: () => woken++ })
  time.advance(1)
  expect(woken, 'who waits for records is told').toBe(1)
  expect((await takeFrom(shared, 500, 2)).offsets).toEqual([1])
})

it('the backoff ends with a leader change: the new leader delivers at once', async () => {
  const releaseBackoff = { isExponential: false, firstMs: 5_000, maxMs: 5_000 }
  const { partition, sharePartitions } = await openSharePartitions({ releaseBackoff })
  const shared = await loaded(sharePartitions)
  await partition.produce(3)
  await takeFrom(shared)
  await shared.acknowledge(1, release)
  partition.resign()
  await settled()
  partition.elect()
  expect((await takeFrom(await loaded(sharePartitions))).offsets).toEqual([0, 1, 2])
})

it('the backoff doubles with each delivery up to the maximum, with 20 % jitter', () => {
  const exponential = { isExponential: true, firstMs: 1_000, maxMs: 6_000 }
  const delays = [1, 2, 3, 4, 9].map((deliveries) => {
    return Array.from({ length: 100 }, (_, first) => {
      return releaseDelayMs({ first, deliveries }, exponential)
    })
  })
  const between = (from: number, to: number) => (ms: number) => ms >= from && ms <= to
  expect(delays[0]?.every(between(800, 1_200))).toBe(true)
  expect(new Set(delays[0]).size).toBeGreaterThan(50)
  expect(delays[1]?.every(between(1_600, 2_400))).toBe(true)
  expect(delays[2]?.every(between(3_200, 4_800))).toBe(true)
  expect(delays[4]).toEqual(Array.from({ length: 100 }, () => 6_000))
})

it.each([null, { isExponential: false, firstMs: 50, maxMs: 50 }])(
  "a per-record delay from the member applies when the group's backoff is %o",
  async (releaseBackoff) => {
    const { partition, sharePartitions, time } = await openSharePartitions({ releaseBackoff })
    const shared = await loaded(sharePartitions)
    await partition.produce(2)
    await takeFrom(shared)
    await shared.acknowledge(1, [releaseAfter(0, 3_000), releaseAfter(1, 1_000)])
    time.advance(999)
    expect(shared.isReady).toBe(false)
    time.advance(1)
    expect((await takeFrom(shared)).offsets).toEqual([1])
    time.advance(2_000)
    expect((await takeFrom(shared)).offsets).toEqual([0])
  },
)

it('a delay requested by a member does not lift the delivery limit', async () => {
  const { partition, sharePartitions, persister } = await openSharePartitions({
    deliveryCountLimit: 1,
  })
  const shared = await loaded(sharePartitions)
  await partition.produce(1)
  await takeFrom(shared)
  await shared.acknowledge(1, [releaseAfter(0, 1_000)])
  expect(persister.store.read().startOffset).toBe(1)
})

function releaseAfter(offset: number, delayMs: number) {
  return { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [2], delayMs }
}
