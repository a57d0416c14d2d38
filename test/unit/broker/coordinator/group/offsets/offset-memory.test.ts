// The limit on the memory that a coordinator uses for groups and their committed and pending
// offsets.

import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import { beforeEach, expect, it } from 'vitest'
import type { OffsetCommitResponse } from '../../../../../../broker/coordinator/group/messages.ts'
import { TestMember } from '../../../../../support/consumer-member.ts'
import { GroupDriver } from '../../../../../support/group-driver.ts'

const refused = 'COORDINATOR_NOT_AVAILABLE'
const metadata = 'x'.repeat(4_000)
let driver: GroupDriver

beforeEach(() => {
  driver = new GroupDriver()
})

function errors(token: number): string[] {
  const { topics } = driver.responses.get(token) as OffsetCommitResponse
  return topics.flatMap(({ partitions }) => partitions.map((p) => errorByCode(p.errorCode).name))
}

it('refuses commits for new groups at the limit, until a group is deleted', () => {
  driver.limitOffsets(100_000)
  const commit = (id: string) =>
    errors(driver.commit('a', { 't-0': 1 }, { groupId: id.repeat(10_000) }))
  expect(['a', 'b', 'c'].flatMap(commit)).toEqual(['NONE', 'NONE', refused])
  expect(driver.shard.state.groups.size).toBe(2)
  driver.deleteGroup('a'.repeat(10_000))
  driver.advance(1_000)
  expect(commit('c')).toEqual(['NONE'])
})

it('at the limit, replaces offsets that do not grow and refuses the others of a commit', () => {
  driver.commit('a', { 't-0': 1, 't-1': 1 }, { metadata: 'abc' })
  driver.limitOffsets()
  const both = driver.commit('a', { 't-0': 2, 't-2': 2 }, { metadata: 'def' })
  expect(errors(both)).toEqual(['NONE', refused])
  expect(errors(driver.commit('a', { 't-1': 3 }, { metadata: 'longer' }))).toEqual([refused])
  expect(driver.committed()).toEqual(['t-0=2', 't-1=1'])
})

it('counts commits that are being written', () => {
  driver.limitOffsets(30_000)
  driver.holdWrites = true
  for (let index = 0; index < 10; index++) {
    driver.commit('a', { [`t-${index}`]: 1 }, { metadata })
    driver.commitInTransaction(index, { [`u-${index}`]: 1 }, { metadata })
    driver.advance(1_000)
  }
  expect(driver.held).toHaveLength(3)
})

it('at the limit, creates no group but lets members join existing ones', () => {
  driver.commit('a', { 't-0': 1 })
  driver.limitOffsets()
  driver.take()
  driver.join('a', { groupId: 'other' })
  expect(driver.take()).toEqual([`a joinGroup: ${refused}`])
  const inOther = driver.commitInTransaction(1, { 't-0': 1 }, { groupId: 'other' })
  expect(errors(inOther)).toEqual([refused])
  new TestMember(driver, 'a', { topics: ['t'] }).beat()
  expect([...driver.responses.values()].at(-1)).toMatchObject({ errorCode: errorCodes.NONE })
  expect([...driver.shard.state.groups.keys()]).toEqual(['g'])
})

it('at the limit, keeps a group for its offsets when a classic member joins an empty one', () => {
  driver.commit('a', { 't-0': 1 })
  const member = new TestMember(driver, 'a', { topics: ['t'] })
  member.beat()
  member.leave()
  driver.limitOffsets(1)
  driver.join('b')
  expect(driver.shard.state.groups.get('g')?.type).toBe('classic')
  expect(driver.committed()).toEqual(['t-0=1'])
})

it('at the limit, lets transactions replace offsets again and again, but not add any', () => {
  // So that the reserve, a share of the limit, has room for an offset.
  driver.commit('a', { 't-0': 0 }, { groupId: 'other' })
  driver.commit('a', { 't-0': 0 })
  driver.limitOffsets()
  for (let offset = 1; offset <= 100; offset++) {
    const token = driver.commitInTransaction(1, { 't-0': offset, 't-1': offset })
    expect(errors(token)).toEqual(['NONE', refused])
    driver.endTransaction(1, true)
  }
  expect(driver.committed()).toEqual(['t-0=100'])
})

it('limits the open transactions that replace the same offset', () => {
  driver.commit('a', { 't-0': 0 }, { metadata })
  driver.limitOffsets(100_000)
  const commit = (id: number) => errors(driver.commitInTransaction(id, { 't-0': 1 }, { metadata }))
  const responses = Array.from({ length: 30 }, (_, producerId) => commit(producerId))
  expect(responses.at(-1)).toEqual([refused])
  expect(driver.offsetMemory.count()).toBeLessThanOrEqual(125_000)
  driver.endTransaction(0, false)
  driver.advance(1_000)
  expect(commit(30)).toEqual(['NONE'])
})

it('loads more than the limit, and then refuses only growth', () => {
  for (let index = 0; index < 20; index++) driver.commit('a', { [`t-${index}`]: 1 }, { metadata })
  const stored = driver.log.splice(0)
  driver.restart()
  driver.limitOffsets(100_000)
  driver.commit('a', { 't-0': 1 }, { groupId: 'before' })
  driver.log.push(...stored)
  driver.restart()
  expect(driver.committed()).toHaveLength(20)
  expect(errors(driver.commit('a', { 't-0': 2, 'u-0': 2 }))).toEqual(['NONE', refused])
})

it('counts a long protocol type, which a group keeps without its members', () => {
  driver.limitOffsets(100_000)
  const joinAndLeave = (groupId: string) => {
    driver.join(groupId, { groupId, version: 3, protocolType: 'x'.repeat(20_000) })
    driver.advance(3_000)
    const [response] = driver.take()
    driver.advance(60_000)
    driver.take()
    return response?.includes(refused)
  }
  expect(['a', 'b', 'c'].map(joinAndLeave)).toEqual([false, false, true])
  expect(driver.memory.count()).toBe(0)
})

it('at the limit, lets a consumer join a classic group that only had offsets', () => {
  driver.commit('a', { 't-0': 1 })
  driver.limitOffsets()
  driver.take()
  driver.join('a', { version: 3 })
  driver.advance(3_000)
  expect(driver.take()).toEqual(['a joinGroup: generation 1 range leads a-1'])
})
