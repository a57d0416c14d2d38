// The held messages of a topic of which a partition cannot be read.

import type { IncomingMessage } from 'node:http'
import { routes } from '@samsa/console/routes'
import { KafkaError } from '@samsa/kafka-client/errors'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it } from 'vitest'
import { callOf } from '../../../support/console/call.ts'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

/** Each partition holds one message, or fails with its error. */
function list(errors: readonly number[]) {
  const record = { offset: 7, dueMs: 5, name: Buffer.from('call'), key: null }
  const describeProducers = ({ topics }: { topics: { partitionIndexes: number[] }[] }) => {
    const errorCode = errors[topics[0]?.partitionIndexes[0] ?? 0]
    return { topics: [{ partitions: [{ errorCode, samsaHeld: { count: 1, records: [record] } }] }] }
  }
  const topics = [fakeTopic('later', errors.length)]
  const cluster = fakeCluster({ topics, responses: { describeProducers } })
  cluster.leaderOf = async (_, index) => {
    if (errors[index] !== errorCodes.LEADER_NOT_AVAILABLE) return 1
    throw new KafkaError(errorCodes.LEADER_NOT_AVAILABLE, 'later')
  }
  const request = { socket: { destroyed: false } } as IncomingMessage
  const route = routes.find(({ path }) => path === '/api/topics/:topic/held')
  return route?.handle(callOf({ request, cluster, names: { topic: 'later' } }))
}

it('lists those that can be read, and names the other partitions', async () => {
  const { NONE, LEADER_NOT_AVAILABLE, KAFKA_STORAGE_ERROR } = errorCodes
  expect(await list([NONE, LEADER_NOT_AVAILABLE, KAFKA_STORAGE_ERROR])).toMatchObject({
    count: 1,
    records: [{ partition: 0, offset: 7, name: 'call' }],
    unread: [
      { partition: 1, reason: 'no leader' },
      { partition: 2, reason: 'no answer' },
    ],
  })
})

it('does not take a topic without leaders for one that holds nothing back', async () => {
  const unread = [{ partition: 0, reason: 'no leader' }]
  expect(await list([errorCodes.LEADER_NOT_AVAILABLE])).toEqual({ count: 0, records: [], unread })
})

it('fails if the user has no right to the topic', async () => {
  await expect(list([errorCodes.TOPIC_AUTHORIZATION_FAILED])).rejects.toThrow(KafkaError)
})
