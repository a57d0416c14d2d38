// Producer state recovered at start-up after segments were removed: complete and not outdated.

import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import { expect, it } from 'vitest'
import { endTransaction } from '../../../../support/disk/compacted-log.ts'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
  sequencedBatch,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const afterKill = async (disk: MemoryDisk) =>
  openLog(await openManager(disk.afterCrash('process', () => 0)))

it('detects a duplicate batch after retention has deleted the active segment', async () => {
  const disk = new MemoryDisk()
  const time = new FakeTime()
  const manager = await openManager(disk, { time })
  const log = (await openLog(manager, { retentionMs: 1000 })) as DiskPartitionLog
  const batch = () => sequencedBatch({ producerId: 7, sequence: 0 })
  await appendAll(log, [batch()])
  time.now += 2000
  expect(await log.applyRetention()).toBe(1)
  await log.flush()
  const again = (await afterKill(disk)).append(batch(), { leaderEpoch: 0, origin: 'client' })
  expect(again).toMatchObject({ duplicate: true, baseOffset: 0 })
})

it('a crash during a full truncation leaves no open transaction behind', async () => {
  for (let at = 0, isCrashed = true; isCrashed; at++) {
    const disk = new MemoryDisk()
    const log = await openLog(await openManager(disk), { segmentBytes: 100 })
    await appendAll(log, [sequencedBatch({ producerId: 7, sequence: 0, isTransactional: true })])
    await endTransaction(log, { type: 'commit', producerId: 7 })
    await log.flush()
    const crashAt = disk.operations + at
    disk.onOperation = ({ index }) => (index === crashAt ? { kind: 'crash' } : undefined)
    await log.truncateFullyAndStartAt(100).catch(() => undefined)
    isCrashed = disk.crashed
    const again = await afterKill(disk)
    // If the truncation did not take effect, the follower would repeat it.
    if (again.logStartOffset !== 100) continue
    await appendAll(again, [batchOf(['new'])])
    expect(again.lastStableOffset, `crash at operation ${at}`).toBe(101)
  }
})
