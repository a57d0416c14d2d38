// Dead letters (KIP-1191): a record that a group gives up is written once to the dead-letter topic,
// and is finished only after that.

import type { DeadLetterSettings } from '@samsa/broker/config/share-groups'
import { SharePartitions } from '@samsa/broker/queues/share-partition/share-partitions'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { setHolding, updateCrc } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { decodeRecords } from '@samsa/proto/record/records'
import { describe, expect, it, vi } from 'vitest'
import { batchOf } from '../../../../support/disk/log-fixture.ts'
import { queueBatch } from '../../../../support/queue-records.ts'
import {
  loaded,
  openSharePartitions,
  settled,
  takeFrom,
} from '../../../../support/share-partition.ts'

const deadLetters: DeadLetterSettings = {
  topic: 'dlq.events',
  copiesRecords: false,
  takesExpired: false,
  archivesOnFailure: false,
}

const reject = (first: number, last = first) => [
  { firstOffset: first, lastOffset: last, acknowledgeTypes: [3] },
]

const upTo = (length: number) => Array.from({ length }, (_, offset) => offset)

async function open(own: Partial<DeadLetterSettings> = {}, deliveryCountLimit = 5) {
  const settings = { deadLetters: { ...deadLetters, ...own }, deliveryCountLimit }
  const opened = await openSharePartitions(settings)
  const shared = await loaded(opened.sharePartitions)
  await opened.partition.produce(4, batchOf(['a', 'b', 'c', 'd']))
  await takeFrom(shared)
  return { ...opened, shared }
}

/** The only member has rejected everything and left, and there is no topic for the dead letters. */
async function openLeft() {
  const opened = await open()
  const { shared, deadLetters, sharePartitions } = opened
  const connection = { signal: new AbortController().signal }
  const session = sharePartitions.openSession('group', 'member', connection)
  deadLetters.problem = 'the topic does not exist'
  await shared.acknowledge(1, reject(0, 3))
  if (session !== null) sharePartitions.closeSession(session)
  await settled()
  return { ...opened, connection }
}

describe('a dead letter', () => {
  it('says where its record is and why it was given up', async () => {
    const { shared, deadLetters } = await open()
    expect(await shared.acknowledge(1, reject(2))).toBeNull()
    await settled()
    expect(deadLetters.letters).toEqual([
      {
        '__dlq.errors.topic': 'events',
        '__dlq.errors.partition': '0',
        '__dlq.errors.offset': '2',
        '__dlq.errors.group': 'group',
        '__dlq.errors.delivery.count': '1',
        '__dlq.errors.message': 'Offset rejected by client.',
        '__dlq.errors.reason': 'rejected',
        '__dlq.errors.hops': '1',
      },
    ])
  })

  it('is written for a record that reached the delivery limit', async () => {
    const { shared, deadLetters, time } = await open({}, 2)
    time.advance(30_000)
    await settled()
    await takeFrom(shared, 500, 2)
    shared.release(2)
    await settled()
    const { length } = deadLetters.letters
    expect(length).toBeGreaterThan(0)
    expect(deadLetters.letters.map((one) => one['__dlq.errors.reason'])).toEqual(
      Array.from({ length }, () => 'delivery_limit'),
    )
  })

  it('contains the original record if the group enables copying', async () => {
    const { shared, deadLetters } = await open({ copiesRecords: true })
    await shared.acknowledge(1, reject(1, 2))
    await settled()
    const [batch] = deadLetters.batches
    const values = Array.from(decodeRecords(batch ?? Buffer.alloc(0)), ({ value }) => String(value))
    expect(values).toEqual(['b', 'c'])
  })

  it('contains the original record even if decompression failed at first', async () => {
    const opened = await openSharePartitions({
      deadLetters: { ...deadLetters, copiesRecords: true },
    })
    const { options, partition, time } = opened
    let isStopping = true
    const decompressBatch = async (batch: Buffer) => {
      if (isStopping) throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'this broker is stopping')
      return encodeBatch([...decodeRecords(batch)])
    }
    const lookUps = { ...options.lookUps, decompressorOf: () => decompressBatch }
    const shared = await loaded(new SharePartitions({ ...options, lookUps }))
    const records = [{ key: null, value: Buffer.from('a'), headers: [], timestampMs: 0 }]
    await partition.produce(1, encodeBatch(records, { compression: 'gzip' }))
    await takeFrom(shared)
    await shared.acknowledge(1, reject(0))
    await settled()
    isStopping = false
    time.advance(1_000)
    await settled()
    const [letter] = opened.deadLetters.batches.flatMap((batch) => [...decodeRecords(batch)])
    expect(String(letter?.value)).toBe('a')
  })

  it('is written even if the producer set a high hop count header', async () => {
    const { partition, shared, deadLetters } = await open({ copiesRecords: true })
    const headers = { '__dlq.errors.hops': '16' }
    await partition.produce(1, queueBatch([{ headers }]))
    await takeFrom(shared)
    await shared.acknowledge(1, reject(4))
    await settled()
    expect(deadLetters.offsets).toEqual([4])
  })

  it('needs one read per batch, however many of its records are given up', async () => {
    const { partition, shared, deadLetters } = await open({ copiesRecords: true })
    await partition.produce(60)
    await takeFrom(shared)
    const read = vi.spyOn(partition.log, 'read')
    const types = Array.from({ length: 60 }, (_, index) => (index % 2 === 0 ? 3 : 1))
    await shared.acknowledge(1, [{ firstOffset: 4, lastOffset: 63, acknowledgeTypes: types }])
    await settled()
    expect(read).toHaveBeenCalledTimes(1)
    expect(deadLetters.offsets).toHaveLength(30)
  })
})

