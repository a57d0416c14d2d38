// Partitions with an even load roll and expire their segments at the same time. Syncing or deleting
// a large file holds one of the pool's four threads for long, and every log's writes need one.

import { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import { largeSyncBytes } from '@samsa/broker/log/limits'
import type { LogConfig } from '@samsa/broker/log/log-config'
import { describe, expect, it, vi } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  logConfig,
  openLog,
  openManager,
} from '../../../support/disk/log-fixture.ts'
import { MemoryDisk, type OperationKind } from '../../../support/disk/memory-disk.ts'
import { turns } from '../../../support/turns.ts'

const firstSegment = /\/events-[012]\/0{20}\.log/

/** Three logs with a first segment of `bytes`, which the next append closes. */
async function open(bytes: number, config: Partial<LogConfig> = {}, logDirs = ['/data']) {
  const [disk, time] = [new MemoryDisk(), new FakeTime()]
  const manager = await openManager(disk, { time, logDirs })
  const sizes = { segmentBytes: bytes + 200, maxMessageBytes: 2 * bytes + 200 }
  const logs: DiskPartitionLog[] = []
  for (const partition of [0, 1, 2]) {
    const log = await openLog(manager, { ...sizes, ...config }, partition)
    if (!(log instanceof DiskPartitionLog)) throw new TypeError('this log is not on a disk')
    await appendAll(log, [batchOf([Buffer.alloc(bytes)])])
    logs.push(log)
  }
  const roll = async () => {
    for (const log of logs) await appendAll(log, [batchOf([Buffer.alloc(200)])])
  }
  return { disk, time, manager, logs, roll }
}

/** Blocks these operations on the first segments; `blocked` has a function that ends each. */
function block(disk: MemoryDisk, blockedKind: OperationKind) {
  const blocked: (() => void)[] = []
  disk.onOperation = ({ kind, path }) => {
    if (kind !== blockedKind || !firstSegment.test(path)) return undefined
    return { kind: 'wait', until: new Promise((resolve) => blocked.push(resolve)) }
  }
  return blocked
}

async function expectOneAtATime(disk: MemoryDisk, blocked: (() => void)[]): Promise<void> {
  for (const count of [1, 2, 3]) {
    await vi.waitUntil(() => blocked.length >= count)
    await untilQuiet(disk)
    expect(blocked).toHaveLength(count)
    blocked.at(-1)?.()
  }
}

async function untilQuiet(disk: MemoryDisk): Promise<void> {
  for (let before = -1; before !== disk.operations;) {
    before = disk.operations
    await turns(20)
  }
}

describe('segments that are closed at the same time', () => {
  it('are synced one after the other if they are large, and all of them', async () => {
    const { disk, logs, roll } = await open(largeSyncBytes)
    const blocked = block(disk, 'sync')
    await roll()
    await expectOneAtATime(disk, blocked)
    await vi.waitFor(() => expect(logs.map((log) => log.recoveryPoint)).toEqual([1, 1, 1]))
  })

  it('do not delay the sync of a small one', async () => {
    const { disk, manager, roll } = await open(largeSyncBytes)
    const small = await openLog(manager, { segmentBytes: 100 }, 3)
    block(disk, 'sync')
    await roll()
    await appendAll(small, [batchOf(['a']), batchOf(['b'])])
    await vi.waitFor(() => expect(small).toHaveProperty('recoveryPoint', 1))
  })

  it('do not wait for each other in different log directories', async () => {
    const { disk, roll } = await open(largeSyncBytes, {}, ['/a', '/b', '/c'])
    const blocked = block(disk, 'sync')
    await roll()
    await vi.waitFor(() => expect(blocked).toHaveLength(3))
  })
})

it('segments that expire at the same time are deleted one after the other', async () => {
  const { disk, time, logs, roll } = await open(1000, { retentionBytes: 1 })
  await roll()
  for (const log of logs) expect(await log.applyRetention()).toBe(1)
  const blocked = block(disk, 'remove')
  time.advance(logConfig.fileDeleteDelayMs)
  await expectOneAtATime(disk, blocked)
  await vi.waitFor(() => expect(disk.files().filter((path) => firstSegment.test(path))).toEqual([]))
})
