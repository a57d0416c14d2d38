// Share groups in the shard: members, the state of their partitions, and what happens to both when
// topics, members and coordinators come and go.

import { errorByCode, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { MemberMemory } from '../../../../../../broker/coordinator/group/member-memory.ts'
import type {
  AlterShareOffsetsResponse,
  DeletedGroup,
  DeleteShareOffsetsResponse,
  ShareHeartbeatRequest,
  ShareHeartbeatResponse,
} from '../../../../../../broker/coordinator/group/messages.ts'
import type {
  StateFailures,
  StateJob,
} from '../../../../../../broker/coordinator/group/share/state-job.ts'
import { TestMember, topicIdOf, topicsNamed } from '../../../../../support/consumer-member.ts'
import { GroupDriver } from '../../../../../support/group-driver.ts'
import { StreamsTestMember } from '../../../../../support/streams-member.ts'

let driver: GroupDriver

beforeEach(() => {
  driver = new GroupDriver()
  driver.topics = topicsNamed({ t: 2, u: 1 })
})

interface Told {
  readonly error: string
  readonly epoch: number
  /** Null if the response has no assignment. */
  readonly partitions: readonly number[] | null
  readonly heartbeatIntervalMs: number
}

function beat(memberId: string, fields: Partial<ShareHeartbeatRequest> = {}): Told {
  const request: ShareHeartbeatRequest = {
    groupId: 'g',
    memberId,
    memberEpoch: 0,
    rackId: null,
    subscribedTopicNames: fields.memberEpoch === undefined ? ['t'] : null,
    ...fields,
  }
  const token = driver.call(memberId, {
    type: 'shareHeartbeat',
    groupId: 'g',
    token: driver.newToken(),
    request,
    clientId: memberId,
    clientHost: '/127.0.0.1',
  })
  const response = driver.responses.get(token) as ShareHeartbeatResponse
  const { errorCode, memberEpoch: epoch, heartbeatIntervalMs, assignment } = response
  const partitions = assignment?.topicPartitions.flatMap((topic) => [...topic.partitions]) ?? null
  return { error: errorByCode(errorCode).name, epoch, partitions, heartbeatIntervalMs }
}

function group() {
  const found = driver.shard.state.groups.get('g')
  if (found?.type !== 'share') throw new Error('no share group')
  return found
}

const topicId = () => driver.topics.byName('t')?.id ?? ''

function failing(error: KafkaErrorName, ...partitions: number[]): StateFailures {
  return new Map([[topicId(), new Map(partitions.map((partition) => [partition, error]))]])
}

const startsOf = ({ startOffsets }: StateJob) =>
  Object.fromEntries(startOffsets.get(topicId()) ?? [])

/** Joins a member and lets it receive its partitions. */
function joined(memberId: string): Told {
  const { epoch } = beat(memberId)
  while (driver.stateJobs.length > 0) driver.endStateJob()
  return beat(memberId, { memberEpoch: epoch })
}

describe('a member', () => {
  it('gets partitions once they are initialized, and a short interval until then', () => {
    const first = beat('a')
    expect(first).toEqual({ error: 'NONE', epoch: 1, partitions: [], heartbeatIntervalMs: 500 })
    expect(driver.endStateJob()).toMatchObject({ what: 'initialize', stateEpoch: 1 })
    const second = beat('a', { memberEpoch: 1 })
    expect(second).toMatchObject({ epoch: 2, partitions: [0, 1], heartbeatIntervalMs: 5_000 })
    expect(beat('a', { memberEpoch: 2 })).toMatchObject({ epoch: 2, partitions: null })
    expect(driver.stateJobs).toEqual([])
  })

  it('is refused for lack of memory only if it joins or grows', () => {
    const { epoch: memberEpoch } = joined('a')
    const onFull = vi.fn<() => void>()
    driver.memory = new MemberMemory(() => driver.shard.state.groups.values(), 0, onFull)
    expect(beat('b').error).toBe('COORDINATOR_NOT_AVAILABLE')
    const more = { memberEpoch, subscribedTopicNames: ['t', 'u'] }
    expect(beat('a', more).error).toBe('COORDINATOR_NOT_AVAILABLE')
    expect(beat('a', { memberEpoch })).toMatchObject({ error: 'NONE', epoch: memberEpoch })
    expect([...group().members.keys()]).toEqual(['a'])
    expect([driver.memory.refusedCount, onFull.mock.calls.length]).toEqual([2, 1])
  })

  it('cannot create a group at the memory limit', () => {
    driver.limitOffsets(0)
    expect(beat('a').error).toBe('COORDINATOR_NOT_AVAILABLE')
    expect([driver.shard.state.groups.size, driver.log]).toEqual([0, []])
  })

  it('shares partitions with others, and takes over when they leave', () => {
    joined('a')
    expect(beat('b')).toMatchObject({ partitions: [expect.any(Number)] })
    const { epoch, partitions } = beat('a', { memberEpoch: 2 })
    expect(partitions).toHaveLength(1)
    expect(beat('b', { memberEpoch: -1 })).toMatchObject({ error: 'NONE', epoch: -1 })
    expect(beat('a', { memberEpoch: epoch }).partitions).toEqual([0, 1])
  })

  it('subscribed to "t" and "u" is not confused with one subscribed to "t,u"', () => {
    beat('a', { subscribedTopicNames: ['t,u'] })
    const { epoch } = beat('b', { subscribedTopicNames: ['t', 'u'] })
    while (driver.stateJobs.length > 0) driver.endStateJob()
    expect(beat('b', { memberEpoch: epoch }).partitions).toHaveLength(3)
  })

  it('may send its previous epoch, but not a later one', () => {
    joined('a')
    expect(beat('a', { memberEpoch: 1 }).error).toBe('NONE')
    expect(beat('a', { memberEpoch: 3 }).error).toBe('FENCED_MEMBER_EPOCH')
    expect(beat('b', { memberEpoch: 2 }).error).toBe('UNKNOWN_MEMBER_ID')
  })

  it('is removed after its session timeout', () => {
    joined('a')
    driver.advance(45_000)
    expect(group().state).toBe('Empty')
    expect(beat('a', { memberEpoch: 2 }).error).toBe('UNKNOWN_MEMBER_ID')
  })

  it('of a full group is refused', () => {
    driver.config = { ...driver.config, share: { ...driver.config.share, maxSize: 1 } }
    joined('a')
    expect(beat('b').error).toBe('GROUP_MAX_SIZE_REACHED')
  })

  it('cannot join a classic group', () => {
    driver.join('c')
    expect(beat('a', { groupId: 'g' }).error).toBe('GROUP_ID_NOT_FOUND')
  })

  it('that uses the classic, consumer or streams protocol cannot join a share group', () => {
    joined('a')
    driver.take()
    driver.join('classic')
    expect(driver.take()).toEqual(['classic joinGroup: INCONSISTENT_GROUP_PROTOCOL'])
    const consumer = new TestMember(driver, 'consumer', { topics: ['t'] })
    for (const member of [consumer, new StreamsTestMember(driver, 'streams')]) {
      member.beat()
      expect(member.lastError, member.memberId).toBe(errorCodes.GROUP_ID_NOT_FOUND)
    }
    expect([...group().members.keys()]).toEqual(['a'])
  })
})

describe('the state of partitions', () => {
  it('is initialized again after a failure, at the normal heartbeat interval', () => {
    beat('a')
    driver.endStateJob(failing('COORDINATOR_NOT_AVAILABLE', 1))
    const { partitions, heartbeatIntervalMs } = beat('a', { memberEpoch: 1 })
    expect([partitions, heartbeatIntervalMs]).toEqual([[0], 5_000])
    expect(driver.endStateJob().topics.get(topicId())?.partitions).toEqual(new Set([1]))
    expect(beat('a', { memberEpoch: 2 }).partitions).toEqual([0, 1])
  })

  it('is initialized again after a timeout, and the late first response is ignored', () => {
    beat('a')
    driver.advance(29_000)
    beat('a', { memberEpoch: 1 })
    expect(driver.stateJobs).toHaveLength(1)
    driver.advance(1_000)
    beat('a', { memberEpoch: 1 })
    const [late, again] = driver.stateJobs
    expect(again?.stateEpoch).toBeGreaterThan(late?.stateEpoch ?? 99)
    driver.endStateJob()
    expect(group().statePartitions.initialized.size).toBe(0)
    driver.endStateJob()
    expect(group().statePartitions.initialized.size).toBe(1)
  })

  it('is initialized again by the next coordinator if it was pending', () => {
    beat('a')
    driver.restart()
    beat('a', { memberEpoch: 1 })
    const [before, after] = driver.stateJobs
    expect(after?.stateEpoch).toBeGreaterThan(before?.stateEpoch ?? 99)
  })

  it('is known to the next coordinator', () => {
    joined('a')
    driver.restart()
    expect(group().target('a').get(topicId())).toEqual(new Set([0, 1]))
    expect(beat('a', { memberEpoch: 2 })).toMatchObject({ epoch: 2, partitions: null })
    expect(driver.stateJobs).toEqual([])
  })

  it('is initialized for partitions that are added later', () => {
    joined('a')
    driver.topics = topicsNamed({ t: 3, u: 1 }, 2)
    beat('a', { memberEpoch: 2 })
    expect(driver.endStateJob().topics.get(topicId())?.partitions).toEqual(new Set([2]))
  })

  it('starts at 0 in added partitions, also after a failure and for the next coordinator', () => {
    joined('a')
    beat('a', { memberEpoch: -1 })
    driver.topics = topicsNamed({ t: 4, u: 1 }, 2)
    beat('b')
    expect(startsOf(driver.endStateJob(failing('COORDINATOR_NOT_AVAILABLE', 2)))).toEqual({
      2: 0,
      3: 0,
    })
    driver.restart()
    beat('b')
    expect(startsOf(driver.endStateJob())).toEqual({ 2: 0 })
  })

  it('starts at 0 in partitions added to a topic whose first count was not stored', () => {
    joined('a')
    group().statePartitions = { ...group().statePartitions, firstCounts: new Map() }
    driver.topics = topicsNamed({ t: 3, u: 1 }, 2)
    beat('a')
    expect(startsOf(driver.endStateJob())).toEqual({ 2: 0 })
  })

  it('starts at 0 in a topic that is created while a member waits for it', () => {
    driver.topics = topicsNamed({ u: 1 })
    beat('a')
    driver.topics = topicsNamed({ t: 2, u: 1 }, 2)
    beat('a')
    expect(startsOf(driver.endStateJob())).toEqual({ 0: 0, 1: 0 })
  })

  it('leaves the start of older partitions to their leaders, also at the second attempt', () => {
    beat('a')
    expect(startsOf(driver.endStateJob(failing('COORDINATOR_NOT_AVAILABLE', 1)))).toEqual({})
    driver.restart()
    beat('a')
    expect(startsOf(driver.endStateJob())).toEqual({})
  })

  it('is dropped with its topic, and initialized for a new topic with the same name', () => {
    const { epoch: memberEpoch } = joined('a')
    driver.deleteTopics([{ name: 't', id: topicId() }])
    expect(group().statePartitions.initialized.size).toBe(0)
    const recreated = { id: topicIdOf('recreated'), name: 't', partitionCount: 2 }
    driver.topics = {
      ...topicsNamed({ t: 2 }, 2),
      byName: (name) => (name === recreated.name ? recreated : undefined),
      byId: (id) => (id === recreated.id ? recreated : undefined),
    }
    const { epoch } = beat('a', { memberEpoch })
    const { what, topics, startOffsets } = driver.endStateJob()
    expect([...(startOffsets.get(recreated.id)?.values() ?? [])]).toEqual([0, 0])
    expect([what, [...topics.keys()]]).toEqual(['initialize', [recreated.id]])
    // The minimum interval between two assignments.
    driver.advance(1_000)
    expect(beat('a', { memberEpoch: epoch }).partitions).toEqual([0, 1])
    expect([...group().target('a').keys()]).toEqual([recreated.id])
  })

  it('is not initialized if the write of the group’s records fails', () => {
    driver.holdWrites = true
    driver.call('a', {
      type: 'shareHeartbeat',
      groupId: 'g',
      token: driver.newToken(),
      request: {
        groupId: 'g',
        memberId: 'a',
        memberEpoch: 0,
        rackId: null,
        subscribedTopicNames: ['t'],
      },
      clientId: 'a',
      clientHost: '/127.0.0.1',
    })
    expect(driver.stateJobs).toEqual([])
    driver.endWrite('NOT_ENOUGH_REPLICAS')
    expect(driver.stateJobs).toEqual([])
    expect(driver.shard.state.groups.has('g')).toBe(false)
  })

  it('left by a former group of the same name is deleted first', () => {
    beat('a')
    driver.endStateJob(failing('FENCED_STATE_EPOCH', 1))
    expect(driver.stateJobs).toMatchObject([{ what: 'delete', reason: { type: 'orphaned' } }])
    expect(driver.endStateJob().topics.get(topicId())?.partitions).toEqual(new Set([1]))
    beat('a', { memberEpoch: 1 })
    expect(driver.endStateJob()).toMatchObject({ what: 'initialize' })
    expect(beat('a', { memberEpoch: 2 }).partitions).toEqual([0, 1])
  })

  it('is not deleted by a coordinator that can no longer write the group’s records', () => {
    beat('a')
    driver.holdWrites = true
    driver.endStateJob(failing('FENCED_STATE_EPOCH', 0, 1))
    driver.endWrite('NOT_COORDINATOR')
    expect(driver.stateJobs).toEqual([])
  })

  it('is deleted if its initialization completes after the group was deleted', () => {
    beat('a')
    beat('a', { memberEpoch: -1 })
    const [job] = driver.stateJobs.splice(0)
    deleteGroup()
    driver.endStateJob()
    expect(driver.shard.state.groups.has('g')).toBe(false)
    if (job !== undefined) driver.feed({ type: 'stateChanged', job, failures: new Map() })
    expect(driver.stateJobs).toMatchObject([{ what: 'delete', reason: { type: 'orphaned' } }])
  })
})

function deleteGroup(): () => string | undefined {
  const token = driver.newToken()
  driver.call('admin', { type: 'deleteGroup', groupId: 'g', token })
  return () => {
    const response = driver.responses.get(token) as DeletedGroup | undefined
    return response === undefined ? undefined : errorByCode(response.errorCode).name
  }
}

describe('deleting a group', () => {
  it('deletes the partition state first, and admits no member meanwhile', () => {
    joined('a')
    expect(deleteGroup()()).toBe('NON_EMPTY_GROUP')
    beat('a', { memberEpoch: -1 })
    const respond = deleteGroup()
    expect(respond()).toBeUndefined()
    expect(beat('b').error).toBe('COORDINATOR_LOAD_IN_PROGRESS')
    expect(driver.endStateJob().what).toBe('delete')
    expect(respond()).toBe('NONE')
    expect(driver.shard.state.groups.has('g')).toBe(false)
    driver.restart()
    expect(driver.shard.state.groups.has('g')).toBe(false)
  })

  it('fails if the partition state cannot be deleted, and can be retried', () => {
    joined('a')
    beat('a', { memberEpoch: -1 })
    const first = deleteGroup()
    driver.endStateJob(failing('COORDINATOR_NOT_AVAILABLE', 0))
    expect(first()).toBe('COORDINATOR_NOT_AVAILABLE')
    const second = deleteGroup()
    expect(driver.endStateJob().topics.get(topicId())?.partitions.size).toBe(2)
    expect(second()).toBe('NONE')
  })
})

describe('offsets of a share group', () => {
  const alter = (topicName: string, ...partitions: number[]) => {
    const token = driver.newToken()
    const rows = partitions.map((partitionIndex) => ({ partitionIndex, startOffset: 7 }))
    const request = { groupId: 'g', topics: [{ topicName, partitions: rows }] }
    driver.call('admin', { type: 'alterShareOffsets', groupId: 'g', token, request })
    return () => driver.responses.get(token) as AlterShareOffsetsResponse | undefined
  }
  const forget = (...names: string[]) => {
    const token = driver.newToken()
    const request = { groupId: 'g', topics: names.map((topicName) => ({ topicName })) }
    driver.call('admin', { type: 'deleteShareOffsets', groupId: 'g', token, request })
    return () => driver.responses.get(token) as DeleteShareOffsetsResponse | undefined
  }

  it('can be set for a new group, whose first member gets those partitions at once', () => {
    const respond = alter('t', 0, 5)
    expect(respond()).toBeUndefined()
    expect(driver.endStateJob().startOffsets.get(topicId())).toEqual(new Map([[0, 7]]))
    expect(respond()?.responses[0]?.partitions.map(({ errorCode }) => errorCode)).toEqual([
      errorCodes.NONE,
      errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    ])
    expect(beat('a').partitions).toEqual([0])
    expect(driver.endStateJob().topics.get(topicId())?.partitions).toEqual(new Set([1]))
  })

  it('cannot be changed while it has members', () => {
    joined('a')
    expect(alter('t', 0)()?.errorCode).toBe(errorCodes.NON_EMPTY_GROUP)
    expect(forget('t')()?.errorCode).toBe(errorCodes.NON_EMPTY_GROUP)
  })

  it('are deleted by topic, and initialized again when a member joins', () => {
    joined('a')
    beat('a', { memberEpoch: -1 })
    const respond = forget('t', 'u', 'none')
    expect(driver.endStateJob().what).toBe('delete')
    expect(respond()?.responses.map(({ errorCode }) => errorCode)).toEqual([
      errorCodes.NONE,
      errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
      errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    ])
    expect(group().statePartitions.deleting.size).toBe(0)
    expect(joined('a').partitions).toEqual([0, 1])
  })

  it('do not restore a group that is being deleted when their deletion ends late', () => {
    joined('a')
    beat('a', { memberEpoch: -1 })
    const respond = forget('t')
    deleteGroup()
    driver.stateJobs.reverse()
    driver.holdWrites = true
    expect(driver.endStateJob().reason.type).toBe('groupDeleted')
    driver.endStateJob()
    for (driver.holdWrites = false; driver.held.length > 0;) driver.endWrite()
    expect(respond()?.errorCode).toBe(errorCodes.NONE)
    driver.restart()
    expect(driver.shard.list()).toEqual([])
  })

  it('are kept if they were set while earlier ones were being deleted', () => {
    joined('a')
    beat('a', { memberEpoch: -1 })
    forget('t')
    alter('t', 0, 1)
    while (driver.stateJobs.length > 0) driver.endStateJob()
    expect(beat('a').partitions).toEqual([0, 1])
    expect(driver.stateJobs).toEqual([])
  })

  it('are initialized again if the coordinator changed during their deletion', () => {
    joined('a')
    beat('a', { memberEpoch: -1 })
    forget('t')
    // The store deletes the state, but its response is lost.
    expect(driver.stateJobs.splice(0)).toMatchObject([{ what: 'delete' }])
    driver.restart()
    expect(beat('a').partitions).toEqual([])
    expect(driver.endStateJob().what).toBe('initialize')
  })

  it('are not served by OffsetFetch', () => {
    joined('a')
    const token = driver.newToken()
    const request = { groupId: 'g', memberId: null, memberEpoch: -1, topics: null }
    const event = {
      type: 'fetchOffsets',
      groupId: 'g',
      token,
      request,
      requireStable: false,
    } as const
    driver.call('admin', event)
    expect(driver.responses.get(token)).toMatchObject({ errorCode: errorCodes.GROUP_ID_NOT_FOUND })
  })
})
