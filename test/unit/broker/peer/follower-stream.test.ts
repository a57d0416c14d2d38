// The leader's side of a follower's stream: requests that come late or wait, and the limit of
// unacknowledged bytes.

import type { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it } from 'vitest'
import { batchOf, topicId } from '../../../support/disk/log-fixture.ts'
import type { Fault } from '../../../support/disk/memory-disk.ts'
import {
  imageWith,
  LoneBroker,
  quiet,
  type StreamOfFollower,
} from '../../../support/replica/lone-broker.ts'

/** The request of a replica with an empty log. */
function follow(slot: number, partition = 0) {
  return { follow: { slot, topicId, partition, leaderEpoch: 0, logEndOffset: 0, lastEpoch: -1 } }
}

function refusals({ received }: StreamOfFollower) {
  return received.flatMap((event) => (event.event === 'refused' ? [event.refused] : []))
}

/** The channel of each message with records. */
function sentChannels({ received }: StreamOfFollower): number[] {
  return received.flatMap((event) => {
    return event.event === 'data' && event.data.records.length > 0 ? [event.data.channel] : []
  })
}

describe('a subscription that is replaced by one on another stream', () => {
  it('is refused explicitly, as the other stream may be an abandoned one', async () => {
    const broker = await LoneBroker.open()
    await broker.start(imageWith([{}]))
    const current = broker.connect()
    current.send(follow(2))
    const late = broker.connect()
    late.send(follow(1))
    late.cancel()
    await quiet()
    expect(refusals(current)).toMatchObject([{ slot: 2, error: errorCodes.NOT_LEADER_OR_FOLLOWER }])
  })

  it('gets no refusal if it is from an earlier broker epoch', async () => {
    const broker = await LoneBroker.open()
    await broker.start(imageWith([{}]))
    const earlier = broker.connect(2)
    earlier.send(follow(1))
    broker.connect(3).send(follow(1))
    await quiet()
    expect(refusals(earlier)).toEqual([])
  })
})

it('does not accept a follow request withdrawn while the leadership began', async () => {
  const broker = await LoneBroker.open()
  await broker.start()
  broker.apply(imageWith([{}, {}]))
  const stream = broker.connect()
  stream.send(follow(1, 0), follow(2, 1), { unfollow: 1 })
  await quiet()
  const accepted = stream.received.filter((event) => event.event === 'accepted')
  expect(accepted).toMatchObject([{ accepted: { slot: 2 } }])
})

it('sends a high watermark at once after a pause, else with the next records', async () => {
  const broker = await LoneBroker.open()
  await broker.start(imageWith([{}]))
  const leading = await broker.partition().lead()
  const stream = broker.connect()
  stream.send(follow(1))
  const sent = () => {
    const last = stream.received.findLast((event) => event.event === 'data')
    return last?.event === 'data' ? last.data.highWatermark : null
  }
  const commit = async (afterMs: number) => {
    broker.time.advance(afterMs)
    await quiet()
    await leading.append(batchOf([Buffer.alloc(10)]), 'client').written
    await quiet()
    stream.send({ progress: { slot: 1, logEndOffset: leading.log.logEndOffset } })
    await quiet()
    return sent()
  }
  expect([await commit(0), await commit(1), await commit(1)]).toEqual([1, 1, 2])
  broker.time.advance(10)
  await quiet()
  expect(sent()).toBe(3)
  expect(await commit(1)).toBe(4)
})

it('writes and sends a batch in one event-loop iteration, and each only once', async () => {
  const broker = await LoneBroker.open()
  await broker.start(imageWith([{}]))
  const leading = await broker.partition().lead()
  const stream = broker.connect()
  stream.send(follow(1))
  broker.disk.writesNow = true
  const commit = async (wait: () => Promise<unknown>) => {
    leading.append(batchOf(['a']), 'client')
    await wait()
    expect(sentChannels(stream)).toHaveLength(leading.log.logEndOffset)
    stream.send({ progress: { slot: 1, logEndOffset: leading.log.logEndOffset } })
  }
  // These open the file, and make the stream a busy one.
  await commit(quiet)
  await commit(quiet)
  const before = stream.received.length
  for (let count = 0; count < 10; count++) await commit(() => new Promise(setImmediate))
  expect(leading.log.highWatermark).toBe(12)
  expect(stream.received).toHaveLength(before + 10)
})

it('keeps the limit of unacknowledged bytes when many partitions are behind', async () => {
  const indexes = Array.from({ length: 30 }, (_, index) => index)
  const broker = await LoneBroker.open()
  await broker.start(imageWith(indexes.map(() => ({}))))
  for (const index of indexes) {
    const leading = await broker.partition(index).lead()
    await leading.append(batchOf([Buffer.alloc(1_000_000)]), 'client').written
  }
  const stream = broker.connect()
  stream.send(...indexes.map((index) => follow(index + 1, index)))
  const slots = new Map<number, number>()
  for (let acknowledged = 0; acknowledged < indexes.length;) {
    await quiet()
    for (const event of stream.received) {
      if (event.event === 'accepted') slots.set(event.accepted.channel, event.accepted.slot)
    }
    const sent = sentChannels(stream).slice(acknowledged)
    // The ninth batch is the one that reaches 8 MiB.
    expect(sent).toHaveLength(Math.min(9, indexes.length - acknowledged))
    for (const channel of sent) {
      stream.send({ progress: { slot: slots.get(channel) ?? 0, logEndOffset: 1 } })
    }
    acknowledged += sent.length
  }
})

