// The copy of the metadata that counts is the one that a restore takes.

import { expect, it } from 'vitest'
import { range, type Scene, scene, tiered } from '../../../../support/tiering/scene.ts'

const backUp = (s: Scene, id: number) => s.broker(id).tiering.rounds.backUpMetadata()

async function restoredTopics(s: Scene): Promise<string[]> {
  return [...(await s.restored([1], s.bucket)).metadata.image.topicsByName.keys()].sort()
}

it.each([1, 5])('outranks %i copies that the metadata has forgotten', (count) =>
  scene(tiered, async (s) => {
    const copy = s.metadata.image
    s.metadata.createTopic(tiered, 'forgotten')
    for (const _ of range(0, count)) await backUp(s, 1)
    s.metadata.image = copy
    s.metadata.createTopic({}, 'new')
    await backUp(s, 1)
    expect(await restoredTopics(s)).toEqual(['new', 't'])
  })(),
)

it(
  'succeeds on two brokers at once',
  scene(tiered, async (s) => {
    s.metadata.createTopic({}, 'new')
    await Promise.all([backUp(s, 1), s.world.sleep(2).then(() => backUp(s, 2))])
    expect(s.metadata.image.backup.offset).toBe(s.metadata.image.offset)
    expect(await restoredTopics(s)).toEqual(['new', 't'])
  }),
)

it(
  'is not displaced by the copies of a stale broker',
  scene(tiered, async (s) => {
    s.broker(2).isStale = true
    s.metadata.createTopic({}, 'new')
    await backUp(s, 1)
    for (const _ of range(0, 5)) await expect(backUp(s, 2)).rejects.toThrow()
    expect(await restoredTopics(s)).toEqual(['new', 't'])
  }),
)

it(
  'ends an earlier problem when it succeeds on demand',
  scene(tiered, async (s) => {
    s.bucket.before = (_, key) => key.startsWith('backups/') && Promise.reject(new Error('denied'))
    await s.world.until('it fails', () => s.leader.tiering.problem === 'denied')
    s.bucket.before = () => undefined
    await backUp(s, 1)
    expect(s.leader.tiering.problem).toBeNull()
  }),
)

it(
  'gives way to an older copy if it is damaged, but not if its key is missing',
  scene(tiered, async (s) => {
    await s.produce(6)
    await s.settle()
    await s.produce(3)
    await s.settle()
    s.metadata.createTopic({}, 'new')
    await backUp(s, 1)
    s.stop()
    const latest = s.bucket.keys('backups/').at(-1) ?? ''
    s.bucket.defects.set(latest, 'key')
    await expect(restoredTopics(s)).rejects.toThrow(latest)
    s.bucket.defects.set(latest, 'damaged')
    const { metadata, leader } = await s.trial(s.bucket)
    expect([...metadata.image.topicsByName.keys()]).toEqual(['t'])
    expect(metadata.image.backup.restoreReport.at(-1)).toContain(`${latest} is damaged`)
    expect(await s.offsets(leader.log)).toEqual(range(0, 9))
  }),
)
