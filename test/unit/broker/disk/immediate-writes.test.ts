// Which writes are done immediately: small ones, while the disk keeps up.

import { ImmediateWrites, immediateBytesMax } from '@samsa/broker/disk/immediate-writes'
import { describe, expect, it } from 'vitest'

/** A disk with a configurable write duration, and a clock that its writes advance. */
class SlowDisk {
  now = 0
  takesMs = 0
  /** Time per write during which another thread has the processor. */
  interruptedMs = 0
  #interruptedMs = 0
  isBehind = false
  looks = 0
  /** Calls of `heldMs`. */
  readings = 0
  /** How often the thread has waited for events. */
  waits = 0
  respond: () => Promise<boolean> = async () => this.isBehind
  readonly writes = new ImmediateWrites({
    monotonicMs: () => this.now,
    heldMs: () => {
      this.readings++
      return this.now - this.#interruptedMs + this.waits * 1_000_000
    },
    isDiskBehind: () => {
      this.looks++
      return this.respond()
    },
  })

  /** Whether a write, `waitMs` after the previous one, was done immediately. */
  write(waitMs = 1, bytes = 100): boolean {
    this.now += waitMs
    return this.writes.run(bytes, () => {
      this.now += this.takesMs + this.interruptedMs
      this.#interruptedMs += this.interruptedMs
      return bytes
    })
  }

  /** Yields to the event loop, so that a check that has started completes. */
  async turn(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve))
  }
}

describe('a write', () => {
  it('is done immediately if it is small', () => {
    const disk = new SlowDisk()
    expect(disk.write(1, immediateBytesMax)).toBe(true)
    expect(disk.write(1, immediateBytesMax + 1)).toBe(false)
  })

  it('that is larger is immediate only for the first few in a millisecond', () => {
    const disk = new SlowDisk()
    const outcomes = Array.from({ length: 20 }, () => disk.write(0, 64 * 1024))
    expect(outcomes.filter((isAtOnce) => isAtOnce)).toHaveLength(6)
    expect(disk.write(0)).toBe(true)
    expect(disk.write(1, immediateBytesMax)).toBe(true)
  })

  it('that is partial falls back to the thread pool, and one that fails throws', () => {
    const { writes } = new SlowDisk()
    const fail = () => {
      throw new Error('ENOSPC')
    }
    expect(() => writes.run(100, fail)).toThrow('ENOSPC')
    expect(writes.run(100, () => 99)).toBe(false)
    expect(writes.run(100, () => 100)).toBe(true)
  })

  it('that is slow disables immediate writes for 100 times its duration', async () => {
    const disk = new SlowDisk()
    disk.takesMs = 30
    expect(disk.write()).toBe(true)
    await disk.turn()
    disk.takesMs = 0
    expect(disk.write()).toBe(false)
    expect(disk.write(2990)).toBe(false)
    expect(disk.write(10)).toBe(true)
  })

  it('that is slow disables them for longer if the disk stalls often, until it has been calm', async () => {
    const disk = new SlowDisk()
    disk.takesMs = 200
    const pauseAfterStall = async () => {
      const fromMs = disk.now
      do await disk.turn()
      while (!disk.write(1000))
      return Math.round((disk.now - fromMs) / 10_000) * 10
    }
    disk.write()
    const pauses = []
    for (let count = 0; count < 5; count++) pauses.push(await pauseAfterStall())
    expect(pauses).toEqual([20, 20, 20, 180, 240])
    disk.now += 3_600_000
    await disk.turn()
    expect(disk.write()).toBe(true)
    expect(await pauseAfterStall()).toBe(20)
  })

  it('that was merely interrupted does not count as slow', () => {
    const disk = new SlowDisk()
    disk.interruptedMs = 30
    for (let index = 0; index < 3; index++) expect(disk.write()).toBe(true)
    disk.takesMs = 30
    expect(disk.write()).toBe(true)
    expect(disk.write()).toBe(false)
  })

  it('shares a reading of the held time with those just before it', () => {
    const disk = new SlowDisk()
    for (let index = 0; index < 10; index++) expect(disk.write(0.01)).toBe(true)
    expect(disk.readings).toBe(1)
    disk.takesMs = 30
    expect(disk.write(0.01)).toBe(true)
    expect(disk.write()).toBe(false)
  })

  it('that is preempted is not blamed for a wait of the event loop just before it', async () => {
    const disk = new SlowDisk()
    disk.write()
    await disk.turn()
    disk.waits++
    disk.interruptedMs = 30
    expect(disk.write(0.01)).toBe(true)
    expect(disk.write()).toBe(true)
  })

  it('on a disk that stays slow blocks the event loop for a thousandth of the time', () => {
    const disk = new SlowDisk()
    disk.takesMs = 20
    let heldUpMs = 0
    while (disk.now < 3_600_000) if (disk.write()) heldUpMs += disk.takesMs
    expect(heldUpMs).toBeGreaterThan(0)
    expect(heldUpMs).toBeLessThanOrEqual(3620)
  })

  it('that fails after a long time counts as a slow one', () => {
    const disk = new SlowDisk()
    const fail = () => {
      disk.now += 100
      throw new Error('EIO')
    }
    expect(() => disk.writes.run(100, fail)).toThrow('EIO')
    expect(disk.write()).toBe(false)
  })

  it('goes to the thread pool if every write takes 1 ms, as on a network disk', () => {
    const disk = new SlowDisk()
    disk.takesMs = 1
    let atOnce = 0
    for (let index = 0; index < 5000; index++) if (disk.write()) atOnce++
    expect(atOnce).toBe(10)
  })

  it('still goes to the thread pool if heavy writing causes frequent disk checks', async () => {
    const disk = new SlowDisk()
    disk.takesMs = 1
    let atOnce = 0
    for (let index = 0; index < 100; index++) {
      disk.write(0, 4 * 1024 * 1024)
      if (disk.write()) atOnce++
      await disk.turn()
    }
    expect(atOnce).toBe(10)
  })
})

