// Reads and retention while the log changes: a file operation's result may be stale on arrival.

import { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { baseOffset } from '@samsa/proto/record/batch'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { expect, it } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
  readFrom,
  sequencedBatch,
} from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

const retentionMs = 3_600_000

/** Runs `change` once, during the next read or status call and before its result is returned. */
function duringNext(disk: MemoryDisk, kind: 'read' | 'status', change: () => Promise<unknown>) {
  let isDone = false
  disk.beforeResponse = (done, path) => {
    if (isDone || done !== kind || !path.endsWith('.log')) return undefined
    isDone = true
    return change()
  }
  return () => isDone
}

/** Applies retention, as the log manager does for each of its logs. */
function applyRetention(log: PartitionLog): Promise<number> {
  if (!(log instanceof DiskPartitionLog)) throw new TypeError('this log is not on a disk')
  return log.applyRetention()
}

async function abort(log: PartitionLog, producerId: number, timestampMs: number): Promise<void> {
  const producer = { producerId, producerEpoch: 0, timestampMs }
  const marker = encodeEndTransactionMarker({ type: 'abort', coordinatorEpoch: 0 }, producer)
  await log.append(marker, { leaderEpoch: 0, origin: 'coordinator' }).written
  log.updateHighWatermark(log.logEndOffset)
}

it('a read returns the aborted transactions of records deleted during the read', async () => {
  const disk = new MemoryDisk()
  const time = new FakeTime()
  const manager = await openManager(disk, { time })
  const log = await openLog(manager, { segmentMs: retentionMs / 2, retentionMs })
  const transaction = { producerId: 7, sequence: 0, isTransactional: true }
  await appendAll(log, [sequencedBatch({ ...transaction, timestampMs: time.now })])
  await abort(log, 7, time.now)
  time.now += retentionMs + 1
  await appendAll(log, [batchOf(['new'], { timestampMs: time.now })])

  const wasChanged = duringNext(disk, 'read', () => applyRetention(log))
  const upTo = log.lastStableOffset
  const limits = { maxBytes: 1 << 20, minOneBatch: true, upTo }
  const read = await log.read({ ...limits, offset: 0, abortedTransactions: true })
  expect([wasChanged(), log.logStartOffset, read.nextOffset]).toEqual([true, 2, 2])
  expect(read.abortedTransactions).toEqual([{ producerId: 7, firstOffset: 0 }])
})

it('a read caches no file position if the log is truncated during the read', async () => {
  const disk = new MemoryDisk()
  const log = await openLog(await openManager(disk))
  await appendAll(log, [batchOf(['a']), batchOf(['b'])])
  for (const value of ['c', 'd']) {
    await log.append(batchOf([value]), { leaderEpoch: 0, origin: 'client' }).written
  }
  const wasChanged = duringNext(disk, 'read', () => log.truncateTo(2))
  await readFrom(log, 2).catch(() => undefined)
  expect([wasChanged(), log.logEndOffset]).toEqual([true, 2])

  const longer = Array.from({ length: 4 }, () => batchOf(['x'.repeat(300)]))
  await appendAll(log, longer, 1)
  const { records } = await readFrom(log, 4)
  expect(baseOffset(records, 0)).toBe(4)
})

it('retention keeps a segment that is appended to during the check', async () => {
  const disk = new MemoryDisk()
  const time = new FakeTime()
  disk.nowMs = () => time.now
  const log = await openLog(await openManager(disk, { time }), { retentionMs })
  // Records without a time: the file's own time counts.
  await appendAll(log, [batchOf(['old'], { timestampMs: -1 })])
  time.now += retentionMs + 1
  const fresh = batchOf(['fresh'], { timestampMs: -1 })
  const wasChanged = duringNext(disk, 'status', () => appendAll(log, [fresh]))
  await applyRetention(log)
  expect([wasChanged(), log.logStartOffset, log.logEndOffset]).toEqual([true, 0, 2])
})
