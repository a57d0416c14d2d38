// Topics whose names differ only in case keep their own records on a disk that ignores case.

import type { LogManager } from '@samsa/broker/log/log-manager'
import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { ignoringCase } from '../../../../support/disk/ignoring-case.ts'
import {
  appendAll,
  batchOf,
  logConfig,
  openManager,
  readAll,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const logDirs = ['/a', '/b']
const topics = ['orders', 'Orders', 'ORDERS', 'ordeRs']
const idOf = (topic: string) => `${'ABCD'[topics.indexOf(topic)]}AAAAAAAAAAAAAAAAAAAAQ`
const logOf = (manager: LogManager, topic: string, id = idOf(topic)) =>
  manager.getOrCreate(topic, id, 0, logConfig)

const topic = fc.constantFrom(...topics)
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ do: fc.constant('write'), to: fc.subarray(topics) }) },
  fc.record({ do: fc.constantFrom('delete', 'set aside'), topic }),
  fc.record({ do: fc.constant('move'), topic, to: fc.constantFrom(...logDirs) }),
  fc.record({ do: fc.constantFrom('restart', 'kill', 'copy to Linux') }),
)

it('keeps the records of each through deletions, moves, restarts and a copy to Linux', async () => {
  const property = fc.property(fc.array(step, { minLength: 8 }), async (steps) => {
    let disk = new MemoryDisk()
    let manager = await openManager(ignoringCase(disk), { logDirs })
    let isOnLinux = false
    const written = new Map(topics.map((name) => [name, [] as string[]]))
    for (const [index, one] of steps.entries()) {
      if (one.do === 'write') {
        const write = async (name: string) => {
          await appendAll(await logOf(manager, name), [batchOf([`${name} ${index}`])])
          written.get(name)?.push(`${name} ${index}`)
        }
        await Promise.all(one.to.map(write))
      } else if ('topic' in one) {
        const log = await logOf(manager, one.topic)
        if (one.do === 'delete') written.set(one.topic, [])
        if (one.do === 'move') {
          await manager.moveTo(one.topic, 0, one.to)
          const hasMoved = async () => {
            const all = await manager.describe()
            const logs = all.flatMap(({ logs }) => logs)
            return log.directory.startsWith(one.to) && logs.every(({ future }) => future === null)
          }
          await vi.waitUntil(hasMoved, { timeout: 20_000, interval: 1 })
        } else {
          await manager.release(one.topic, 0, () =>
            one.do === 'delete' ? 'delete' : 'not-assigned',
          )
        }
      } else {
        if (one.do === 'kill') disk = disk.afterCrash('process', () => 0)
        else await manager.close()
        isOnLinux ||= one.do === 'copy to Linux'
        manager = await openManager(isOnLinux ? disk : ignoringCase(disk), { logDirs })
      }
    }
    for (const [name, values] of written) {
      const found = await readAll(await logOf(manager, name))
      expect(found.map(([, value]) => value)).toEqual(values)
    }
    expect(manager.strays.count).toBe(0)
    await manager.close()
  })
  await fc.assert(property, { numRuns: 40 })
})

it("names folders as Kafka does, unless the disk cannot tell one from another's", async () => {
  const foldersOn = async (ignoresCase: boolean) => {
    const disk = new MemoryDisk()
    const manager = await openManager(ignoresCase ? ignoringCase(disk) : disk)
    const logs = [await logOf(manager, 'Orders'), await logOf(manager, 'orders')]
    await manager.close()
    return logs.map(({ directory }) => directory)
  }
  expect(await foldersOn(false)).toEqual(['/data/Orders-0', '/data/orders-0'])
  const [first, second] = await foldersOn(true)
  expect(first).toBe('/data/Orders-0')
  expect(second).toMatch(/^\/data\/orders-0\.[0-9a-f]{12}-case$/)
})

it('refuses only the second log if its name has no room for a suffix', async () => {
  const manager = await openManager(ignoringCase(new MemoryDisk()))
  const first = await logOf(manager, 'a'.repeat(249), idOf('orders'))
  await expect(logOf(manager, 'A'.repeat(249), idOf('Orders'))).rejects.toThrow('ignores case')
  await appendAll(first, [batchOf(['kept'])])
  expect(await readAll(first)).toEqual([[0, 'kept']])
  await manager.close()
})
