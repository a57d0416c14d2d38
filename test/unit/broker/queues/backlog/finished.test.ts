// Retention with queue.groups, of a log whose three segments of one record have all expired.

import type { StateSummary } from '@samsa/broker/coordinator/share/persister'
import type { LedLog } from '@samsa/broker/features/tiering/context'
import { retainedStart } from '@samsa/broker/features/tiering/expiry'
import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import type { Leading } from '@samsa/broker/partition/replica/leading'
import { deleteFinished } from '@samsa/broker/queues/backlog/finished'
import { expect, it } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const limit = { lengthMax: Infinity, bytesMax: Infinity, overflow: 'reject' } as const

async function open() {
  const config = { backlog: { ...limit, groups: ['a', 'b'] }, segmentBytes: 100, retentionBytes: 0 }
  const log = (await openLog(await openManager(new MemoryDisk()), config)) as DiskPartitionLog
  await appendAll(
    log,
    ['0', '1', '2'].map((value) => batchOf([value])),
  )
  /** The coordinator of a group without a start does not answer. */
  const learn = (starts: Record<string, number>) =>
    deleteFinished(
      { leading: { log, logStartMoved() {} } as unknown as Leading },
      {
        readSummary: async ({ groupId }) =>
          groupId in starts
            ? ({ startOffset: starts[groupId] } as StateSummary)
            : 'NOT_COORDINATOR',
      },
      { expire: async () => {} },
    )
  return { log, learn }
}

it.each([
  ['up to the slowest group', { a: 3, b: 1 }, 1],
  ['all that is finished, with the active segment', { a: 3, b: 3 }, 3],
  ['nothing for a group that has not begun', { a: 3, b: -1 }, 0],
  ['nothing while a coordinator does not answer', { a: 3 }, 0],
  ['nothing by a position beyond the end', { a: 3, b: 4 }, 0],
])('deletes %s', async (_, starts, count) => {
  const { log, learn } = await open()
  expect(await log.applyRetention()).toBe(0)
  await learn(starts)
  expect(await log.applyRetention()).toBe(count)
})

it('keeps all for a group that was just added', async () => {
  const { log, learn } = await open()
  const learning = learn({ a: 3, b: 3 })
  log.setConfig({ ...log.config, backlog: { ...limit, groups: ['a', 'c'] } })
  await learning
  expect(await log.applyRetention()).toBe(0)
})

it('never deletes by an earlier position, which may have been reset', async () => {
  const { log, learn } = await open()
  const { config } = log
  log.setConfig({ ...config, retentionBytes: -1 })
  await learn({ a: 3, b: 3 })
  log.setConfig(config)
  expect(await log.applyRetention()).toBe(0)
})

it('frees the active segment of a follower whose leader has deleted all', async () => {
  const { log } = await open()
  await log.deleteRecords(3)
  await log.applyRetention()
  expect(log.sizeBytes).toBe(0)
})

it('keeps unfinished records in the bucket', async () => {
  const { log } = await open()
  const state = { isTiered: true, startOffset: 0, endOffset: 3, bytes: 1, retainedMs: 0, first: {} }
  const image = () => ({ remoteLogs: { get: () => state } })
  const led = { log, image, store: { clock: new FakeTime() } } as unknown as LedLog
  expect(await retainedStart(led, true)).toBe(0)
  expect(await retainedStart(led, true, 2)).toBe(2)
})
