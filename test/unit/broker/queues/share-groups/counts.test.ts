// The counts of a group when a leader does not answer.

import { BrokerCalls } from '@samsa/broker/peer/broker-calls'
import { serveGroupCounts } from '@samsa/broker/queues/share-groups/counts'
import { status } from '@samsa/proto/grpc/status-codes'
import { expect, it } from 'vitest'

const topic = {
  id: 'id',
  name: 'mails',
  partitions: [{ leader: 2 }, { leader: 3 }, { leader: -1 }],
}

function open() {
  const of = () => {
    throw Object.assign(new Error('no answer'), { code: status.UNAVAILABLE })
  }
  return serveGroupCounts({
    calls: new BrokerCalls({ nodeId: 1, clients: { of }, server: { add() {} } } as never),
    image: () => ({ topicsByName: new Map([[topic.name, topic]]) }),
    topicConfig: () => ({ deliveryTarget: '' }),
    sharePartitions: { settingsOf: () => ({ deadLetters: { topic: topic.name } }) },
  } as never)
}

it('has no lag where nobody answers', async () => {
  const positions = [0, 1, 2].map((partition) => ({ partition, offset: 4 }))
  expect(await open().lags(topic as never, positions)).toEqual([null, null, null])
})

it('does not take dead letters that nobody has counted for none', async () => {
  expect(await open().deadLetters('workers', 'orders')).toBeNull()
})
