// Looking up offsets at several leaders.

import { latestTimestamp, listOffsets } from '@samsa/kafka-client/records/offsets'
import { expect, it } from 'vitest'
import { fakeCluster } from '../../../support/fake-cluster.ts'

interface Asked {
  readonly topics: { name: string; partitions: { partitionIndex: number }[] }[]
}

it('returns the offsets in the order of the queries', async () => {
  const respond = ({ topics }: Asked) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((one) => ({
        ...one,
        errorCode: 0,
        offset: one.partitionIndex * 10,
      })),
    })),
  })
  const cluster = fakeCluster({ responses: { listOffsets: respond } })
  Object.assign(cluster, { leaderOf: async (_: string, partition: number) => partition % 3 })
  const queries = [0, 1, 2, 3, 4].map((partition) => {
    return { topic: 'orders', partition, timestamp: latestTimestamp }
  })
  const found = await listOffsets(cluster, queries)
  expect(found.map(({ offset }) => offset)).toEqual([0, 10, 20, 30, 40])
})
