// The share coordinator's core for one partition of its topic: fencing, snapshots, deleted topics,
// idle share partitions and unreadable records.

import type { StateQuestion } from '@samsa/broker/coordinator/share/events'
import type { StateBatch } from '@samsa/broker/coordinator/share/persister'
import { describe, expect, it } from 'vitest'
import { ShareStateDriver } from '../../../../support/share-state-driver.ts'

const key = { groupId: 'orders:eu', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 }
const other = { ...key, partition: 1 }
const acked: StateBatch = { firstOffset: 5, lastOffset: 6, deliveryState: 2, deliveryCount: 1 }

const initialize = (stateEpoch = 1, startOffset = -1): StateQuestion => ({
  type: 'initialize',
  key,
  stateEpoch,
  startOffset,
})
const write = (changes: object = {}, to = key): StateQuestion => ({
  type: 'write',
  key: to,
  write: {
    stateEpoch: 1,
    leaderEpoch: 0,
    startOffset: 5,
    deliveryCompleteCount: 2,
    batches: [acked],
    ...changes,
  },
})

/** The int16 prefix of each key: 0 is a snapshot, 1 an update. */
const kinds = (driver: ShareStateDriver) => driver.log.map(({ record }) => record.key[1])

describe('the state of a share partition', () => {
  it('is refused until it is initialized', () => {
    const driver = new ShareStateDriver()
    expect(driver.call(write()).error).toBe('INVALID_REQUEST')
    expect(driver.call({ type: 'read', key, leaderEpoch: 0 }).error).toBe('INVALID_REQUEST')
    expect(driver.call({ type: 'readSummary', key }).state).toMatchObject({ startOffset: -1 })
    expect(driver.call({ type: 'delete', key }).error).toBeNull()
    expect(driver.log).toEqual([])
  })

  it.each([1, 500])('keeps its holders, with a snapshot after %i updates', (updatesPerSnapshot) => {
    const driver = new ShareStateDriver({ updatesPerSnapshot })
    const holders = () => {
      driver.reload()
      return driver.call({ type: 'read', key, leaderEpoch: 0 }).state?.holders
    }
    driver.call(initialize())
    driver.call(write())
    expect(holders()).toBeUndefined()
    for (const stored of [['member', ''], []]) {
      for (const changes of [{ holders: stored }, {}, {}]) {
        driver.call(write(changes))
        expect(holders()).toEqual(stored)
      }
    }
    driver.call(initialize(2))
    expect(holders()).toBeUndefined()
  })

  it('begins without an offset, or at the one that was set', () => {
    const driver = new ShareStateDriver()
    driver.call(initialize())
    const read: StateQuestion = { type: 'read', key, leaderEpoch: 0 }
    expect(driver.call(read).state).toMatchObject({ startOffset: -1, deliveryCompleteCount: -1 })
    driver.call(write())
    driver.call(initialize(2, 30))
    expect(driver.call(read).state).toEqual({
      stateEpoch: 2,
      leaderEpoch: 0,
      startOffset: 30,
      deliveryCompleteCount: 0,
      batches: [],
    })
  })

  it('fences older leader epochs after a read, and other state epochs', () => {
    const driver = new ShareStateDriver()
    driver.call(initialize())
    expect(driver.call({ type: 'read', key, leaderEpoch: 4 }).error).toBeNull()
    driver.reload()
    expect(driver.call(write({ leaderEpoch: 3 })).error).toBe('FENCED_LEADER_EPOCH')
    expect(driver.call({ type: 'read', key, leaderEpoch: 3 }).error).toBe('FENCED_LEADER_EPOCH')
    expect(driver.call(write({ leaderEpoch: 4, stateEpoch: 0 })).error).toBe('FENCED_STATE_EPOCH')
    const ofDeletedGroup = write({ leaderEpoch: 4, stateEpoch: 9 })
    expect(driver.call(ofDeletedGroup).error).toBe('FENCED_STATE_EPOCH')
    expect(driver.call(initialize(0)).error).toBe('FENCED_STATE_EPOCH')
    expect(driver.call(write({ leaderEpoch: 4 })).error).toBeNull()
  })

  it('is written as a snapshot after some updates, which can then be pruned', () => {
    const driver = new ShareStateDriver({ updatesPerSnapshot: 2 })
    driver.call(initialize())
    for (const startOffset of [5, 6, 7, 8]) driver.call(write({ startOffset }))
    expect(kinds(driver)).toEqual([0, 1, 1, 0, 1])
    driver.prune()
    expect(kinds(driver)).toEqual([0, 1])
  })

  it('keeps its start offset when a late write has a lower one', () => {
    const driver = new ShareStateDriver()
    driver.call(initialize())
    driver.call(write({ startOffset: 20, batches: [] }))
    driver.call(write({ startOffset: 5 }))
    driver.reload()
    const { state } = driver.call({ type: 'read', key, leaderEpoch: 0 })
    expect(state).toMatchObject({ startOffset: 20, batches: [] })
  })

  it('is unchanged when a write fails', () => {
    const driver = new ShareStateDriver()
    driver.call(initialize())
    const respond = driver.begin(write())
    expect(respond()).toBeUndefined()
    driver.settle('NOT_ENOUGH_REPLICAS')
    expect(respond()?.error).toBe('COORDINATOR_NOT_AVAILABLE')
    expect(driver.call({ type: 'read', key, leaderEpoch: 0 }).state?.batches).toEqual([])
  })

  it('survives if it is initialized again while a deletion is in flight', () => {
    const driver = new ShareStateDriver()
    driver.begin(initialize(1))
    driver.begin({ type: 'delete', key })
    driver.begin({ type: 'delete', key })
    driver.begin(initialize(2, 9))
    driver.settle()
    expect(driver.call({ type: 'read', key, leaderEpoch: 0 }).state?.startOffset).toBe(9)
  })

  it('is refused once its topic is deleted, and removed by the next load', () => {
    const driver = new ShareStateDriver()
    driver.call(initialize())
    driver.partitions.delete(0)
    expect(driver.call(write()).error).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    driver.reload()
    expect(driver.log.at(-1)?.record.value).toBeNull()
    driver.prune()
    expect(driver.log).toEqual([])
  })

  it('gets a new snapshot only if it is idle and keeps old records from being pruned', () => {
    const driver = new ShareStateDriver({ coldPartitionSnapshotIntervalMs: 60_000 })
    driver.call(initialize())
    driver.call({ ...initialize(), key: other })
    for (let count = 0; count < 20; count++) driver.call(write({}, other))
    driver.prune()
    const length = driver.log.length
    driver.feed({ type: 'tidy' })
    driver.settle()
    expect(driver.log).toHaveLength(length)
    driver.nowMs += 60_000
    for (let round = 0; round < 3; round++) {
      driver.feed({ type: 'tidy' })
      driver.settle()
    }
    expect(driver.log.length).toBeLessThanOrEqual(length + 2)
    driver.prune()
    expect(driver.log.length).toBeLessThan(10)
  })

  it('is refused after an unreadable record until reinitialized; others are served', () => {
    const driver = new ShareStateDriver()
    driver.call(initialize())
    driver.call({ ...initialize(), key: other })
    driver.call(write())
    const update = driver.log.at(-1)?.record.key ?? Buffer.alloc(0)
    driver.append({ key: update, value: Buffer.from([0, 9]) })
    driver.reload()
    expect(driver.problems).toHaveLength(1)
    expect(driver.call(write()).error).toBe('UNKNOWN_SERVER_ERROR')
    expect(driver.call(write({}, other)).error).toBeNull()
    const { length } = driver.log
    driver.prune()
    expect(driver.log).toHaveLength(length)
    expect(driver.call(initialize(2, 9)).error).toBeNull()
    driver.reload()
    expect(driver.call({ type: 'read', key, leaderEpoch: 0 }).state?.startOffset).toBe(9)
  })
})
