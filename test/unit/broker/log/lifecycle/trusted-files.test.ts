// Start-up scans only part of a log. The index files that it trusts must be complete, whatever
// happened to their segment before.

import { OffsetCheckpoint } from '@samsa/broker/log/checkpoint/offset-checkpoint'
import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { describe, expect, it } from 'vitest'
import { endTransaction } from '../../../../support/disk/compacted-log.ts'
import { isEncrypted } from '../../../../support/disk/encryption.ts'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
  sequencedBatch,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const config = { segmentBytes: 1000 }
const rolling = () => batchOf(['x'.repeat(900)])
const aborted = [{ producerId: 7, firstOffset: 0 }]

async function abortOne(log: PartitionLog): Promise<void> {
  await appendAll(log, [sequencedBatch({ producerId: 7, sequence: 0, isTransactional: true })])
  await endTransaction(log, { type: 'abort', producerId: 7 })
}

async function abortedAfter(disk: MemoryDisk, kind: 'process' | 'power') {
  const log = await openLog(await openManager(disk.afterCrash(kind, () => 0.5)), config)
  const limits = { maxBytes: 1, minOneBatch: true, upTo: log.logEndOffset }
  return (await log.read({ ...limits, offset: 0, abortedTransactions: true })).abortedTransactions
}

function writeCheckpoint(disk: MemoryDisk, name: string, offset: number): Promise<void> {
  return new OffsetCheckpoint(disk, '/data', name).write(() => new Map([['events-0', offset]]))
}

describe('a segment keeps its aborted transactions', () => {
  it('when it was rolled during a flush', async () => {
    const disk = new MemoryDisk()
    const log = (await openLog(await openManager(disk), config)) as DiskPartitionLog
    await abortOne(log)
    let rolled: Promise<void> | undefined
    disk.onOperation = ({ kind }) => {
      if (kind === 'syncDirectory') rolled ??= appendAll(log, [rolling()])
      return undefined
    }
    await log.flush()
    await rolled
    await log.flush()
    await writeCheckpoint(disk, 'recovery-point-offset-checkpoint', log.recoveryPoint)
    expect(await abortedAfter(disk, 'power')).toEqual(aborted)
  })

  it('when it was truncated, then rolled by the next append', async () => {
    const disk = new MemoryDisk()
    const log = await openLog(await openManager(disk), config)
    await abortOne(log)
    await appendAll(log, [batchOf(['a']), batchOf(['b'])])
    await log.flush()
    await log.truncateTo(2)
    await appendAll(log, [rolling()])
    await log.flush()
    expect(await abortedAfter(disk, 'power')).toEqual(aborted)
  })

  it('when it was recovered, then rolled by the first append', async () => {
    const first = new MemoryDisk()
    const manager = await openManager(first)
    await abortOne(await openLog(manager, config))
    await manager.close()
    await openManager(first)
    const disk = first.afterCrash('process', () => 0)
    const log = await openLog(await openManager(disk), config)
    const never = new Promise<void>(() => {})
    const hasRolled = () => disk.files().some((path) => path.endsWith('2.log'))
    disk.onOperation = ({ path }) =>
      path.endsWith('index') && hasRolled() ? { kind: 'wait', until: never } : undefined
    await appendAll(log, [rolling()])
    expect(await abortedAfter(disk, 'process')).toEqual(aborted)
  })
})

it('a segment that was truncated and then rolled keeps its largest timestamp', async () => {
  const disk = new MemoryDisk()
  const time = new FakeTime()
  const first = await openManager(disk, { time })
  const old = batchOf(['old'], { timestampMs: time.now - 100_000 })
  await appendAll(await openLog(first, config), [old])
  await first.close()
  const manager = await openManager(disk, { time })
  const log = await openLog(manager, config)
  await appendAll(log, [batchOf(['young']), batchOf(['cut']), batchOf(['cut'])])
  await log.flush()
  await log.truncateTo(2)
  await appendAll(log, [rolling()])
  await log.flush()
  const restarted = await openManager(disk.afterCrash('power', () => 0.5))
  const again = await openLog(restarted, { ...config, retentionMs: 50_000 })
  again.updateHighWatermark(again.logEndOffset)
  expect(await (again as DiskPartitionLog).applyRetention()).toBe(0)
})

describe('a start after a clean shutdown', () => {
  const segment = '/data/events-0/00000000000000000000.log'

  async function stopped(valueBytes: number[]): Promise<MemoryDisk> {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const batches = valueBytes.map((bytes) => batchOf(['x'.repeat(bytes)]))
    await appendAll(await openLog(manager), batches)
    await manager.close()
    return disk
  }

  // A batch gets an index entry if 4 KiB precede it.
  it.each([[[]], [[10, 10]], [[5000, 10, 10]]])('finds the end of %j', async (valueBytes) => {
    const log = await openLog(await openManager(await stopped(valueBytes)))
    expect(log.logEndOffset).toBe(valueBytes.length)
  })

  it.skipIf(isEncrypted)('still notices an incomplete last batch, and cuts it', async () => {
    const disk = await stopped([5000, 10, 10])
    const file = await disk.open(segment, 'update')
    await file.truncate((await file.sizeBytes()) - 1)
    const log = await openLog(await openManager(disk))
    expect(log.logEndOffset).toBe(2)
    await appendAll(log, [batchOf(['next'])])
    expect(log.logEndOffset).toBe(3)
  })
})

it('a small active segment is recovered with its aborted transaction', async () => {
  const first = new MemoryDisk()
  const before = await openLog(await openManager(first), config)
  await abortOne(before)
  const disk = first.afterCrash('process', () => 0)
  const log = await openLog(await openManager(disk), config)
  expect(log.logEndOffset).toBe(2)
  expect(await abortedAfter(disk, 'process')).toEqual(aborted)
})