describe('a flush', () => {
  it('disables immediate writes until it has succeeded or failed', async () => {
    const disk = new SlowDisk()
    const [first, second] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const flushes = [disk.writes.flushing(first.promise), disk.writes.flushing(second.promise)]
    expect(disk.write()).toBe(false)
    first.resolve()
    await flushes[0]
    expect(disk.write()).toBe(false)
    second.reject(new Error('EIO'))
    await expect(flushes[1]).rejects.toThrow('EIO')
    expect(disk.write()).toBe(true)
  })
})

describe('a disk that is behind', () => {
  it('gets no immediate writes until it has caught up', async () => {
    const disk = new SlowDisk()
    disk.isBehind = true
    disk.write()
    await disk.turn()
    expect(disk.write()).toBe(false)
    disk.isBehind = false
    expect(disk.write(100)).toBe(false)
    await disk.turn()
    expect(disk.write()).toBe(true)
  })

  it('is checked periodically during writes, one check at a time', async () => {
    const disk = new SlowDisk()
    for (let index = 0; index < 1000; index++) {
      disk.write()
      await Promise.resolve()
    }
    expect(disk.looks).toBe(10)
    const { promise, resolve } = Promise.withResolvers<boolean>()
    disk.respond = () => promise
    for (let index = 0; index < 1000; index++) disk.write()
    expect(disk.looks).toBe(11)
    resolve(true)
    await disk.turn()
    expect(disk.write()).toBe(false)
  })

  it('is checked sooner after large writes, including those of the thread pool', async () => {
    const disk = new SlowDisk()
    for (let index = 0; index < 10; index++) {
      disk.write(0, 4 * 1024 * 1024)
      disk.write(0)
      await disk.turn()
    }
    expect(disk.looks).toBe(10)
  })

  it('gets no immediate writes while a check hangs', () => {
    const disk = new SlowDisk()
    disk.respond = () => new Promise(() => undefined)
    expect(disk.write()).toBe(true)
    expect(disk.write(98)).toBe(true)
    expect(disk.write(2)).toBe(false)
    expect(disk.write(10_000)).toBe(false)
  })

  it('is not assumed if the system has no dirty page statistics', async () => {
    const disk = new SlowDisk()
    disk.respond = () => Promise.reject(new Error('ENOENT'))
    disk.write()
    await disk.turn()
    expect(disk.write()).toBe(true)
  })
})
