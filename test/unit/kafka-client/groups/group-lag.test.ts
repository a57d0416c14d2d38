// The lag of a group is never a partial sum that passes for the whole.

import { type LogRanges, partitionLags, sumOfLags } from '@samsa/kafka-client/groups/group-lag'
import type { GroupOffset } from '@samsa/kafka-client/groups/group-offsets'
import { expect, it } from 'vitest'

const logs: LogRanges = {
  partitionCounts: new Map(Object.entries({ orders: 3, refunds: 1 })),
  starts: new Map(Object.entries({ 'orders-0': 0, 'orders-1': 100, 'orders-2': 7 })),
  ends: new Map(
    Object.entries({ 'orders-0': 500, 'orders-1': 400, 'orders-2': 7, 'refunds-0': 9 }),
  ),
}
const at = (partition: number, offset: number | null) => ({ topic: 'orders', partition, offset })
const lagOf = (offsets: GroupOffset[], assigned: string[] = [], ranges = logs) =>
  sumOfLags(partitionLags({ offsets, assigned }, ranges))

it('is whole if every partition with records has a committed offset', () => {
  expect(lagOf([at(0, 450), at(1, 400)], ['orders'])).toMatchObject({ lag: 50, isPartial: false })
})

it.each([[['orders']], [[]]])('is a lower bound without a commit, assigned %j', (assigned) => {
  expect(lagOf([at(0, 450)], assigned)).toEqual({
    lag: 50,
    isPartial: true,
    unreadable: 0,
    uncommitted: 1,
    uncommittedRecords: 300,
    deletedUnread: 0,
  })
})

it('counts an assigned topic in which nothing is committed', () => {
  const lag = lagOf([at(0, 500), at(1, 400)], ['refunds'])
  expect(lag).toMatchObject({ lag: 0, isPartial: true, uncommittedRecords: 9 })
})

it('is a lower bound while a log or an offset cannot be read', () => {
  const ends = new Map([...logs.ends].filter(([key]) => key !== 'orders-2'))
  const lag = lagOf([at(0, 450), at(1, null)], [], { ...logs, ends })
  expect(lag).toMatchObject({ lag: 50, isPartial: true, unreadable: 2, uncommitted: 0 })
})

it('takes the lag that a share group reports, and has none in a deleted topic', () => {
  const deleted = { topic: 'deleted', partition: 0, offset: 3 }
  const lag = lagOf([{ ...at(0, 450), lag: 5 }, at(1, 400), deleted])
  expect(lag).toMatchObject({ lag: 5, isPartial: false })
})
