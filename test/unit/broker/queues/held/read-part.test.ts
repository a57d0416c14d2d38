// Reading a part from a real log returns only its records, and never damaged ones.

import { HoldIndexes, type IndexRequest } from '@samsa/broker/queues/held/hold-indexes'
import { type PartSource, readPart } from '@samsa/broker/queues/held/read-part'
import { bytesOf, packed } from '@samsa/broker/queues/held-thread/messages'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { decodeRecords } from '@samsa/proto/record/records'
import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { appendAll, openLog, openManager } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const path = ':memory:'
const valueAt = (offset: number) => `<${offset}>`.padEnd(500, 'x')

async function holdLog(sizes: readonly (readonly [count: number, compression: 'none' | 'lz4'])[]) {
  const log = await openLog(await openManager(new MemoryDisk()), {
    messageTimestampType: 'LogAppendTime',
  })
  for (const [count, compression] of sizes) {
    const records = Array.from({ length: count }, (_, at) => ({
      // Random, so that compressed batches are large, too.
      key: Buffer.from(crypto.getRandomValues(new Uint8Array(200))),
      value: Buffer.from(valueAt(log.logEndOffset + at)),
      timestampMs: 1,
    }))
    await appendAll(log, [encodeBatch(records, { compression })])
  }
  const upTo = log.logEndOffset
  log.updateHighWatermark(upTo)
  const indexes = new HoldIndexes()
  indexes.respond({ type: 'open', path, isNew: false })
  const all = { offset: 0, upTo, maxBytes: 1 << 24, minOneBatch: true, abortedTransactions: false }
  const { records: batches } = await log.read(all)
  const how = { isOwn: false, questions: { firstMs: 1, intervalMs: 1, max: 1 }, logStartOffset: 0 }
  indexes.respond({ type: 'fold', path, batches, passed: null, ...how })
  // Wipes the request's buffers after the response: the real thread does not keep them either.
  const call = async (given: IndexRequest) => {
    const request = packed(given)
    const response = indexes.respond(request)
    for (const bytes of bytesOf(request)) bytes.fill(0)
    return response
  }
  const feed = { path, call } as PartSource['feed']
  const values = async (offsets: number[]) => {
    const part = { topicId: 't', partition: 0, isQuestion: false, producerId: 1, afterOffset: -1 }
    const { signal } = new AbortController()
    const batch = await readPart({ ...part, offsets }, { log, feed, index: 0, nowMs: 1, signal })
    return [...decodeRecords(batch ?? Buffer.alloc(0))].map(({ value }) => String(value))
  }
  return { log, values }
}

it('returns any records of any batches in the order of the part', async () => {
  const batch = fc.tuple(fc.constantFrom(1, 3, 20, 200), fc.constantFrom('none', 'lz4'))
  const picks = fc.array(fc.nat(), { minLength: 1, maxLength: 60, size: 'max' })
  const property = fc.property(fc.array(batch, { minLength: 1 }), picks, async (a, b) => {
    const { log, values } = await holdLog(a)
    const offsets = [...new Set(b.map((pick) => pick % log.logEndOffset))]
    for (const order of [offsets, offsets.toSorted((x, y) => x - y)]) {
      expect(await values(order)).toEqual(order.map(valueAt))
    }
  })
  await fc.assert(property, { numRuns: 40 })
})

it('reads adjacent records of a large batch in one excerpt, not the whole batch', async () => {
  const { log, values } = await holdLog([
    [2, 'none'],
    [200, 'none'],
  ])
  const [whole, excerpts] = [vi.spyOn(log, 'read'), vi.spyOn(log, 'readExcerpt')]
  expect(await values([150, 7, 8])).toEqual([150, 7, 8].map(valueAt))
  expect(whole).not.toHaveBeenCalled()
  // In the order of the part.
  const counts = excerpts.mock.calls.map(([{ start, end }]) => Math.round((end - start) / 700))
  expect(counts).toEqual([1, 2])
})

it('reads the batch if an excerpt is wrong, and fails if that is damaged, too', async () => {
  const { log, values } = await holdLog([[200, 'none']])
  const damaged = (bytes: Buffer) => {
    bytes.write('?', bytes.indexOf('<7>'))
    return bytes
  }
  const [readExcerpt, read] = [log.readExcerpt.bind(log), log.read.bind(log)]
  log.readExcerpt = async (excerpt) => damaged((await readExcerpt(excerpt)) as Buffer)
  expect(await values([7, 8])).toEqual([7, 8].map(valueAt))
  log.read = async (options) => {
    const found = await read(options)
    return { ...found, records: damaged(found.records) }
  }
  await expect(values([7, 8])).rejects.toThrow('damaged')
})

it('omits records that were deleted from the log', async () => {
  const { log, values } = await holdLog([
    [50, 'none'],
    [50, 'none'],
  ])
  await log.deleteRecords(50)
  expect(await values([7, 70])).toEqual([valueAt(70)])
  expect(await values([60, 7, 71, 70, 8, 61])).toEqual([60, 71, 70, 61].map(valueAt))
})
