// The counts of a group when a leader is of release 0.4.0, or does not answer.

import { BrokerCalls } from '@samsa/broker/peer/broker-calls'
import { serveGroupCounts } from '@samsa/broker/queues/share-groups/counts'
import { status } from '@samsa/proto/grpc/status-codes'
import { expect, it } from 'vitest'

const topic = {
  id: 'id',
  name: 'mails',
  partitions: [{ leader: 2 }, { leader: 3 }, { leader: -1 }],
}

/** Node 2 lacks the calls, and node 3 is out of reach. */
function open() {
  const of = (nodeId: number) => {
    const code = nodeId === 2 ? status.UNIMPLEMENTED : status.UNAVAILABLE
    throw Object.assign(new Error('no answer'), { code })
  }
  return serveGroupCounts({
    calls: new BrokerCalls({ nodeId: 1, clients: { of }, server: { add() {} } } as never),
    image: () => ({ topicsByName: new Map([[topic.name, topic]]) }),
    topicConfig: () => ({ deliveryTarget: '' }),
    endOffsets: async (_: unknown, indexes: number[]) => new Map(indexes.map((one) => [one, 10])),
    sharePartitions: { settingsOf: () => ({ deadLetters: { topic: topic.name } }) },
  } as never)
}

it('subtracts offsets for a leader of 0.4.0, and has no lag where nobody answers', async () => {
  const positions = [0, 1, 2].map((partition) => ({ partition, offset: 4 }))
  const lags = await open().lags(topic as never, [...positions, { partition: 0, offset: 11 }])
  expect(lags).toEqual([6, null, null, 0])
})

it('does not take dead letters that nobody has counted for none', async () => {
  expect(await open().deadLetters('workers', 'orders')).toBeNull()
})