describe('a dead letter that the topic refuses as invalid', () => {
  it('gets a key, and other names for its delay headers', async () => {
    const { partition, shared, deadLetters } = await open({ copiesRecords: true })
    const append = deadLetters.append.bind(deadLetters)
    // Refuses the records that a compacted topic with queue.enable would refuse.
    deadLetters.append = async (request) => {
      for (const { key, headers } of decodeRecords(request.records)) {
        const isInvalid = key === null || headers.some((one) => one.key === 'x-delay-ms')
        if (isInvalid) throw new BrokerError('INVALID_RECORD', 'refused')
      }
      return append(request)
    }
    await partition.produce(1, queueBatch([{ headers: { 'x-delay-ms': 'soon', kept: 'yes' } }]))
    await takeFrom(shared)
    await shared.acknowledge(1, reject(4))
    await settled()
    expect(deadLetters.letters).toMatchObject([{ kept: 'yes' }])
    const [letter] = deadLetters.batches.flatMap((batch) => [...decodeRecords(batch)])
    expect(String(letter?.key)).toBe('events:0:4')
  })
})

describe('a delayed record between others', () => {
  async function openWithDelayed(ttlMs: number, isEnabled = true) {
    const settings = {
      deadLetters: { ...deadLetters, copiesRecords: true, takesExpired: true },
      deliveryCountLimit: 2,
    }
    const opened = await openSharePartitions(settings, { isEnabled, ttlMs })
    const shared = await loaded(opened.sharePartitions)
    const hidden = { value: 'hidden', headers: { 'x-delay-ms': '3600000' } }
    const batch = queueBatch([{ value: 'a' }, hidden, { value: 'b' }, hidden])
    setHolding(batch, 0, true)
    updateCrc(batch, 0)
    await opened.partition.log.appendAsFollower(batch).written
    opened.partition.log.updateHighWatermark(4)
    const values = () =>
      opened.deadLetters.batches.flatMap((one) => [...decodeRecords(one)].map(({ value }) => value))
    return { ...opened, shared, values }
  }

  it('gets no dead letter when the records around it expire', async () => {
    const { shared, deadLetters, persister, time } = await openWithDelayed(50)
    time.advance(51)
    await takeFrom(shared)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 2])
    expect(persister.store.read().startOffset).toBe(4)
  })

  it.each([true, false])(
    'gets none when workers crash, with queue.enable=%s',
    async (isEnabled) => {
      const { shared, values } = await openWithDelayed(Number.POSITIVE_INFINITY, isEnabled)
      for (const owner of [1, 2]) {
        expect((await takeFrom(shared, 500, owner)).offsets).toEqual([0, 2])
        shared.release(owner)
      }
      await settled()
      expect(values()).toEqual([Buffer.from('a'), Buffer.from('b')])
    },
  )
})

