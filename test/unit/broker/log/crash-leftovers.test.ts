// Stale files after a kill or power loss: checkpoints of deleted logs, indexes that did not reach
// the device, a log start beyond the saved data. None may hide or bring back records.

import { OffsetCheckpoint } from '@samsa/broker/log/checkpoint/offset-checkpoint'
import type { LogManager } from '@samsa/broker/log/log-manager'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { describe, expect, it, vi } from 'vitest'
import {
  batchOf,
  FakeTime,
  logConfig,
  openLog,
  openManager,
  otherTopicId,
  sequencedBatch,
} from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

async function put(log: PartitionLog, count: number): Promise<void> {
  for (let index = 0; index < count; index++) {
    await log.append(batchOf(['value']), { leaderEpoch: 0, origin: 'client' }).written
  }
  log.updateHighWatermark(log.logEndOffset)
}

const ends = ({ logStartOffset, logEndOffset }: PartitionLog) => [logStartOffset, logEndOffset]
const afterKill = (disk: MemoryDisk) => openManager(disk.afterCrash('process', () => 0))
const recreated = (manager: LogManager) => manager.getOrCreate('events', otherTopicId, 0, logConfig)

describe('after kill -9', () => {
  it('a recreated topic has all its records', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const first = await openLog(manager)
    await put(first, 20)
    await first.deleteRecords(15)
    const second = await recreated(manager)
    await put(second, 10)
    expect(ends(await recreated(await afterKill(disk)))).toEqual([0, 10])
  })

  it('a topic recreated after a deletion and an earlier kill has all its records', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const first = await openLog(manager)
    await put(first, 20)
    await first.deleteRecords(15)
    await manager.release('events', 0, () => 'delete')
    const between = disk.afterCrash('process', () => 0)
    await put(await recreated(await openManager(between)), 10)
    expect(ends(await recreated(await afterKill(between)))).toEqual([0, 10])
  })

  it('a follower that was fully truncated to a lower offset starts there', async () => {
    const disk = new MemoryDisk()
    const log = await openLog(await openManager(disk))
    await put(log, 20)
    await log.deleteRecords(15)
    await log.truncateFullyAndStartAt(5)
    await put(log, 20)
    expect(ends(await openLog(await afterKill(disk)))).toEqual([5, 25])
  })

  it('a follower killed before it checkpointed a full truncation starts there', async () => {
    const disk = new MemoryDisk()
    const log = await openLog(await openManager(disk))
    await put(log, 20)
    await log.truncateFullyAndStartAt(5)
    const before = new OffsetCheckpoint(disk, '/data', 'log-start-offset-checkpoint')
    await before.write(() => new Map([['events-0', 15]]))
    const between = disk.afterCrash('process', () => 0)
    const again = await openLog(await openManager(between))
    expect(ends(again)).toEqual([5, 5])
    await put(again, 20)
    expect(ends(await openLog(await afterKill(between)))).toEqual([5, 25])
  })
})

describe('after a loss of power', () => {
  it('offsets of deleted records are not reused', async () => {
    const disk = new MemoryDisk()
    const log = await openLog(await openManager(disk))
    await put(log, 20)
    await log.flush()
    await put(log, 20)
    await log.deleteRecords(40)
    const again = await openLog(await openManager(disk.afterCrash('power', () => 0)))
    expect(ends(again)).toEqual([40, 40])
    await put(again, 1)
    expect(ends(again)).toEqual([40, 41])
  })

  it('closed segments keep their aborted transactions with flush.messages=1', async () => {
    const disk = new MemoryDisk()
    const time = new FakeTime()
    const topicConfig = { flushMessages: 1, segmentBytes: 700 }
    const log = await openLog(await openManager(disk, { topicConfig, time }), topicConfig)
    const open = sequencedBatch({ producerId: 1, sequence: 0, isTransactional: true })
    await log.append(open, { leaderEpoch: 0, origin: 'client' }).written
    const marker = encodeEndTransactionMarker(
      { type: 'abort', coordinatorEpoch: 0 },
      { producerId: 1, producerEpoch: 0, timestampMs: 1_700_000_000_000 },
    )
    await log.append(marker, { leaderEpoch: 0, origin: 'coordinator' }).written
    await put(log, 30)
    const indexes = () => disk.files('/data/events-0').filter((path) => path.endsWith('.txnindex'))
    await vi.waitUntil(() => indexes().length > 0)
    await put(log, 1)
    // Recovery points get to the device once a minute.
    time.advance(60_000)
    await vi.waitUntil(() => disk.files().includes('/data/recovery-point-offset-checkpoint'))
    const again = await openLog(
      await openManager(
        disk.afterCrash('power', () => 0),
        { topicConfig },
      ),
      topicConfig,
    )
    again.updateHighWatermark(again.logEndOffset)
    const { abortedTransactions } = await again.read({
      offset: 0,
      maxBytes: 200,
      minOneBatch: true,
      upTo: again.lastStableOffset,
      abortedTransactions: true,
    })
    expect(abortedTransactions).toEqual([{ producerId: 1, firstOffset: 0 }])
  })
})
