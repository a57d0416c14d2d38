// What is removed from a topic stays restorable, up to its last record, and then leaves the bucket.

import { lateWriteMs, undoTimeouts } from '@samsa/broker/features/tiering/limits'
import { wholeLog } from '@samsa/broker/log/partition-log'
import { restoreTopic } from '@samsa/controller/bucket/restore'
import { describe, expect, it } from 'vitest'
import { consume, inventory } from '../../../../support/tiering/contents.ts'
import { compacted, range, type Scene, scene, tiered } from '../../../../support/tiering/scene.ts'

const kept = (s: Scene) =>
  [...s.metadata.image.restorableTopics.values()].filter(({ expiredAtMs }) => expiredAtMs === 0)

/** Offsets 0 to 12 are uploaded, and the next three are not. */
async function fill(s: Scene): Promise<void> {
  s.metadata.keepsVersions = true
  await s.produce(12)
  await s.settle()
  await s.produce(3)
  expect(s.state.endOffset).toBe(12)
}

async function trim(s: Scene, offset: number): Promise<void> {
  await s.leader.log.undo?.beforeTrim({ offset, waitMs: 30_000 })
  await wholeLog(s.leader.log).deleteRecords(offset)
}

/** In place of the topic, because these brokers know only one. */
async function restore(s: Scene, topicId = kept(s)[0]?.topicId ?? ''): Promise<number[]> {
  const { metadata } = s
  s.stop()
  metadata.deleteTopic()
  metadata.apply(restoreTopic(metadata.image, { topicId, name: 't' }, metadata.context))
  for (const id of [1, 2]) await s.restart(id, 'wipe')
  await s.commit()
  return s.offsets()
}

async function erase(s: Scene, topics = kept(s)): Promise<void> {
  for (const { topicId } of topics) {
    await s.leader.context.controller.expireTopic({ topicId, isEmptied: false })
  }
  await s.settle()
}

describe.each([
  ['tiered', tiered],
  ['plain', {}],
])('a %s topic', (_, configs) => {
  it(
    'returns as it was before several trims, and outlives the topic that it came from',
    scene(configs, async (s) => {
      await fill(s)
      await trim(s, 15)
      await s.produce(2)
      await trim(s, 17)
      await s.settle()
      expect(kept(s)).toMatchObject([{ cause: 'trim', pending: [] }])
      expect(await restore(s)).toEqual(range(0, 17))
      await s.produce(1)
      await erase(s)
      await s.loseAllDisks()
      expect(await s.offsets()).toEqual(range(0, 18))
      expect((await s.status())?.problem).toBeNull()

      s.config = {
        ...s.config,
        deletedTopicMs: 0,
        intervalMs: lateWriteMs / 4,
        backupLagMs: 4 * lateWriteMs,
      }
      s.metadata.deleteTopic()
      await s.world.sleep(6 * lateWriteMs)
      expect([s.bucket.keys('/0/'), s.metadata.image.remoteLogs.size]).toEqual([[], 0])
    }),
  )

  it(
    'returns as it was before its retention was lowered',
    scene(configs, async (s) => {
      await fill(s)
      s.metadata.configure({ 'retention.ms': 1, 'local.retention.ms': 1 })
      await s.settle()
      expect(await s.offsets()).toEqual([])
      expect(await restore(s)).toEqual(range(0, 15))
    }),
  )

  it(
    'is erased on demand',
    scene(configs, async (s) => {
      await fill(s)
      await trim(s, 15)
      await s.settle()
      await erase(s)
      expect(s.bucket.keys('/data-')).toEqual([])
    }),
  )

  it(
    'can be trimmed while the store is down, and is not said to be whole then',
    scene(configs, async (s) => {
      await fill(s)
      s.bucket.isDown = true
      const beganMs = s.world.nowMs()
      await trim(s, 15)
      expect(s.world.nowMs() - beganMs).toBeLessThan(2 * undoTimeouts.clientMs)
      await s.produce(1)
      await trim(s, 16)
      s.bucket.isDown = false
      await s.settle()
      expect(kept(s)).toMatchObject([{ pending: [{ partition: 0 }] }])
      expect(await restore(s)).toEqual(range(0, 12))
    }),
  )

  it(
    'waits with a trim for a store that has not answered since the start',
    scene(configs, async (s) => {
      await fill(s)
      s.bucket.isDown = true
      await s.restart(1, 'process', () => s.metadata.elect(1))
      await s.commit()
      const trimming = trim(s, 15)
      await s.world.sleep(1000)
      s.bucket.isDown = false
      await trimming
      expect(await restore(s)).toEqual(range(0, 15))
    }),
  )

  it(
    'is trimmed without a wait during a long outage of the store',
    scene(configs, async (s) => {
      await fill(s)
      s.bucket.isDown = true
      await s.world.sleep(2 * undoTimeouts.stallMs)
      const beganMs = s.world.nowMs()
      await trim(s, 15)
      expect(s.world.nowMs() - beganMs).toBeLessThan(undoTimeouts.clientMs / 2)
    }),
  )

  it(
    'keeps what only a version of a trial still needs',
    scene(configs, async (s) => {
      await fill(s)
      await s.settle()
      const trial = await s.trial(s.bucket)
      await trial.leader.log.undo?.beforeTrim({ offset: 15, waitMs: 30_000 })
      await wholeLog(trial.leader.log).deleteRecords(15)
      await trim(s, 15)
      await s.settle()
      await erase(s)
      expect(await consume(trial.leader.log)).toEqual([])
      expect(trial.metadata.image.restorableTopics.size).toBe(1)
      expect(inventory(trial).missing).toEqual([])
    }),
  )
})

it.each([
  ['tiered', tiered],
  ['compacted', compacted],
  ['plain', {}],
])('uploads the last records of a deleted %s topic before its log goes', (_, configs) =>
  scene(configs, async (s) => {
    await fill(s)
    const { leader } = s
    s.bucket.isDown = true
    s.metadata.deleteTopic()
    await s.world.sleep(5000)
    const leadership = { topic: 't', index: 0, isUrgent: false }
    const atRemoval = leader.tiering.afterLeaving(leadership, async () => kept(s))
    s.bucket.isDown = false
    expect(await atRemoval).toMatchObject([{ cause: '', pending: [] }])
    expect(await restore(s)).toEqual(range(0, 15))
  })(),
)

it(
  'keeps what only the bucket had when tiering was turned off',
  scene(tiered, async (s) => {
    await fill(s)
    s.metadata.configure({ 'remote.storage.enable': false, 'remote.log.delete.on.disable': true })
    await s.settle()
    expect(await restore(s)).toEqual(range(0, 12))
  }),
)

it(
  'keeps nothing for a longer retention, or of a topic that is not backed up',
  scene({ 'retention.ms': 1_000_000 }, async (s) => {
    await fill(s)
    s.metadata.configure({ 'retention.ms': 2_000_000 })
    s.config = { ...s.config, backsUpAll: false }
    await s.settle()
    await trim(s, 15)
    expect([kept(s), s.bucket.keys('/data-')]).toEqual([[], []])
  }),
)
