// Which committed offsets outlive their retention (KIP-211).

import { groupMetadataValue } from '@samsa/proto/kafka/group-records'
import { decodeVersioned, encodeVersioned } from '@samsa/proto/kafka/versioned'
import { zeroUuid } from '@samsa/proto/wire/types'
import { describe, expect, it, vi } from 'vitest'
import { GroupDriver, stableGroup } from '../../../../../support/group-driver.ts'

const dayMs = 86_400_000

/** Lets days pass while the named members stay alive. */
function pass(driver: GroupDriver, days: number, ...alive: string[]): void {
  if (alive.length === 0) {
    driver.advance(days * dayMs)
    return
  }
  for (let hour = 0; hour < days * 24; hour++) {
    for (const who of alive) driver.heartbeat(who, 1)
    driver.advance(3_600_000)
  }
}

function longLived(topics: readonly string[]): GroupDriver {
  const driver = new GroupDriver()
  driver.join('a', { version: 3, topics, sessionTimeoutMs: 7_200_000 })
  driver.advance(3_000)
  driver.sync('a', 1, { a: 'p' })
  return driver
}

function commitAs(driver: GroupDriver, who: string, offsets: Record<string, number>): void {
  const memberId = driver.memberId(who)
  driver.commit(who, offsets, { memberId, generationIdOrMemberEpoch: 1 })
}

describe('the offsets of a lasting protocol', () => {
  /** A group that has committed without a leader epoch, and has been left. */
  function left(protocol: string, isServed = true): GroupDriver {
    const driver = new GroupDriver({ lastingProtocols: new Map([['lasting', isServed]]) })
    driver.join('a', { version: 3, supports: [protocol] })
    driver.advance(3_000)
    driver.sync('a', 1, { a: 'p' })
    const offset = { committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: '' }
    const topics = [
      { name: 't', topicId: zeroUuid, partitions: [{ partitionIndex: 0, ...offset }] },
    ]
    driver.commit('a', {}, { memberId: driver.memberId('a'), generationIdOrMemberEpoch: 1, topics })
    driver.leave('a')
    return driver
  }

  /** As 0.4.0 has stored an empty group. */
  function forgetProtocol({ log }: GroupDriver): void {
    const last = log.at(-1) as (typeof log)[number]
    const value = decodeVersioned(groupMetadataValue, last.value as Buffer)
    log[log.length - 1] = {
      ...last,
      value: encodeVersioned(groupMetadataValue, { ...value, protocol: null }, 3),
    }
  }

  /** As compaction leaves the log. */
  const dropFirstRecord = ({ log }: GroupDriver) => void log.shift()

  function isKept(driver: GroupDriver): boolean {
    driver.restart()
    pass(driver, 400)
    driver.expireOffsets()
    return driver.shard.list().length > 0
  }

  it.each([
    ['lasting', false, true],
    ['range', true, false],
  ])('outlast a restart and a compaction: %s', (protocol, isServed, expected) => {
    const driver = left(protocol, isServed)
    dropFirstRecord(driver)
    expect(isKept(driver)).toBe(expected)
  })

  it('are not kept by a group that has changed its protocol', () => {
    const driver = left('lasting')
    driver.join('b', { version: 3 })
    driver.advance(3_000)
    driver.leave('b')
    expect(isKept(driver)).toBe(false)
  })

  it.each([
    ['lasting', false, true],
    ['range', true, false],
  ])('are told by earlier records in a log of 0.4.0: %s', (protocol, isServed, expected) => {
    const driver = left(protocol, isServed)
    forgetProtocol(driver)
    expect(isKept(driver)).toBe(expected)
  })

  it.each([true, false])(
    'are assumed in a compacted log of 0.4.0 if it is served: %s',
    (isServed) => {
      const driver = left('lasting', isServed)
      forgetProtocol(driver)
      dropFirstRecord(driver)
      expect(isKept(driver)).toBe(isServed)
    },
  )
})

