// A failed write undoes a roll whose closed segment is not sealed yet. Replacing that segment by a
// cleaned copy would lose what is appended to it afterwards.

import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import { expect, it } from 'vitest'
import { keyed, openCompacted } from '../../../../support/disk/compacted-log.ts'
import { appendAll, FakeTime, openManager } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

it('a segment is not cleaned before it is sealed', async () => {
  const disk = new MemoryDisk()
  const first = await openManager(disk)
  await appendAll(await openCompacted(first), [keyed([['key', 'old']])])
  await first.close()
  const log = (await openCompacted(await openManager(disk))) as DiskPartitionLog
  const cleanable = async () => (await log.cleaning.plan(new FakeTime().now)).segments.length
  const rolling = appendAll(log, [keyed([['key', 'x'.repeat(900)]])])
  expect(await cleanable()).toBe(0)
  await rolling
  expect(await cleanable()).toBe(1)
})
