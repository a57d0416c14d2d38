// A checkpoint has a line for every log of its directory, so work on many logs shares its writes.

import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import type { LogConfig } from '@samsa/broker/log/log-config'
import { expect, it, vi } from 'vitest'
import { cleanAll } from '../../../support/disk/compacted-log.ts'
import {
  appendAll,
  batchOf,
  FakeTime,
  managerConfig,
  openLog,
  openManager,
} from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'
import { turns } from '../../../support/turns.ts'

const logCount = 40
const never = 2 ** 31 - 1
const compacted = { cleanupPolicy: { compact: true, delete: false } }

/** Flushed logs of three segments, with one record in each. */
async function open(config: Partial<LogConfig> = {}) {
  const [disk, time] = [new MemoryDisk(), new FakeTime()]
  const manager = await openManager(disk, {
    time,
    config: { flushStartOffsetCheckpointIntervalMs: never },
  })
  const logs: DiskPartitionLog[] = []
  for (let index = 0; index < logCount; index++) {
    const log = await openLog(manager, { segmentBytes: 100, ...config }, index)
    await appendAll(log, [batchOf(['a']), batchOf(['b']), batchOf(['c'])])
    await log.flush()
    logs.push(log as DiskPartitionLog)
  }
  const renamed: string[] = []
  disk.onOperation = ({ kind, path }) => void (kind === 'rename' && renamed.push(path))
  const renamesOf = (name: string) => renamed.filter((path) => path.includes(name)).length
  const afterPowerLoss = async () => {
    const again = await openManager(disk.afterCrash('power', () => 0))
    return [...again.all()] as DiskPartitionLog[]
  }
  return { disk, time, manager, logs, renamed, renamesOf, afterPowerLoss }
}

it('deletes records of many logs with one checkpoint', async () => {
  const { logs, renamesOf, afterPowerLoss } = await open()
  await Promise.all(logs.map((log) => log.deleteRecords(2)))
  expect(renamesOf('log-start-offset')).toBe(1)
  expect((await afterPowerLoss()).map((log) => log.logStartOffset)).toEqual(logs.map(() => 2))
})

it('does not count a checkpoint for deletions that came after it began', async () => {
  const { logs, renamesOf, afterPowerLoss } = await open()
  const first = logs[0]?.deleteRecords(2)
  await turns(2)
  await Promise.all([first, ...logs.map((log) => log.deleteRecords(2))])
  expect(renamesOf('log-start-offset')).toBe(2)
  expect((await afterPowerLoss()).map((log) => log.logStartOffset)).toEqual(logs.map(() => 2))
})

it('truncates many logs with one checkpoint', async () => {
  const { logs, renamesOf } = await open()
  await Promise.all(logs.map((log) => log.truncateTo(1)))
  expect(renamesOf('recovery-point')).toBe(1)
})

it('applies retention to many logs with one checkpoint, before it deletes a segment', async () => {
  const { time, logs, renamed, renamesOf, afterPowerLoss } = await open({ retentionMs: 1 })
  time.advance(managerConfig.retentionCheckIntervalMs)
  while (renamesOf('.log') < 3 * logCount) await turns(10)
  expect(renamesOf('log-start-offset')).toBe(1)
  expect(renamed.find((path) => /\.log|log-start/.test(path))).toContain('log-start')
  expect((await afterPowerLoss()).map((log) => log.logStartOffset)).toEqual(logs.map(() => 3))
})

it('compacts many logs with one checkpoint, and without planning all for each', async () => {
  const { manager, logs, renamesOf, afterPowerLoss } = await open(compacted)
  const plans = logs.map(({ cleaning }) => vi.spyOn(cleaning, 'plan'))
  await cleanAll(manager)
  expect(renamesOf('cleaner-offset')).toBe(1)
  expect(Math.max(...plans.map(({ mock }) => mock.calls.length))).toBeLessThanOrEqual(3)
  expect((await afterPowerLoss()).map((log) => log.cleanedTo)).toEqual(logs.map(() => 2))
})

it('does not compact a waiting log whose topic is no longer compacted', async () => {
  const { manager, logs, renamesOf } = await open(compacted)
  const cleaning = cleanAll(manager)
  while (renamesOf('.cleaned') === 0) await turns(1)
  for (const log of logs) {
    log.setConfig({ ...log.config, cleanupPolicy: { compact: false, delete: true } })
  }
  await cleaning
  expect(manager.cleaner?.stats.cleanedLogs).toBe(1)
})

it('checks all logs again, and saves its progress, while many wait for compaction', async () => {
  const { manager, time, renamesOf } = await open(compacted)
  const cleaning = cleanAll(manager)
  while (renamesOf('.cleaned') === 0) await turns(1)
  time.now += managerConfig.cleaner.backoffMs
  while (manager.cleaner?.stats.cleanedLogs !== 2) await turns(1)
  expect(manager.cleaner.stats.dueLogs).toBe(logCount - 1)
  expect(renamesOf('cleaner-offset')).toBe(1)
  await cleaning
})

it('writes the high watermarks again only after one has changed', async () => {
  const { time, logs, renamesOf } = await open()
  const writesAfterInterval = async () => {
    time.advance(managerConfig.highWatermarkCheckpointIntervalMs)
    await turns(20)
    return renamesOf('replication-offset')
  }
  expect(await writesAfterInterval()).toBe(1)
  expect(await writesAfterInterval()).toBe(1)
  for (const log of logs.slice(-1)) await appendAll(log, [batchOf(['d'])])
  expect(await writesAfterInterval()).toBe(2)
})
