// For any record priorities and worker behaviour, each record is held by one worker at a time, and
// all records are eventually finished.

import {
  type RecordStatus,
  UrgentRecords,
} from '@samsa/broker/queues/share-partition/select/urgent-records'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { queueBatch } from '../../../../support/queue-records.ts'
import { loaded, openSharePartitions, takeFrom } from '../../../../support/share-partition.ts'

it('offers the earliest available records of the highest available priority', async () => {
  const record = fc.record({
    priority: fc.nat(9),
    standings: fc.array(fc.constantFrom<RecordStatus>('free', 'held', 'done'), { minLength: 4 }),
  })
  await fc.assert(
    fc.property(fc.array(record), fc.integer({ min: 1, max: 5 }), (records, countMax) => {
      const urgent = new UrgentRecords()
      for (const [offset, { priority }] of records.entries()) urgent.add(offset, priority)
      const done = new Set<number>()
      for (let round = 0; round < 4; round++) {
        const recordStatusOf = (offset: number): RecordStatus => {
          const standing = records[offset]?.standings[round] ?? 'done'
          if (standing === 'done') done.add(offset)
          return done.has(offset) ? 'done' : standing
        }
        const isFree = (offset: number) =>
          !done.has(offset) && records[offset]?.standings[round] === 'free'
        const free = records.flatMap(({ priority }, offset) =>
          priority > 0 && isFree(offset) ? [{ offset, priority }] : [],
        )
        const highest = Math.max(...free.map(({ priority }) => priority))
        const expected = free.filter(({ priority }) => priority === highest)
        expect(urgent.next(countMax, recordStatusOf)).toEqual(
          expected.slice(0, countMax).map(({ offset }) => offset),
        )
      }
    }),
  )
})

it('gives each record to one of three workers at a time, until it is accepted', async () => {
  const batch = fc.array(
    fc.nat(9).map((value) => Math.max(0, value - 5)),
    {
      minLength: 1,
      maxLength: 12,
    },
  )
  const run = fc.property(
    fc.array(batch, { minLength: 1, maxLength: 10 }),
    fc.array(fc.record({ recordsMax: fc.integer({ min: 1, max: 6 }), isReleased: fc.boolean() }), {
      minLength: 5,
    }),
    async (batches, steps) => {
      const queue = { isEnabled: true, ttlMs: Number.POSITIVE_INFINITY }
      const { partition, persister, sharePartitions } = await openSharePartitions({}, queue)
      const shared = await loaded(sharePartitions)
      for (const priorities of batches) {
        const records = priorities.map((one) => ({ headers: { 'x-priority': String(one) } }))
        await partition.produce(records.length, queueBatch(records))
      }
      const count = batches.flat().length
      const finished = new Set<number>()
      const releases = new Set<number>()
      const holders = new Map<number, number>()
      for (let step = 0; finished.size < count; step++) {
        expect(step, 'steps').toBeLessThan(20 * count)
        const { recordsMax, isReleased } = steps[step % steps.length] ??
          steps[0] ?? { recordsMax: 1, isReleased: false }
        // A worker holds its records until its next turn, while the other two take theirs.
        const worker = 1 + (step % 3)
        for (const [offset, holder] of holders) {
          if (holder !== worker) continue
          const type = isReleased && !releases.has(offset) ? 2 : 1
          if (type === 1) finished.add(offset)
          releases.add(offset)
          holders.delete(offset)
          const said = { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] }
          expect(await shared.acknowledge(worker, [said])).toBeNull()
        }
        for (const offset of (await takeFrom(shared, recordsMax, worker)).offsets) {
          expect(finished.has(offset), 'is already accepted').toBe(false)
          expect(holders.has(offset), 'is already held').toBe(false)
          holders.set(offset, worker)
        }
      }
      expect(persister.writes.at(-1)?.startOffset).toBe(count)
    },
  )
  await fc.assert(run, { numRuns: 60 })
})