describe('a deletion of records', () => {
  async function deleting({ reportsLogStart = true } = {}) {
    const broker = await LoneBroker.open()
    await broker.start(imageWith([{}]))
    const leading = await broker.partition().lead()
    const follower = broker.connect()
    follower.send({ follow: { ...follow(1).follow, reportsLogStart } })
    await leading.append(batchOf(['a', 'b']), 'client').written
    await quiet()
    follower.send({ progress: { slot: 1, logEndOffset: 2 } })
    await leading.log.deleteRecords(2)
    const results: unknown[] = []
    void leading.deletedByFollowers(2, 1_000).then((error) => results.push(error))
    const result = () => quiet().then(() => results)
    return { broker, follower, result }
  }

  it('waits until the follower has deleted all of them', async () => {
    const { follower, result } = await deleting()
    follower.send({ logStart: { slot: 1, offset: 1 } })
    expect(await result()).toEqual([])
    follower.send({ logStart: { slot: 1, offset: 2 } })
    expect(await result()).toEqual([null])
  })

  it('does not wait for a follower that never reports its log start', async () => {
    const { result } = await deleting({ reportsLogStart: false })
    expect(await result()).toEqual([null])
  })

  it('waits for a lost follower until it has left the ISR', async () => {
    const { broker, follower, result } = await deleting()
    follower.cancel()
    expect(await result()).toEqual([])
    broker.apply(imageWith([{ isr: [1], partitionEpoch: 1 }]))
    expect(await result()).toEqual([null])
  })

  it('fails at its timeout', async () => {
    const { broker, result } = await deleting()
    broker.time.advance(2_000)
    expect(await result()).toEqual(['REQUEST_TIMED_OUT'])
  })

  it('fails if another broker leads', async () => {
    const { broker, result } = await deleting()
    broker.apply(imageWith([{ leader: 2, leaderEpoch: 1, partitionEpoch: 1 }]))
    expect(await result()).toEqual(['NOT_LEADER_OR_FOLLOWER'])
  })
})

describe('with flush.messages=1', () => {
  /** A leader whose follower has got and acknowledged `committed` records. */
  async function durable(committed = 1) {
    const broker = await LoneBroker.open()
    await broker.start(imageWith([{}]))
    const leading = await broker.partition().lead()
    const log = leading.log as DiskPartitionLog
    log.setConfig({ ...log.config, flushMessages: 1 })
    const follower = broker.connect()
    follower.send(follow(1))
    for (let count = 1; count <= committed; count++) {
      await leading.append(batchOf(['a']), 'client').written
      await quiet()
      follower.send({ progress: { slot: 1, logEndOffset: count } })
    }
    const appendWith = async (fault: Fault) => {
      broker.disk.onOperation = ({ kind }) => {
        if (kind !== 'sync') return undefined
        broker.disk.onOperation = () => undefined
        return fault
      }
      const append = leading.append(batchOf(['b']), 'client')
      await quiet()
      return append
    }
    return { broker, log, follower, appendWith }
  }

  it('a follower writes while the leader syncs, and the commit waits for both', async () => {
    const { log, follower, appendWith } = await durable()
    const sync = Promise.withResolvers<void>()
    await appendWith({ kind: 'wait', until: sync.promise })
    expect(sentChannels(follower)).toHaveLength(2)
    follower.send({ progress: { slot: 1, logEndOffset: 2 } })
    expect(log.highWatermark).toBe(1)
    sync.resolve()
    await quiet()
    expect(log.highWatermark).toBe(2)
    expect(sentChannels(follower)).toHaveLength(2)
  })

  it('a follower that connects anew during the sync keeps its records, and asks again', async () => {
    const { broker, log, follower, appendWith } = await durable()
    const sync = Promise.withResolvers<void>()
    await appendWith({ kind: 'wait', until: sync.promise })
    follower.send({ progress: { slot: 1, logEndOffset: 2 } })
    const again = broker.connect()
    again.send({ follow: { ...follow(2).follow, logEndOffset: 2, lastEpoch: 0 } })
    sync.resolve()
    await quiet()
    expect(again.received).toMatchObject([
      { refused: { error: errorCodes.NOT_LEADER_OR_FOLLOWER } },
    ])
    expect([log.highWatermark, log.logEndOffset]).toEqual([1, 2])
    again.send({ follow: { ...follow(3).follow, logEndOffset: 2, lastEpoch: 0 } })
    expect(log.highWatermark).toBe(2)
  })

  it('offsets that a follower has got are not given again after a failed sync', async () => {
    const { log, appendWith } = await durable()
    const append = await appendWith({ kind: 'error', code: 'ENOSPC' })
    await expect(append.written).rejects.toMatchObject({ kafkaError: 'KAFKA_STORAGE_ERROR' })
    expect(log.online).toBe(false)
  })

  it("an epoch's first batch is not sent early, and is undone on a full disk", async () => {
    const { log, follower, appendWith } = await durable(0)
    const append = await appendWith({ kind: 'error', code: 'ENOSPC' })
    await expect(append.written).rejects.toMatchObject({ kafkaError: 'KAFKA_STORAGE_ERROR' })
    expect(sentChannels(follower)).toEqual([])
    expect(log.online).toBe(true)
  })
})
