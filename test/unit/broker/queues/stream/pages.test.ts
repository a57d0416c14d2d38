// Pages of a stream: what they have, and how many a node keeps.

import { PageCache, parsePage } from '@samsa/broker/queues/stream/pages'
import { batchHeaderBytes, setBaseOffset } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it } from 'vitest'

function batchOf(offset: number, letters: string): Buffer {
  const batch = encodeBatch(
    Array.from(letters, (letter) => ({
      key: null,
      value: Buffer.from(letter),
      headers: [],
      timestampMs: 0,
    })),
  )
  setBaseOffset(batch, 0, offset)
  return batch
}

const parse = (from: number, batches: Buffer, nextOffset: number) =>
  parsePage(
    from,
    {
      offset: from,
      nextOffset,
      endOffset: nextOffset,
      abortedTransactions: null,
      bytes: [batches],
    },
    async (batch) => batch,
  )

it('begins within a batch, and ends before one that cannot be read', async () => {
  const damaged = batchOf(3, 'de').fill(0xff, batchHeaderBytes + 8)
  const page = await parse(1, Buffer.concat([batchOf(0, 'abc'), damaged, batchOf(5, 'f')]), 6)
  expect(page.records.map(({ value }) => String(value))).toEqual(['b', 'c'])
  expect(page).toMatchObject({ from: 1, to: 3, isCutOff: true })
})

it('divides a batch that would take too much memory', async () => {
  const batch = batchOf(0, 'a'.repeat(20_000))
  const first = await parse(0, batch, 20_000)
  const second = await parse(first.to, batch, 20_000)
  expect([first.records.length, second.records[0]?.offset]).toEqual([first.to, first.to])
  expect(second.to).toBe(20_000)
})

it('drops the pages that were used longest ago', () => {
  const cache = new PageCache(20)
  const page = (from: number) => ({
    from,
    to: from + 1,
    records: [],
    isCutOff: false,
    sizeBytes: 10,
  })
  cache.add('a', page(0))
  cache.add('b', page(0))
  cache.find('a', 0)
  cache.add('a', page(1))
  expect([cache.find('a', 0), cache.find('a', 1), cache.find('b', 0)]).toEqual([
    page(0),
    page(1),
    undefined,
  ])
})
