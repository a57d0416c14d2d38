// Timeouts in a classic group.

import { describe, expect, it } from 'vitest'
import {
  abandonedJoinGraceMs,
  newMemberJoinTimeoutMs,
} from '../../../../../../broker/coordinator/group/limits.ts'
import { GroupDriver, joinedGroup, stableGroup } from '../../../../../support/group-driver.ts'

describe('the session of a member', () => {
  it('expires after the session timeout without a heartbeat', () => {
    const driver = stableGroup('a', 'b')
    driver.advance(9_000)
    driver.heartbeat('a', 1)
    driver.advance(1_000)
    driver.heartbeat('a', 1)
    driver.heartbeat('b', 1)
    expect(driver.take()).toEqual([
      'a heartbeat: NONE',
      'a heartbeat: REBALANCE_IN_PROGRESS',
      'b heartbeat: UNKNOWN_MEMBER_ID',
    ])
  })

  it.each([
    ['a heartbeat', (driver: GroupDriver) => driver.heartbeat('a', 1)],
    [
      'a commit',
      (driver: GroupDriver) => {
        const memberId = driver.memberId('a')
        driver.commit('a', { 't-0': 1 }, { memberId, generationIdOrMemberEpoch: 1 })
      },
    ],
  ])('is renewed by %s', (_, signOfLife) => {
    const driver = stableGroup('a')
    for (let index = 0; index < 5; index++) {
      driver.advance(9_999)
      signOfLife(driver)
    }
    driver.take()
    driver.heartbeat('a', 1)
    expect(driver.take()).toEqual(['a heartbeat: NONE'])
  })

  it('leaves the group empty when the last one expires', () => {
    const driver = stableGroup('a')
    driver.advance(10_000)
    expect(driver.take()).toEqual(['write group g 2'])
    expect(driver.hasTimer).toBe(false)
  })

  it('does not expire while the member waits for others to rejoin', () => {
    const driver = stableGroup('a', 'b')
    driver.join('a', { sessionTimeoutMs: 10_000 })
    for (let second = 0; second < 50; second += 5) {
      driver.advance(5_000)
      driver.heartbeat('b', 1)
    }
    expect(driver.waiting).toEqual(['a joinGroup'])
    driver.take()
    driver.join('b')
    expect(driver.take()[0]).toBe('a joinGroup: generation 2 range leads a-1,b-2')
  })

  it('does not expire while the member waits for its assignment, which renews it', () => {
    const driver = joinedGroup('a', 'b')
    driver.sync('b', 1)
    for (let second = 0; second < 50; second += 5) {
      driver.advance(5_000)
      driver.heartbeat('a', 1)
    }
    driver.take()
    driver.sync('a', 1, { b: 'p1' })
    expect(driver.take()).toContain('b syncGroup: NONE p1')
    driver.advance(9_999)
    driver.heartbeat('b', 1)
    expect(driver.take().at(-1)).toBe('b heartbeat: NONE')
  })

  it('that expires completes a rebalance that waited only for that member', () => {
    const driver = stableGroup('a', 'b')
    driver.join('a')
    driver.advance(10_000)
    expect(driver.take()).toEqual(['a joinGroup: generation 2 range leads a-1'])
  })
})

describe('a new member that waits for its first generation', () => {
  it('is removed after five minutes, since it cannot send heartbeats', () => {
    const driver = stableGroup('a')
    driver.join('b', { version: 3 })
    for (let ms = 0; ms < newMemberJoinTimeoutMs; ms += 5_000) {
      const group = driver.shard.state.classicGroup('g')
      if (group?.joinPhase?.type === 'rejoin') group.joinPhase.deadlineMs = driver.nowMs + 60_000
      driver.heartbeat('a', 1)
      driver.advance(5_000)
    }
    expect(driver.take().at(-1)).toBe('b joinGroup: UNKNOWN_MEMBER_ID')
  })
})

