// Routing of requests to their group's partition, across elections and shutdowns.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { beforeEach, describe, expect, it } from 'vitest'
import { GroupCoordinator } from '../../../../../broker/coordinator/group/group-coordinator.ts'
import type { OffsetCommitRequest } from '../../../../../broker/coordinator/group/messages.ts'
import { noTopics } from '../../../../../broker/coordinator/group/topics-view.ts'
import { BrokerError } from '../../../../../broker/runtime/errors.ts'
import { registerMemoryMetrics } from '../../../../../broker/runtime/memory-metrics.ts'
import { Registry } from '../../../../../broker/runtime/prometheus.ts'
import { subscription } from '../../../../support/consumer-protocol.ts'
import { FakeTime } from '../../../../support/fake-time.ts'
import { defaultGroupConfig } from '../../../../support/group-config.ts'
import { MemoryPersister } from '../../../../support/groups/memory-persister.ts'
import { matchPattern } from '../../../../support/match-pattern.ts'
import { MemoryPartitionWriter, settle } from '../../../../support/memory-partition-writer.ts'

let time: FakeTime
let writer: MemoryPartitionWriter
let coordinator: GroupCoordinator
let faults: [number, unknown][]
let full: string[]

/** The partition that stores group 'g'. */
const home = 3

beforeEach(() => {
  time = new FakeTime()
  writer = new MemoryPartitionWriter()
  faults = []
  full = []
  let uuid = 0
  coordinator = new GroupCoordinator({
    config: () => ({ ...defaultGroupConfig, minSessionTimeoutMs: 6_000 }),
    topics: () => noTopics,
    mayDescribe: () => true,
    matchPattern,
    persister: new MemoryPersister(),
    partitionCount: () => 50,
    writer,
    clock: time,
    timers: time,
    newUuid: () => String(++uuid),
    heapBytesMax: 200_000,
    onFull: (budget) => full.push(budget),
    onFault: (partition, error) => faults.push([partition, error]),
  })
})

function caller(apiVersion = 9) {
  const abort = new AbortController()
  const { signal } = abort
  return { apiVersion, clientId: 'c', clientHost: '10.0.0.1', principal: 'User:c', signal, abort }
}

function joinRequest(memberId = '', sessionTimeoutMs = 10_000) {
  return {
    groupId: 'g',
    sessionTimeoutMs,
    rebalanceTimeoutMs: 60_000,
    memberId,
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: subscription(['t']) }],
    reason: null,
  }
}

function syncRequest(memberId: string, assignment = 'all of it') {
  return {
    groupId: 'g',
    generationId: 1,
    memberId,
    groupInstanceId: null,
    protocolType: null,
    protocolName: null,
    assignments: [{ memberId, assignment: Buffer.from(assignment) }],
  }
}

function commitRequest(offset: number, groupId = 'g'): OffsetCommitRequest {
  return {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: [
      {
        name: 't',
        topicId: zeroUuid,
        partitions: [
          {
            partitionIndex: 0,
            committedOffset: offset,
            committedLeaderEpoch: -1,
            committedMetadata: '',
          },
        ],
      },
    ],
  }
}

async function committed(groupId = 'g'): Promise<number | bigint | undefined> {
  const asked = { groupId, memberId: null, memberEpoch: -1, topics: null }
  const response = await coordinator.fetchOffsets(asked, { requireStable: false }, caller())
  return response.topics[0]?.partitions[0]?.committedOffset
}

const commitCode = (response: {
  topics: readonly { partitions: readonly { errorCode: number }[] }[]
}) => response.topics[0]?.partitions[0]?.errorCode

