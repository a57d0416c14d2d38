// Which producer snapshots a log keeps: none of batches that are gone, and not one for each
// restart.

import { basename } from 'node:path'
import type { LogConfig } from '@samsa/broker/log/log-config'
import { describe, expect, it } from 'vitest'
import {
  appendAll,
  FakeTime,
  managerConfig,
  openLog,
  openManager,
  readAll,
  sequencedBatch,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const batchBytes = sequencedBatch({ producerId: 1, sequence: 0 }).length

async function start(disk: MemoryDisk, config: Partial<LogConfig> = { flushMessages: 1 }) {
  const time = new FakeTime()
  const manager = await openManager(disk, { time, topicConfig: config })
  const log = await openLog(manager, config)
  const put = (producerId: number, sequence: number, leaderEpoch = 0) =>
    appendAll(log, [sequencedBatch({ producerId, sequence })], leaderEpoch)
  const values = async () => (await readAll(log)).map(([, value]) => value)
  return { time, manager, log, put, values }
}

function snapshotOffsets(disk: MemoryDisk): number[] {
  const paths = disk.files().filter((path) => path.endsWith('.snapshot'))
  return paths.map((path) => Number.parseInt(basename(path), 10))
}

describe('a snapshot of removed batches', () => {
  async function withTwoBatches(): Promise<MemoryDisk> {
    const disk = new MemoryDisk()
    const { manager, put } = await start(disk)
    await put(1, 0)
    await put(1, 1)
    await manager.close()
    expect(snapshotOffsets(disk)).toEqual([2])
    return disk
  }

  it('does not turn their retry into a duplicate after a power loss', async () => {
    const disk = await withTwoBatches()
    const before = await start(disk)
    // A log's first flush syncs its folder, which would hide a missing sync below.
    await before.put(1, 2)
    await before.log.truncateTo(1)
    await before.put(2, 0)
    await before.put(2, 1)

    const after = await start(disk.afterCrash('power', () => 0))
    await after.log.truncateTo(2)
    await after.put(1, 1, 1)
    expect(await after.values()).toEqual(['1/0', '2/0', '1/1'])
  })

  it('stays deleted when the log was emptied', async () => {
    const disk = await withTwoBatches()
    await (await start(disk)).log.truncateFullyAndStartAt(1)
    expect(snapshotOffsets(disk.afterCrash('power', () => 0))).toEqual([])
  })

  it('stays deleted when a start has finished the truncation', async () => {
    const disk = await withTwoBatches()
    const { log } = await start(disk)
    disk.onOperation = ({ path }) =>
      path.endsWith('.snapshot') ? { kind: 'error', code: 'EIO' } : undefined
    await expect(log.truncateTo(1)).rejects.toThrow()
    const restarted = disk.afterCrash('process', () => 0)
    expect((await start(restarted)).log.logEndOffset).toBe(1)
    expect(snapshotOffsets(restarted.afterCrash('power', () => 0))).toEqual([])
  })
})

it.each([
  { compact: true, delete: false },
  { compact: false, delete: true },
])('retention deletes the snapshots of earlier shutdowns, with %o', async (cleanupPolicy) => {
  const disk = new MemoryDisk()
  const config = { cleanupPolicy, segmentBytes: 3 * batchBytes }
  for (let sequence = 0; sequence < 5; sequence++) {
    const { manager, put } = await start(disk, config)
    await put(1, sequence)
    await manager.close()
  }
  const { time, log, put } = await start(disk, config)
  time.advance(managerConfig.retentionCheckIntervalMs)
  await expect.poll(() => snapshotOffsets(disk)).toEqual([3, 5])

  await log.truncateTo(4)
  await put(1, 3)
  expect(log.logEndOffset).toBe(4)
  await put(1, 4)
  expect(log.logEndOffset).toBe(5)
})