describe('a deleted record that waits for its dead letter', () => {
  async function openDeleted() {
    const opened = await open()
    opened.deadLetters.fault = 'refused'
    await opened.shared.acknowledge(1, reject(0))
    await opened.partition.log.deleteRecords(2)
    await takeFrom(opened.shared)
    await settled()
    return opened
  }

  it('does not fail the acknowledgements of the records behind it', async () => {
    const { shared } = await openDeleted()
    const accepted = [{ firstOffset: 1, lastOffset: 3, acknowledgeTypes: [1] }]
    expect(await shared.acknowledge(1, accepted)).toBeNull()
  })

  it('does not shorten the backoff after a failed state write', async () => {
    const { shared, persister } = await openDeleted()
    persister.error = 'UNKNOWN_SERVER_ERROR'
    await shared.acknowledge(1, reject(3))
    const writes = persister.writes.length
    await takeFrom(shared)
    await settled()
    expect(persister.writes).toHaveLength(writes)
  })
})

describe('share group offsets that were reset', () => {
  it('are noticed by the next member, though a hanging one still has its session', async () => {
    const { shared, persister, sharePartitions } = await open()
    const connection = { signal: new AbortController().signal }
    await shared.acknowledge(1, [{ firstOffset: 0, lastOffset: 3, acknowledgeTypes: [1] }])
    persister.store.startOffset = 0
    sharePartitions.openSession('group', 'another', connection)
    await settled()
    expect((await takeFrom(await loaded(sharePartitions))).offsets).toEqual([0, 1, 2, 3])
  })

  /** The group has caught up, and a member hangs. */
  async function openCaughtUp() {
    const opened = await open()
    const { shared, persister, sharePartitions } = opened
    await shared.acknowledge(1, [{ firstOffset: 0, lastOffset: 3, acknowledgeTypes: [1] }])
    const join = async (memberId: string) => {
      sharePartitions.openSession('group', memberId, { signal: new AbortController().signal })
      await settled()
    }
    const aSecondLater = async () => {
      opened.time.advance(1_000)
      await settled()
      return (await takeFrom(await loaded(sharePartitions))).offsets
    }
    const summary = await persister.readSummary()
    return { ...opened, join, aSecondLater, summary, check: vi.spyOn(persister, 'readSummary') }
  }

  it('are noticed even if the coordinator was down when the next member joined', async () => {
    const { persister, join, aSecondLater, check } = await openCaughtUp()
    persister.store.startOffset = 0
    check.mockResolvedValueOnce('COORDINATOR_NOT_AVAILABLE')
    await join('another')
    expect(await aSecondLater()).toEqual([0, 1, 2, 3])
  })

  it.each(['runs', 'has just ended'])('are noticed if an earlier check %s', async (when) => {
    const { persister, join, aSecondLater, summary, check } = await openCaughtUp()
    const { promise, resolve } = Promise.withResolvers<typeof summary>()
    check.mockReturnValueOnce(promise)
    if (when !== 'runs') resolve(summary)
    await join('one')
    persister.store.startOffset = 0
    await join('another')
    resolve(summary)
    await settled()
    expect(await aSecondLater()).toEqual([0, 1, 2, 3])
  })

  it('are checked only twice, however many members join at once', async () => {
    const { join, aSecondLater, check } = await openCaughtUp()
    for (const member of upTo(5)) await join(`member-${member}`)
    for (const _ of upTo(3)) await aSecondLater()
    expect(check).toHaveBeenCalledTimes(2)
  })

  it("are not overwritten when a deleted group's dead letters are written at last", async () => {
    const { deadLetters, persister, sharePartitions, time } = await openLeft()
    persister.isInitialized = false
    const writes = persister.writes.length
    deadLetters.problem = null
    time.advance(1_000)
    await settled()
    expect(persister.writes).toHaveLength(writes)
    expect(sharePartitions.count).toBe(0)
  })
})

