// The rate limits of a broker's uploads and downloads (KIP-956), in simulated time.

import { expect, it } from 'vitest'
import { fetchFrom } from '../../../../../support/tiering/contents.ts'
import { scene, tiered } from '../../../../../support/tiering/scene.ts'

it(
  'uploads at the rate of its limit',
  scene(tiered, async (s) => {
    s.config.copyBytesPerSecond = 100
    await s.produce(30)
    await s.world.sleep(29_000)
    expect(s.state.endOffset).toBeLessThan(30)
    await s.world.sleep(4000)
    expect(s.state.endOffset).toBe(30)
  }),
)

it(
  'downloads at the rate of its limit, and the first reader does not wait for later ones',
  scene(tiered, async (s) => {
    await s.produce(15)
    await s.settle()
    s.config.fetchBytesPerSecond = 100
    const beganMs = s.world.nowMs()
    const seconds = await Promise.all(
      [0, 5, 10].map(async (offset) => {
        await fetchFrom(s.leader.log, offset, { maxBytes: 1 })
        return Math.round((s.world.nowMs() - beganMs) / 1000)
      }),
    )
    expect(seconds.toSorted((a, b) => a - b)).toEqual([3, 6, 9])
  }),
)

it(
  'goes on at once when a low limit is raised',
  scene(tiered, async (s) => {
    s.config.copyBytesPerSecond = 1
    await s.produce(6)
    await s.settle()
    expect(s.state.endOffset).toBe(0)
    s.config.copyBytesPerSecond = 1_000_000
    await s.world.sleep(2000)
    expect(s.state.endOffset).toBe(6)
  }),
)
