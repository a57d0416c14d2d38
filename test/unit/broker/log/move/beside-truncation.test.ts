// A move and a truncation at the same time: the copy gets none of the bytes that are cut off.

import { expect, it, vi } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
  readAll,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

it('copies nothing that a truncation in progress removes', async () => {
  const disk = new MemoryDisk()
  const time = new FakeTime()
  // Slow, so that the copy proceeds in pieces.
  const config = { moveBytesPerSecond: 2000 }
  const manager = await openManager(disk, { logDirs: ['/a', '/b'], time, config })
  const log = await openLog(manager)
  const large = (letter: string) => letter.repeat(300)
  await appendAll(log, [batchOf(['kept']), batchOf([large('o')])])
  const hold = Promise.withResolvers<void>()
  const isCutting = Promise.withResolvers<void>()
  const isCopied = Promise.withResolvers<void>()
  disk.onOperation = ({ kind, path }) => {
    if (kind === 'write' && /-future.*\.log$/.test(path)) isCopied.resolve()
    if (kind === 'rename' && path.startsWith('/b/cleaner-offset')) isCopied.resolve()
    if (kind !== 'truncate' || !/^\/a.*\.log$/.test(path)) return undefined
    isCutting.resolve()
    return { kind: 'wait', until: hold.promise }
  }
  const cut = log.truncateTo(1)
  await isCutting.promise
  await manager.moveTo('events', 0, '/b')
  await isCopied.promise
  hold.resolve()
  await cut
  await appendAll(log, [batchOf([large('n')])], 1)
  await vi.waitFor(() => {
    time.advance(500)
    expect(log.directory).toBe('/b/events-0')
  }, 5000)
  expect(await readAll(log)).toEqual([
    [0, 'kept'],
    [1, large('n')],
  ])
})
