// A record's timestamp, and the offsets that are found by time, depend neither on which records
// share a batch or a segment, nor on records that are deleted.

import { hasLogAppendTime, maxTimestamp } from '@samsa/proto/record/batch'
import { checkCrc } from '@samsa/proto/record/batches'
import { decodeRecords } from '@samsa/proto/record/records'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  appendAll,
  FakeTime,
  logConfig,
  openLog,
  openManager,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'
import { queueBatch } from '../../../../support/queue-records.ts'

const record = fc.record({ minutes: fc.integer({ min: -9, max: 9 }), isDelayed: fc.boolean() })
const batches = fc.array(fc.array(record, { minLength: 1, maxLength: 4 }), { minLength: 1 })
const whole = { maxBytes: 1 << 20, minOneBatch: true, abortedTransactions: false }

it('records keep their timestamps beside delayed ones, and are found by them', async () => {
  const types = fc.constantFrom('CreateTime', 'CreateTime', 'LogAppendTime')
  const property = fc.property(
    batches,
    types,
    fc.nat(),
    async (sent, messageTimestampType, any) => {
      const manager = await openManager(new MemoryDisk())
      const log = await openLog(manager, {
        messageTimestampType,
        holdsRecords: true,
        queue: { ...logConfig.queue, isEnabled: true },
        deliveryDelayMaxMs: 1e9,
        segmentBytes: 500,
      })
      const nowMs = new FakeTime().nowMs()
      const timed = sent.map((batch) =>
        batch.map(({ minutes, isDelayed }) => ({
          timestampMs: nowMs + minutes * 60_000,
          headers: isDelayed ? { 'x-delay-ms': '1000' } : {},
          isDelayed,
        })),
      )
      await appendAll(
        log,
        timed.map((batch) => queueBatch(batch, { compression: 'lz4' })),
      )
      const all = timed.flat().map(({ timestampMs, isDelayed }, offset) => {
        const isOwn = !isDelayed && messageTimestampType === 'CreateTime'
        return { offset, timestamp: isOwn ? timestampMs : nowMs, isDelayed }
      })

      const seen: object[] = []
      for (let offset = 0; offset < log.logEndOffset;) {
        const read = await log.read({
          ...whole,
          offset,
          upTo: log.logEndOffset,
          forConsumer: true,
          maxBytes: 1,
        })
        offset = read.nextOffset
        const records = [...decodeRecords(read.records)]
        if (records.length === 0) continue
        checkCrc(read.records, 0)
        expect(hasLogAppendTime(read.records, 0)).toBe(messageTimestampType === 'LogAppendTime')
        expect(maxTimestamp(read.records, 0)).toBe(
          Math.max(...records.map((one) => Number(one.timestampMs))),
        )
        seen.push(
          ...records.map((one) => ({
            offset: one.offset,
            timestamp: one.timestampMs,
            isDelayed: false,
          })),
        )
      }
      expect(seen).toEqual(all.filter(({ isDelayed }) => !isDelayed))

      const kept = all.slice(any % (all.length + 1))
      log.updateHighWatermark(log.logEndOffset)
      await log.deleteRecords(all.length - kept.length)
      const firstSince = (ms: number) => kept.find(({ timestamp }) => timestamp >= ms)?.offset
      const largest = Math.max(...kept.map(({ timestamp }) => timestamp))
      expect((await log.offsetOfMaxTimestamp())?.offset).toBe(firstSince(largest))
      for (const { timestamp } of all) {
        expect((await log.offsetForTimestamp(timestamp))?.offset).toBe(firstSince(timestamp))
      }
      await manager.close()
    },
  )
  await fc.assert(property)
})
