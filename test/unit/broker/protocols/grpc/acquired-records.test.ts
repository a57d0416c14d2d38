// Which records of a read a member has acquired, and which offsets have no record.

import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it } from 'vitest'
import { acquiredRecords } from '../../../../../broker/protocols/grpc/acquired-records.ts'

const batch = (baseOffset: number, count: number) =>
  encodeBatch(
    Array.from({ length: count }, () => ({ key: null, value: Buffer.from('v') })),
    {
      baseOffset,
    },
  )

it('returns the records in the ranges, and reports offsets without a record', () => {
  const batches = Buffer.concat([batch(10, 5), batch(17, 3)])
  const ranges = [
    { firstOffset: 11, lastOffset: 12, deliveryCount: 1 },
    { firstOffset: 14, lastOffset: 17, deliveryCount: 3 },
    { firstOffset: 19, lastOffset: 21, deliveryCount: 2 },
  ]
  const gaps: unknown[] = []
  const found = [...acquiredRecords(batches, ranges, (gap) => gaps.push(gap))]
  expect(found.map(({ record, deliveryCount }) => [record.offset, deliveryCount])).toEqual([
    [11, 1],
    [12, 1],
    [14, 3],
    [17, 3],
    [19, 2],
  ])
  expect(gaps).toEqual([
    { first: 15, last: 16 },
    { first: 20, last: 21 },
  ])
})
