// When `leader-epoch-checkpoint` is written: not for an election, but before it could mislead.

import { expect, it, vi } from 'vitest'
import { appendAll, batchOf, openLog, openManager } from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

const logDirs = ['/a', '/b']

/** A flushed log with one batch for each of the epochs. */
async function setUp(epochs: readonly number[], config = {}) {
  const disk = new MemoryDisk()
  const manager = await openManager(disk, { logDirs })
  const log = await openLog(manager, config)
  const put = (epoch: number) => appendAll(log, [batchOf(['value'])], epoch)
  for (const epoch of epochs) await put(epoch)
  await log.flush()
  const epochsAfter = async (kind: 'process' | 'power') => {
    const again = await openLog(
      await openManager(
        disk.afterCrash(kind, () => 0),
        { logDirs },
      ),
    )
    return Array.from({ length: again.logEndOffset }, (_, offset) => again.epochForOffset(offset))
  }
  return { disk, manager, log, put, epochsAfter }
}

function operationsOnFile(disk: MemoryDisk): string[] {
  const kinds: string[] = []
  disk.onOperation = ({ kind, path }) => void (path.includes('leader-epoch') && kinds.push(kind))
  return kinds
}

it('is not written for elections, whose epochs are recovered from the batches', async () => {
  const { disk, log, put, epochsAfter } = await setUp([1])
  const operations = operationsOnFile(disk)
  log.assignEpochStart(2)
  await log.truncateTo(1)
  await put(3)
  log.assignEpochStart(4)
  await put(4)
  expect(operations).toEqual([])
  expect(await epochsAfter('process')).toEqual([1, 3, 4])
})

it('is not written at the shutdown of a leader that has appended nothing', async () => {
  const { disk, manager, log } = await setUp([1])
  const operations = operationsOnFile(disk)
  log.assignEpochStart(2)
  await manager.close()
  expect(operations).toEqual([])
})

it('does not bring a truncated epoch back after a power loss', async () => {
  const { log, put, epochsAfter } = await setUp([1, 3], { flushMessages: 1 })
  await log.truncateTo(1)
  await put(2)
  expect(await epochsAfter('power')).toEqual([1, 2])
})

it('holds up appends while a full disk keeps a truncated epoch in it', async () => {
  const { disk, log, put, epochsAfter } = await setUp([1, 3])
  await log.truncateTo(1)
  disk.onOperation = ({ path }) =>
    path.includes('leader-epoch') ? { kind: 'error', code: 'ENOSPC' } : undefined
  await expect(put(2)).rejects.toThrow(/no room/)
  expect(log.online).toBe(true)
  expect(await epochsAfter('process')).toEqual([1])
})

it('loses a truncated epoch that only a move to another disk has written', async () => {
  const { manager, log, put, epochsAfter } = await setUp([1])
  await put(3)
  await manager.moveTo('events', 0, '/b')
  await vi.waitUntil(() => log.directory === '/b/events-0', 5000)
  await log.truncateTo(1)
  await put(2)
  expect(await epochsAfter('process')).toEqual([1, 2])
})
