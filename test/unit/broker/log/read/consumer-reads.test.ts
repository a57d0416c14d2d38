// Reads for consumers that advance by records and for those that advance by batches: both reach the
// end, whatever compaction and aborted transactions have left.

import type { LogConfig } from '@samsa/broker/log/log-config'
import type { PartitionLog, ReadOptions } from '@samsa/broker/log/partition-log'
import {
  batchField,
  batchHeaderBytes,
  batchSize,
  isControl,
  lastOffset,
  producerId,
  recordCount,
  updateCrc,
} from '@samsa/proto/record/batch'
import { type BatchOptions } from '@samsa/proto/record/batch-builder'
import { batchRecords } from '@samsa/proto/record/records'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  cleanAll,
  compacted,
  endTransaction,
  keyed,
  openCompacted,
  roll,
} from '../../../../support/disk/compacted-log.ts'
import {
  appendAll,
  batchOf,
  openLog,
  openManager,
  readAll,
  sequencedBatch,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

async function open(config: Partial<LogConfig> = {}): Promise<PartitionLog> {
  return openLog(await openManager(new MemoryDisk()), config)
}

/** An empty batch, as compaction leaves one that must be kept. */
function emptied(
  baseOffset: number,
  count: number,
  options: BatchOptions & { timestampMs?: number } = {},
): Buffer {
  const values = Array.from({ length: count }, () => 'gone')
  const batch = batchOf(values, { baseOffset, leaderEpoch: 0, ...options })
  const empty = Buffer.from(batch.subarray(0, batchHeaderBytes))
  empty.writeInt32BE(batchHeaderBytes - 12, batchField.batchLength)
  empty.writeInt32BE(0, batchField.recordCount)
  updateCrc(empty, 0)
  return empty
}

async function replicate(log: PartitionLog, batches: readonly Buffer[]): Promise<void> {
  for (const batch of batches) await log.appendAsFollower(batch).written
  log.updateHighWatermark(log.logEndOffset)
}

function read(log: PartitionLog, offset: number, options: Partial<ReadOptions> = {}) {
  return log.read({
    offset,
    maxBytes: 1 << 20,
    minOneBatch: true,
    upTo: options.abortedTransactions === true ? log.lastStableOffset : log.highWatermark,
    abortedTransactions: false,
    forConsumer: true,
    ...options,
  })
}

function* batchesOf(records: Buffer): Generator<Buffer> {
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    yield records.subarray(at, at + batchSize(records, at))
  }
}

interface Client {
  /** Moves on by records, as kafkajs and Sarama do, or by the extent of batches, as most do. */
  readonly by: 'records' | 'batches'
  readonly committed?: boolean
  readonly maxBytes?: number
}

/** Reads from the start until there is no more progress, as a client does. */
async function consume(log: PartitionLog, { by, committed = false, maxBytes = 1 << 20 }: Client) {
  const values: string[] = []
  let offset = log.logStartOffset
  for (;;) {
    const { records, abortedTransactions } = await read(log, offset, {
      maxBytes,
      abortedTransactions: committed,
    })
    const from = offset
    const coming = [...(abortedTransactions ?? [])]
    const aborting = new Set<number>()
    for (const batch of batchesOf(records)) {
      while (coming[0] !== undefined && coming[0].firstOffset <= lastOffset(batch, 0)) {
        aborting.add(coming.shift()?.producerId ?? -1)
      }
      const producer = producerId(batch, 0)
      for (const record of batchRecords(batch)) {
        if (record.offset < from) continue
        if (by === 'records') offset = record.offset + 1
        if (!isControl(batch, 0) && !aborting.has(producer)) values.push(String(record.value ?? ''))
      }
      if (isControl(batch, 0)) aborting.delete(producer)
      if (by === 'batches') offset = lastOffset(batch, 0) + 1
    }
    // Such clients recognize a batch shortened by compaction and ask for the next offset.
    const isIncomplete = records.length > 0 && recordCount(records, 0) > 0
    if (offset === from && isIncomplete) offset++
    if (offset === from) return { values, offset }
  }
}

