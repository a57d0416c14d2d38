// What a mirror changes in a source's batches, and which it takes for the same.

import { expect, it } from 'vitest'
import { adopt, isSameBatch } from '../../../../../broker/features/mirrors/batches.ts'
import { leaderEpoch, producerId } from '../../../../../proto/record/batch.ts'
import { checkCrc } from '../../../../../proto/record/batches.ts'
import { keylessBatch, valuesIn } from '../../../../support/batches.ts'

const batch = (values: string[], options: object = {}) =>
  keylessBatch(values, { timestampMs: 1, baseOffset: 10, leaderEpoch: 99, ...options })

it.each([
  [-1, -1],
  [0, 2 ** 52],
  [2 ** 50 + 7, 2 ** 52 + 2 ** 50 + 7],
  [2 ** 52 + 7, 2 ** 52 + 7],
])('gives producer %d the id %d, and drops an incomplete batch', (theirs, ours) => {
  const whole = batch(['a'], { producerId: theirs, producerEpoch: 0, baseSequence: 0 })
  const adopted = adopt(Buffer.concat([whole, batch(['b']).subarray(0, -1)]), 3)
  checkCrc(adopted, 0)
  expect([producerId(adopted, 0), leaderEpoch(adopted, 0), valuesIn(adopted)]).toEqual([
    ours,
    3,
    ['a'],
  ])
  expect(adopted).toHaveLength(whole.length)
})

it('does not hide damage by a new checksum', () => {
  const damaged = batch(['a'], { producerId: 1, producerEpoch: 0, baseSequence: 0 })
  damaged[damaged.length - 2] = 0
  expect(() => adopt(damaged, 3)).toThrow('checksum')
})

it('takes other records for the same batch only if compaction explains them', () => {
  const ours = batch(['a', 'b'])
  const cleaned = batch(['a'], { lastOffset: 11 })
  const verdicts = (theirs: Buffer) =>
    [false, true].map((isCompacted) => isSameBatch(ours, theirs, { isCompacted }))
  expect(verdicts(batch(['a', 'b'], { leaderEpoch: 1 }))).toEqual([true, true])
  expect(verdicts(cleaned)).toEqual([false, true])
  expect(verdicts(batch(['a', 'c']))).toEqual([false, false])
  expect(verdicts(batch(['a'], { lastOffset: 12 }))).toEqual([false, false])
})