describe('members that never send SyncGroup', () => {
  it('are removed after the rebalance timeout, heartbeats or not', () => {
    const driver = joinedGroup('a', 'b')
    driver.sync('a', 1, { a: 'p0', b: 'p1' })
    for (let second = 0; second < 60; second += 5) {
      driver.heartbeat('a', 1)
      driver.heartbeat('b', 1)
      driver.advance(5_000)
    }
    driver.take()
    driver.heartbeat('a', 1)
    driver.heartbeat('b', 1)
    expect(driver.take()).toEqual([
      'a heartbeat: REBALANCE_IN_PROGRESS',
      'b heartbeat: UNKNOWN_MEMBER_ID',
    ])
  })

  it('do not block the group even if one is the leader', () => {
    const driver = joinedGroup('a', 'b')
    driver.sync('b', 1)
    for (let second = 0; second < 60; second += 5) {
      driver.heartbeat('a', 1)
      driver.advance(5_000)
    }
    expect(driver.take().at(-1)).toBe('b syncGroup: REBALANCE_IN_PROGRESS')
    driver.join('b')
    expect(driver.take()).toEqual(['b joinGroup: generation 2 range leads b-2'])
  })
})

describe('a member whose connection closes while its JoinGroup waits', () => {
  it('is removed at once if it has not been told its member id', () => {
    const driver = stableGroup('a')
    const token = driver.join('b', { version: 3 })
    driver.join('a')
    // Both have joined, so generation 2 began; the next rebalance waits for b.
    expect(driver.take()).toHaveLength(2)
    driver.join('a', { topics: ['u'] })
    driver.abandon(token)
    expect(driver.take()).toEqual([])
    const waiting = driver.join('c', { version: 3 })
    driver.abandon(waiting)
    driver.join('b')
    expect(driver.take()).toEqual([
      'a joinGroup: generation 3 range leads a-1,b-2',
      'b joinGroup: generation 3 range follows a-1',
    ])
  })

  /** b is new, knows its id, and has lost its connection. */
  function abandonedByB(): GroupDriver {
    const driver = stableGroup('a')
    driver.join('b')
    driver.abandon(driver.join('b'))
    driver.take()
    driver.join('a')
    return driver
  }

  it('has a grace period to rejoin if it knows its member id', () => {
    const driver = abandonedByB()
    driver.advance(abandonedJoinGraceMs - 1)
    expect(driver.take()).toEqual([])
    driver.join('b')
    expect(driver.take()).toEqual([
      'a joinGroup: generation 2 range leads a-1,b-2',
      'b joinGroup: generation 2 range follows a-1',
    ])
  })

  it('is removed after the grace period, so that no partition is assigned to it', () => {
    const driver = abandonedByB()
    driver.advance(abandonedJoinGraceMs)
    expect(driver.take()).toEqual(['a joinGroup: generation 2 range leads a-1'])
  })

  it('stays for its session if it may still work on partitions of an earlier generation', () => {
    const driver = stableGroup('a', 'b')
    driver.abandon(driver.join('b', { topics: ['u'] }))
    driver.join('a')
    expect(driver.take()).toEqual(['a joinGroup: generation 2 range leads a-1,b-2'])
    driver.advance(9_000)
    driver.join('b', { topics: ['u'] })
    expect(driver.take()).toEqual(['b joinGroup: generation 2 range follows a-1'])
  })

  it('is not removed later if it has rejoined', () => {
    const driver = stableGroup('a')
    driver.join('b')
    driver.abandon(driver.join('b'))
    driver.join('b')
    driver.take()
    for (let second = 0; second < 20; second += 5) {
      driver.heartbeat('a', 1)
      driver.advance(5_000)
    }
    driver.take()
    driver.join('a')
    expect(driver.take()[0]).toBe('a joinGroup: generation 2 range leads a-1,b-2')
  })

  it('stays in the group if it is static', () => {
    const driver = new GroupDriver()
    const token = driver.join('s', { groupInstanceId: 'i' })
    driver.join('a', { version: 3 })
    driver.abandon(token)
    driver.advance(6_000)
    expect(driver.take()).toEqual(['a joinGroup: generation 1 range follows i-1'])
  })

  it('leaves the group empty if it was alone in the initial rebalance', () => {
    const driver = new GroupDriver()
    driver.abandon(driver.join('a', { version: 3 }))
    driver.advance(3_000)
    expect(driver.take()).toEqual(['write group g 1'])
  })
})
