// Offset lookup by time: where batches are decompressed, and the result while a new leader does not
// yet know what is committed.

import { randomBytes } from 'node:crypto'
import { checkBatch } from '@samsa/broker/log/append/batch-check'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { LookUps } from '@samsa/broker/partition/io/look-up'
import type { Leading } from '@samsa/broker/partition/replica/leading'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { describe, expect, it, vi } from 'vitest'
import { appendAll, openLog, openManager } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const firstMs = 1_700_000_000_000

/** Records a millisecond apart. */
function batchOf(firstMsOfBatch: number, count: number, value: Buffer): Buffer {
  const records = Array.from({ length: count }, (_, at) => {
    return { key: null, value, timestampMs: firstMsOfBatch + at }
  })
  return encodeBatch(records, { compression: 'gzip' })
}

async function logOf(batches: readonly Buffer[]) {
  const manager = await openManager(new MemoryDisk())
  const log = await openLog(manager, {
    compressionType: 'gzip',
    messageTimestampType: 'CreateTime',
  })
  await appendAll(log, batches)
  const check = vi.fn<(batch: Buffer, how: Parameters<typeof checkBatch>[1]) => Promise<Buffer>>(
    async (batch, how) => checkBatch(Buffer.from(batch), how),
  )
  return { log, check, lookUps: new LookUps({ check }) }
}

function ledBy(log: PartitionLog, isCaughtUp = true) {
  return { lead: () => ({ log, isCaughtUp }) as unknown as Leading }
}

describe('a look-up by time', () => {
  it('decompresses large batches in the unpacking thread, and finds the record', async () => {
    const packed = batchOf(firstMs, 200, randomBytes(1000))
    const hardlyPacked = encodeBatch(
      Array.from({ length: 100 }, (_, at) => {
        return { key: null, value: randomBytes(1000), timestampMs: firstMs + 200 + at }
      }),
      { compression: 'gzip' },
    )
    const bomb = batchOf(firstMs + 300, 1000, Buffer.alloc(1000))
    const { log, check, lookUps } = await logOf([packed, hardlyPacked, bomb])
    const find = (ms: number) => lookUps.find(ledBy(log), firstMs + ms, false)
    expect(await find(150)).toMatchObject({ offset: 150, timestamp: firstMs + 150 })
    expect(check).toHaveBeenCalledTimes(0)
    expect(await find(250)).toMatchObject({ offset: 250, timestamp: firstMs + 250 })
    expect(check).toHaveBeenCalledTimes(1)
    expect(await find(800)).toMatchObject({ offset: 800, timestamp: firstMs + 800 })
    expect(check).toHaveBeenCalledTimes(2)
    expect(await lookUps.find(ledBy(log), 'largest-timestamp', false)).toMatchObject({
      offset: 1299,
    })
    expect(await find(5000)).toBeNull()
  })

  it('returns a match or OFFSET_NOT_AVAILABLE until a new leader has caught up', async () => {
    const { log, lookUps } = await logOf([batchOf(firstMs, 3, Buffer.alloc(1))])
    const led = ledBy(log, false)
    expect(await lookUps.find(led, firstMs + 1, false)).toMatchObject({ offset: 1 })
    expect(await lookUps.find(led, 'earliest', false)).toMatchObject({ offset: 0 })
    const unknown = { kafkaError: 'OFFSET_NOT_AVAILABLE' }
    await expect(lookUps.find(led, firstMs + 9, false)).rejects.toMatchObject(unknown)
    await expect(lookUps.find(led, 'latest', false)).rejects.toMatchObject(unknown)
  })

  it('finds no record above the high watermark', async () => {
    const { log, lookUps } = await logOf([batchOf(firstMs, 3, Buffer.alloc(1))])
    await log.append(batchOf(firstMs + 3, 1, Buffer.alloc(1)), { leaderEpoch: 0, origin: 'client' })
      .written
    expect(await lookUps.find(ledBy(log), firstMs + 3, false)).toBeNull()
    expect(await lookUps.find(ledBy(log), 'largest-timestamp', false)).toBeNull()
  })
})