describe('a consumer', () => {
  it('past the last record of a cleaned segment gets the next records', async () => {
    const manager = await openManager(new MemoryDisk())
    const log = await openCompacted(manager)
    await appendAll(log, [
      keyed([
        ['a', '1'],
        ['b', '1'],
      ]),
      keyed([['b', '2']]),
    ])
    await roll(log)
    await appendAll(log, [keyed([['b', '3']])])
    await roll(log)
    await cleanAll(manager)
    let stuck = 0
    for (let offset = 0; offset < log.highWatermark; offset++) {
      const stored = await read(log, offset, { forConsumer: false })
      if (recordCount(stored.records, 0) > 0) continue
      stuck++
      expect(recordCount((await read(log, offset)).records, 0)).toBeGreaterThan(0)
    }
    expect(stuck).toBeGreaterThan(0)
    const expected = (await readAll(log)).map(([, value]) => value)
    expect((await consume(log, { by: 'records' })).values).toEqual(expected)
  })

  it('gets no empty batch, except as the last of a response', async () => {
    const log = await open()
    const full = (baseOffset: number) => batchOf([`${baseOffset}`], { baseOffset, leaderEpoch: 0 })
    await replicate(log, [
      emptied(0, 2),
      emptied(2, 1),
      full(3),
      emptied(4, 3),
      full(7),
      emptied(8, 1),
      emptied(9, 1),
    ])
    const { records, nextOffset } = await read(log, 0)
    const found = [...batchesOf(records)].map((batch) => [
      lastOffset(batch, 0),
      recordCount(batch, 0),
    ])
    // The last batch shows clients that advance by batches that they are at the end.
    expect(found).toEqual([
      [3, 1],
      [7, 1],
      [9, 0],
    ])
    expect(nextOffset).toBe(10)
  })

  it('at the end of a log is given the last batch, and nothing twice', async () => {
    const log = await open({ segmentBytes: 100 })
    await replicate(log, [
      batchOf(['a'], { baseOffset: 0, leaderEpoch: 0 }),
      emptied(1, 3),
      emptied(4, 2),
    ])
    const { records } = await read(log, 1)
    expect([...batchesOf(records)].map((batch) => lastOffset(batch, 0))).toEqual([5])
    expect(await consume(log, { by: 'batches' })).toEqual({ values: ['a'], offset: 6 })
    expect(await consume(log, { by: 'records' })).toEqual({ values: ['a'], offset: 1 })
    await replicate(log, [batchOf(['b'], { baseOffset: 6, leaderEpoch: 0 })])
    expect((await consume(log, { by: 'records' })).values).toEqual(['a', 'b'])
  })

  it('gets past more empty segments than one request may scan', async () => {
    const disk = new MemoryDisk()
    const log = await openLog(await openManager(disk), { segmentBytes: 61 })
    const count = 1200
    await replicate(
      log,
      Array.from({ length: count }, (_, offset) => emptied(offset, 1)),
    )
    await replicate(log, [batchOf(['found'], { baseOffset: count, leaderEpoch: 0 })])
    let reads = 0
    disk.onOperation = ({ kind }) => {
      if (kind === 'read') reads++
      return undefined
    }
    const perRequest: number[] = []
    for (let records = Buffer.alloc(0); records.length === 0 || recordCount(records, 0) === 0;) {
      reads = 0
      records = Buffer.from((await read(log, 0)).records)
      perRequest.push(reads)
    }
    expect(perRequest.length).toBeGreaterThan(1)
    expect(Math.max(...perRequest)).toBeLessThan(1100)
    // A repeated read skips the empty batches that the earlier reads found.
    reads = 0
    await read(log, 0)
    expect(reads).toBeLessThan(4)
  })

  it('gets new records where empty batches were before a truncation', async () => {
    const log = await open({ segmentBytes: 100 })
    await replicate(log, [emptied(0, 1), emptied(1, 1), emptied(2, 1)])
    await read(log, 0)
    await log.truncateTo(1)
    await replicate(log, [batchOf(['new'], { baseOffset: 1, leaderEpoch: 1 })])
    expect((await consume(log, { by: 'records' })).values).toEqual(['new'])
  })

  it('with read_committed skips aborted records, but no committed ones', async () => {
    const log = await open({ segmentBytes: 300 })
    const transactional = (sequence: number) =>
      sequencedBatch({ producerId: 7, sequence, isTransactional: true })
    for (let sequence = 0; sequence < 20; sequence++) {
      await appendAll(log, [transactional(sequence)])
    }
    await endTransaction(log, { type: 'abort', producerId: 7 })
    await appendAll(log, [transactional(20)])
    await endTransaction(log, { type: 'commit', producerId: 7 })
    const { records } = await read(log, 0, { abortedTransactions: true, maxBytes: 100 })
    expect(isControl(records, 0)).toBe(true)
    for (const by of ['records', 'batches'] as const) {
      const { values, offset } = await consume(log, { by, committed: true, maxBytes: 100 })
      expect([values, offset]).toEqual([['7/20'], 23])
    }
    expect((await consume(log, { by: 'records' })).values.length).toBe(21)
  })
})

