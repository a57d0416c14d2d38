// A shard rebuilt from its partition, as a new leader loads it.

import { describe, expect, it } from 'vitest'
import { GroupDriver, stableGroup } from '../../../../support/group-driver.ts'

describe('a reloaded shard', () => {
  it('resumes stable groups with their assignments and offsets', () => {
    const driver = stableGroup('a', 'b')
    const memberId = driver.memberId('a')
    driver.commit('a', { 't-0': 5 }, { memberId, generationIdOrMemberEpoch: 1 })
    driver.restart()
    driver.take()
    driver.heartbeat('a', 1)
    driver.heartbeat('b', 1)
    driver.sync('b', 1)
    expect(driver.take()).toEqual([
      'a heartbeat: NONE',
      'b heartbeat: NONE',
      'b syncGroup: NONE b!',
    ])
    expect(driver.committed()).toEqual(['t-0=5'])
  })

  it('restarts the members’ session timeouts', () => {
    const driver = stableGroup('a', 'b')
    driver.advance(9_000)
    driver.restart()
    driver.advance(9_000)
    driver.heartbeat('a', 1)
    driver.advance(1_000)
    driver.take()
    driver.heartbeat('a', 1)
    driver.heartbeat('b', 1)
    expect(driver.take()).toEqual([
      'a heartbeat: REBALANCE_IN_PROGRESS',
      'b heartbeat: UNKNOWN_MEMBER_ID',
    ])
  })

  it('returns to the stored generation of a group that was rebalancing', () => {
    const driver = stableGroup('a')
    driver.join('a')
    driver.restart()
    driver.take()
    driver.heartbeat('a', 2)
    driver.heartbeat('a', 1)
    expect(driver.take()).toEqual(['a heartbeat: ILLEGAL_GENERATION', 'a heartbeat: NONE'])
  })

  it('tells the members of a generation that was lost before its SyncGroup to rejoin', () => {
    const driver = stableGroup('a')
    driver.join('b')
    driver.join('a')
    driver.restart()
    driver.take()
    driver.sync('a', 2)
    driver.sync('b', 2)
    driver.sync('a', 0)
    expect(driver.take()).toEqual([
      'a syncGroup: REBALANCE_IN_PROGRESS',
      'b syncGroup: REBALANCE_IN_PROGRESS',
      'a syncGroup: ILLEGAL_GENERATION',
    ])
    driver.join('a')
    driver.take()
    driver.sync('a', 3)
    expect(driver.take()).toEqual(['a syncGroup: ILLEGAL_GENERATION'])
  })

  it('restores groups that only have committed offsets', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 })
    driver.restart()
    driver.take()
    driver.commit('a', { 't-0': 6 })
    driver.deleteGroup()
    expect(driver.take()).toEqual([
      'write offset g t-0=6',
      'a commitOffsets: NONE',
      'remove offset g t-0',
      'admin deleteGroup: NONE',
    ])
  })

  it('does not restore deleted offsets and groups', () => {
    const driver = stableGroup('a')
    driver.leave('a')
    driver.commit('x', { 't-0': 5 })
    driver.deleteGroup()
    driver.restart()
    expect(driver.shard.list()).toEqual([])
    expect(driver.committed()).toEqual([])
    expect(driver.hasTimer).toBe(false)
  })

  it('rebalances groups that exceed a lowered group.max.size', () => {
    const driver = stableGroup('a', 'b', 'c')
    driver.config = { ...driver.config, maxSize: 2 }
    driver.restart()
    driver.take()
    driver.heartbeat('a', 1)
    expect(driver.take()).toEqual(['a heartbeat: REBALANCE_IN_PROGRESS'])
  })

  it('restores static membership', () => {
    const driver = new GroupDriver()
    driver.join('s', { groupInstanceId: 'i' })
    driver.advance(3_000)
    driver.sync('s', 1, { s: 's!' })
    driver.restart()
    driver.take()
    driver.forget('s')
    driver.join('s', { groupInstanceId: 'i' })
    expect(driver.take().at(-1)).toBe('s joinGroup: generation 1 range leads i-2 skips assignment')
  })
})
