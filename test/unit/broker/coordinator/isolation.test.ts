// One group's actions or stored records never take the coordinator away from the other groups in
// its partition.

import { GroupCoordinator } from '@samsa/broker/coordinator/group/group-coordinator'
import { noTopics } from '@samsa/broker/coordinator/group/topics-view'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { encodeGroupRecordKey } from '@samsa/proto/kafka/group-records'
import { zeroUuid } from '@samsa/proto/wire/types'
import { beforeEach, describe, expect, it } from 'vitest'
import { offsetRecord } from '../../../../broker/coordinator/group/records.ts'
import { subscription } from '../../../support/consumer-protocol.ts'
import { FakeTime } from '../../../support/fake-time.ts'
import { defaultGroupConfig } from '../../../support/group-config.ts'
import { MemoryPersister } from '../../../support/groups/memory-persister.ts'
import { matchPattern } from '../../../support/match-pattern.ts'
import { MemoryPartitionWriter, settle } from '../../../support/memory-partition-writer.ts'

let time: FakeTime
let writer: MemoryPartitionWriter
let coordinator: GroupCoordinator
let faults: unknown[]

beforeEach(() => {
  time = new FakeTime()
  writer = new MemoryPartitionWriter()
  faults = []
  coordinator = new GroupCoordinator({
    config: () => ({ ...defaultGroupConfig, minSessionTimeoutMs: 6_000 }),
    topics: () => noTopics,
    mayDescribe: () => true,
    matchPattern,
    persister: new MemoryPersister(),
    partitionCount: () => 1,
    writer,
    clock: time,
    timers: time,
    // Duplicate member ids: a second member breaks an invariant of the core.
    newUuid: () => 'always the same',
    heapBytesMax: Number.POSITIVE_INFINITY,
    onFull: () => undefined,
    onFault: (_, error) => faults.push(error),
  })
})

function caller(apiVersion: number) {
  const { signal } = new AbortController()
  return { apiVersion, clientId: 'c', clientHost: '10.0.0.1', principal: 'User:c', signal }
}

async function commit(groupId: string): Promise<string> {
  const partition = {
    partitionIndex: 0,
    committedOffset: 7,
    committedLeaderEpoch: -1,
    committedMetadata: '',
  }
  const request = {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: [{ name: 't', topicId: zeroUuid, partitions: [partition] }],
  }
  const { topics } = await coordinator.commitOffsets(request, caller(9))
  return errorByCode(topics[0]?.partitions[0]?.errorCode ?? -1).name
}

describe('a record that cannot be read', () => {
  const damaged = {
    key: encodeGroupRecordKey('offsetCommit', { group: 'bad', topic: 't', partition: 0 }),
    value: Buffer.from([0, 99]),
  }

  it('blocks only its own group', async () => {
    await writer.append(0, [damaged], { timestampMs: 0 })
    await coordinator.led.onElected(0, 0)
    expect(faults.map(String)).toEqual([expect.stringContaining('is refused: bad')])
    expect(await commit('bad')).toBe('UNKNOWN_SERVER_ERROR')
    expect(await commit('good')).toBe('NONE')
  })

  it('keeps its group’s earlier offsets from expiring', async () => {
    const value = { topicId: zeroUuid, offset: 5, leaderEpoch: -1, metadata: '' }
    const times = { commitTimestampMs: 0, expireTimestampMs: 1 }
    const expired = offsetRecord('bad', { topic: 't', partition: 1 }, { ...value, ...times })
    await writer.append(0, [expired, damaged], { timestampMs: 0 })
    await coordinator.led.onElected(0, 0)
    time.advance(defaultGroupConfig.offsetsRetentionCheckIntervalMs)
    await settle()
    expect(writer.log(0)).toHaveLength(2)
  })

  it('blocks no group if its key cannot be read', async () => {
    await writer.append(0, [{ key: Buffer.from([0, 2, 0]), value: null }], { timestampMs: 0 })
    await coordinator.led.onElected(0, 0)
    expect(faults).toHaveLength(1)
    expect(await commit('good')).toBe('NONE')
  })

  it('is ignored if a later record has the same key', async () => {
    await writer.append(0, [damaged, { ...damaged, value: null }], { timestampMs: 0 })
    await coordinator.led.onElected(0, 0)
    expect(faults).toEqual([])
    expect(await commit('bad')).toBe('NONE')
  })
})

it('a group whose requests break the core twice is refused for ten minutes', async () => {
  await coordinator.led.onElected(0, 0)
  const join = async () => {
    const request = {
      groupId: 'bad',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 60_000,
      memberId: '',
      groupInstanceId: null,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: subscription(['t']) }],
      reason: null,
    }
    void coordinator.joinGroup(request, caller(3))
    const { errorCode } = await coordinator.joinGroup(request, caller(3))
    await settle()
    expect(await commit('good')).toBe('NONE')
    return errorByCode(errorCode).name
  }
  expect([await join(), await join(), await join(), await join()]).toEqual([
    'NOT_COORDINATOR',
    'NOT_COORDINATOR',
    'UNKNOWN_SERVER_ERROR',
    'UNKNOWN_SERVER_ERROR',
  ])
  expect(faults).toHaveLength(2)
  time.advance(599_999)
  expect(await commit('bad')).toBe('UNKNOWN_SERVER_ERROR')
  time.advance(1)
  expect(await commit('bad')).toBe('NONE')
})
