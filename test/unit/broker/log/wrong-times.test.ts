// Compressed batches whose header disagrees with the record timestamps, as some clients write them:
// lookups and retention use the records. The full 64-bit timestamp range is preserved.

import { join } from 'node:path'
import zlib from 'node:zlib'
import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import type { LogConfig } from '@samsa/broker/log/log-config'
import type { DecompressBatch } from '@samsa/broker/log/partition-log'
import {
  batchField,
  batchHeaderBytes,
  maxTimestamp,
  updateCrc,
  writeInt64,
} from '@samsa/proto/record/batch'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { recompressed } from '@samsa/proto/record/repack'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { describe, expect, it, vi } from 'vitest'
import { appendAll, FakeTime, openLog, openManager } from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

const dayMs = 86_400_000
const client = { leaderEpoch: 0, origin: 'client' } as const

function batchAt(
  times: readonly Timestamp[],
  claimed?: number,
  options: BatchOptions = {},
): Buffer {
  const records = times.map((timestampMs) => ({ key: null, value: Buffer.alloc(10), timestampMs }))
  const batch = encodeBatch(records, { compression: 'gzip', ...options })
  if (claimed !== undefined) writeInt64(batch, claimed, batchField.maxTimestamp)
  updateCrc(batch, 0)
  return batch
}

async function open(config: Partial<LogConfig> = {}) {
  const time = new FakeTime()
  const disk = new MemoryDisk()
  const manager = await openManager(disk, { time, topicConfig: config })
  const log = (await openLog(manager, config)) as DiskPartitionLog
  return { time, disk, manager, log }
}

describe.each([
  ['that of the last record', 200],
  ['none', -1],
])('a batch whose header gives the max timestamp as %s', (_, claimed) => {
  it('is found by the timestamps of its records', async () => {
    const { log } = await open()
    await appendAll(log, [batchAt([100, 300, 200], claimed)])
    expect(await log.offsetForTimestamp(250)).toMatchObject({ offset: 1, timestamp: 300 })
    expect(await log.offsetOfMaxTimestamp()).toMatchObject({ offset: 1, timestamp: 300 })
  })

  it('is retained according to the timestamps of its records', async () => {
    const { log, time } = await open({ retentionMs: 7 * dayMs })
    await appendAll(log, [batchAt([time.now, time.now], claimed)])
    await appendAll(log, [batchAt([time.now - 8 * dayMs])])
    await log.applyRetention()
    expect(log.logStartOffset).toBe(0)
    time.advance(8 * dayMs)
    await log.applyRetention()
    expect(log.logStartOffset).toBe(3)
  })

  it('is checked against message.timestamp.after.max.ms', async () => {
    const { log, time } = await open({ messageTimestampAfterMaxMs: 1000 })
    const batch = batchAt([time.now, time.now + 2000, time.now], claimed)
    expect(() => log.append(batch, client)).toThrow('1 of 3 records are refused')
  })

  it('is detected as a duplicate until its producer expires', async () => {
    const { log, time, manager, disk } = await open()
    const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0 }
    await appendAll(log, [batchAt([time.now - 30 * dayMs], claimed, producer)])
    log.expireProducers()
    expect(log.append(batchAt([5], claimed, producer), client).duplicate).toBe(true)
    await manager.close()
    const again = (await openLog(await openManager(disk, { time }))) as DiskPartitionLog
    again.expireProducers()
    expect(again.append(batchAt([5], claimed, producer), client).duplicate).toBe(true)
    time.advance(2 * dayMs)
    again.expireProducers()
    expect(again.activeProducers()).toEqual([])
  })
})

describe.each([
  ['that of the last record', 200],
  ['none', -1],
])('a stored batch whose header gives the max timestamp as %s', (_, claimed) => {
  /** Stores the batch unchecked, as older versions did: a follower keeps its leader's bytes. */
  async function stored(times: (nowMs: number) => readonly Timestamp[]) {
    const { log, manager, disk, time } = await open()
    disk.nowMs = () => time.now
    const batch = batchAt(times(time.now), claimed)
    await log.appendAsFollower(batch).written
    await manager.close()
    const index = join(log.directory, '00000000000000000000.timeindex')
    await (await disk.open(index, 'create')).truncate(0)
    const again = (await openLog(await openManager(disk, { time }))) as DiskPartitionLog
    again.updateHighWatermark(again.logEndOffset)
    return { log: again, time }
  }

  it('is found by the timestamps of its records', async () => {
    const { log, time } = await stored((nowMs) => [nowMs - 100, nowMs, nowMs - 200])
    const found = { offset: 1, timestamp: time.now }
    expect(await log.offsetOfMaxTimestamp()).toMatchObject(found)
    expect(await log.offsetForTimestamp(time.now - 50)).toMatchObject(found)
    expect(await log.offsetForTimestamp(time.now + 1)).toBeNull()
  })

  it('is retained according to the timestamps of its records', async () => {
    const { log, time } = await stored((nowMs) => [nowMs - 30 * dayMs, nowMs, nowMs - 40 * dayMs])
    await log.applyRetention()
    expect(log.logStartOffset).toBe(0)
    time.advance(8 * dayMs)
    await log.applyRetention()
    expect(log.logStartOffset).toBe(3)
  })
})

