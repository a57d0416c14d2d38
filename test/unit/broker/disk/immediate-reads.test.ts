// When reads run on the event loop, measured with a clock that only the reads advance.

import { setImmediate as nextIteration } from 'node:timers/promises'
import { StartReads } from '@samsa/broker/disk/immediate-reads'
import { describe, expect, it } from 'vitest'

function setUp() {
  const clock = { nowMs: 0 }
  const reads = new StartReads(() => clock.nowMs)
  const isRead = (takesMs: number) => reads.run(() => (clock.nowMs += takesMs)) !== null
  return { clock, reads, isRead }
}

describe('reads on the event loop', () => {
  it('are made only during the work that allows them, also if it fails', async () => {
    const { reads, isRead } = setUp()
    expect(isRead(0)).toBe(false)
    expect(await reads.during(async () => reads.run(() => 'bytes'))).toBe('bytes')
    expect(isRead(0)).toBe(false)
    const fail = () => {
      throw new Error('EIO')
    }
    await expect(reads.during(async () => reads.run(fail))).rejects.toThrow('EIO')
    expect(isRead(0)).toBe(false)
  })

  it('pause after a time slice until the event loop has had an iteration', async () => {
    const { reads, isRead } = setUp()
    await reads.during(async () => {
      const made = Array.from({ length: 100 }, () => isRead(0.25))
      expect(made.filter(Boolean)).toHaveLength(40)
      await nextIteration()
      expect(isRead(0)).toBe(true)
    })
  })

  it('go to the thread pool for a while after a slow read', async () => {
    const { clock, reads, isRead } = setUp()
    await reads.during(async () => {
      expect(isRead(2)).toBe(true)
      await nextIteration()
      expect(isRead(0)).toBe(false)
      clock.nowMs += 8
      expect(isRead(0)).toBe(true)
    })
  })
})
