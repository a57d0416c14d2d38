// TxnOffsetCommit and transaction markers: offsets take effect when their transaction commits, and
// no member resumes from an older offset while it is undecided (KIP-98, KIP-447).

import { GroupShard } from '@samsa/broker/coordinator/group/group-shard'
import { offsetRecord } from '@samsa/broker/coordinator/group/records'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { describe, expect, it } from 'vitest'
import type {
  FetchedOffsets,
  TxnOffsetCommitResponse,
} from '../../../../../../broker/coordinator/group/messages.ts'
import { topicIdOf } from '../../../../../support/consumer-member.ts'
import { GroupDriver, joinedGroup } from '../../../../../support/group-driver.ts'

const producer = { producerId: 7, producerEpoch: 1 }

function commit(
  driver: GroupDriver,
  offset: number,
  member: { readonly generationId?: number; readonly memberId?: string } = {},
  topicIds = new Map<string, string>(),
): number {
  const token = driver.newToken()
  const partitions = [
    {
      partitionIndex: 0,
      committedOffset: offset,
      committedLeaderEpoch: -1,
      committedMetadata: '',
    },
  ]
  return driver.call('a', {
    type: 'commitTransactional',
    groupId: 'g',
    token,
    guard: null,
    topicIds,
    request: {
      ...producer,
      transactionalId: 'tx',
      groupId: 'g',
      generationId: -1,
      memberId: '',
      groupInstanceId: null,
      topics: [{ name: 't', partitions }],
      ...member,
    },
  })
}

function end(driver: GroupDriver, isCommit: boolean): number {
  return driver.call('coordinator', {
    type: 'endTransaction',
    groupId: '',
    token: driver.newToken(),
    marker: {
      ...producer,
      type: 'marker',
      coordinatorEpoch: 0,
      isCommit,
      transactionVersion: 2,
    },
  })
}

/** The stable offset, or the error, that the partition's next owner gets. */
function stable(driver: GroupDriver): number | bigint | string {
  const token = driver.fetch({ requireStable: true, partitions: ['t-0'] })
  const fetched = driver.responses.get(token) as FetchedOffsets
  const row = fetched.topics[0]?.partitions[0]
  return row?.errorCode === 0 ? row.committedOffset : errorByCode(row?.errorCode ?? -1).name
}

function responseTo(driver: GroupDriver, token: number): string {
  const response = driver.responses.get(token) as TxnOffsetCommitResponse
  return errorByCode(response.topics[0]?.partitions[0]?.errorCode ?? -1).name
}

