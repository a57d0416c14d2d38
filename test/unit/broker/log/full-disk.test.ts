// A full disk: what readers see while a write is rolled back, and how space is freed again.

import { OffsetCheckpoint } from '@samsa/broker/log/checkpoint/offset-checkpoint'
import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import type { LogConfig } from '@samsa/broker/log/log-config'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { describe, expect, it, vi } from 'vitest'
import { endTransaction } from '../../../support/disk/compacted-log.ts'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
  readAll,
  sequencedBatch,
} from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

const client = { leaderEpoch: 0, origin: 'client' } as const
const transactional = () => sequencedBatch({ producerId: 7, sequence: 0, isTransactional: true })

async function open(config: Partial<LogConfig> = {}) {
  const disk = new MemoryDisk()
  const time = new FakeTime()
  const log = (await openLog(await openManager(disk, { time }), config)) as DiskPartitionLog
  const overflow = () => {
    disk.capacityBytes = disk.usedBytes
    return expect(log.append(batchOf(['refused']), client).written).rejects.toThrow('no room')
  }
  return { disk, time, log, overflow }
}

describe('undoing a write', () => {
  it('never exposes an open transaction to read_committed readers', async () => {
    const { disk, log, overflow } = await open()
    await appendAll(log, [batchOf(['plain']), transactional()])
    const seen = new Set<number>()
    disk.onOperation = () => void seen.add(log.lastStableOffset)
    await overflow()
    expect([...seen]).toEqual([1])
  })

  it('leaves ended transactions readable', async () => {
    const { log, overflow } = await open()
    await appendAll(log, [transactional()])
    await endTransaction(log, { type: 'commit', producerId: 7 })
    await overflow()
    expect(log.lastStableOffset).toBe(2)
  })

  it('and a truncation that begins meanwhile leave the log open for appends', async () => {
    const { disk, time, log, overflow } = await open()
    await appendAll(log, [batchOf(['a']), batchOf(['b'])])
    let cut: Promise<void> | undefined
    disk.onOperation = ({ kind }) => {
      if (kind === 'truncate') cut ??= log.truncateTo(1)
      return undefined
    }
    await overflow()
    await cut
    disk.capacityBytes = Number.MAX_SAFE_INTEGER
    await vi.waitFor(async () => {
      time.advance(1000)
      await appendAll(log, [batchOf(['later'])])
    })
    expect(log.logEndOffset).toBe(2)
  })
})

describe('retention', () => {
  it.each([
    ['some segments', { retentionBytes: 200 }, 2],
    ['all segments', { retentionMs: 1 }, 3],
  ])('of %s frees space on a full disk, and keeps the offsets', async (_, config, start) => {
    const { disk, time, log } = await open({ segmentBytes: 300, ...config })
    for (const value of 'abc') await appendAll(log, [batchOf([value.repeat(200)])])
    await log.flush()
    const fullBytes = disk.usedBytes
    disk.capacityBytes = fullBytes
    time.now += 2
    await log.applyRetention()
    time.advance(1000)
    await vi.waitFor(() => {
      expect(disk.usedBytes).toBeLessThan(fullBytes - 400)
      expect(disk.files().filter((path) => path.endsWith('.deleted'))).toEqual([])
    })
    await disk.syncDirectory(log.directory)
    const again = await openLog(await openManager(disk.afterCrash('power', () => 0)))
    expect([again.logStartOffset, again.logEndOffset]).toEqual([start, 3])
  })
})

describe('start-up on a full disk', () => {
  function killedAndFull(disk: MemoryDisk): MemoryDisk {
    const full = disk.afterCrash('process', () => 0)
    full.onOperation = ({ kind }) =>
      kind === 'write' ? { kind: 'error', code: 'ENOSPC' } : undefined
    return full
  }

  it('recovers several segments, and writes their indexes once there is room', async () => {
    const { disk, log } = await open({ segmentBytes: 300 })
    await appendAll(log, [transactional()])
    await endTransaction(log, { type: 'abort', producerId: 7 })
    for (const value of 'ab') await appendAll(log, [batchOf([value.repeat(200)])])
    await log.flush()
    const full = killedAndFull(disk)
    const manager = await openManager(full)
    expect((await readAll(await openLog(manager))).map(([offset]) => offset)).toEqual([0, 1, 2, 3])
    full.onOperation = () => undefined
    await manager.close()
    const again = await openLog(await openManager(full.afterCrash('power', () => 0.5)))
    const limits = { maxBytes: 1000, minOneBatch: true, upTo: 4 }
    const read = await again.read({ ...limits, offset: 0, abortedTransactions: true })
    expect(read.abortedTransactions).toEqual([{ producerId: 7, firstOffset: 0 }])
    expect(again.logEndOffset).toBe(4)
  })

  it('keeps aborted transactions in memory, and writes them before the next batch', async () => {
    const config = { segmentBytes: 1000 }
    const { disk, log } = await open(config)
    await appendAll(log, [transactional()])
    await endTransaction(log, { type: 'abort', producerId: 7 })
    await log.flush()
    const checkpoint = new OffsetCheckpoint(disk, '/data', 'recovery-point-offset-checkpoint')
    await checkpoint.write(() => new Map([['events-0', 2]]))
    const abortedIn = async (of: PartitionLog) => {
      const range = { offset: 0, maxBytes: 1, minOneBatch: true, upTo: 2 }
      return (await of.read({ ...range, abortedTransactions: true })).abortedTransactions
    }
    const aborted = [{ producerId: 7, firstOffset: 0 }]
    const full = killedAndFull(disk)
    const between = await openLog(await openManager(full), config)
    expect(await abortedIn(between)).toEqual(aborted)
    // The append closes the segment, and no time index is written once the next one has a file.
    const never = new Promise<void>(() => {})
    const hasRolled = () => full.files().some((path) => path.endsWith('2.log'))
    full.onOperation = ({ path }) =>
      path.endsWith('.timeindex') && hasRolled() ? { kind: 'wait', until: never } : undefined
    await appendAll(between, [batchOf(['x'.repeat(900)])])
    expect(full.inode('/data/events-0/00000000000000000000.txnindex').sizeBytes).toBeGreaterThan(0)
    const again = await openLog(await openManager(full.afterCrash('process', () => 0)), config)
    expect(await abortedIn(again)).toEqual(aborted)
  })

  it('opens a log that begins below its checkpoint, and keeps what is appended later', async () => {
    const { disk, log } = await open()
    await appendAll(log, [batchOf(['a']), batchOf(['b']), batchOf(['c'])])
    await log.deleteRecords(3)
    disk.onOperation = ({ kind }) =>
      kind === 'write' ? { kind: 'error', code: 'ENOSPC' } : undefined
    await expect(log.truncateTo(1)).rejects.toThrow('failed')
    const full = killedAndFull(disk)
    const between = await openLog(await openManager(full))
    full.onOperation = () => undefined
    await appendAll(between, [batchOf(['new'])])
    const again = await openLog(await openManager(full.afterCrash('process', () => 0)))
    expect(await readAll(again)).toEqual([[1, 'new']])
  })
})
