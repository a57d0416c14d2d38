// What one crash leaves unsynced or incomplete must not be trusted after the next one.

import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import { describe, expect, it } from 'vitest'
import { endTransaction } from '../../../support/disk/compacted-log.ts'
import { encrypted } from '../../../support/disk/encryption.ts'
import {
  appendAll,
  batchOf,
  openLog,
  openManager,
  readAll,
  sequencedBatch,
} from '../../../support/disk/log-fixture.ts'
import { seededRandom } from '../../../support/disk/log-workload.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

const timestampMs = 1_600_000_000_000
const wholeSegment = () => batchOf(['x'.repeat(900)])
const seeds = Array.from({ length: 30 }, (_, seed) => seed)

async function start(disk: MemoryDisk, flushMessages = 1000) {
  const topicConfig = { segmentBytes: 1000, retentionMs: -1, flushMessages }
  const manager = await openManager(disk, { topicConfig })
  expect(manager.damaged).toEqual([])
  return { manager, log: (await openLog(manager, topicConfig)) as DiskPartitionLog }
}

const killed = (disk: MemoryDisk) => disk.afterCrash('process', () => 0)
const withoutPower = (disk: MemoryDisk) => disk.afterCrash('power', () => 0)

function crashAtFolderSync(disk: MemoryDisk): void {
  disk.onOperation = ({ kind }) => (kind === 'syncDirectory' ? { kind: 'crash' } : undefined)
}

async function stopped(...later: Buffer[]): Promise<MemoryDisk> {
  const disk = new MemoryDisk()
  const { manager, log } = await start(disk)
  await appendAll(log, [batchOf(['first'], { timestampMs }), ...later])
  await manager.close()
  return disk
}

describe('a rebuilt time index is complete', () => {
  async function recovered() {
    const first = await stopped()
    await start(first)
    const disk = killed(first)
    return { disk, ...(await start(disk)) }
  }

  async function offsetByTime(disk: MemoryDisk) {
    const { log } = await start(disk)
    return (await log.offsetForTimestamp(timestampMs))?.offset
  }

  it('when the process dies while the first append rolls its segment', async () => {
    const { disk, log } = await recovered()
    disk.onOperation = ({ kind, path }) =>
      kind === 'write' && path.endsWith('.timeindex') ? { kind: 'crash' } : undefined
    await expect(appendAll(log, [wholeSegment()])).rejects.toThrow()
    expect(await offsetByTime(killed(disk))).toBe(0)
  })

  it('when a full disk has refused that append', async () => {
    const { disk, log } = await recovered()
    disk.capacityBytes = disk.usedBytes
    await expect(appendAll(log, [wholeSegment()])).rejects.toThrow(/no room/)
    expect(await offsetByTime(killed(disk))).toBe(0)
  })

  it('when it was missing from an old segment', async () => {
    const disk = await stopped(wholeSegment())
    await disk.remove('/data/events-0/00000000000000000000.timeindex')
    await start(disk)
    await disk.syncDirectory('/data/events-0')
    expect(await offsetByTime(disk.afterCrash('power', () => 0.5))).toBe(0)
  })
})

it('flush.messages also syncs the name of a segment that a killed process created', async () => {
  const first = await stopped(wholeSegment())
  const before = await start(first, 1)
  crashAtFolderSync(first)
  await expect(appendAll(before.log, [batchOf(['unacknowledged'])])).rejects.toThrow()
  const disk = killed(first)
  await appendAll((await start(disk, 1)).log, [batchOf(['acknowledged'])])
  const { log } = await start(withoutPower(disk))
  expect(await readAll(log)).toContainEqual([3, 'acknowledged'])
})

it('the mark of a clean shutdown stays deleted if a killed start has deleted it', async () => {
  const first = await stopped()
  crashAtFolderSync(first)
  await expect(start(first)).rejects.toThrow()
  const disk = killed(first)
  await start(disk)
  expect(withoutPower(disk).files()).not.toContain('/data/.kafka_cleanshutdown')
})

it('segments that a recovery has removed do not come back behind new batches', async () => {
  const first = new MemoryDisk()
  const before = await start(first)
  await appendAll(before.log, [wholeSegment(), batchOf(['old'])])
  await before.log.flush()
  await first.remove('/data/events-0/00000000000000000001.snapshot')
  const segment = '/data/events-0/00000000000000000000.log'
  first.inode(segment).truncate(0)
  first.writeBack()
  const disk = withoutPower(first)
  await disk.remove('/data/events-0/leader-epoch-checkpoint')
  await appendAll((await start(disk)).log, [batchOf(['new'])])
  expect(await readAll((await start(withoutPower(disk))).log)).toEqual([[0, 'new']])
})

it.each(['index', 'txnindex'])(
  'a .%s that a killed start has emptied is synced',
  async (suffix) => {
    const first = new MemoryDisk()
    const manager = await openManager(first)
    const log = await openLog(manager, { indexIntervalBytes: 1 })
    await appendAll(log, [sequencedBatch({ producerId: 7, sequence: 0, isTransactional: true })])
    await endTransaction(log, { type: 'abort', producerId: 7 })
    await manager.close()
    await start(first)
    const second = killed(first)
    await (await start(second)).log.truncateTo(1)
    const third = killed(second)
    await (await start(third)).manager.close()
    const path = `/data/events-0/00000000000000000000.${suffix}`
    expect(withoutPower(third).inode(path).sizeBytes).toBe(0)
  },
)

it('a second log of a partition stays removed', async () => {
  const disk = new MemoryDisk()
  const logDirs = ['/a', '/b']
  for (const path of logDirs) {
    const manager = await openManager(disk, { logDirs: [path] })
    await appendAll(await openLog(manager), [batchOf(['same'])])
    await manager.close()
  }
  await openManager(disk, { logDirs })
  const isSegment = (path: string) => /events-0\/\d+\.log$/.test(path)
  expect(withoutPower(disk).files().filter(isSegment)).toHaveLength(1)
})

it('retention leaves no gap at which recovery would end the log', async () => {
  const disk = new MemoryDisk()
  const { log } = await start(disk, 1)
  await appendAll(log, [wholeSegment(), wholeSegment(), batchOf(['kept'])])
  await log.flush()
  await log.deleteRecords(2)
  await log.applyRetention()
  for (const seed of seeds) {
    const after = await start(disk.afterCrash('unordered power', seededRandom(seed)))
    expect(await readAll(after.log)).toEqual([[2, 'kept']])
  }
})

it('a torn header of an encrypted segment does not come back as damage', async () => {
  const path = '/0.log'
  const open = async (disk: MemoryDisk) => (await encrypted(disk)).open(path, 'create')
  const disk = new MemoryDisk()
  await (await open(disk)).write([Buffer.from('torn')], 0)
  disk.inode(path).truncate(50)
  disk.writeBack()
  await (await open(disk)).write([Buffer.from('next')], 0)
  for (const seed of seeds) {
    await expect(open(disk.afterCrash('power', seededRandom(seed)))).resolves.toBeDefined()
  }
})