describe('a request for a group', () => {
  it('is routed to the partition that stores the group', () => {
    expect(coordinator.led.partitionFor('g')).toBe(home)
  })

  it('is refused where this node does not lead the partition', async () => {
    await coordinator.led.onElected(home + 1, 0)
    const asked = caller()
    const beat = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null }
    expect(await coordinator.joinGroup(joinRequest(), asked)).toMatchObject({
      errorCode: errorCodes.NOT_COORDINATOR,
    })
    expect(await coordinator.heartbeat(beat, asked)).toEqual({
      errorCode: errorCodes.NOT_COORDINATOR,
    })
    expect(commitCode(await coordinator.commitOffsets(commitRequest(1), asked))).toBe(
      errorCodes.NOT_COORDINATOR,
    )
    expect(await coordinator.describeGroup('g', asked)).toMatchObject({
      groupId: 'g',
      errorCode: errorCodes.NOT_COORDINATOR,
    })
    expect(await coordinator.deleteGroups(['g', 'g'], asked)).toEqual([
      { groupId: 'g', errorCode: errorCodes.NOT_COORDINATOR },
    ])
  })

  it('is refused while the partition loads, except for a heartbeat', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    writer.reading = promise
    const elected = coordinator.led.onElected(home, 0)
    const asked = caller()
    const beat = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null }
    expect(await coordinator.heartbeat(beat, asked)).toEqual({ errorCode: errorCodes.NONE })
    expect(await coordinator.syncGroup(syncRequest('m'), asked)).toMatchObject({
      errorCode: errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
    })
    const all = { statesFilter: [], typesFilter: [] }
    expect(coordinator.listGroups(all).errorCode).toBe(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
    resolve()
    await elected
    expect(await coordinator.syncGroup(syncRequest('m'), asked)).toMatchObject({
      errorCode: errorCodes.UNKNOWN_MEMBER_ID,
    })
    expect(coordinator.listGroups(all).errorCode).toBe(errorCodes.NONE)
  })

  it('needs a group id, except for OffsetCommit, OffsetFetch and DeleteGroups', async () => {
    await coordinator.led.onElected(coordinator.led.partitionFor(''), 0)
    const asked = caller()
    const nameless = { ...joinRequest(), groupId: '' }
    const invalid = { errorCode: errorCodes.INVALID_GROUP_ID }
    expect(await coordinator.joinGroup(nameless, asked)).toMatchObject(invalid)
    expect(await coordinator.joinGroup({ ...nameless, sessionTimeoutMs: 1 }, asked)).toMatchObject(
      invalid,
    )
    expect(await coordinator.deleteOffsets({ groupId: '', topics: [] }, asked)).toMatchObject(
      invalid,
    )
    expect(commitCode(await coordinator.commitOffsets(commitRequest(4, ''), asked))).toBe(0)
    expect(await committed('')).toBe(4)
    expect(await coordinator.deleteGroups([''], asked)).toEqual([{ groupId: '', errorCode: 0 }])
  })

  it('is refused if the group id is too long for a record', async () => {
    const long = 'g'.repeat(40_000)
    await coordinator.led.onElected(coordinator.led.partitionFor(long), 0)
    expect(commitCode(await coordinator.commitOffsets(commitRequest(1, long), caller()))).toBe(
      errorCodes.INVALID_GROUP_ID,
    )
  })

  it.each([5_999, 1_800_001])('must have a session timeout within bounds, not %i', async (ms) => {
    await coordinator.led.onElected(home, 0)
    expect(await coordinator.joinGroup(joinRequest('', ms), caller())).toMatchObject({
      errorCode: errorCodes.INVALID_SESSION_TIMEOUT,
    })
  })
})