describe('offsets by timestamp', () => {
  const base = 1_700_000_000_000
  const batch = (baseOffset: number, ms: number) =>
    batchOf([`${baseOffset}`], { baseOffset, leaderEpoch: 0, timestampMs: base + ms })

  it('skip batches that compaction has emptied', async () => {
    for (const segmentBytes of [100, 1 << 20]) {
      const log = await open({ segmentBytes })
      await replicate(log, [
        batch(0, 10),
        emptied(1, 1, { timestampMs: base + 30 }),
        emptied(2, 1, { timestampMs: base + 50 }),
        batch(3, 20),
        batch(4, 40),
      ])
      const found = async (ms: number) => (await log.offsetForTimestamp(base + ms))?.offset
      expect([await found(0), await found(15), await found(25), await found(45)]).toEqual([
        0,
        3,
        4,
        undefined,
      ])
    }
  })
})

type Step =
  | { readonly kind: 'roll' }
  | { readonly kind: 'clean' }
  | { readonly kind: 'write'; readonly key: number; readonly isTombstone: boolean }
  | { readonly kind: 'transaction'; readonly type: 'commit' | 'abort'; readonly keys: number[] }

const key = fc.nat(3)
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({ kind: fc.constant('write' as const), key, isTombstone: fc.boolean() }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('roll' as const) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('clean' as const) }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('transaction' as const),
      type: fc.constantFrom('commit' as const, 'abort' as const),
      keys: fc.array(key, { minLength: 1, maxLength: 4 }),
    }),
  },
)

describe('all consumers', () => {
  it('read the same records, whether they advance by record or by batch', async () => {
    const property = fc.property(
      fc.array(step, { maxLength: 40 }),
      fc.constantFrom(1, 200, 1 << 20),
      async (steps, maxBytes) => {
        const manager = await openManager(new MemoryDisk())
        const log = await openCompacted(manager, {
          ...compacted,
          segmentBytes: 1000,
          deleteRetentionMs: 0,
        })
        let sequence = 0
        for (const [index, step] of steps.entries()) {
          if (step.kind === 'roll') await roll(log)
          else if (step.kind === 'clean') await cleanAll(manager)
          else if (step.kind === 'transaction') {
            for (const key of step.keys) {
              const producer = {
                producerId: 5,
                producerEpoch: 0,
                baseSequence: sequence++,
                isTransactional: true,
              }
              await appendAll(log, [keyed([[`${key}`, `${index}`]], producer)])
            }
            await endTransaction(log, { type: step.type, producerId: 5 })
          } else {
            await appendAll(log, [keyed([[`${step.key}`, step.isTombstone ? null : `${index}`]])])
          }
        }
        for (const committed of [false, true]) {
          const [one, other] = [
            await consume(log, { by: 'records', committed, maxBytes }),
            await consume(log, { by: 'batches', committed, maxBytes }),
          ]
          expect(one.values).toEqual(other.values)
          expect(other.offset).toBe(log.highWatermark)
          if (!committed) {
            const stored = (await readAll(log)).map(([, value]) => value)
            expect(one.values).toEqual(stored.filter((value) => !isMarker(value)))
          }
        }
        await manager.close()
      },
    )
    await fc.assert(property, { numRuns: 60 })
  }, 60_000)
})

/** Whether the text is the six-byte value of a transaction marker. */
function isMarker(value: string): boolean {
  return value.startsWith('\0')
}
