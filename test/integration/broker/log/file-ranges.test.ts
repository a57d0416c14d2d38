// Batches that are sent straight from their file, or read at once from the log's end, match a
// consumer's ordinary read on the real disk, whatever has happened to the log.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import type { LogManager } from '@samsa/broker/log/log-manager'
import type { LogRange, PartitionLog } from '@samsa/broker/log/partition-log'
import { recordsIn } from '@samsa/broker/partition/io/read'
import { foundRecords } from '@samsa/broker/queues/share-partition/found-records'
import { batchField, batchHeaderBytes, setHolding, updateCrc } from '@samsa/proto/record/batch'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { endTransaction } from '../../../support/disk/compacted-log.ts'
import { sendsFromFiles } from '../../../support/disk/file-ranges.ts'
import { batchOf, openLog, openManager } from '../../../support/disk/log-fixture.ts'

const KiB = 1024
const maxBytes = 128 * KiB
const folder = mkdtempSync(join(tmpdir(), 'samsa-ranges-'))
let manager: LogManager
let partitions = 0

beforeAll(async () => {
  manager = await openManager(nodeDisk, { logDirs: [folder] })
})
afterAll(async () => {
  await manager.close()
  rmSync(folder, { recursive: true })
})

const newLog = () =>
  openLog(manager, { segmentBytes: 1024 * KiB, indexIntervalBytes: 4 * KiB }, partitions++)

function batchAt(baseOffset: number, bytes: number, options: object = {}): Buffer {
  const values = [`${baseOffset}`, Buffer.alloc(bytes, `${Math.random()}`)]
  return batchOf(values, { baseOffset, leaderEpoch: 0, ...options })
}

async function add(log: PartitionLog, batch: Buffer): Promise<void> {
  await log.appendAsFollower(batch).written
  log.updateHighWatermark(log.logEndOffset)
}

async function addPlain(log: PartitionLog, count: number, bytes = 20 * KiB): Promise<void> {
  for (let left = count; left > 0; left--) await add(log, batchAt(log.logEndOffset, bytes))
}

async function bytesOf({ records }: LogRange): Promise<Buffer> {
  const bytes = Buffer.alloc(records.length)
  await records.read(bytes, 0)
  return bytes
}

const firstRange = (log: PartitionLog) =>
  log.findRange({ offset: 0, maxBytes, upTo: log.logEndOffset, abortedTransactions: false })

const steps = {
  large: (log: PartitionLog) => addPlain(log, 12),
  small: (log: PartitionLog) => addPlain(log, 40, KiB),
  gap: (log: PartitionLog) => add(log, batchAt(log.logEndOffset + 3, 20 * KiB)),
  emptied(log: PartitionLog) {
    const empty = Buffer.from(batchAt(log.logEndOffset, 1).subarray(0, batchHeaderBytes))
    empty.writeInt32BE(batchHeaderBytes - 12, batchField.batchLength)
    empty.writeInt32BE(0, batchField.recordCount)
    updateCrc(empty, 0)
    return add(log, empty)
  },
  held(log: PartitionLog) {
    const batch = batchAt(log.logEndOffset, 20 * KiB)
    setHolding(batch, 0, true)
    updateCrc(batch, 0)
    return add(log, batch)
  },
  async aborted(log: PartitionLog) {
    const producerId = 1 + log.logEndOffset
    const transaction = { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }
    await add(log, batchAt(log.logEndOffset, 20 * KiB, transaction))
    await endTransaction(log, { type: 'abort', producerId })
  },
  cut: (log: PartitionLog) => log.truncateTo(Math.max(0, log.logEndOffset - 9)),
}

it("a file range is a prefix of a consumer's read", { timeout: 120_000 }, async () => {
  const names = fc.constantFrom('large', 'large', 'large', ...Object.keys(steps))
  let found = 0
  const holds = async (history: string[], committed: boolean, unseen: number) => {
    const log = await newLog()
    for (const name of history) await steps[name as keyof typeof steps](log)
    const upTo = Math.max(0, log.logEndOffset - unseen)
    for (let offset = 0; offset < upTo;) {
      const options = { offset, maxBytes, upTo, abortedTransactions: committed }
      const range = await log.findRange(options)
      const read = await log.read({ ...options, minOneBatch: true, forConsumer: true })
      if (range !== null) {
        found++
        const bytes = await bytesOf(range)
        expect(bytes.equals(read.records.subarray(0, bytes.length))).toBe(true)
        expect(range.recordCount).toBe(recordsIn(bytes))
        expect(range.nextOffset).toBeLessThanOrEqual(read.nextOffset)
        expect(read.abortedTransactions ?? []).toEqual([])
      }
      offset = Math.max(offset + 1, (range ?? read).nextOffset)
    }
  }
  const history = fc.array(names, { minLength: 3, maxLength: 10 })
  await fc.assert(fc.property(history, fc.boolean(), fc.nat(30), holds), { numRuns: 60 })
  expect(found > 0).toBe(await sendsFromFiles(folder))
})