describe('a group on a loaded partition', () => {
  beforeEach(() => coordinator.led.onElected(home, 0))

  async function joined(): Promise<string> {
    const joining = coordinator.joinGroup(joinRequest(), caller(3))
    time.advance(3_000)
    return (await joining).memberId
  }

  it('serves a member’s JoinGroup, SyncGroup, heartbeats and commits', async () => {
    const memberId = await joined()
    expect(memberId).toBe('c-1')
    const synced = await coordinator.syncGroup(syncRequest(memberId), caller())
    expect(String(synced.assignment)).toBe('all of it')
    // Together the two waits exceed the session timeout, so the first heartbeat must renew it.
    const beat = { groupId: 'g', generationId: 1, memberId, groupInstanceId: null }
    for (const waitMs of [9_000, 9_000]) {
      time.advance(waitMs)
      expect(await coordinator.heartbeat(beat, caller())).toEqual({ errorCode: errorCodes.NONE })
    }
    const request = { ...commitRequest(7), memberId, generationIdOrMemberEpoch: 1 }
    expect(commitCode(await coordinator.commitOffsets(request, caller()))).toBe(errorCodes.NONE)
    expect(await committed()).toBe(7)
    const described = await coordinator.describeGroup('g', caller())
    expect(described).toMatchObject({
      groupState: 'Stable',
      members: [{ memberId, clientId: 'c', clientHost: '/10.0.0.1' }],
    })
  })

  it('answers only once the log has the records', async () => {
    writer.hold = true
    let answered = false
    const committing = coordinator.commitOffsets(commitRequest(7), caller()).then(() => {
      answered = true
    })
    await settle()
    expect(writer.appends).toHaveLength(1)
    expect(answered).toBe(false)
    expect(await committed()).toBeUndefined()
    writer.appends[0]?.finish()
    await committing
    expect(await committed()).toBe(7)
  })

  it('combines the commits of one event loop iteration in one append', async () => {
    const offsets = Array.from({ length: 20 }, (_, index) => index)
    await Promise.all(
      offsets.map((offset) => coordinator.commitOffsets(commitRequest(offset), caller())),
    )
    expect(writer.appends).toHaveLength(1)
    expect(writer.appends[0]?.records).toHaveLength(20)
    expect(await committed()).toBe(19)
  })

  it('maps an append error to a coordinator error', async () => {
    writer.hold = true
    const committing = coordinator.commitOffsets(commitRequest(7), caller())
    await settle()
    writer.appends[0]?.finish(new BrokerError('NOT_ENOUGH_REPLICAS', 'too few'))
    expect(commitCode(await committing)).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  })

  it('removes a member after its session timeout', async () => {
    const memberId = await joined()
    await coordinator.syncGroup(syncRequest(memberId), caller())
    time.advance(10_000)
    const beat = { groupId: 'g', generationId: 1, memberId, groupInstanceId: null }
    expect(await coordinator.heartbeat(beat, caller())).toEqual({
      errorCode: errorCodes.UNKNOWN_MEMBER_ID,
    })
  })

  it('does not expire a member because the broker itself stalled', async () => {
    const memberId = await joined()
    await coordinator.syncGroup(syncRequest(memberId), caller())
    const beat = { groupId: 'g', generationId: 1, memberId, groupInstanceId: null }
    time.stall(12_000)
    // After a stall, timers fire before the requests waiting in sockets are read.
    time.advance(0)
    expect(await coordinator.heartbeat(beat, caller())).toEqual({ errorCode: errorCodes.NONE })
    time.advance(9_000)
    expect(await coordinator.heartbeat(beat, caller())).toEqual({ errorCode: errorCodes.NONE })
    // A silent member still expires a little later.
    time.stall(12_000)
    time.advance(6_000)
    expect(await coordinator.heartbeat(beat, caller())).toEqual({
      errorCode: errorCodes.UNKNOWN_MEMBER_ID,
    })
  })

  it('drops a JoinGroup whose connection closed', async () => {
    const asked = caller(3)
    const joining = coordinator.joinGroup(joinRequest(), asked)
    const other = coordinator.joinGroup(joinRequest(), caller(3))
    asked.abort.abort()
    await joining
    time.advance(6_000)
    expect((await other).members).toHaveLength(1)
  })

  it('ignores a JoinGroup whose connection is already closed', async () => {
    const asked = caller(3)
    asked.abort.abort()
    await coordinator.joinGroup(joinRequest(), asked)
    expect(coordinator.listGroups({ statesFilter: [], typesFilter: [] }).groups).toEqual([])
  })

  it('is listed by state and type, case-insensitively', async () => {
    await coordinator.commitOffsets(commitRequest(1), caller())
    const ids = (states: string[], types: string[]) =>
      coordinator
        .listGroups({ statesFilter: states, typesFilter: types })
        .groups.map(({ groupId }) => groupId)
    expect(ids([], [])).toEqual(['g'])
    expect(ids(['EMPTY', 'Stable'], ['Classic'])).toEqual(['g'])
    expect(ids(['stable'], [])).toEqual([])
    expect(ids([], ['consumer'])).toEqual([])
    expect(ids(['no such state'], [])).toEqual([])
  })

  it('is cleaned of expired offsets every offsets.retention.check.interval.ms', async () => {
    await coordinator.commitOffsets(commitRequest(1), caller())
    time.advance(defaultGroupConfig.offsetsRetentionMs)
    await settle()
    time.advance(defaultGroupConfig.offsetsRetentionCheckIntervalMs)
    await settle()
    expect(coordinator.listGroups({ statesFilter: [], typesFilter: [] }).groups).toEqual([])
    expect(writer.log(home).map(({ value }) => value === null)).toEqual([false, true])
  })

  it('forgets the offsets of a deleted topic', async () => {
    await coordinator.commitOffsets(commitRequest(1), caller())
    coordinator.onTopicsDeleted([{ name: 't', id: zeroUuid }])
    await settle()
    expect(await committed()).toBeUndefined()
  })
})

