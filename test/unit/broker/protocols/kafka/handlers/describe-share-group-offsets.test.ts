// The lag of a share group on a queue topic, when the cluster changes while leaders are asked to
// finish expired records.

import { BrokerCalls } from '@samsa/broker/peer/broker-calls'
import { describeShareGroupOffsets } from '@samsa/broker/protocols/kafka/handlers/describe-share-group-offsets'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import { serveSettleShares } from '@samsa/broker/queues/share-groups/settle'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { expect, it } from 'vitest'

const topic = { id: 'id', name: 'mails', partitions: [{ leader: 2 }, { leader: 2 }] }

async function lags(startOffsets: number[], settleShares: Services['settleShares']) {
  const services = {
    metadata: () => ({
      features: new Map([['share.version', 1]]),
      topicsByName: new Map([[topic.name, topic]]),
    }),
    topicConfig: () => ({ queue: { isEnabled: true } }),
    sharePersister: {
      readSummary: async ({ partition }: { partition: number }) => ({
        startOffset: startOffsets[partition],
        leaderEpoch: 0,
        deliveryCompleteCount: 0,
      }),
    },
    endOffsets: async (_: unknown, indexes: number[]) => new Map(indexes.map((one) => [one, 10])),
    settleShares,
  }
  const groups = [{ groupId: 'g', topics: [{ topicName: topic.name, partitions: [0, 1] }] }]
  const response = await describeShareGroupOffsets(
    { groups, samsaBacklog: false, samsaStates: false },
    services as never,
    {} as never,
  )
  return response?.groups[0]?.topics[0]?.partitions.map(({ lag, errorCode }) => ({
    lag,
    errorCode,
  }))
}

it('has the lag of a partition that got its start offset meanwhile', async () => {
  const startOffsets = [3, -1]
  const firstFetch = async () => void startOffsets.fill(4, 1)
  expect(await lags(startOffsets, firstFetch)).toEqual([
    { lag: 7, errorCode: 0 },
    { lag: 6, errorCode: 0 },
  ])
})

it('has the stored lag if the leader was unregistered meanwhile', async () => {
  const of = () => {
    throw new BrokerError('BROKER_NOT_AVAILABLE', 'broker 2 has no gRPC endpoint')
  }
  const calls = new BrokerCalls({ nodeId: 1, clients: { of }, server: { add() {} } } as never)
  const settle = serveSettleShares({ calls } as never)
  expect(await lags([3, 5], settle)).toEqual([
    { lag: 7, errorCode: 0 },
    { lag: 5, errorCode: 0 },
  ])
})

it('describes all topics of a group once, however often it is named', async () => {
  const services = {
    metadata: () => ({ features: new Map([['share.version', 1]]) }),
    groups: { shareState: async () => new Map() },
  }
  const groups = ['g', 'h', 'g'].map((groupId) => ({ groupId, topics: null }))
  const response = await describeShareGroupOffsets(
    { groups, samsaBacklog: false, samsaStates: false },
    services as never,
    {} as never,
  )
  expect(response?.groups.map(({ groupId }) => groupId)).toEqual(['g', 'h'])
})