describe('old records in recently written files, as in a moved or restored log,', () => {
  async function restored() {
    const { log, manager, disk, time } = await open({ segmentBytes: 100 })
    disk.nowMs = () => time.now
    const batches = [8, 8, 8, 0].map((days) => batchAt([time.now - days * dayMs]))
    await appendAll(log, batches)
    await manager.close()
    const again = await openManager(disk, { time, topicConfig: { segmentBytes: 100 } })
    const found = (await openLog(again, { segmentBytes: 100 })) as DiskPartitionLog
    found.updateHighWatermark(found.logEndOffset)
    const hold = Promise.withResolvers<void>()
    const isLookedAt = Promise.withResolvers<void>()
    disk.onOperation = ({ kind, path }) => {
      if (kind !== 'read' || !path.endsWith('0000.log')) return undefined
      isLookedAt.resolve()
      return { kind: 'wait', until: hold.promise }
    }
    return { log: found, manager: again, hold, isLookedAt: isLookedAt.promise, time, disk }
  }

  it('are scanned by retention without blocking appends', async () => {
    const { log, hold, isLookedAt, time } = await restored()
    const deleted = log.expireSegments(() => true).then(() => log.applyRetention())
    await isLookedAt
    await appendAll(log, [batchAt([time.now])])
    await log.flush()
    hold.resolve()
    expect(await deleted).toBe(3)
    expect(log.logStartOffset).toBe(3)
  })

  it('are not deleted if the node stops during the retention scan', async () => {
    const { log, manager, hold, isLookedAt, time } = await restored()
    time.advance(300_000)
    await isLookedAt
    const closed = manager.close()
    hold.resolve()
    await closed
    expect(log.logStartOffset).toBe(0)
  })
})

describe('large compressed batches without a max timestamp', () => {
  const much = (times: readonly Timestamp[]) => {
    const records = times.map((timestampMs) => {
      return { key: null, value: Buffer.alloc(200_000), timestampMs }
    })
    const batch = encodeBatch(records, { compression: 'gzip' })
    writeInt64(batch, -1, batchField.maxTimestamp)
    updateCrc(batch, 0)
    return batch
  }

  it('are not decompressed on append, by a leader or a follower', async () => {
    const [leader, follower] = [(await open()).log, (await open()).log]
    const decompressed = vi.spyOn(zlib, 'gunzipSync')
    const batch = much([-1, -1])
    await leader.append(Buffer.from(batch), { ...client, check: 'done' }).written
    expect(decompressed).not.toHaveBeenCalled()
    await follower.appendAsFollower(batch).written
    expect(decompressed.mock.results.filter(({ type }) => type === 'return')).toEqual([])
    decompressed.mockRestore()
  })

  it('are decompressed by the unpack function passed to a timestamp lookup', async () => {
    const { log, time, disk } = await open()
    disk.nowMs = () => time.now
    const batches = [much([5, 7]), much([9, 8])]
    const setBase = (batch: Buffer, offset: number) => batch.writeBigInt64BE(BigInt(offset), 0)
    for (const [at, batch] of batches.entries()) {
      setBase(batch, 2 * at)
      await log.appendAsFollower(batch).written
    }
    log.updateHighWatermark(log.logEndOffset)
    const decompressBatch = vi.fn<DecompressBatch>(async (batch) => {
      const content = zlib.unzipSync(batch.subarray(batchHeaderBytes))
      return recompressed(batch, content, { compression: 'none', level: undefined })
    })
    const unpackedHere = vi.spyOn(zlib, 'gunzipSync')
    expect(await log.offsetForTimestamp(6, decompressBatch)).toMatchObject({
      offset: 1,
      timestamp: 7,
    })
    expect(await log.offsetOfMaxTimestamp(decompressBatch)).toMatchObject({
      offset: 2,
      timestamp: 9,
    })
    expect(decompressBatch).toHaveBeenCalled()
    expect(unpackedHere.mock.results.filter(({ type }) => type === 'return')).toEqual([])
    unpackedHere.mockRestore()
  })

  it('are retained on a follower until their records have expired', async () => {
    const { log, time, disk } = await open({ retentionMs: 7 * dayMs })
    disk.nowMs = () => time.now
    await log.appendAsFollower(much([time.now, time.now])).written
    await log.appendAsFollower(batchAt([time.now - 8 * dayMs], undefined, { baseOffset: 2 }))
      .written
    log.updateHighWatermark(log.logEndOffset)
    await log.applyRetention()
    expect(log.logStartOffset).toBe(0)
    time.advance(8 * dayMs)
    await log.applyRetention()
    expect(log.logStartOffset).toBe(3)
  })
})

describe('timestamps in nanoseconds', () => {
  const withoutBounds = { messageTimestampAfterMaxMs: Number.MAX_SAFE_INTEGER }
  const start = 1_700_000_000_123_456_789n
  const batches = () =>
    Array.from({ length: 300 }, (_, index) => batchAt([start + BigInt(index * 3), start]))

  it('are stored, indexed and found to the last digit', async () => {
    const { log, manager, disk, time } = await open({ ...withoutBounds, indexIntervalBytes: 100 })
    await appendAll(log, batches())
    await manager.close()
    const again = await openLog(await openManager(disk, { time, topicConfig: withoutBounds }))
    for (const index of [1, 100, 299]) {
      const timestamp = start + BigInt(index * 3)
      const found = { offset: index * 2, timestamp }
      expect(await again.offsetForTimestamp(timestamp)).toMatchObject(found)
      expect(await again.offsetForTimestamp(timestamp - 1n)).toMatchObject(found)
    }
    expect(await again.offsetForTimestamp(start + 898n)).toBeNull()
    expect(await again.offsetOfMaxTimestamp()).toMatchObject({ offset: 598 })
  })

  it('are refused under the default message.timestamp.after.max.ms', async () => {
    const { log } = await open()
    expect(() => log.append(batchAt([start]), client)).toThrow(/is not between/)
  })

  it('do not roll a new segment for each batch', async () => {
    const { log } = await open({ ...withoutBounds, segmentMs: 100 })
    await appendAll(log, batches())
    expect(log.segmentCount).toBe(1)
    expect(maxTimestamp(batchAt([start]), 0)).toBe(start)
  })
})
