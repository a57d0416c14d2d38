// Compaction with extreme topic configs and contents.

import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { expect, it } from 'vitest'
import {
  cleanAll,
  keyed,
  openCompacted,
  roll,
  textOf,
} from '../../../../support/disk/compacted-log.ts'
import { appendAll, FakeTime, openManager } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

it('drops tombstones with a delete.retention.ms of 0, without new writes', async () => {
  const time = new FakeTime()
  const manager = await openManager(new MemoryDisk(), { time })
  const log = await openCompacted(manager, { deleteRetentionMs: 0 })
  await appendAll(log, [keyed([['a', '1']]), keyed([['a', null]])])
  await roll(log)
  await cleanAll(manager)
  time.now += 1
  await cleanAll(manager)
  expect((await textOf(log)).filter((text) => !text.includes('filler'))).toEqual([])
})

it('cleans a segment with more aborted transactions than a call can have arguments', async () => {
  const manager = await openManager(new MemoryDisk())
  const log = await openCompacted(manager, { segmentBytes: 2 ** 30, indexIntervalBytes: 4096 })
  const producer = { producerId: 7, producerEpoch: 0, timestampMs: new FakeTime().now }
  const data = keyed([['a', '1']], { ...producer, isTransactional: true })
  const marker = encodeEndTransactionMarker({ type: 'abort', coordinatorEpoch: 0 }, producer)
  const options = { leaderEpoch: 0, origin: 'coordinator', check: 'done' } as const
  for (let count = 0; count < 140_000; count++) {
    log.append(Buffer.from(data), options)
    log.append(Buffer.from(marker), options)
  }
  await log.flush()
  const before = log.sizeBytes
  manager.updateConfig('events', 1, { ...log.config, segmentBytes: 1000 })
  await roll(log)
  await cleanAll(manager)
  expect(manager.cleaner?.uncleanable.count).toBe(0)
  expect(log.sizeBytes).toBeLessThan(before)
}, 120_000)

it('cleans a batch that unpacks to as much as max.message.bytes allows', async () => {
  const mebibyte = 1024 * 1024
  const manager = await openManager(new MemoryDisk())
  const config = { maxMessageBytes: 17 * mebibyte, segmentBytes: mebibyte }
  const log = await openCompacted(manager, config)
  const { now: timestampMs } = new FakeTime()
  const record = { key: Buffer.from('a'), value: Buffer.alloc(129 * mebibyte), timestampMs }
  await appendAll(log, [encodeBatch([record], { compression: 'zstd' }), keyed([['a', 'small']])])
  manager.updateConfig('events', 1, { ...log.config, segmentBytes: 1000 })
  await roll(log)
  await cleanAll(manager)
  expect(manager.cleaner?.uncleanable.count).toBe(0)
  expect((await textOf(log)).filter((text) => !text.includes('filler'))).toEqual(['1 a=small'])
})
