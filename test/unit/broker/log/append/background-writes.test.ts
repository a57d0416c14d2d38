// A large batch that no client waits for is written in slices, and is still all or nothing.

import { randomBytes } from 'node:crypto'
import { describe, expect, it, vi } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
  readAll,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const background = { leaderEpoch: 0, origin: 'client', isBackground: true } as const
const large = randomBytes(300_000).toString('hex')

async function open() {
  const [disk, time] = [new MemoryDisk(), new FakeTime()]
  const log = await openLog(await openManager(disk, { time }))
  await appendAll(log, [batchOf(['first'])])
  return { disk, time, log }
}

const valuesOf = async (log: Parameters<typeof readAll>[0]) =>
  (await readAll(log)).map(([, value]) => (value === large ? 'large' : value.slice(0, 20)))

describe('a background append', () => {
  it('is written in slices, and is not readable before the last', async () => {
    const { disk, log } = await open()
    const writes: { bytes: number; end: number }[] = []
    disk.onOperation = ({ kind, path, bytes }) => {
      if (kind === 'write' && path.endsWith('.log')) writes.push({ bytes, end: log.logEndOffset })
      return undefined
    }
    await log.append(batchOf([large]), background).written
    expect(Math.max(...writes.map(({ bytes }) => bytes))).toBeLessThan(140_000)
    expect(new Set(writes.map(({ end }) => end))).toEqual(new Set([1]))
    expect(await valuesOf(log)).toEqual(['first', 'large'])
  })

  it('keeps its place among batches that are written with it', async () => {
    const { log } = await open()
    log.append(batchOf([large]), background)
    await appendAll(log, [batchOf(['last'])])
    expect(await valuesOf(log)).toEqual(['first', 'large', 'last'])
  })

  it('leaves nothing behind if the disk gets full after some slices', async () => {
    const { disk, time, log } = await open()
    disk.capacityBytes = disk.usedBytes + 400_000
    await expect(log.append(batchOf([large]), background).written).rejects.toThrow('no room')
    disk.capacityBytes = Number.MAX_SAFE_INTEGER
    await vi.waitFor(async () => {
      time.advance(1000)
      await appendAll(log, [batchOf(['later'])])
    })
    const again = await openLog(await openManager(disk.afterCrash('process', () => 0)))
    expect(await valuesOf(again)).toEqual(['first', 'later'])
  })

  it('is dropped by recovery after a crash between two slices', async () => {
    const { disk, log } = await open()
    const crashed = Promise.withResolvers<MemoryDisk>()
    let count = 0
    disk.onOperation = ({ kind, path }) => {
      const isThird = kind === 'write' && path.endsWith('.log') && ++count === 3
      if (isThird) crashed.resolve(disk.afterCrash('process', () => 0))
      return undefined
    }
    log.append(batchOf([large]), background)
    expect(await valuesOf(await openLog(await openManager(await crashed.promise)))).toEqual([
      'first',
    ])
  })
})