describe('a record that is given up', () => {
  it('gets its dead letter though the next member fetches other partitions', async () => {
    const { connection, deadLetters, sharePartitions, time } = await openLeft()
    sharePartitions.openSession('group', 'another', connection)
    deadLetters.problem = null
    time.advance(1_000)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1, 2, 3])
  })

  it('is finished once its dead letter is committed, however long that takes', async () => {
    const { shared, deadLetters, persister, time } = await open()
    deadLetters.problem = 'the topic does not exist'
    await shared.acknowledge(1, reject(0, 3))
    for (let minute = 0; minute < 20; minute++) {
      time.advance(60_000)
      await settled()
    }
    expect(deadLetters.problems).toBeGreaterThan(10)
    const { startOffset, batches } = persister.store.read()
    expect([startOffset, batches.map((batch) => batch.deliveryState)]).toEqual([0, [3, 3, 3, 3]])
    deadLetters.problem = null
    time.advance(60_000)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1, 2, 3])
    expect(persister.store.read().startOffset).toBe(4)
  })

  it('keeps its dead letter while the dead-letter topic is down for five minutes', async () => {
    const { shared, deadLetters, persister, partition, time } = await open()
    deadLetters.fault = 'refused'
    await shared.acknowledge(1, reject(0, 3))
    for (let offset = 4; offset < 34; offset++) {
      await partition.produce(1)
      expect((await takeFrom(shared)).offsets, 'the group goes on').toEqual([offset])
      await shared.acknowledge(1, reject(offset))
      time.advance(10_000)
      await settled()
    }
    expect(persister.store.read().startOffset).toBe(0)
    deadLetters.fault = null
    time.advance(60_000)
    await vi.waitFor(() => expect(persister.store.read().startOffset).toBe(34), 20_000)
    expect(deadLetters.offsets).toEqual(upTo(34))
  })

  it('is finished without a dead letter after five failures if the group allows it', async () => {
    const { shared, deadLetters, persister, time } = await open({ archivesOnFailure: true })
    deadLetters.fault = 'refused'
    await shared.acknowledge(1, reject(0, 3))
    for (const delayMs of [1_000, 2_000, 4_000]) {
      await settled()
      time.advance(delayMs)
    }
    await settled()
    expect(persister.store.read().startOffset).toBe(0)
    time.advance(8_000)
    await settled()
    expect(persister.store.read().startOffset).toBe(4)
    expect(deadLetters.letters).toEqual([])
  })

  it('gets one dead letter if the response to the append was lost', async () => {
    const { shared, deadLetters, persister, time } = await open()
    deadLetters.fault = 'unanswered'
    await shared.acknowledge(1, reject(0, 3))
    await settled()
    deadLetters.fault = null
    time.advance(1_000)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1, 2, 3])
    expect(persister.store.read().startOffset).toBe(4)
  })

  it('gets one dead letter if the leader resigns before it has stored the state', async () => {
    const { shared, deadLetters, persister, partition, sharePartitions } = await open()
    await shared.acknowledge(1, reject(0))
    await settled()
    deadLetters.fault = 'unanswered'
    await shared.acknowledge(1, reject(1, 2))
    await settled()
    partition.resign()
    await settled()
    expect(persister.store.read()).toMatchObject({ startOffset: 1 })
    deadLetters.fault = null
    partition.elect()
    const next = await loaded(sharePartitions)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1, 2])
    expect(persister.store.read().startOffset).toBe(3)
    await takeFrom(next)
    await next.acknowledge(1, reject(3))
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1, 2, 3])
  })

  it('gets one dead letter if the next leader has a full batch of earlier ones', async () => {
    const { shared, deadLetters, persister, partition, sharePartitions } = await open()
    await partition.produce(600)
    await takeFrom(shared, 600)
    deadLetters.fault = 'unanswered'
    await shared.acknowledge(1, reject(600, 603))
    await settled()
    await shared.acknowledge(1, reject(0, 599))
    partition.resign()
    deadLetters.fault = null
    partition.elect()
    await loaded(sharePartitions)
    await vi.waitFor(() => expect(persister.store.read().startOffset).toBe(604), 20_000)
    expect(deadLetters.offsets.toSorted((a, b) => a - b)).toEqual(upTo(604))
  })

  it('gets one dead letter if its neighbours are given up between two attempts', async () => {
    const { shared, deadLetters, time } = await open()
    deadLetters.fault = 'refused'
    await shared.acknowledge(1, [...reject(0), ...reject(2)])
    await settled()
    await shared.acknowledge(1, reject(1))
    deadLetters.fault = null
    time.advance(1_000)
    await settled()
    expect(deadLetters.offsets.toSorted((a, b) => a - b)).toEqual([0, 1, 2])
  })

  it('gets no second dead letter from a leader that has not noticed its successor', async () => {
    const { shared, deadLetters, options, partition, time } = await open()
    deadLetters.fault = 'refused'
    await shared.acknowledge(1, reject(0))
    await settled()
    deadLetters.fault = null
    partition.elect()
    const next = await loaded(new SharePartitions(options))
    await takeFrom(next)
    await next.acknowledge(1, reject(1))
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1])
    time.advance(1_000)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1])
  })

  it('gets its dead letter after the last member has left', async () => {
    const { deadLetters, sharePartitions, time } = await openLeft()
    expect(sharePartitions.count).toBe(1)
    deadLetters.problem = null
    time.advance(1_000)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1, 2, 3])
    expect(sharePartitions.count).toBe(0)
  })

  it('is finished after the last member has left, despite a failed state write', async () => {
    const { deadLetters, persister, sharePartitions, time } = await openLeft()
    persister.error = 'NOT_ENOUGH_REPLICAS'
    deadLetters.problem = null
    time.advance(1_000)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1, 2, 3])
    persister.error = null
    time.advance(1_000)
    await settled()
    expect(persister.store.read().startOffset).toBe(4)
    expect(sharePartitions.count).toBe(0)
  })

  it('does not keep new members from reading offsets that were reset meanwhile', async () => {
    const { connection, persister, sharePartitions } = await openLeft()
    const begun = { stateEpoch: 2, startOffset: 0, deliveryCompleteCount: 0, batches: [] }
    persister.read = async () => begun
    sharePartitions.openSession('group', 'another', connection)
    const next = await loaded(sharePartitions)
    expect((await takeFrom(next)).offsets).toEqual([0, 1, 2, 3])
  })
})