describe('an offset of a transaction', () => {
  it('takes effect when the transaction commits, and is unstable until then', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 })
    expect(responseTo(driver, commit(driver, 9))).toBe('NONE')
    expect(driver.committed(['t-0'])).toEqual(['t-0=5'])
    expect(stable(driver)).toBe('UNSTABLE_OFFSET_COMMIT')
    end(driver, true)
    expect(stable(driver)).toBe(9)
  })

  it('is discarded if the transaction aborts', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 })
    commit(driver, 9)
    end(driver, false)
    expect(stable(driver)).toBe(5)
  })

  it('is not overwritten by an earlier offset whose marker arrives later', () => {
    const shard = new GroupShard()
    const key = { topic: 't', partition: 0 }
    const value = (offset: number) => ({
      offset,
      leaderEpoch: -1,
      metadata: '',
      commitTimestampMs: 1,
      expireTimestampMs: -1,
      topicId: zeroUuid,
    })
    shard.replay(offsetRecord('g', key, value(100)), 5)
    shard.replay(offsetRecord('g', key, value(120)), 6)
    shard.replayMarker(6, true)
    shard.replayMarker(5, true)
    expect(shard.state.offsetsOf('g').get('t', 0)?.offset).toBe(120)
  })

  it('leaves no newly created group behind after an abort', () => {
    const driver = new GroupDriver()
    commit(driver, 9)
    end(driver, false)
    expect(driver.shard.state.groups.size).toBe(0)
  })

  it('is unstable from the start of its write until its marker is stored', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 })
    driver.holdWrites = true
    const committing = commit(driver, 9)
    expect(stable(driver)).toBe('UNSTABLE_OFFSET_COMMIT')
    driver.endWrite()
    expect(responseTo(driver, committing)).toBe('NONE')
    expect(stable(driver)).toBe('UNSTABLE_OFFSET_COMMIT')
    end(driver, true)
    expect(stable(driver)).toBe('UNSTABLE_OFFSET_COMMIT')
    driver.endWrite()
    expect(stable(driver)).toBe(9)
  })

  it('is accepted before SyncGroup, but only in the current generation', () => {
    const driver = joinedGroup('a')
    const memberId = driver.memberId('a')
    expect(driver.shard.state.classicGroup('g')?.state).toBe('CompletingRebalance')
    expect(responseTo(driver, commit(driver, 9, { memberId, generationId: 1 }))).toBe('NONE')
    const wrong = commit(driver, 9, { memberId, generationId: 2 })
    expect(responseTo(driver, wrong)).toBe('ILLEGAL_GENERATION')
  })

  describe.each([
    ['that follows a committed one', { 't-0': 5 }],
    ['that is the first', {}],
  ])('%s', (_, before) => {
    it.each([
      ['OffsetDelete', false],
      ['OffsetDelete', true],
      ['DeleteGroups', false],
      ['DeleteGroups', true],
    ])('is removed by %s (reloaded: %s)', (api, isReadBack) => {
      const driver = new GroupDriver()
      driver.commit('a', before)
      commit(driver, 9)
      if (api === 'OffsetDelete') driver.deleteOffsets(['t-0'])
      else driver.deleteGroup()
      expect(driver.take().at(-1)).toMatch(/: NONE$/)
      if (isReadBack) driver.restart()
      end(driver, true)
      expect(driver.committed()).toEqual([])
    })
  })

  it.each([false, true])('is removed with its topic (write in flight: %s)', (isBeingWritten) => {
    const driver = new GroupDriver()
    driver.holdWrites = isBeingWritten
    commit(driver, 9)
    driver.deleteTopics([{ name: 't', id: topicIdOf('t') }])
    for (driver.holdWrites = false; driver.held.length > 0;) driver.endWrite()
    end(driver, true)
    expect(driver.committed()).toEqual([])
  })

  it('is kept if it is for a new topic with the name of a deleted one', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 })
    commit(driver, 9, {}, new Map([['t', topicIdOf('successor')]]))
    driver.deleteTopics([{ name: 't', id: topicIdOf('t') }])
    end(driver, true)
    expect(driver.committed()).toEqual(['t-0=9'])
  })

  it('is still pending after the partition is reloaded', () => {
    const driver = new GroupDriver()
    commit(driver, 9)
    driver.restart()
    expect(stable(driver)).toBe('UNSTABLE_OFFSET_COMMIT')
    end(driver, true)
    expect(stable(driver)).toBe(9)
  })

  it('leaves no group behind that was deleted before the partition is reloaded', () => {
    const driver = new GroupDriver()
    commit(driver, 9)
    end(driver, true)
    driver.deleteGroup()
    driver.restart()
    expect(driver.shard.list()).toEqual([])
  })

  it('survives an expiration run while it is being written', () => {
    const driver = new GroupDriver()
    driver.holdWrites = true
    commit(driver, 9)
    driver.expireOffsets()
    for (driver.holdWrites = false; driver.held.length > 0;) driver.endWrite()
    end(driver, true)
    expect(stable(driver)).toBe(9)
  })

  it('has no effect if its write fails', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 })
    driver.holdWrites = true
    const committing = commit(driver, 9)
    driver.endWrite('NOT_ENOUGH_REPLICAS')
    expect(responseTo(driver, committing)).toBe('COORDINATOR_NOT_AVAILABLE')
    expect(stable(driver)).toBe(5)
  })
})

it('a commit is refused if a long group id makes its records too large in total', () => {
  const driver = new GroupDriver()
  driver.holdWrites = true
  const groupId = 'g'.repeat(30_000)
  const partitions = Array.from({ length: 1_000 }, () => {
    return {
      partitionIndex: 0,
      committedOffset: 1,
      committedLeaderEpoch: -1,
      committedMetadata: '',
    }
  })
  const token = driver.call('a', {
    type: 'commitTransactional',
    groupId,
    token: driver.newToken(),
    guard: null,
    topicIds: new Map(),
    request: {
      ...producer,
      transactionalId: 'tx',
      groupId,
      generationId: -1,
      memberId: '',
      groupInstanceId: null,
      topics: [{ name: 't', partitions }],
    },
  })
  expect(driver.held.length).toBe(0)
  expect(driver.responses.get(token)).toHaveProperty('topics.0.partitions.999.errorCode', -1)
})
