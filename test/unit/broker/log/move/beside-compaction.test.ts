// A move that begins while the cleaner replaces a segment, whose files are being renamed.

import { expect, it, vi } from 'vitest'
import {
  cleanAll,
  keyed,
  openCompacted,
  roll,
  textOf,
} from '../../../../support/disk/compacted-log.ts'
import { appendAll, openManager } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'
import { turns } from '../../../../support/turns.ts'

it('copies an index that is renamed while the move looks for it', async () => {
  const disk = new MemoryDisk()
  const manager = await openManager(disk, { logDirs: ['/a', '/b'] })
  const log = await openCompacted(manager)
  await appendAll(log, [keyed([['a', '1']]), keyed([['a', '2']])])
  for (let segment = 0; segment < 6; segment++) await roll(log)
  const index = '00000000000000000000.index'
  const isSwapping = Promise.withResolvers<void>()
  const isSought = Promise.withResolvers<void>()
  disk.onOperation = ({ kind, path }) => {
    if (kind === 'rename' && path === `/a/events-0/${index}`) {
      isSwapping.resolve()
      return { kind: 'wait', until: isSought.promise }
    }
    if (kind !== 'status' || path !== `/a/events-0/${index}.swap`) return undefined
    disk.onOperation = () => undefined
    isSought.resolve()
    return { kind: 'wait', until: turns(100) }
  }
  const cleaned = cleanAll(manager)
  await isSwapping.promise
  await manager.moveTo('events', 0, '/b')
  await cleaned
  await vi.waitFor(() => expect(log.directory).toBe('/b/events-0'), 5000)
  expect(disk.files('/b')).toContain(`/b/events-0/${index}`)
  expect(await textOf(log)).toContain('1 a=2')
})
