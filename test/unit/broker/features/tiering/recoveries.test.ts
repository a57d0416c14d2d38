// The bucket's decision between recoveries that do not see each other.

import { claimRecovery } from '@samsa/broker/features/tiering/recoveries'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { expect, it } from 'vitest'
import { range, type Scene, scene, tiered } from '../../../../support/tiering/scene.ts'

async function claimer(s: Scene) {
  await s.broker(1).tiering.rounds.backUpMetadata()
  const name = nameInBucket(s.metadata.image)
  return (recoveredAtMs: number, seenAtMs = 0, insists = false) =>
    claimRecovery(s.broker(1).store.bucket, { name, seenAtMs, recoveredAtMs, insists })
}

it.each(range(0, 12))('lets at most one win of two that claim %i ms apart', (delayMs) =>
  scene(tiered, async (s) => {
    const claim = await claimer(s)
    const rivals = await Promise.all([claim(20), s.world.sleep(delayMs).then(() => claim(10))])
    expect(rivals).not.toEqual([0, 0])
    // Those that have lost leave nothing behind.
    expect(await claim(30)).toBe([20, 10][rivals.indexOf(0)] ?? 0)
  })(),
)

it(
  'accepts one that has seen the last, and keeps the claim of one that insists',
  scene(tiered, async (s) => {
    const claim = await claimer(s)
    expect([await claim(0), await claim(10), await claim(20, 10)]).toEqual([0, 0, 0])
    expect([await claim(30, 10, true), await claim(40, 20)]).toEqual([20, 30])
  }),
)

it(
  'knows a recovery without a claim by its backup',
  scene(tiered, async (s) => {
    const { clusterId } = s.metadata.image
    s.metadata.apply({ records: [{ type: 'cluster', clusterId, recoveredAtMs: 10 }], response: 0 })
    await s.world.sleep(1000)
    expect(await (await claimer(s))(20)).toBe(10)
  }),
)
