// A leader's ISR changes against the controller's decisions, when requests arrive out of order.

import { LeaderState } from '@samsa/broker/partition/replica/leader-state'
import { unfenceBroker } from '@samsa/controller/cluster'
import { alterPartition } from '@samsa/controller/replication/alter-partition'
import { assert, expect, it } from 'vitest'
import { applied } from '../../../../support/controller/controllers.ts'
import {
  context,
  epochOf,
  fence,
  partition,
  topicId,
  withPartition,
} from '../../../../support/controller/partitions.ts'

it('admits no lagging replica by a request that arrives after its resend was refused', () => {
  let image = withPartition({ replicas: [1, 2], isr: [1] })
  const leader = new LeaderState({
    nodeId: 1,
    image: partition(image),
    brokers: {
      nodesAmong: (ids) => ids.length,
      epochOf: (id) => epochOf(image, id),
      isActive: () => true,
    },
    lagTimeMaxMs: () => 30_000,
    minInsyncReplicas: () => 1,
    logEndOffset: 0,
    highWatermark: 0,
    nowMs: 0,
  })
  const brokerEpoch = epochOf(image, 2)
  leader.followed(0, { brokerId: 2, brokerEpoch }, 0)
  const proposal = leader.propose(0)
  assert(proposal !== null)
  const arrive = () => {
    const partitions = [{ topicId, partitionIndex: 0, ...proposal, recovering: false }]
    const request = { brokerId: 1, brokerEpoch: epochOf(image, 1), partitions }
    const { records, response } = alterPartition(image, request, context)
    image = applied(image, records)
    return response[0]?.error
  }

  leader.onResponse(10, proposal, 'REQUEST_TIMED_OUT')
  image = fence(image, 2)
  leader.unfollowed(2)
  expect(leader.propose(1_000)).toBe(proposal)
  expect(arrive()).toBe('INELIGIBLE_REPLICA')
  leader.onResponse(1_010, proposal, 'INELIGIBLE_REPLICA')
  leader.appended(1_020, 5)
  expect(leader.highWatermark).toBe(5)

  image = applied(image, unfenceBroker(image, { brokerId: 2, epoch: brokerEpoch }, context).records)
  const error = arrive()
  expect(partition(image).isr).toEqual([1])
  expect(error).toBe('INVALID_UPDATE_VERSION')
})
