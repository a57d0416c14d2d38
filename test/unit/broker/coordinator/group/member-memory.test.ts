// The limit on the memory used by the members of all groups of a coordinator.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it } from 'vitest'
import { MemberMemory } from '../../../../../broker/coordinator/group/member-memory.ts'
import type { Shortage } from '../../../../../broker/runtime/memory-budget.ts'
import { TestMember, topicsNamed } from '../../../../support/consumer-member.ts'
import { GroupDriver, joinedGroup } from '../../../../support/group-driver.ts'
import { StreamsTestMember } from '../../../../support/streams-member.ts'

const protocolsOf = (bytes: number) => [{ name: 'range', metadata: Buffer.alloc(bytes) }]

function limited(bytesMax: number, driver = new GroupDriver()): GroupDriver {
  driver.memory = new MemberMemory(() => driver.shard.state.groups.values(), bytesMax)
  return driver
}

it('refuses a member beyond the limit, in any group, until others have left', () => {
  const driver = limited(100_000)
  const large = { version: 3, protocols: protocolsOf(60_000) }
  driver.join('a', large)
  driver.advance(3_000)
  driver.take()
  driver.join('b', { ...large, groupId: 'other' })
  expect(driver.take()).toEqual(['b joinGroup: COORDINATOR_NOT_AVAILABLE'])
  driver.join('a', large)
  expect(driver.take()).toEqual(['a joinGroup: generation 1 range leads a-1'])
  driver.leave('a')
  driver.advance(1_000)
  driver.join('b', { ...large, groupId: 'other' })
  driver.advance(3_000)
  expect(driver.take().at(-1)).toMatch(/^b joinGroup: generation 1/)
})

it('does not count JoinGroups that were refused for an unknown member id', () => {
  const driver = limited(100_000)
  for (let round = 0; round < 50; round++) {
    driver.join('a', { memberId: 'unknown', protocols: protocolsOf(20_000) })
    expect(driver.take()).toEqual(['a joinGroup: UNKNOWN_MEMBER_ID'])
  }
})

it('refuses assignments beyond the limit', () => {
  const driver = limited(100_000, joinedGroup('a'))
  driver.sync('a', 1, { a: 'x'.repeat(200_000) })
  expect(driver.take()).toEqual(['a syncGroup: COORDINATOR_NOT_AVAILABLE'])
})

it('refuses a subscription beyond the limit, and keeps the members that it has', () => {
  const driver = limited(100_000)
  driver.topics = topicsNamed({ t: 6 })
  const modest = new TestMember(driver, 'a', { topics: ['t'] })
  modest.beat()
  const topics = Array.from({ length: 1_000 }, (_, index) => `${index}`.padEnd(200, 'x'))
  new TestMember(driver, 'b', { topics }).beat()
  const last = () => [...driver.responses.values()].at(-1)
  expect(last()).toMatchObject({ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE })
  limited(0, driver)
  modest.beat()
  expect(last()).toMatchObject({ errorCode: errorCodes.NONE })
  expect(driver.shard.state.groups.get('g')?.members.size).toBe(1)
})

it('refuses a streams member beyond the limit, and keeps the members that it has', () => {
  const driver = new GroupDriver()
  driver.topics = topicsNamed({ words: 2, 'by-word': 2, counts: 2 })
  const a = new StreamsTestMember(driver, 'a')
  const b = new StreamsTestMember(driver, 'b')
  a.beat()
  limited(0, driver)
  b.beat()
  a.beat()
  expect([a.lastError, b.lastError]).toEqual([0, errorCodes.COORDINATOR_NOT_AVAILABLE])
  expect(driver.shard.state.groups.get('g')?.members.size).toBe(1)
  expect(driver.memory.refusedCount).toBe(1)
})

it('counts the topology of a streams group, and keeps nothing of a refused group', () => {
  // Enough for the member, but not for its topology.
  const driver = limited(1_200)
  const a = new StreamsTestMember(driver, 'a')
  a.beat()
  expect(a.lastError).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
  expect([driver.shard.state.groups.size, driver.log]).toEqual([0, []])
})

it('reports refusals once a minute, with their number', () => {
  const reports: Shortage[] = []
  const memory = new MemberMemory(
    () => [],
    10,
    (shortage) => reports.push(shortage),
  )
  for (const monotonicMs of [0, 1, 59_999, 60_000]) memory.admit(11, { monotonicMs })
  expect(reports).toEqual([
    { bytes: 0, bytesMax: 10, refusedCount: 1 },
    { bytes: 0, bytesMax: 10, refusedCount: 4 },
  ])
})