describe('leadership of a partition', () => {
  it('when lost, fails waiting requests and cancels the groups’ timers', async () => {
    await coordinator.led.onElected(home, 0)
    await coordinator.commitOffsets(commitRequest(1), caller())
    const joining = coordinator.joinGroup(joinRequest(), caller(3))
    coordinator.led.onResigned(home)
    expect((await joining).errorCode).toBe(errorCodes.NOT_COORDINATOR)
    // Only the periodic cleaning is left.
    expect(time.pending).toBe(1)
  })

  it('when lost during a commit, returns NOT_COORDINATOR; the commit may persist', async () => {
    await coordinator.led.onElected(home, 0)
    writer.hold = true
    const committing = coordinator.commitOffsets(commitRequest(7), caller())
    await settle()
    coordinator.led.onResigned(home)
    expect(commitCode(await committing)).toBe(errorCodes.NOT_COORDINATOR)
    writer.appends[0]?.finish()
    await settle()
    await coordinator.led.onElected(home, 1)
    expect(await committed()).toBe(7)
  })

  it('when regained, reloads the stored offsets', async () => {
    await coordinator.led.onElected(home, 0)
    await coordinator.commitOffsets(commitRequest(7), caller())
    coordinator.led.onResigned(home)
    await coordinator.led.onElected(home, 1)
    expect(await committed()).toBe(7)
  })

  it('in a new epoch reloads, since a write in flight may have reached the log', async () => {
    await coordinator.led.onElected(home, 0)
    writer.hold = true
    const committing = coordinator.commitOffsets(commitRequest(7), caller())
    await settle()
    await coordinator.led.onElected(home, 1)
    expect(commitCode(await committing)).toBe(errorCodes.NOT_COORDINATOR)
    writer.appends[0]?.land(new BrokerError('NOT_LEADER_OR_FOLLOWER', 'the epoch is over'))
    await coordinator.led.onElected(home, 2)
    await coordinator.led.onElected(home, 2)
    expect(await committed()).toBe(7)
  })

  it.each(['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'] as const)(
    'reloads after a write fails with %s, since it may still be committed',
    async (error) => {
      await coordinator.led.onElected(home, 0)
      writer.hold = true
      const committing = coordinator.commitOffsets(commitRequest(7), caller())
      await settle()
      writer.hold = false
      writer.appends[0]?.land(new BrokerError(error, 'too slow'))
      expect(commitCode(await committing)).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
      await settle()
      expect(await committed()).toBe(7)
    },
  )

  it('reloads when a deletion fails after some of its batches', async () => {
    await coordinator.led.onElected(home, 0)
    const groupId = 'g'
    const topics = Array.from({ length: 3_000 }, (_, index) => `${index}`.padEnd(249, 'x'))
    const partitions = commitRequest(7).topics[0]?.partitions ?? []
    const rows = topics.map((name) => ({ name, topicId: zeroUuid, partitions }))
    await coordinator.commitOffsets({ ...commitRequest(7), topics: rows }, caller())
    const count = async () => {
      const asked = { groupId, memberId: null, memberEpoch: -1, topics: null }
      const response = await coordinator.fetchOffsets(asked, { requireStable: false }, caller())
      return response.topics.length
    }
    writer.hold = true
    const deleting = coordinator.deleteGroups([groupId], caller())
    await settle()
    const removed = writer.appends[1]?.records.length ?? 0
    writer.appends[1]?.finish()
    await settle()
    writer.appends[2]?.finish(new BrokerError('NOT_ENOUGH_REPLICAS', 'two of three are gone'))
    expect(await deleting).toEqual([{ groupId, errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }])
    await settle()
    expect(await count()).toBe(topics.length - removed)
  })

  it('retries loading until the partition can be read', async () => {
    const failure = new BrokerError('KAFKA_STORAGE_ERROR', 'not now')
    writer.readFailures = [failure, failure]
    const elected = coordinator.led.onElected(home, 0)
    await settle()
    expect(faults).toEqual([[home, failure]])
    time.advance(100)
    await settle()
    time.advance(200)
    await elected
    expect(faults).toHaveLength(2)
    expect(await committed()).toBeUndefined()
  })

  it('when lost during loading, stops the loading', async () => {
    writer.readFailures = [new Error('not now')]
    const elected = coordinator.led.onElected(home, 0)
    await settle()
    coordinator.led.onResigned(home)
    await elected
    expect(time.pending).toBe(1)
  })

  it('removes the offsets of topics that were deleted during loading', async () => {
    await coordinator.led.onElected(home, 0)
    await coordinator.commitOffsets(commitRequest(7), caller())
    coordinator.led.onResigned(home)
    const { promise, resolve } = Promise.withResolvers<void>()
    writer.reading = promise
    const elected = coordinator.led.onElected(home, 1)
    coordinator.onTopicsDeleted([{ name: 't', id: zeroUuid }])
    resolve()
    await elected
    await settle()
    expect(await committed()).toBeUndefined()
  })
})

