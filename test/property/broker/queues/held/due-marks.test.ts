// A search for due records that starts at the saved marks (held/due-marks.ts) finds the same
// records as a full index scan, for any added records and any busy target partitions.

import { HoldIndex } from '@samsa/broker/queues/held/hold-index'
import type { HeldEntry } from '@samsa/broker/queues/held/index-entries'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const time = fc.nat(6)
const step = fc.record({
  entries: fc.array(
    fc.record({
      dueMs: fc.oneof(fc.constant(0), time),
      keyHash: fc.option(fc.nat(5)),
      name: fc.nat(3).map((id) => Buffer.of(id)),
      kind: fc.constantFrom<HeldEntry['kind']>('record', 'record', 'half', 'commit', 'rollback'),
      isInTransaction: fc.boolean(),
    }),
    { maxLength: 4 },
  ),
  endsTransaction: fc.boolean(),
  query: fc.record({
    nowMs: time,
    isQuestion: fc.boolean(),
    partitionCount: fc.constantFrom(3, 3, 3, 3, 3, 3, 3, 3, 3, 4),
    busy: fc.subarray([0, 1, 2]),
    limit: fc.integer({ min: 1, max: 5 }),
  }),
  sends: fc.boolean(),
  /** The new due time of the part in flight, if it is refused; -1 keeps the old one. */
  postponedMs: fc.option(fc.integer({ min: -1, max: 6 }), { freq: 2 }),
})

it('finds the same due records as a full index scan', async () => {
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    const index = new HoldIndex(':memory:')
    const keyHashes: (number | null)[] = []
    for (const { entries, endsTransaction, query, sends, postponedMs } of steps) {
      for (const { isInTransaction, name, ...given } of entries) {
        const offset = keyHashes.push(given.keyHash) - 1
        const named = given.kind === 'record' ? null : name
        const entry = { ...given, offset, name: named, sizeBytes: 1, location: null }
        if (isInTransaction) index.addOpen(1, entry)
        else index.add(entry)
      }
      if (endsTransaction) index.endTransaction(1, true)
      const { nowMs, isQuestion, partitionCount, busy, limit } = query
      const expected = index.list(null, 1_000).filter((one) => {
        const keyHash = keyHashes[one.offset] ?? null
        const isFree = keyHash === null || !busy.includes(keyHash % partitionCount)
        return isFree && !one.isOnItsWay && one.isUndecided === isQuestion && one.dueMs <= nowMs
      })
      const offsets = index.due(query).map(({ offset }) => offset)
      expect(offsets).toEqual(expected.slice(0, limit).map(({ offset }) => offset))
      if (!sends) continue
      const place = { topicId: String(isQuestion), partition: 0, isQuestion }
      const before = index.parts().find(({ topicId }) => topicId === place.topicId)?.offsets ?? []
      const postponed =
        postponedMs === null ? [] : before.map((offset) => ({ offset, dueMs: postponedMs }))
      const times = { atMs: nowMs, intervalMs: 1, max: 3 }
      index.send({ ...place, producerId: 1, afterOffset: -1, offsets }, postponed, times)
    }
    index.close()
  })
  await fc.assert(property)
})