it('a range for a share group ends with the asked batch and has no markers', {
  timeout: 120_000,
}, async () => {
  const names = fc.constantFrom('large', 'large', 'large', ...Object.keys(steps))
  let found = 0
  const holds = async (history: string[], count: number) => {
    const log = await newLog()
    for (const name of history) await steps[name as keyof typeof steps](log)
    const upTo = log.logEndOffset
    for (let offset = 0; offset < upTo;) {
      const options = { offset, maxBytes, upTo, abortedTransactions: false }
      const through = offset + count - 1
      const range = await log.findRange({ ...options, through })
      if (range !== null) {
        found++
        const bytes = await bytesOf(range)
        const { records } = await log.read({ ...options, minOneBatch: true, forConsumer: true })
        expect(bytes.equals(records.subarray(0, bytes.length))).toBe(true)
        const { batches } = foundRecords(offset, {
          ...range,
          records: bytes,
          abortedTransactions: null,
        })
        const offsets = batches.reduce((sum, { first, last }) => sum + last - first + 1, 0)
        expect(offsets).toBe(range.recordCount)
        expect(batches[0]?.first).toBeLessThanOrEqual(offset)
        expect(batches.at(-1)?.first).toBeLessThanOrEqual(through)
        expect(batches.at(-1)?.last).toBeGreaterThanOrEqual(through)
      }
      offset = range?.nextOffset ?? offset + 1
    }
  }
  const history = fc.array(names, { minLength: 3, maxLength: 10 })
  const count = fc.integer({ min: 7, max: 16 })
  await fc.assert(fc.property(history, count, holds), { numRuns: 60 })
  expect(found > 0).toBe(await sendsFromFiles(folder))
})

it('a second consumer at the same offset gets the same file range', async () => {
  const log = await newLog()
  await addPlain(log, 40)
  const options = { maxBytes, upTo: log.logEndOffset, abortedTransactions: false }
  const offset = (await firstRange(log))?.nextOffset ?? 0
  const one = await log.findRange({ ...options, offset })
  const other = await log.findRange({ ...options, offset })
  expect(other?.nextOffset).toBe(one?.nextOffset)
  expect(other !== null).toBe(await sendsFromFiles(folder))
})

it('a file range survives a truncation unless that removes its bytes', async () => {
  const log = await newLog()
  await addPlain(log, 20)
  const range = await firstRange(log)
  expect(range !== null).toBe(await sendsFromFiles(folder))
  if (range === null) return
  const bytes = await bytesOf(range)
  await log.truncateTo(range.nextOffset)
  expect((await bytesOf(range)).equals(bytes)).toBe(true)
  expect(range.records.descriptorNow()).not.toBeNull()
  await log.truncateTo(2)
  await addPlain(log, 20)
  expect(range.records.descriptorNow()).toBeNull()
  await expect(bytesOf(range)).rejects.toThrow('was cut while it was sent')
})

const tailOf = (log: PartitionLog, offset: number, more: object = {}) => ({
  offset,
  maxBytes,
  upTo: log.logEndOffset,
  abortedTransactions: false,
  allocate: (size: number) => Buffer.alloc(size + 7),
  ...more,
})

it("a read of the log's end is a consumer's read", { timeout: 120_000 }, async () => {
  const all = { ...steps, few: (log: PartitionLog) => addPlain(log, 3, KiB) }
  const round = fc.record({
    name: fc.constantFrom('few', 'few', 'few', ...Object.keys(all)),
    unseen: fc.nat(3),
    limit: fc.constantFrom(maxBytes, maxBytes, 2 * KiB),
  })
  let found = 0
  const rounds = fc.array(round, { minLength: 8, maxLength: 12 })
  const property = fc.property(rounds, fc.boolean(), async (history, committed) => {
    const log = await newLog()
    let offset = 0
    for (const { name, unseen, limit } of history) {
      await all[name as keyof typeof all](log)
      offset = Math.min(offset, log.logEndOffset)
      const upTo = log.logEndOffset - unseen
      const options = tailOf(log, offset, { upTo, maxBytes: limit, abortedTransactions: committed })
      const tail = log.readTail?.(options) ?? null
      const read = await log.read({ ...options, minOneBatch: true, forConsumer: true })
      offset = read.nextOffset
      if (tail === null) continue
      found++
      expect(tail.records.equals(read.records)).toBe(true)
      expect({ ...tail, records: null }).toEqual({ ...read, records: null })
    }
  })
  await fc.assert(property, { numRuns: 100 })
  expect(found > 0).toBe(await sendsFromFiles(folder))
})

it("several consumers read the log's end at once", async () => {
  const log = await newLog()
  await addPlain(log, 1, KiB)
  await log.read({ ...tailOf(log, 0), minOneBatch: true })
  await addPlain(log, 1, KiB)
  const ends = [1, 2, 3].map(() => log.readTail?.(tailOf(log, 2))?.nextOffset)
  expect(ends).toEqual(Array(3).fill((await sendsFromFiles(folder)) ? 4 : undefined))
})
