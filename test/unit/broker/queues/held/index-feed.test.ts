// The index follows a real log.

import { HoldIndexes } from '@samsa/broker/queues/held/hold-indexes'
import { type Indexes, IndexFeed } from '@samsa/broker/queues/held/index-feed'
import { expect, it } from 'vitest'
import { appendAll, batchOf, openLog, openManager } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

it('catches up with a log whose records were all deleted', async () => {
  const log = await openLog(await openManager(new MemoryDisk()), {
    messageTimestampType: 'LogAppendTime',
  })
  await appendAll(log, [batchOf(['a', 'b'])])
  await log.deleteRecords(2)
  const indexes = new HoldIndexes()
  const call = async (request: Parameters<Indexes['call']>[0]) =>
    indexes.respond({ ...request, path: ':memory:' })
  const feed = new IndexFeed({
    partition: { log },
    indexes: { call } as Indexes,
    isOwn: false,
    questions: () => ({ firstMs: 1, intervalMs: 1, max: 1 }),
    closed: Promise.resolve(),
  })
  await feed.catchUp()
  expect(feed.status?.pending).toBe(0)
  await appendAll(log, [batchOf(['c'])])
  await feed.catchUp()
  expect(feed.status).toMatchObject({ pending: 1, firstOffset: 2 })
})
