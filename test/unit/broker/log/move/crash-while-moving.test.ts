// Appends to a replica while it moves between two log directories. At each disk operation in turn,
// the node crashes or the destination disk fails. One complete log must remain, hold every
// acknowledged record and accept new ones.

import type { LogManager } from '@samsa/broker/log/log-manager'
import { describe, expect, it, vi } from 'vitest'
import {
  FakeTime,
  openLog,
  openManager,
  readAll,
  sequencedBatch,
} from '../../../../support/disk/log-fixture.ts'
import { seededRandom } from '../../../../support/disk/log-workload.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const logDirs = ['/a', '/b']
const producerId = 7
const before = 10
const during = 8

function open(disk: MemoryDisk, flushMessages: number): Promise<LogManager> {
  const topicConfig = { segmentBytes: 500, indexIntervalBytes: 100, flushMessages }
  return openManager(disk, { logDirs, topicConfig, time: new FakeTime() })
}

class MovingLog {
  readonly disk: MemoryDisk
  readonly #flushMessages: number
  /** Sequences that were acknowledged: each has an offset of the same number. */
  acknowledged = 0
  manager: LogManager | null = null

  constructor(disk: MemoryDisk, flushMessages: number) {
    this.disk = disk
    this.#flushMessages = flushMessages
  }

  /** Rejects if the disk crashes during the run. */
  async run(): Promise<void> {
    const config = {
      segmentBytes: 500,
      indexIntervalBytes: 100,
      flushMessages: this.#flushMessages,
    }
    const manager = await open(this.disk, this.#flushMessages)
    this.manager = manager
    const log = await openLog(manager, config)
    const append = async () => {
      const batch = sequencedBatch({ producerId, sequence: this.acknowledged })
      await log.append(batch, { leaderEpoch: 2, origin: 'client' }).written
      this.acknowledged++
      log.updateHighWatermark(log.logEndOffset)
    }
    for (let count = 0; count < before; count++) await append()
    await manager.moveTo('events', 0, '/b').catch((error: unknown) => {
      if (this.disk.crashed) throw error
    })
    for (let count = 0; count < during; count++) await append()
    // A move never ends on a disk that has crashed.
    await until(async () => this.disk.crashed || (await futures(manager)).length === 0)
    await append()
  }
}

const until = (holds: () => Promise<boolean>) =>
  vi.waitUntil(holds, { interval: 1, timeout: 30_000 })

async function futures(manager: LogManager) {
  const all = await manager.describe()
  return all.flatMap(({ logs }) => logs).filter(({ future }) => future !== null)
}

async function check(manager: LogManager, acknowledged: number, flushMessages = 1): Promise<void> {
  expect(manager.damaged).toEqual([])
  const logs = (await manager.describe()).flatMap((directory) => directory.logs)
  expect(logs.filter(({ future }) => future === null).length).toBe(
    acknowledged > 0 ? 1 : logs.length,
  )
  const config = { segmentBytes: 500, indexIntervalBytes: 100, flushMessages }
  const log = await openLog(manager, config)
  const found = await readAll(log)
  expect(found.length).toBeGreaterThanOrEqual(acknowledged)
  expect(found).toEqual(Array.from(found, (_, index) => [index, `${producerId}/${index}`]))
  if (found.length === 0) return
  const options = { leaderEpoch: 2, origin: 'client' } as const
  const again = log.append(sequencedBatch({ producerId, sequence: found.length - 1 }), options)
  expect(again.duplicate).toBe(true)
  const next = log.append(sequencedBatch({ producerId, sequence: found.length }), options)
  await next.written
  expect(next.duplicate).toBe(false)
}

async function operations(flushMessages: number): Promise<number> {
  const run = new MovingLog(new MemoryDisk(), flushMessages)
  await run.run()
  expect(run.manager?.get('events', 0)?.directory).toBe('/b/events-0')
  return run.disk.operations
}

describe.each([
  { kind: 'process', flushMessages: Number.MAX_SAFE_INTEGER },
  { kind: 'power', flushMessages: 1 },
] as const)('a crash ($kind) at any operation', ({ kind, flushMessages }) => {
  it('leaves one whole log, which gets to the other directory', async () => {
    const count = await operations(flushMessages)
    for (let at = 0; at < count; at++) {
      const random = seededRandom(at)
      const disk = new MemoryDisk()
      disk.onOperation = ({ index, bytes }) =>
        index === at
          ? { kind: 'crash', writtenBytes: Math.floor(random() * (bytes + 1)) }
          : undefined
      const moving = new MovingLog(disk, flushMessages)
      await moving.run().catch(() => undefined)
      try {
        const after = disk.afterCrash(kind, random)
        const manager = await open(after, flushMessages)
        const isMoving = (await futures(manager)).length > 0
        await check(manager, moving.acknowledged)
        await until(async () => (await futures(manager)).length === 0)
        if (isMoving) expect(manager.get('events', 0)?.directory).toBe('/b/events-0')
        await check(manager, moving.acknowledged)
        await manager.close()
        const folders = after.files('/').filter((path) => path.endsWith('partition.metadata'))
        const isUsed = (path: string) => !/-(?:delete|future)\//.test(path)
        expect(folders.filter(isUsed).length).toBeLessThanOrEqual(1)
      } catch (error) {
        throw new Error(`crash (${kind}) at operation ${at} of ${count}`, { cause: error })
      }
    }
  }, 300_000)
})

it('keeps serving the log if the destination disk fails at any operation', async () => {
  const count = await operations(1)
  for (let at = 0; at < count; at++) {
    const disk = new MemoryDisk()
    const moving = new MovingLog(disk, 1)
    const code = at % 2 === 0 ? 'EIO' : 'ENOSPC'
    const isHere = () => moving.manager?.get('events', 0)?.directory.startsWith('/a') === true
    let hasFailed = false
    disk.onOperation = ({ index, path }) => {
      const isIt = path.startsWith('/b') && isHere() && index === at
      const staysBroken = path.startsWith('/b') && hasFailed && code === 'EIO'
      hasFailed ||= isIt
      return isIt || staysBroken ? { kind: 'error', code } : undefined
    }
    try {
      await moving.run()
      if (!hasFailed) continue
      if (moving.manager !== null) await check(moving.manager, moving.acknowledged)
      disk.onOperation = () => undefined
      await check(
        await open(
          disk.afterCrash('process', () => 0),
          1,
        ),
        moving.acknowledged,
      )
    } catch (error) {
      throw new Error(`${code} at operation ${at} of ${count}`, { cause: error })
    }
  }
}, 300_000)
