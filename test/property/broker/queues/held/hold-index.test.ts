// The index selects runs of consecutive offsets as ranges, and others as lists. Either way, exactly
// the records of a part are located, marked as being delivered, and removed.

import { HoldIndex } from '@samsa/broker/queues/held/hold-index'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const all = Array.from({ length: 900 }, (_, offset) => offset)
const run = fc.tuple(fc.nat(all.length - 1), fc.nat(450), fc.boolean())
const partOffsets = fc.array(run, { maxLength: 4 }).map((runs) => {
  const offsets = runs.flatMap(([first, count, isReversed]) => {
    const some = all.slice(first, first + count)
    return isReversed ? some.toReversed() : some
  })
  return [...new Set(offsets)]
})

it('locates, marks and removes exactly the records of a part', async () => {
  const property = fc.property(partOffsets, (offsets) => {
    const index = new HoldIndex(':memory:')
    const location = { lastOffset: all.length, start: 0, end: 1, checksum: 1 }
    const facts = { dueMs: 1, sizeBytes: 1, keyHash: null, name: null, location }
    for (const offset of all) index.add({ ...facts, kind: 'record', offset })
    const part = { topicId: 't', partition: 0, isQuestion: false, producerId: 1, afterOffset: -1 }
    const times = { atMs: 1, intervalMs: 1, max: 1 }
    const inPart = new Set(offsets)
    const listed = () => index.list(null, all.length)

    expect(new Set(index.locate(offsets).keys())).toEqual(inPart)

    index.send({ ...part, offsets }, [], times)
    const leaving = listed().filter(({ isOnItsWay }) => isOnItsWay)
    expect(new Set(leaving.map(({ offset }) => offset))).toEqual(inPart)

    index.send({ ...part, offsets: [] }, [], times)
    expect(listed().map(({ offset }) => offset)).toEqual(all.filter((one) => !inPart.has(one)))
    expect(index.pending).toBe(all.length - offsets.length)
    index.close()
  })
  await fc.assert(property, { numRuns: 40 })
})
