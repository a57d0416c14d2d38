// A promotion waits for whatever is behind, and for whatever is not known.

import { expect, it } from 'vitest'
import { obstaclesOf } from '../../../../kafka-client/mirror/promotion.ts'
import { statusOf } from '../../../../kafka-client/mirror/status.ts'

function report(index: number, { partition = {}, topic = {}, mirror = {} } = {}) {
  const level = { index, endOffset: 5, sourceEndOffset: 5, openTransactions: 0, isCommitted: true }
  const partitions = [{ ...level, problem: null, ...partition }]
  return {
    name: 'old',
    source: 'kafka:9092',
    pattern: '.*',
    bytesPerSecond: 0,
    followsRights: true,
    isFinished: false,
    problems: [],
    leftOut: [],
    usersWithoutPassword: [],
    unsettled: [],
    rightsFrom: [],
    onlyHere: [],
    tails: [],
    groupPartitions: [index],
    topics: [
      { name: 'orders', state: 'mirroring', reason: '', partitionCount: 2, partitions, ...topic },
    ],
    ...mirror,
  }
}

it.each([
  [{}, /^$/],
  [{ partition: { sourceEndOffset: 7 } }, /2 records behind/],
  [{ partition: { sourceEndOffset: -1 } }, /not known/],
  [{ partition: { sourceEndOffset: 4 } }, /still being written/],
  [{ partition: { isCommitted: false } }, /still being written/],
  [{ partition: { openTransactions: 1 } }, /open transaction/],
  [{ partition: { problem: 'refused' } }, /partition 1: refused/],
  [{ partition: { index: 0 } }, /no leader/],
  [{ topic: { partitionCount: 3 } }, /no leader/],
  [{ mirror: { groupPartitions: [] } }, /offsets of some groups/],
  [{ mirror: { unsettled: [{ reason: 'it has members', topics: ['orders'] }] } }, /members/],
  [{ mirror: { unsettled: [{ reason: 'it has members', topics: ['other'] }] } }, /^$/],
])('with %j at the second broker, it waits for %s', (changes, expected) => {
  const status = statusOf([report(0), report(1, changes)], { groupPartitionCount: 2, silent: [] })
  expect(obstaclesOf(status, { name: 'old', topics: [], force: false }).join()).toMatch(expected)
})
