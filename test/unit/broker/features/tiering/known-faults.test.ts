// Faults that other systems' tiered storage has had, each named by its report.

import { BucketError } from '@samsa/broker/features/tiering/bucket/bucket'
import { DownloadingError } from '@samsa/broker/log/log-errors'
import { expect, it } from 'vitest'
import { consume, fetchFrom, inventory, seenIn } from '../../../../support/tiering/contents.ts'
import {
  inTransaction,
  keptLocally,
  range,
  scene,
  tiered,
} from '../../../../support/tiering/scene.ts'

it(
  'KAFKA-20732: a new leader counts no byte twice for retention.bytes',
  scene({ ...keptLocally, 'retention.bytes': 3000 }, async (s) => {
    await s.produce(29)
    await s.settle()
    await s.elect(2)
    await s.settle()
    expect(await s.status()).toMatchObject({ startOffset: 0, localBytes: 2900, remoteBytes: 2900 })
    await s.produce(4)
    await s.settle()
    expect(s.whole.logStartOffset).toBe(3)
  }),
)

it(
  'KAFKA-15351: a restart keeps the start and the epochs of the whole log',
  scene(tiered, async (s) => {
    const epoch = s.leaderEpoch
    await s.produce(10)
    await s.elect(1)
    await s.produce(10)
    await s.settle()
    s.bucket.isDown = true
    await s.restart(1, 'power', () => s.metadata.elect(1))
    await s.commit()
    expect([s.whole.logStartOffset, s.leader.log.logStartOffset]).toEqual([0, 20])
    expect(s.whole.endOffsetForEpoch(epoch)).toEqual({ epoch, endOffset: 10 })
  }),
)

it(
  'KAFKA-15168, -16511: uploads of replicas that roll apart join, and all expire',
  scene(keptLocally, async (s) => {
    for (const id of [2, 1, 2]) {
      await s.produce(8)
      await s.world.sleep(1500)
      await s.elect(id)
    }
    await s.settle()
    expect(s.brokers.map(({ log }) => log.segmentAt(8).baseOffset)).toEqual([5, 7])
    expect(s.state).toMatchObject({ endOffset: 24, bytes: 2400 })
    s.metadata.configure({ 'retention.ms': 1 })
    await s.settle()
    expect(s.bucket.keys('/data-')).toEqual([])
  }),
)

it(
  'KAFKA-16780: read_committed needs one object, however far the marker is',
  scene(tiered, async (s) => {
    await s.produce(1)
    await s.produce(1, inTransaction(7))
    await s.produce(30)
    await s.end(7, 'abort')
    await s.commit()
    await s.settle()
    for (const key of s.bucket.keys('/data-').slice(1)) s.bucket.objects.delete(key)
    expect(s.leader.log.logStartOffset).toBe(33)
    expect(seenIn(await fetchFrom(s.leader.log, 0), 0).map((row) => row.offset)).toEqual([0, 2])
  }),
)

it(
  'KAFKA-19952: expired records leave the disks during an outage, and no others',
  scene({ ...tiered, 'retention.ms': 20_000 }, async (s) => {
    await s.produce(5)
    await s.settle()
    s.bucket.isDown = true
    await s.produce(10)
    await s.settle()
    expect(s.brokers.map(({ log }) => log.logStartOffset)).toEqual([5, 5])
    await s.settle()
    await s.commit()
    expect(s.brokers.map(({ log }) => log.logStartOffset)).toEqual([15, 15])
    expect(s.leader.log.sizeBytes).toBeLessThanOrEqual(500)
  }),
)

it(
  'kafka#20913: a timestamp in the future keeps no uploaded segment on the disk',
  scene(tiered, async (s) => {
    await s.produce(12, { timestampMs: s.world.nowMs() + 3_000_000 })
    await s.settle()
    expect(s.leader.log.sizeBytes).toBe(0)
    expect(await s.offsets()).toEqual(range(0, 12))
  }),
)

it(
  'Aiven #562, #596: a replica frees its disk again after failures, without a restart',
  scene(tiered, async (s) => {
    s.bucket.failureChance = 1
    await s.produce(20)
    await s.elect(2)
    await s.settle()
    expect(await s.status()).toMatchObject({ pendingBytes: 2000, localBytes: 2000 })
    s.bucket.failureChance = 0
    await s.settle()
    expect(s.brokers.map(({ log }) => log.sizeBytes)).toEqual([0, 0])
  }),
)

