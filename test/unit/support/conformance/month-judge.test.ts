// The judge of the month tests. In a compacted topic that was expanded, partitions are read in any
// order, and a key has a record in its former partition and in its present one.

import { expect, it } from 'vitest'
import type { EverydayClient } from '../../../support/month/everyday-client.ts'
import { faultsOfCompacted, faultsOfPlain } from '../../../support/month/judge.ts'

/** Records 0, 7 and 14 have the same key. */
const written = [
  { partition: 0, offset: 0, text: 'java 0' },
  { partition: 0, offset: 1, text: 'java 7' },
  { partition: 4, offset: 0, text: 'java 14' },
]
const acknowledged = written.map((one) => ({ topic: 'state', ...one }))
const writer = { name: 'java', acknowledged, givenUp: [] } as unknown as EverydayClient
const records = written.map(({ text, ...place }) => ({
  ...place,
  key: 'java-0',
  value: Buffer.from(text),
}))

function faultsOf(...indexes: number[]): string[] {
  const log = indexes.flatMap((index) => records[index] ?? [])
  return faultsOfCompacted('state', log, writer)
}

it('finds no fault, whichever partition is read first', () => {
  expect(faultsOf(1, 2)).toEqual([])
  expect(faultsOf(2, 0, 1)).toEqual([])
})

it('finds the loss of the newest record in either partition', () => {
  expect(faultsOf(0, 2)).toEqual(["java-0 in 0 is 'java 0' where 'java 7' was written last"])
  expect(faultsOf(1)).toEqual(["java-0 in 4 is 'undefined' where 'java 14' was written last"])
})

it('requires a record acknowledged without an offset to be somewhere in its partition', () => {
  const entry = { topic: 'orders', partition: 1, offset: Number.NaN, text: 'java 0' }
  const client = { name: 'java', acknowledged: [entry], givenUp: [] } as unknown as EverydayClient
  const logOf = (partition: number) => [
    { partition, offset: 5, key: '', value: Buffer.from(entry.text) },
  ]
  const lost = ["'java 0' was acknowledged at 1:NaN and is not there"]
  expect(faultsOfPlain('orders', logOf(1), client)).toEqual([])
  expect(faultsOfPlain('orders', logOf(2), client)).toEqual(lost)
  expect(faultsOfPlain('orders', [], client)).toEqual(lost)
})