describe('a share partition whose last member leaves while it is loading', () => {
  /** The new leader cannot read the state at first; the member fetches once and leaves. */
  async function leaveEarly(opened: Awaited<ReturnType<typeof openSharePartitions>>) {
    const { deadLetters, partition, persister, sharePartitions } = opened
    partition.resign()
    partition.elect()
    deadLetters.problem = null
    const read = vi.spyOn(persister, 'read').mockResolvedValue('COORDINATOR_LOAD_IN_PROGRESS')
    const connection = new AbortController()
    sharePartitions.openSession('group', 'member', connection)
    await loaded(sharePartitions)
    connection.abort()
    await settled()
    return read
  }

  it.each([
    ['and is unloaded', [], 0],
    ['though the next member fetches other partitions', ['another'], 1],
  ])('writes its dead letters %s', async (_, members, count) => {
    const opened = await openLeft()
    const { connection, deadLetters, sharePartitions, time } = opened
    const read = await leaveEarly(opened)
    read.mockRestore()
    for (const member of members) sharePartitions.openSession('group', member, connection)
    time.advance(1_000)
    await settled()
    expect(deadLetters.offsets).toEqual([0, 1, 2, 3])
    expect(sharePartitions.count).toBe(count)
  })

  it('is unloaded once it finds no dead letters', async () => {
    const opened = await open()
    const read = await leaveEarly(opened)
    read.mockRestore()
    opened.time.advance(1_000)
    await settled()
    expect(opened.sharePartitions.count).toBe(0)
  })

  it('is unloaded without a warning if the group was deleted', async () => {
    const opened = await openLeft()
    const read = await leaveEarly(opened)
    read.mockResolvedValue('INVALID_REQUEST')
    opened.time.advance(1_000)
    await settled()
    expect([opened.sharePartitions.count, opened.refusals]).toEqual([0, []])
  })

  it('is unloaded at once if the group has no dead-letter topic', async () => {
    const opened = await openSharePartitions()
    await leaveEarly(opened)
    expect(opened.sharePartitions.count).toBe(0)
  })
})