it(
  'Aiven #404, #696: a download outlives its fetch, and a bad one is not kept',
  scene(tiered, async (s) => {
    await s.produce(3)
    await s.settle()
    const [key = ''] = s.bucket.keys('/data-')
    const sound = s.bucket.objects.get(key) ?? Buffer.alloc(0)
    s.bucket.objects.set(key, Buffer.alloc(4))
    await expect(s.offsets()).rejects.toMatchObject({ kafkaError: 'KAFKA_STORAGE_ERROR' })
    s.bucket.objects.set(key, sound)
    let downloads = 0
    s.bucket.before = (_, asked) => asked === key && ++downloads && s.world.sleep(1800)
    const fetch = () => fetchFrom(s.leader.log, 0, { isNonBlocking: true })
    for (const _ of range(0, 4)) {
      await expect(fetch()).rejects.toThrow(DownloadingError)
      await s.world.sleep(500)
    }
    expect([(await fetch()).nextOffset, downloads]).toEqual([3, 1])
  }),
)

it(
  'Redpanda #7819: aborted records stay hidden on both sides of the seam',
  scene({ ...keptLocally, 'local.retention.bytes': 500 }, async (s) => {
    for (const sequence of range(0, 5)) {
      await s.produce(1)
      await s.produce(1, inTransaction(7, sequence))
    }
    await s.end(7, 'abort')
    await s.commit()
    await s.settle()
    expect(s.leader.log.logStartOffset).toBe(5)
    for (const from of range(0, 11)) {
      const offsets = (await consume(s.leader.log, true, from)).map((row) => row.offset)
      expect(offsets).toEqual([0, 2, 4, 6, 8].filter((offset) => offset >= from))
    }
  }),
)

it(
  'Redpanda #8945, #4624: uploads outlast an emptied manifest and a deleted source',
  scene(tiered, async (s) => {
    await s.produce(5)
    await s.settle()
    await s.whole.deleteRecords(5)
    await s.settle()
    expect(s.state).toMatchObject({ objectCount: 0, endOffset: 5 })
    await s.produce(30)
    const release = await s.hold('put', '/data-')
    await s.whole.deleteRecords(25)
    await s.settle()
    release()
    await s.settle()
    expect([await s.offsets(), s.state.endOffset]).toEqual([range(25, 35), 35])
    expect(inventory(s)).toEqual({ orphans: [], missing: [] })
  }),
)

it(
  'Redpanda #18112, #28642: look-ups by time find a record from every start',
  scene({ ...keptLocally, 'local.retention.bytes': 400, 'retention.ms': -1 }, async (s) => {
    const times = [5, 1, 9, 2, 2, 7, 3, 8, 1, 4, 6, 2, 10, 3]
    for (const timestampMs of times) await s.produce(1, { timestampMs })
    await s.settle()
    expect(s.leader.log.logStartOffset).toBe(10)
    for (const start of range(0, 12)) {
      await s.whole.deleteRecords(start)
      const found = await Promise.all(range(0, 12).map((time) => s.whole.offsetForTimestamp(time)))
      const first = (time: number) => times.findIndex((one, at) => at >= start && one >= time)
      expect(found.map((one) => one?.offset ?? -1)).toEqual(range(0, 12).map(first))
    }
  }),
)

it(
  'Redpanda #8045: a cluster that reads the objects of another never changes them',
  scene(tiered, async (s) => {
    await s.produce(20)
    await s.settle()
    s.stop()
    const keys = () => s.bucket.keys(s.metadata.image.clusterId)
    const before = keys()
    const trial = await s.trial(s.bucket)
    trial.metadata.configure({ 'retention.ms': 1 })
    await s.settle()
    expect(trial.metadata.state?.objectCount).toBe(0)
    trial.config.deletedTopicMs = 0
    trial.metadata.deleteTopic()
    await s.settle()
    expect(s.bucket.keys(`${trial.metadata.image.clusterId}/${s.state.folder}`)).toEqual([])
    expect(keys()).toEqual(before)
  }),
)

it(
  'AutoMQ #806: an upload that ends after the deletion of its topic is removed',
  scene(tiered, async (s) => {
    s.config.deletedTopicMs = 0
    await s.produce(3)
    const release = await s.hold('put', '/data-')
    s.metadata.deleteTopic()
    await s.settle()
    release()
    s.config = { ...s.config, intervalMs: 200_000, backupLagMs: 2_000_000 }
    await s.settle()
    expect(s.bucket.keys('/data-')).toHaveLength(1)
    await s.world.sleep(800_000)
    expect([s.bucket.keys('/data-'), s.metadata.image.restorableTopics.size]).toEqual([[], 0])
  }),
)

it(
  'AutoMQ #400: a failed read does not pass for a missing object',
  scene(keptLocally, async (s) => {
    await s.produce(6)
    await s.settle()
    const [{ state }, keys] = [s, s.bucket.keys('/0/')]
    s.bucket.before = (request, key) =>
      request === 'get' && key.includes('/0/') && Promise.reject(new BucketError('slow down'))
    await s.elect(2)
    await s.produce(1)
    await s.settle()
    expect([s.state, s.bucket.keys('/0/')]).toEqual([state, keys])
    expect((await s.status())?.problem).toContain('slow down')
  }),
)
