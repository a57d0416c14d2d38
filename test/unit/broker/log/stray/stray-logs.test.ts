// The log manager keeps what it is not told to delete, and serves it again when its topic returns.

import type { LogManager } from '@samsa/broker/log/log-manager'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { describe, expect, it } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  logConfig,
  managerConfig,
  openLog,
  openManager,
  otherTopicId,
  readAll,
  topicId,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'
import { turns } from '../../../../support/turns.ts'

const straysOf = async (manager: LogManager) =>
  (await manager.describe()).flatMap(({ strays }) => strays)
const valuesOf = async (log: PartitionLog) => (await readAll(log)).map(([, value]) => value)
const crashed = (disk: MemoryDisk) => disk.afterCrash('process', () => 0)

async function filled(options: Parameters<typeof openManager>[1] = {}) {
  const disk = new MemoryDisk()
  const manager = await openManager(disk, options)
  const log = await openLog(manager, options.topicConfig)
  await appendAll(log, [batchOf(['a']), batchOf(['b']), batchOf(['c'])])
  return { disk, manager, log }
}

describe('a log whose name another topic takes', () => {
  it('is kept, listed after a restart, and returns with its start when its topic does', async () => {
    const { disk, manager, log } = await filled()
    await log.deleteRecords(1)
    expect((await manager.getOrCreate('events', otherTopicId, 0, logConfig)).logEndOffset).toBe(0)
    const after = crashed(disk)
    const second = await openManager(after)
    expect(await straysOf(second)).toMatchObject([
      { topic: 'events', topicId, reason: 'unknown-topic', logStartOffset: 1, logEndOffset: 3 },
    ])
    expect(await valuesOf(await openLog(second))).toEqual(['b', 'c'])
    expect(await straysOf(second)).toMatchObject([{ topicId: otherTopicId }])
    expect(await valuesOf(await openLog(await openManager(crashed(after))))).toEqual(['b', 'c'])
  })

  it('is kept on a full disk, too', async () => {
    const { disk, manager } = await filled()
    disk.capacityBytes = disk.usedBytes
    await manager.release('events', 0, () => 'unknown-topic')
    disk.capacityBytes = Number.MAX_SAFE_INTEGER
    expect(await valuesOf(await openLog(manager))).toEqual(['a', 'b', 'c'])
  })
})

describe('a log that has diverged', () => {
  it('returns only for the topic that it is offered to, under that name', async () => {
    const { disk, manager } = await filled()
    await manager.release('events', 0, () => 'diverged')
    expect(await valuesOf(await openLog(manager))).toEqual([])
    const [stray] = await straysOf(manager)
    expect(await manager.strays.offer(stray?.path ?? '', otherTopicId)).toBeGreaterThanOrEqual(0)
    const second = await openManager(crashed(disk))
    const rescued = await second.getOrCreate('rescued', otherTopicId, 0, logConfig)
    expect(await valuesOf(rescued)).toEqual(['a', 'b', 'c'])
    expect(second.strays.count).toBe(0)
  })

  it('is removed by its path, and nothing else is', async () => {
    const { disk, manager } = await filled()
    const refused = manager.strays.remove('/data/events-0')
    await expect(refused).rejects.toMatchObject({ kafkaError: 'LOG_DIR_NOT_FOUND' })
    await manager.release('events', 0, () => 'diverged')
    await manager.strays.remove((await straysOf(manager))[0]?.path ?? '')
    const after = crashed(disk)
    expect((await openManager(after)).strays.count).toBe(0)
    expect(after.files('/data').join()).not.toContain('events')
  })
})

describe('a folder found at the start', () => {
  async function renamed(name: string) {
    const { disk, manager } = await filled()
    await manager.close()
    await disk.rename('/data/events-0', `/data/${name}`)
    return { disk, manager: await openManager(disk) }
  }

  it.each([
    ['a move whose log is gone', `events-0.${'0'.repeat(32)}-future`],
    ['a stray of an earlier release', `events-0.${'0'.repeat(32)}-stray`],
  ])('of %s can be adopted', async (_, name) => {
    const { manager } = await renamed(name)
    const strays = await straysOf(manager)
    expect(strays).toMatchObject([{ topic: 'events', partition: 0, topicId, reason: 'left-over' }])
    await manager.strays.offer(strays[0]?.path ?? '', topicId)
    expect(await valuesOf(await openLog(manager))).toEqual(['a', 'b', 'c'])
  })

  it('that somebody has named like a deleted one is left alone', async () => {
    const { disk } = await renamed('events.to-delete')
    expect(disk.files('/data/events.to-delete').join()).toContain('.log')
  })
})

it('retention leaves a log alone until the metadata knows it', async () => {
  const time = new FakeTime()
  let isKnown = false
  const { log } = await filled({ time, topicConfig: { retentionMs: 1 }, isKnown: () => isKnown })
  const startAfterRounds = async () => {
    for (let round = 0; round < 3; round++) {
      time.advance(managerConfig.retentionCheckIntervalMs)
      await turns(200)
    }
    return log.logStartOffset
  }
  expect(await startAfterRounds()).toBe(0)
  isKnown = true
  expect(await startAfterRounds()).toBe(3)
})
