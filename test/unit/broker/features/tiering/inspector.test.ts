// Objects that a restore could not read: who finds them, what the status says, and their repair.

import { firstProbeMs, flawsMax } from '@samsa/broker/features/tiering/limits'
import { expect, it } from 'vitest'
import { consume, inventory } from '../../../../support/tiering/contents.ts'
import {
  compacted,
  keptLocally,
  range,
  type Scene,
  scene,
  tiered,
} from '../../../../support/tiering/scene.ts'

const failing = (text: string) => ({ backedUpAtMs: -1, problem: expect.stringContaining(text) })

async function verify(s: Scene): Promise<void> {
  await s.leader.tiering.rounds.verify(s.world.nowMs(), 0)
  await s.settle()
}

async function expectWhole(s: Scene, count: number): Promise<void> {
  expect(await s.status()).toMatchObject({ backedUpAtMs: s.world.nowMs(), problem: null })
  expect(s.state.flaws).toEqual([])
  expect(inventory(s)).toEqual({ orphans: [], missing: [] })
  const trial = await s.trial(s.bucket)
  expect((await consume(trial.leader.log)).map(({ offset }) => offset)).toEqual(range(0, count))
}

const cases = Object.entries({ keptLocally, compacted }).flatMap(([name, configs]) =>
  ['data', 'page', 'manifest'].flatMap((kind) =>
    (['missing', 'damaged'] as const).map((defect) => ({ name, configs, kind, defect })),
  ),
)

it.each(cases)('replaces a $defect $kind object of a log that is $name', (one) =>
  scene(one.configs, async (s) => {
    await s.produce(30)
    await s.settle()
    const keys = s.bucket.keys(`/${one.kind}-`)
    for (const key of [keys[0] ?? '', keys.at(-1) ?? '']) {
      if (one.defect === 'missing') s.bucket.objects.delete(key)
      else s.bucket.defects.set(key, one.defect)
    }
    // Its cache has no lists.
    await s.elect(2)
    await verify(s)
    await s.settle()
    await expectWhole(s, 30)
  })(),
)

it(
  'claims no repair before the backup of the metadata has it',
  scene(keptLocally, async (s) => {
    await s.produce(6)
    await s.settle()
    s.bucket.defects.set(s.bucket.keys('/data-')[0] ?? '', 'damaged')
    s.bucket.before = (_, key) => key.startsWith('backups/') && Promise.reject(new Error('denied'))
    await verify(s)
    expect(await s.status()).toMatchObject({ backedUpAtMs: -1, problem: null })
  }),
)

it(
  'tells later leaders of damage that a reader has met, until the object is back',
  scene(tiered, async (s) => {
    await s.produce(9)
    await s.settle()
    s.bucket.defects.set(s.bucket.keys('/data-')[1] ?? '', 'damaged')
    await expect(s.offsets()).rejects.toThrow()
    await s.settle()
    expect(await s.status()).toMatchObject(failing('is damaged'))
    await s.elect(2)
    expect((await s.status())?.backedUpAtMs).toBe(-1)
    await s.settle()
    expect(await s.status()).toMatchObject(failing('is damaged'))
    s.bucket.defects.clear()
    await s.settle()
    await s.settle()
    await expectWhole(s, 9)
  }),
)

it(
  'forgets none of more flaws than the metadata has room for',
  scene(tiered, async (s) => {
    await s.produce(3 * (2 * flawsMax + 8))
    await s.settle()
    const keys = s.bucket.keys('/data-').filter((_, index) => index % 2 === 0)
    for (const key of keys) s.bucket.defects.set(key, 'damaged')
    await verify(s)
    await s.elect(2)
    for (const key of keys.slice(0, -1)) s.bucket.defects.delete(key)
    await s.settle()
    expect(await s.status()).toMatchObject(failing(`${keys.at(-1)} is damaged`))
  }),
)

it(
  'finds archived objects by itself',
  scene(tiered, async (s) => {
    await s.produce(12)
    await s.settle()
    for (const key of s.bucket.keys('/data-').slice(0, 2)) s.bucket.defects.set(key, 'archived')
    s.config = { ...s.config, intervalMs: firstProbeMs / 4, backupLagMs: 4 * firstProbeMs }
    await s.world.sleep(1.5 * firstProbeMs)
    expect(await s.status()).toMatchObject(failing('lacks 2 of'))
  }),
)

it.each([
  ['reports', tiered],
  ['replaces', keptLocally],
])('%s the objects of a key that has left the middle of the key file', (what, configs) =>
  scene(configs, async (s) => {
    for (const id of ['a', 'b', 'c']) {
      s.bucket.keyFile = [id, ...s.bucket.keyFile]
      await s.produce(6)
      await s.settle()
    }
    s.bucket.keyFile = ['c', 'a']
    await s.settle()
    if (what === 'reports') return expect(await s.status()).toMatchObject(failing('the key b'))
    await s.settle()
    for (const key of s.bucket.keys()) await s.bucket.verify(key)
    await expectWhole(s, 18)
  })(),
)

it(
  'takes no object for missing that retention deletes during a slow reading',
  scene(tiered, async (s) => {
    await s.produce(30)
    await s.settle()
    await s.leader.tiering.rounds.verify(s.world.nowMs(), 20)
    await s.whole.deleteRecords(24)
    await s.world.until(
      'it is done',
      () => s.leader.tiering.rounds.partitions()[0]?.verified.atMs !== -1,
    )
    expect(s.leader.logger.messages('error')).toEqual([])
  }),
)
