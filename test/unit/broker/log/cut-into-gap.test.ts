// A follower of a compacted log may be truncated at an offset that no batch ends at.

import { expect, it } from 'vitest'
import { batchOf, openLog, openManager, readAll } from '../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

const config = { segmentBytes: 1000 }
const large = 'x'.repeat(900)

const batchAt = (baseOffset: number, value: string) => batchOf([value], { baseOffset })

it.each([
  ['the first append begins a segment', [large, 'b']],
  ['a later append begins a segment', ['b', large]],
])('appends after a truncation into a gap survive a crash, if %s', async (_, values) => {
  const disk = new MemoryDisk()
  const log = await openLog(await openManager(disk), config)
  await log.appendAsFollower(Buffer.concat([batchAt(0, 'a'), batchAt(10, 'cut')])).written
  await log.truncateTo(5)
  const later = values.map((value, index) => [5 + index, value] as const)
  for (const [offset, value] of later) await log.appendAsFollower(batchAt(offset, value)).written
  await log.flush()
  expect(await readAll(log)).toEqual([[0, 'a'], ...later])
  const again = await openLog(await openManager(disk.afterCrash('power', () => 0)), config)
  expect(await readAll(again)).toEqual([[0, 'a'], ...later])
})
