// A checkpoint that a full disk refused is written before anything relies on it.

import { OffsetCheckpoint } from '@samsa/broker/log/checkpoint/offset-checkpoint'
import { describe, expect, it, vi } from 'vitest'
import { cleanAll, keyed, openCompacted, roll } from '../../../support/disk/compacted-log.ts'
import {
  appendAll,
  FakeTime,
  openLog,
  openManager,
  readAll,
} from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

/** A log of five records, flushed and compacted, with all its checkpoints. */
async function open() {
  const disk = new MemoryDisk()
  const first = await openManager(disk)
  const written = await openCompacted(first)
  await appendAll(
    written,
    ['a', 'b', 'c', 'd'].map((key) => keyed([[key, key]])),
  )
  await roll(written)
  await cleanAll(first)
  await first.close()
  const time = new FakeTime()
  const log = await openLog(await openManager(disk, { time }))
  const refused = async (file: string, change: () => Promise<unknown>) => {
    disk.onOperation = ({ kind, path }) =>
      kind === 'write' && path.includes(file) ? { kind: 'error', code: 'ENOSPC' } : undefined
    await expect(change()).rejects.toThrow('failed')
    disk.onOperation = () => undefined
  }
  const saved = async (file: string) =>
    (await new OffsetCheckpoint(disk, '/data', file).read(() => undefined)).get('events-0')
  return { disk, time, log, refused, saved }
}

describe('after a checkpoint write failed with ENOSPC', () => {
  it('a repeated DeleteRecords writes it', async () => {
    const { log, refused, saved } = await open()
    await refused('log-start-offset-checkpoint', () => log.deleteRecords(2))
    expect(await log.deleteRecords(2)).toBe(2)
    expect(await saved('log-start-offset-checkpoint')).toBe(2)
  })

  it.each(['recovery-point-offset-checkpoint', 'cleaner-offset-checkpoint'])(
    'a repeated truncation writes %s',
    async (file) => {
      const { log, refused, saved } = await open()
      await refused(file, () => log.truncateTo(2))
      await log.truncateTo(2)
      expect(await saved(file)).toBe(2)
    },
  )

  it('records appended below the former start survive a crash', async () => {
    const { disk, time, log, refused } = await open()
    await log.deleteRecords(4)
    await refused('log-start-offset-checkpoint', () => log.truncateTo(1))
    await vi.waitFor(async () => {
      time.advance(1000)
      await appendAll(log, [keyed([['new', 'new']])])
    })
    const again = await openLog(await openManager(disk.afterCrash('process', () => 0)))
    expect(await readAll(again)).toEqual([[1, 'new']])
  })
})
