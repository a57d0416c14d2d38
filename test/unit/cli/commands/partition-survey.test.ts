// The sizes that plans are made from, when a broker cannot be reached.

import { survey } from '@samsa/cli/commands/partition-survey'
import { ConnectionError } from '@samsa/kafka-client/errors'
import { expect, it, vi } from 'vitest'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

/** One partition of 700 bytes on these replicas. Broker 2 cannot be reached. */
function clusterWith(replicas: readonly number[], { isFenced = false } = {}) {
  const topic = fakeTopic('orders')
  const partitions = topic.partitions.map((one) => ({ ...one, replicas, isr: replicas }))
  const brokers = [
    { brokerId: 1, isFenced: false },
    { brokerId: 2, isFenced },
  ]
  const stored = [{ name: 'orders', partitions: [{ partitionIndex: 0, partitionSize: 700 }] }]
  const cluster = fakeCluster({
    topics: [{ ...topic, partitions }],
    responses: {
      describeCluster: () => ({ errorCode: 0, brokers, samsaOperation: null }),
      apiVersions: () => ({ finalizedFeatures: [] }),
      describeLogDirs: () => ({
        errorCode: 0,
        results: [{ errorCode: 0, topics: stored, samsaStrays: [] }],
      }),
    },
  })
  const toBroker = cluster.toBroker.bind(cluster)
  vi.spyOn(cluster, 'toBroker').mockImplementation(async (id, api, body) => {
    if (id === 2) throw new ConnectionError('refused')
    return await toBroker(id, api, body)
  })
  return cluster
}

it('fails rather than take a partition on an unreachable broker for an empty one', async () => {
  await expect(survey(clusterWith([2]))).rejects.toThrow(
    'the size of orders-0 is unknown: broker 2 cannot be reached',
  )
})

it('takes the size from another replica', async () => {
  expect((await survey(clusterWith([2, 1]))).partitions).toMatchObject([{ sizeBytes: 700 }])
})

it('does not need the sizes of a fenced broker', async () => {
  expect((await survey(clusterWith([2], { isFenced: true }))).partitions).toHaveLength(1)
})
