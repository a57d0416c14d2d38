// Selecting a group's records from a read gives the same result as checking each record, for any
// headers, timestamps, gaps and compression.

import { foundRecords } from '@samsa/broker/queues/share-partition/found-records'
import { select } from '@samsa/broker/queues/share-partition/select/select'
import { compressionId } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { decompress } from '@samsa/proto/record/compression/codecs'
import { batchRecords, decodeRecords } from '@samsa/proto/record/records'
import { recompressed } from '@samsa/proto/record/repack'
import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { queueBatch, recordOf, startMs } from '../../../../support/queue-records.ts'

const decompressBatch = async (batch: Buffer) => {
  const content = decompress(compressionId(batch, 0), batch.subarray(61), 1 << 26)
  return recompressed(batch, content, { compression: 'none', level: undefined })
}

const ttl = fc.constantFrom(null, '', '0', '5', '50', '500', '1e3', '-7', '9'.repeat(16), ' 5')
const record = fc.record({
  headers: fc.dictionary(fc.constantFrom('x-ttl-ms', 'x-ttl', 'other'), ttl),
  timestampMs: fc.nat(200).map((ms) => startMs + ms),
  gap: fc.nat(2),
})
const batch = fc.record({
  records: fc.array(record, { minLength: 1, maxLength: 8 }),
  compression: fc.constantFrom('none' as const, 'gzip' as const, 'lz4' as const),
  isTimeless: fc.boolean(),
})

function encoded(batches: readonly (typeof batch extends fc.Arbitrary<infer B> ? B : never)[]) {
  let offset = 0
  const buffers = batches.map(({ records, compression, isTimeless }) => {
    const baseOffset = offset
    const placed = records.map((one) => {
      offset += one.gap + 1
      const { timestampMs } = isTimeless ? { timestampMs: -1 } : one
      return { ...recordOf({ ...one, timestampMs }), offset: offset - 1 }
    })
    return encodeBatch(placed, { baseOffset, compression })
  })
  return { records: Buffer.concat(buffers), end: offset }
}

it('expires a record by the smaller of its own TTL and the topic TTL', async () => {
  const run = fc.property(
    fc.array(batch, { maxLength: 6 }),
    fc.constantFrom(Number.POSITIVE_INFINITY, 0, 20, 100),
    fc.nat(300),
    async (batches, ttlMs, laterMs) => {
      const { records, end } = encoded(batches)
      const nowMs = startMs + laterMs
      const found = foundRecords(0, { records, nextOffset: end, abortedTransactions: null })
      const { batches: ranges } = await select(
        found,
        records,
        { nowMs, ttlMs, filter: null },
        decompressBatch,
      )
      for (const { offset, timestampMs, headers } of decodeRecords(records)) {
        const text = headers.findLast(({ key }) => key === 'x-ttl-ms')?.value?.toString() ?? ''
        const own = /^\d{1,15}$/.test(text) ? Number(text) : Number.POSITIVE_INFINITY
        const isOver = timestampMs >= 0 && Number(timestampMs) + Math.min(own, ttlMs) < nowMs
        const range = ranges.find(({ first, last }) => first <= offset && offset <= last)
        expect(range, `offset ${offset}`).toBeDefined()
        expect(range?.skipReason).toBe(isOver ? 'expired' : undefined)
      }
    },
  )
  await fc.assert(run, { numRuns: 300 })
})

it('decompresses a large batch off-thread, unless the topic TTL expires all of it', async () => {
  const large = { value: Buffer.alloc(300_000), headers: { 'x-ttl-ms': '1' } }
  const records = queueBatch([large, {}], { compression: 'gzip' })
  const found = foundRecords(0, { records, nextOffset: 2, abortedTransactions: null })
  const elsewhere = vi.fn(decompressBatch)
  const rules = { nowMs: startMs + 10, ttlMs: Number.POSITIVE_INFINITY, filter: null }
  const { batches } = await select(found, records, rules, elsewhere)
  expect(batches).toEqual([
    { first: 0, last: 0, skipReason: 'expired' },
    { first: 1, last: 1 },
  ])
  expect(elsewhere).toHaveBeenCalledTimes(1)
  await select(found, records, { ...rules, ttlMs: 1 }, elsewhere)
  expect(elsewhere).toHaveBeenCalledTimes(1)
})

it('passes an unreadable batch on to the consumers', async () => {
  const records = queueBatch([{ headers: { 'x-ttl-ms': '1' } }], { compression: 'gzip' })
  records.fill(7, 61)
  expect(() => [...batchRecords(records)]).toThrow()
  const found = foundRecords(0, { records, nextOffset: 1, abortedTransactions: null })
  const rules = { nowMs: startMs + 10, ttlMs: Number.POSITIVE_INFINITY, filter: null }
  expect((await select(found, records, rules, decompressBatch)).batches).toEqual([
    { first: 0, last: 0 },
  ])
})

it('still selects records from the batches before and after an unreadable one', async () => {
  const damaged = queueBatch([{}], { compression: 'gzip', baseOffset: 2 })
  damaged.fill(7, 61)
  const records = Buffer.concat([
    queueBatch([{}, {}]),
    damaged,
    queueBatch([{ headers: { 'x-ttl-ms': '1' } }, {}], { baseOffset: 3 }),
  ])
  const found = foundRecords(0, { records, nextOffset: 5, abortedTransactions: null })
  const rules = { nowMs: startMs + 10, ttlMs: Number.POSITIVE_INFINITY, filter: null }
  expect((await select(found, records, rules, decompressBatch)).batches).toEqual([
    { first: 0, last: 1 },
    { first: 2, last: 2 },
    { first: 3, last: 3, skipReason: 'expired' },
    { first: 4, last: 4 },
  ])
})
