// What a restore takes from a backup, and how far it lowers positions.

import type { StateBatch } from '@samsa/broker/coordinator/share/persister'
import {
  snapshotRecord,
  stateTombstone,
  updateRecord,
} from '@samsa/broker/coordinator/share/state-records'
import { catalog } from '@samsa/broker/features/table'
import { restoredRecordsMax } from '@samsa/broker/features/tiering/limits'
import { restoreParts } from '@samsa/broker/features/tiering/restore-plan'
import { withRestoredPositions } from '@samsa/broker/features/tiering/restored-positions'
import type { LocalLog } from '@samsa/broker/log/local-log'
import { emptyUpload, type RemoteLog } from '@samsa/controller/bucket/fields'
import { restorePart } from '@samsa/controller/bucket/restore'
import { configRecord } from '@samsa/controller/configs'
import { configOverrides } from '@samsa/controller/image'
import { epochGap } from '@samsa/controller/recovery/epochs'
import { offsetsTopic, shareStateTopic } from '@samsa/controller/topic-names'
import { createTopics } from '@samsa/controller/topics'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it } from 'vitest'
import { applied, newTopic } from '../../../../support/controller/controllers.ts'
import { partition } from '../../../../support/controller/partitions.ts'
import { Metadata } from '../../../../support/tiering/model-metadata.ts'
import { World } from '../../../../support/tiering/world.ts'

function clusters() {
  const world = new World()
  const [old, next] = [new Metadata(world, [1, 2, 3]), new Metadata(world, [1])]
  const add = (name: string, log: Partial<RemoteLog> = {}) => {
    old.createTopic({ 'retention.ms': 5 }, name)
    const place = {
      topicId: old.image.topicsByName.get(name)?.id ?? '',
      partition: 0,
      folder: name,
    }
    const rest = {
      isTiered: false,
      startOffset: 0,
      completeAtMs: 0,
      committedOffset: 0,
      restoredEnd: 0,
    }
    const upload = { ...emptyUpload(1, 10), manifest: `${old.image.clusterId}/manifest` }
    old.image = applied(old.image, [{ type: 'remoteLog', ...place, ...rest, ...upload, ...log }])
  }
  /** Sends each part twice, as after a lost answer. */
  const restore = () =>
    [...restoreParts(old.image, 1, [], catalog.internalTopics)]
      .flatMap((part) => [part, part])
      .map((part) => next.apply(restorePart(next.image, part, next.context, world.nowMs())).error)
  return { old, next, add, restore }
}

it('brings back topics with their ids and configs, and reports what is lost', () => {
  const { old, next, add, restore } = clusters()
  add('t')
  old.createTopic({}, 'local')
  expect(new Set(restore())).toEqual(new Set(['NONE']))
  expect(next.state).toMatchObject({ topicId: old.topicId, restoredEnd: 10 })
  expect(configOverrides(next.image, 'topic', 't').get('retention.ms')).toBe('5')
  expect(partition(next.image).leaderEpoch).toBeGreaterThan(epochGap)
  expect(next.image.backup.restoreReport).toEqual(
    [
      /^Restored 2 topics/,
      /used again: t \(1970/,
      /^Empty.*: local\.$/,
      /1 broker: local, t\.$/,
    ].map((line) => expect.stringMatching(line)),
  )
})

it('leaves behind the configs of single brokers, and the leave to delete inherited objects', () => {
  const { old, next, restore } = clusters()
  old.image = applied(old.image, [
    configRecord({ type: 'broker', name: '' }, 'log.retention.ms', '1'),
    configRecord({ type: 'broker', name: '' }, 'samsa.restore.retired.clusters', 'first'),
    configRecord({ type: 'broker', name: '1' }, 'log.retention.ms', '2'),
  ])
  restore()
  const configs = ['', '1'].flatMap((name) => [...configOverrides(next.image, 'broker', name)])
  expect(configs).toEqual([['log.retention.ms', '1']])
})

it('sends large topics apart, positions after them, and the report last', () => {
  const { old, add } = clusters()
  add(offsetsTopic)
  const topics = [newTopic('large', { numPartitions: restoredRecordsMax })]
  old.apply(createTopics(old.image, { topics, validateOnly: false }, old.context))
  expect([...restoreParts(old.image, 3, [], catalog.internalTopics)].slice(-2)).toMatchObject([
    { topics: [{ name: 'large' }], restoreReport: [] },
    { topics: [{ name: offsetsTopic }], restoreReport: [expect.any(String), expect.any(String)] },
  ])
})

it('is refused by a cluster with topics', () => {
  const { next, restore } = clusters()
  next.createTopic({})
  expect(new Set(restore())).toEqual(new Set(['INVALID_REQUEST']))
})

it('lowers positions to 0 in a log whose first backup was not finished', () => {
  const { next, add, restore } = clusters()
  add('t', { manifest: '', startOffset: 10 })
  restore()
  expect(next.state?.restoredEnd).toBe(0)
})

it('lowers positions to the ends of an earlier restore, if their backup is from before it', () => {
  const { next, add, restore } = clusters()
  add('t', { restoredEnd: 4 })
  add(offsetsTopic, { manifest: 'first/manifest' })
  restore()
  expect(next.state?.restoredEnd).toBe(4)
})

it('lowers the snapshots and updates of share groups, and keeps their offsets', async () => {
  const { next, add, restore } = clusters()
  add('t')
  restore()
  const key = { groupId: 'g', topicId: next.topicId, partition: 0 }
  const done = (firstOffset: number, lastOffset: number) =>
    ({ firstOffset, lastOffset, deliveryState: 2, deliveryCount: 1 }) as const
  const epochs = { snapshotEpoch: 1, stateEpoch: 2, leaderEpoch: 3, createdMs: 4, writtenMs: 5 }
  const state = (startOffset: number, deliveryCompleteCount: number, ...batches: StateBatch[]) => ({
    ...epochs,
    startOffset,
    deliveryCompleteCount,
    batches,
  })
  const batchOf = (states: readonly ReturnType<typeof state>[]) => {
    const records = states.flatMap((one) => [snapshotRecord(key, one), updateRecord(key, one)])
    return encodeBatch(
      [...records, stateTombstone(key)].map((record) => ({ ...record, timestampMs: 1 })),
      { baseOffset: 50, leaderEpoch: 6 },
    )
  }
  const stored = batchOf([
    state(2, 3, done(7, 9)),
    state(2, 7, done(7, 11), done(13, 14)),
    state(12, 2, done(13, 14)),
  ])
  const log = { topic: shareStateTopic } as LocalLog
  expect(await withRestoredPositions({ log, image: () => next.image }, stored)).toEqual(
    batchOf([state(2, 3, done(7, 9)), state(2, -1, done(7, 9)), state(10, 0)]),
  )
})
