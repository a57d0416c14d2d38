// Which records a page has, wherever a reader begins.

import { pageBytesMax } from '@samsa/broker/queues/read/limits'
import { openPage, type Page, takeRecords } from '@samsa/broker/queues/read/page'
import { baseOffset, batchHeaderBytes } from '@samsa/proto/record/batch'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { batchRecords } from '@samsa/proto/record/records'
import { expect, it } from 'vitest'

const batchOf = (offsets: readonly number[], options: BatchOptions = {}, valueBytes = 1) =>
  encodeBatch(
    offsets.map((offset) => ({ offset, key: null, value: Buffer.alloc(valueBytes) })),
    { baseOffset: offsets[0] ?? 0, ...options },
  )
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at)
const offsetsOf = (page: Page, from: number) => Array.from(page.records(from), (one) => one.offset)

function open(from: number, batches: Buffer[], nextOffset: number) {
  const abortedTransactions = [{ producerId: 7, firstOffset: 0 }]
  const read = { records: Buffer.concat(batches), nextOffset, abortedTransactions }
  return openPage(from, read, async (batch) =>
    encodeBatch([...batchRecords(batch)], { baseOffset: baseOffset(batch, 0) }),
  )
}

it('gives the records from every offset on, without gaps and aborted records', async () => {
  const sparse = range(110, 400).filter((offset) => offset % 3 !== 0)
  const aborted = batchOf(range(100, 110), { producerId: 7, isTransactional: true })
  const batches = [batchOf(range(0, 100)), aborted, batchOf(sparse, { compression: 'gzip' })]
  const page = await open(5, batches, 400)
  const all = [...range(5, 100), ...sparse]
  for (const from of range(0, 401)) {
    expect(offsetsOf(page, from)).toEqual(all.filter((offset) => offset >= from))
  }
})

it('leaves out records whose offsets go back, or lie outside their batch', async () => {
  const page = await open(0, [batchOf([0, 2, 1, 9, 3]), batchOf([4])], 5)
  expect(offsetsOf(page, 0)).toEqual([0, 2, 3, 4])
})

it('ends at the first record that cannot be read, and tells where its batch ends', async () => {
  const damaged = batchOf([3, 4, 5]).fill(0xff, batchHeaderBytes + 8)
  const page = await open(1, [batchOf([0, 1, 2]), damaged, batchOf([6])], 7)
  expect(offsetsOf(page, 1)).toEqual([1, 2, 3])
  expect(page).toMatchObject({ from: 1, to: 4, damagedTo: 6 })
})

it('takes no further batch once it has decompressed enough, and counts that memory', async () => {
  const batches = [0, 1, 2].map((at) => batchOf([at], { compression: 'gzip' }, pageBytesMax / 2))
  const page = await open(0, batches, 3)
  expect([page.to, offsetsOf(page, 0)]).toEqual([2, [0, 1]])
  expect(page.sizeBytes).toBeGreaterThan(pageBytesMax)
})

it('fills a response, and tells where the next begins', async () => {
  const page = await open(0, [batchOf([0, 1, 5, 6])], 8)
  expect(takeRecords(page, 0, { records: 2, bytes: 100 }).nextOffset).toBe(5)
  expect(takeRecords(page, 0, { records: 9, bytes: 1 }).nextOffset).toBe(1)
  expect(takeRecords(page, 5, { records: 2, bytes: 100 }).nextOffset).toBe(8)
})
