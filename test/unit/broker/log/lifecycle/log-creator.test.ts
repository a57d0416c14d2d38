// Creating many logs at once: who waits for whom, and what a crash leaves.

import {
  concurrentLogChangesMax,
  newLogsPacedAtOnce,
  newLogsUnpacedMax,
} from '@samsa/broker/log/limits'
import type { LogManager } from '@samsa/broker/log/log-manager'
import { describe, expect, it } from 'vitest'
import {
  appendAll,
  batchOf,
  logConfig,
  openManager,
  otherTopicId,
  readAll,
  topicId,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'
import { turns } from '../../../../support/turns.ts'

function createWide(manager: LogManager, count: number) {
  return Array.from({ length: count }, (_, index) =>
    manager.getOrCreate('wide', topicId, index, logConfig),
  )
}

async function folderCount(disk: MemoryDisk): Promise<number> {
  return (await disk.list('/data')).filter((name) => /^wide-\d+$/.test(name)).length
}

describe('while a topic of 200 partitions is created', () => {
  it('its first log does not wait for the last', async () => {
    const disk = new MemoryDisk()
    const logs = createWide(await openManager(disk), 200)
    await logs[0]
    expect(await folderCount(disk)).toBeLessThan(50)
    await Promise.all(logs)
  })

  it('a later topic does not wait for it', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const logs = createWide(manager, 200)
    await manager.getOrCreate('small', otherTopicId, 0, logConfig)
    expect(await folderCount(disk)).toBeLessThan(50)
    await Promise.all(logs)
  })

  it.each(['sync', 'syncDirectory'])('a slow %s leaves threads to clients', async (slow) => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const synced = Promise.withResolvers<void>()
    let begun = 0
    disk.onOperation = ({ kind }) => {
      if (kind !== slow) return undefined
      begun++
      return { kind: 'wait', until: synced.promise }
    }
    const logs = createWide(manager, 200)
    await turns(400)
    expect(begun).toBe(concurrentLogChangesMax)
    synced.resolve()
    await Promise.all(logs)
  })

  it('a shutdown does not wait for the logs that have not begun', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const logs = createWide(manager, 200)
    const outcomes = Promise.allSettled(logs)
    await logs[0]
    await manager.close()
    expect(await folderCount(disk)).toBeLessThan(50)
    expect((await outcomes).at(-1)).toMatchObject({ reason: { kafkaError: 'KAFKA_STORAGE_ERROR' } })
    expect(disk.files()).toContain('/data/.kafka_cleanshutdown')
    expect(disk.openFiles).toBe(0)
  })
})

it('a very wide topic is paced after its first logs, and still lets others by', async () => {
  const disk = new MemoryDisk()
  const manager = await openManager(disk)
  const synced = Promise.withResolvers<void>()
  disk.onOperation = ({ path, kind }) =>
    kind === 'syncDirectory' && path === '/data'
      ? { kind: 'wait', until: synced.promise }
      : undefined
  const logs = createWide(manager, 2 * newLogsUnpacedMax)
  const small = manager.getOrCreate('small', otherTopicId, 0, logConfig)
  await turns(10 * newLogsUnpacedMax)
  expect(await folderCount(disk)).toBe(newLogsUnpacedMax + newLogsPacedAtOnce)
  synced.resolve()
  await small
  expect(await folderCount(disk)).toBeLessThan(newLogsUnpacedMax + 20)
  await Promise.all(logs)
})

it('a new log does not wait for the deletion of a wide topic', async () => {
  const disk = new MemoryDisk()
  const manager = await openManager(disk)
  const logs = await Promise.all(createWide(manager, 200))
  const deletions = logs.map(({ partition }) => manager.release('wide', partition, () => 'delete'))
  await manager.getOrCreate('small', otherTopicId, 0, logConfig)
  expect(await folderCount(disk)).toBeGreaterThan(100)
  await Promise.all(deletions)
})

it.each(['process', 'power', 'unordered power'] as const)(
  'logs whose creation a crash (%s) interrupted keep their flushed records',
  async (kind) => {
    for (let at = 0, hasCrashed = true; hasCrashed; at++) {
      const first = new MemoryDisk()
      const manager = await openManager(first)
      const crashAt = first.operations + at
      first.onOperation = ({ index }) => (index === crashAt ? { kind: 'crash' } : undefined)
      await Promise.allSettled(createWide(manager, 5))
      hasCrashed = first.crashed
      let draw = at
      const second = first.afterCrash(kind, () => (draw++ * 0.618) % 1)
      for (const log of await Promise.all(createWide(await openManager(second), 5))) {
        await appendAll(log, [batchOf(['x'])])
        await log.flush()
      }
      const last = await openManager(second.afterCrash('power', () => 0))
      const records = await Promise.all([...last.all()].map((log) => readAll(log)))
      expect(records).toEqual(Array.from({ length: 5 }, () => [[0, 'x']]))
    }
  },
)
