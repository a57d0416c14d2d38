// A planned change that ends a leader epoch waits until the leader has handed over.

import { beginControlledShutdown } from '@samsa/controller/cluster'
import { featureRecord, metadataLevel, metadataLevelFeature } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { alterPartition } from '@samsa/controller/replication/alter-partition'
import { electLeaders, rebalanceLeaders } from '@samsa/controller/replication/elect-leaders'
import { alterReassignments } from '@samsa/controller/replication/reassignments'
import { createTopics } from '@samsa/controller/topics'
import { expect, it } from 'vitest'
import { applied, newTopic } from '../../../support/controller/controllers.ts'
import {
  context,
  epochOf,
  fence,
  partition,
  type Sketch,
  shutDown,
  topicId,
  withPartition,
} from '../../../support/controller/partitions.ts'

const finalized = (sketch: Sketch) =>
  applied(withPartition(sketch), [featureRecord(metadataLevelFeature, metadataLevel)])

function alter(image: MetadataImage, isr: readonly number[], handsOver: boolean) {
  const { leader, leaderEpoch, partitionEpoch } = partition(image)
  const newIsr = isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
  const item = {
    topicId,
    partitionIndex: 0,
    leaderEpoch,
    partitionEpoch,
    newIsr,
    handsOver,
    recovering: false,
  }
  const request = { brokerId: leader, brokerEpoch: epochOf(image, leader), partitions: [item] }
  return applied(image, alterPartition(image, request, context).records)
}
const handOver = (image: MetadataImage) => alter(image, partition(image).isr, true)
const elect = (image: MetadataImage) =>
  applied(
    image,
    electLeaders(image, { electionType: 'preferred', partitions: null }, context).records,
  )
const rebalance = (image: MetadataImage) => applied(image, rebalanceLeaders(image, context).records)
const reassign = (replicas: number[] | null) => (image: MetadataImage) => {
  const reassignments = [{ topic: 't', partitionIndex: 0, replicas }]
  const request = { reassignments, allowReplicationFactorChange: true }
  return applied(image, alterReassignments(image, request, context).records)
}
const second = { replicas: [1, 2, 3], leader: 2 }

it.each<[string, Sketch, (image: MetadataImage) => MetadataImage, number, number[]]>([
  ['a preferred election', second, elect, 1, [1, 2, 3]],
  ['the return to preferred leaders', second, rebalance, 1, [1, 2, 3]],
  ['a shutdown', second, (image) => shutDown(image, 2), 1, [1, 2, 3]],
  ['a reassignment without the leader', second, reassign([3, 1]), 3, [3, 1]],
  ['a reassignment that keeps the leader', second, reassign([1, 2]), 2, [1, 2]],
  [
    'the last step of a reassignment',
    second,
    (image) => alter(reassign([4, 1])(image), [1, 2, 3, 4], false),
    4,
    [4, 1],
  ],
  [
    'a cancellation',
    { replicas: [4, 1, 2], leader: 4, adding: [4], removing: [2] },
    reassign(null),
    1,
    [1, 2],
  ],
])('%s is made once the leader has handed over', (_, sketch, change, leader, replicas) => {
  const waiting = change(finalized(sketch))
  expect(partition(waiting)).toMatchObject({
    leader: sketch.leader,
    leaderEpoch: 5,
    handover: expect.any(String),
  })
  const after = partition(handOver(waiting))
  expect(after).toMatchObject({
    leader,
    replicas,
    leaderEpoch: 6,
    addingReplicas: [],
    removingReplicas: [],
  })
  expect(after.handover).toBeUndefined()
})

it('a failure of the leader does not wait, and ends the handover', () => {
  const after = partition(fence(elect(finalized(second)), 2))
  expect([after.leader, after.handover]).toEqual([1, undefined])
})

it('a leader whose successor has failed meanwhile goes on in its epoch', () => {
  const after = partition(handOver(fence(elect(finalized(second)), 1)))
  expect([after.leader, after.leaderEpoch, after.handover]).toEqual([2, 5, undefined])
})

it('a broker that shuts down stays until it has handed over, and asks only once', () => {
  const ask = (image: MetadataImage) =>
    beginControlledShutdown(image, { brokerId: 2, epoch: epochOf(image, 2) }, context)
  const waiting = shutDown(finalized(second), 2)
  expect(ask(waiting)).toEqual({ records: [], response: { remainingLeaders: 1 } })
  const moved = handOver(waiting)
  expect(ask(moved).response.remainingLeaders).toBe(0)
  expect(partition(shutDown(moved, 2)).isr).toEqual([1, 3])
})

it('the return to preferred leaders does not ask a leader twice', () => {
  expect(rebalanceLeaders(rebalance(finalized(second)), context).records).toEqual([])
})

it('a cancellation does not wait for a replica that is away', () => {
  const sketch = { replicas: [4, 1, 2], isr: [4, 1], adding: [4], removing: [2] }
  expect(partition(reassign(null)(finalized(sketch)))).toMatchObject({
    leader: 1,
    replicas: [1, 2],
  })
})

it('no leader hands over, and no topic is pinned, before the upgrade is finalized', () => {
  const image = withPartition(second)
  expect(partition(elect(image)).leader).toBe(1)
  const topics = [
    newTopic('pinned', { configs: [{ name: 'samsa.balance.enable', value: 'false' }] }),
  ]
  const { response } = createTopics(image, { topics, validateOnly: false }, context)
  expect(response[0]?.message).toContain("run 'samsa cluster finalize'")
})