describe('the offsets of a group without members', () => {
  it('expire one retention period after it became empty, and the group is removed', () => {
    const driver = longLived(['t'])
    commitAs(driver, 'a', { 't-0': 5 })
    pass(driver, 3, 'a')
    driver.leave('a')
    driver.take()
    pass(driver, 6.9)
    driver.expireOffsets()
    expect(driver.take()).toEqual([])
    pass(driver, 0.1)
    driver.expireOffsets()
    expect(driver.take()).toEqual(['remove offset g t-0', 'remove group g'])
    expect(driver.shard.list()).toEqual([])
  })

  it('expire one retention period after their commit if it never had members', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 })
    pass(driver, 3)
    driver.commit('a', { 't-1': 5 })
    pass(driver, 4)
    driver.take()
    driver.expireOffsets()
    expect(driver.take()).toEqual(['remove offset g t-0'])
    pass(driver, 3)
    driver.expireOffsets()
    expect(driver.take()).toEqual(['remove offset g t-1'])
    expect(driver.shard.list()).toEqual([])
  })

  it('expire after the retention time of their commit request', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 }, { version: 2, retentionTimeMs: 30 * dayMs })
    pass(driver, 29)
    driver.take()
    driver.expireOffsets()
    expect(driver.take()).toEqual([])
    pass(driver, 1)
    driver.expireOffsets()
    expect(driver.take()).toEqual(['remove offset g t-0'])
  })

  it('are kept while a newer commit for the partition is in flight', () => {
    const driver = new GroupDriver()
    driver.commit('a', { 't-0': 5 })
    pass(driver, 8)
    driver.holdWrites = true
    driver.commit('a', { 't-0': 6 })
    driver.take()
    driver.expireOffsets()
    expect(driver.take()).toEqual([])
    driver.endWrite()
    expect(driver.committed()).toEqual(['t-0=6'])
  })

  it('expire by the time stored with the group, after a restart', () => {
    const driver = stableGroup('a')
    commitAs(driver, 'a', { 't-0': 5 })
    driver.leave('a')
    pass(driver, 5)
    driver.restart()
    pass(driver, 2)
    driver.take()
    driver.expireOffsets()
    expect(driver.take()).toEqual(['remove offset g t-0', 'remove group g'])
  })
})

describe('the offsets of a stable consumer group', () => {
  it('expire only for topics that it does not subscribe to', () => {
    const driver = longLived(['t'])
    commitAs(driver, 'a', { 't-0': 5, 'u-0': 6 })
    pass(driver, 7, 'a')
    driver.take()
    driver.expireOffsets()
    expect(driver.take()).toEqual(['remove offset g u-0'])
    expect(driver.committed()).toEqual(['t-0=5'])
  })

  it('do not expire while the group rebalances', () => {
    const driver = longLived(['t'])
    commitAs(driver, 'a', { 'u-0': 6 })
    pass(driver, 8, 'a')
    driver.join('b', { version: 3, sessionTimeoutMs: 7_200_000 })
    driver.take()
    driver.expireOffsets()
    expect(driver.take()).toEqual([])
  })
})

it('the offsets of a stable group of another protocol type do not expire', () => {
  const driver = new GroupDriver()
  driver.join('a', { version: 3, protocolType: 'connect', sessionTimeoutMs: 7_200_000 })
  driver.advance(3_000)
  driver.sync('a', 1)
  commitAs(driver, 'a', { 't-0': 5 })
  pass(driver, 8, 'a')
  driver.take()
  driver.expireOffsets()
  expect(driver.take()).toEqual([])
})

it('an empty group without offsets is removed by the next expiration run', () => {
  const driver = stableGroup('a')
  driver.leave('a')
  driver.take()
  driver.expireOffsets()
  expect(driver.take()).toEqual(['remove group g'])
})

it('an expiration run does not scan all writes in flight for each group', () => {
  const driver = new GroupDriver()
  for (const groupId of ['g', 'h', 'i']) driver.commit('a', { 't-0': 1 }, { groupId })
  driver.advance(driver.config.offsetsRetentionMs)
  driver.holdWrites = true
  driver.take()
  const looks = vi.spyOn(driver.shard.state.writes, Symbol.iterator)
  const values = vi.spyOn(driver.shard.state.writes, 'values')
  driver.expireOffsets()
  expect(driver.take()).toHaveLength(3)
  expect([looks, values].map(({ mock }) => mock.calls.length)).toEqual([0, 0])
})

it('an empty group is kept while it has a pending member', () => {
  const driver = stableGroup('a')
  driver.leave('a')
  driver.join('b')
  driver.take()
  driver.expireOffsets()
  expect(driver.take()).toEqual([])
})
