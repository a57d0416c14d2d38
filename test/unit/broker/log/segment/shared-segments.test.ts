// A log taken over from a frozen process, which may resume and finish a write.

import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { setBaseOffset } from '@samsa/proto/record/batch'
import { expect, it } from 'vitest'
import {
  appendAll,
  batchOf,
  openLog,
  openManager,
  readAll,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const firstSegment = '/data/events-0/00000000000000000000.log'

async function valuesOf(log: PartitionLog): Promise<string[]> {
  return (await readAll(log)).map(([, value]) => value)
}

/** The disk as the next process finds it, and a function for the former process's late write. */
async function takenOver(values: readonly string[]) {
  const before = new MemoryDisk()
  const log = await openLog(await openManager(before))
  if (values.length > 0) await appendAll(log, [batchOf([...values])])
  const disk = before.afterCrash('process', () => 0)
  disk.formerMayWrite = true
  const file = await disk.open(firstSegment, 'update')
  const end = disk.inode(firstSegment).sizeBytes
  const writeLate = async () => {
    const late = batchOf(['late'])
    setBaseOffset(late, 0, values.length)
    await file.write([late], end)
  }
  return { disk, writeLate }
}

it.each([[['a', 'b']], [[]]])(
  'ignores late writes of the former process, which had written %j',
  async (first) => {
    const { disk, writeLate } = await takenOver(first)
    const manager = await openManager(disk)
    const log = await openLog(manager)
    await appendAll(log, [batchOf(['c'])])
    await writeLate()
    await appendAll(log, [batchOf(['d'])])
    const expected = [...first, 'c', 'd']
    expect(await valuesOf(log)).toEqual(expected)
    await manager.close()
    disk.formerMayWrite = false
    const again = await openManager(disk)
    expect(await valuesOf(await openLog(again))).toEqual(expected)
    await writeLate()
    const crashed = await openManager(disk.afterCrash('process', () => 0))
    expect(await valuesOf(await openLog(crashed))).toEqual(expected)
  },
)

it('ignores a late write of the former process after a truncation', async () => {
  const { disk, writeLate } = await takenOver(['a', 'b'])
  const log = await openLog(await openManager(disk))
  await log.truncateTo(0)
  await appendAll(log, [batchOf(['x', 'y', 'z'])])
  await writeLate()
  expect(await valuesOf(log)).toEqual(['x', 'y', 'z'])
})