it('a closed coordinator fails waiting requests and leaves no timer', async () => {
  await coordinator.led.onElected(home, 0)
  const joining = coordinator.joinGroup(joinRequest(), caller(3))
  coordinator.close()
  expect((await joining).errorCode).toBe(errorCodes.NOT_COORDINATOR)
  expect(time.pending).toBe(0)
  await coordinator.led.onElected(home, 1)
  expect(await coordinator.joinGroup(joinRequest(), caller())).toMatchObject({
    errorCode: errorCodes.NOT_COORDINATOR,
  })
})

it('all partitions share the offset memory limit, and resigning one frees its part', async () => {
  const registry = new Registry()
  registerMemoryMetrics(registry, { ...coordinator.memory })
  const [first, second] = ['a'.repeat(20_000), 'b'.repeat(20_001)] as const
  const [ofFirst, ofSecond] = [first, second].map((id) => coordinator.led.partitionFor(id))
  expect(ofFirst).not.toBe(ofSecond)
  for (let partition = 0; partition < 50; partition++) await coordinator.led.onElected(partition, 0)
  const commit = async (groupId: string) =>
    commitCode(await coordinator.commitOffsets(commitRequest(7, groupId), caller()))
  expect(await commit(first)).toBe(errorCodes.NONE)
  expect(await commit(second)).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  expect(full).toEqual(['offsets'])
  expect(await registry.metrics()).toContain('samsa_state_memory_refusals_total{kind="offsets"} 1')
  coordinator.led.onResigned(coordinator.led.partitionFor(first))
  expect(await registry.metrics()).toContain('samsa_state_memory_bytes{kind="offsets"} 0\n')
  time.advance(1_000)
  expect(await commit(second)).toBe(errorCodes.NONE)
  await coordinator.led.onElected(coordinator.led.partitionFor(first), 1)
  expect([await committed(first), await commit(first)]).toEqual([7, errorCodes.NONE])
})

it('a shard that violates an invariant is dropped and reloaded', async () => {
  const reader = new MemoryPartitionWriter()
  const careless = new GroupCoordinator({
    config: () => ({ ...defaultGroupConfig, minSessionTimeoutMs: 6_000 }),
    topics: () => noTopics,
    mayDescribe: () => true,
    matchPattern,
    persister: new MemoryPersister(),
    partitionCount: () => 50,
    writer: reader,
    clock: time,
    timers: time,
    newUuid: () => 'always the same',
    heapBytesMax: Number.POSITIVE_INFINITY,
    onFull: () => undefined,
    onFault: (partition, error) => faults.push([partition, error]),
  })
  await careless.led.onElected(home, 0)
  await careless.commitOffsets(commitRequest(7), caller())
  const first = careless.joinGroup(joinRequest(), caller(3))
  const second = careless.joinGroup(joinRequest(), caller(3))
  expect((await first).errorCode).toBe(errorCodes.NOT_COORDINATOR)
  expect((await second).errorCode).toBe(errorCodes.NOT_COORDINATOR)
  expect(faults).toHaveLength(1)
  await settle()
  const asked = { groupId: 'g', memberId: null, memberEpoch: -1, topics: null }
  const response = await careless.fetchOffsets(asked, { requireStable: false }, caller())
  expect(response.topics[0]?.partitions[0]?.committedOffset).toBe(7)
  careless.close()
})

it('an instance id is free once the connection of the member that has it is closed', async () => {
  await coordinator.led.onElected(home, 1)
  const join = (memberId: string, by = caller(1)) =>
    coordinator.consumerHeartbeat(
      {
        groupId: 'g',
        memberId,
        memberEpoch: 0,
        instanceId: 'i',
        rackId: null,
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: ['t'],
        subscribedTopicRegex: null,
        serverAssignor: null,
        topicPartitions: [],
      },
      by,
    )
  const first = caller(1)
  expect(await join('a', first)).toMatchObject({ errorCode: errorCodes.NONE })
  expect(await join('b')).toMatchObject({ errorCode: errorCodes.UNRELEASED_INSTANCE_ID })
  first.abort.abort()
  expect(await join('b')).toMatchObject({ errorCode: errorCodes.NONE })
})
