// Which records of a ShareFetch response the member has acquired.

import { acquiredRecords } from '@samsa/kafka-client/queues/share-records'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { describe, expect, it } from 'vitest'

const source = { topic: 't', topicId: 'id', partition: 0, brokerId: 1 }
const batch = (baseOffset: number, count: number) =>
  encodeBatch(
    Array.from({ length: count }, (_, index) => ({
      key: null,
      value: Buffer.from(String(baseOffset + index)),
    })),
    { baseOffset },
  )
const range = (firstOffset: number, lastOffset: number, deliveryCount = 1) => {
  return { firstOffset, lastOffset, deliveryCount }
}

describe('acquiredRecords', () => {
  it('returns the records in the acquired ranges, with their delivery counts', () => {
    const batches = Buffer.concat([batch(10, 5), batch(15, 5)])
    const ranges = [range(11, 12), range(14, 16, 3)]
    const { records, gaps } = acquiredRecords(source, batches, ranges)
    expect(records.map(({ offset, deliveryCount }) => [offset, deliveryCount])).toEqual([
      [11, 1],
      [12, 1],
      [14, 3],
      [15, 3],
      [16, 3],
    ])
    expect(gaps).toEqual([])
  })

  it('returns acquired offsets without a record as gaps', () => {
    const batches = Buffer.concat([batch(0, 2), batch(4, 1)])
    const { records, gaps } = acquiredRecords(source, batches, [range(0, 6)])
    expect(records.map(({ offset }) => offset)).toEqual([0, 1, 4])
    expect(gaps).toEqual([2, 3, 5, 6])
  })

  it('refuses a range large enough to exhaust memory', () => {
    const ranges = [range(0, Number.MAX_SAFE_INTEGER - 1)]
    expect(() => acquiredRecords(source, batch(0, 1), ranges)).toThrow('at once')
  })
})
