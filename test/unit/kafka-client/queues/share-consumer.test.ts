// A share consumer's handling of broker responses.

import type { Topic } from '@samsa/kafka-client/cluster'
import { ConnectionError } from '@samsa/kafka-client/errors'
import {
  type RefusedAcknowledgement,
  ShareConsumer,
} from '@samsa/kafka-client/queues/share-consumer'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it, vi } from 'vitest'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'
import { queueBatch } from '../../../support/queue-records.ts'

interface Asked {
  readonly topics: readonly {
    readonly partitions: readonly { readonly partitionIndex: number }[]
  }[]
}

const done = { errorCode: 0, errorMessage: null }
const oneRecord = {
  ...done,
  records: queueBatch([{ value: 'a' }]),
  acquiredRecords: [{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }],
}
const notServed = {
  errorCode: errorCodes.KAFKA_STORAGE_ERROR,
  errorMessage: null,
  records: null,
  acquiredRecords: [],
}

/** `give` returns the broker's data for the first fetch of a partition. */
function open(topic: Topic, give: (partition: number) => object) {
  const renewed: number[] = []
  const refused: RefusedAcknowledgement[] = []
  const indexes = topic.partitions.map(({ index }) => index)
  const assignment = { topicPartitions: [{ topicId: topic.id, partitions: indexes }] }
  const asked = ({ topics }: Asked) =>
    topics.flatMap(({ partitions }) => partitions.map(({ partitionIndex }) => partitionIndex))
  const cluster = fakeCluster({
    topics: [topic],
    responses: {
      findCoordinator: () => ({ coordinators: [{ ...done, nodeId: 1 }] }),
      shareGroupHeartbeat: () => {
        return { ...done, memberEpoch: 1, heartbeatIntervalMs: 60_000, assignment }
      },
      shareFetch: (request: Asked) => {
        const partitions = asked(request).map((partitionIndex) => {
          return { partitionIndex, ...give(partitionIndex) }
        })
        const responses = [{ topicId: topic.id, partitions }]
        return { ...done, acquisitionLockTimeoutMs: 30_000, responses }
      },
      shareAcknowledge: (request: Asked & { readonly isRenewAck: boolean }) => {
        if (request.isRenewAck) renewed.push(...asked(request))
        return { ...done, responses: [] }
      },
    },
  })
  Object.assign(cluster, { knownTopic: () => topic })
  const consumer = new ShareConsumer(cluster, {
    groupId: 'workers',
    topics: [topic.name],
    acknowledgement: 'explicit',
    onRefused: (one) => refused.push(one),
  })
  return { consumer, renewed, refused, cluster }
}

it('returns the records of one partition when another has a storage error', async () => {
  const { consumer } = open(fakeTopic('jobs', 2), (partition) => {
    return partition === 0 ? notServed : oneRecord
  })
  const records = await consumer.poll(300)
  await consumer.close()
  expect(records.map(({ partition, value }) => [partition, String(value)])).toEqual([[1, 'a']])
})

it('also renews the locks of buffered records that poll has not returned yet', async () => {
  const topic = fakeTopic('jobs', 2)
  const partitions = topic.partitions.map((one) => ({ ...one, leader: one.index + 1 }))
  const { consumer, renewed } = open({ ...topic, partitions }, () => oneRecord)
  const records = await consumer.poll(300)
  expect(records).toHaveLength(1)
  await new Promise((resolve) => setImmediate(resolve))
  await consumer.renew(records)
  await consumer.close()
  expect(new Set(renewed)).toEqual(new Set([0, 1]))
})

it('applies an exact record limit to records fetched under a larger one', async () => {
  const topic = fakeTopic('jobs', 2)
  const partitions = topic.partitions.map((one) => ({ ...one, leader: one.index + 1 }))
  const { consumer } = open({ ...topic, partitions }, () => ({
    ...done,
    records: queueBatch([{ value: 'a' }, { value: 'b' }]),
    acquiredRecords: [{ firstOffset: 0, lastOffset: 1, deliveryCount: 1 }],
  }))
  const counts: number[] = []
  for (const recordsMax of [3, 1, 1]) {
    counts.push((await consumer.poll(300, { recordsMax, isExact: true })).length)
  }
  await consumer.close()
  expect(counts).toEqual([2, 1, 1])
})

it('reports acknowledgements as refused at close if their share session was lost', async () => {
  const { consumer, refused, cluster } = open(fakeTopic('jobs'), () => oneRecord)
  const records = await consumer.poll(300)
  vi.spyOn(cluster, 'toBroker').mockRejectedValueOnce(new ConnectionError('closed'))
  await consumer.renew(records)
  refused.length = 0
  for (const record of records) consumer.acknowledge(record)
  await consumer.close()
  expect(refused).toMatchObject([{ partition: 0, records: 1 }])
})

it('calls onRetrying when only its heartbeats keep failing', async () => {
  const findCoordinator = () => {
    throw new ConnectionError('no coordinator')
  }
  const cluster = fakeCluster({ topics: [fakeTopic('jobs')], responses: { findCoordinator } })
  const onRetrying = vi.fn()
  const options = { groupId: 'workers', topics: ['jobs'], onRetrying, onRefused: () => undefined }
  const consumer = new ShareConsumer(cluster, { ...options, acknowledgement: 'explicit' })
  await consumer.poll(1)
  await vi.waitFor(() => expect(onRetrying).toHaveBeenCalled(), { timeout: 15_000 })
  expect(onRetrying.mock.calls[0]?.[0]).toMatch(/^still trying after \d+ s: no coordinator/)
  await consumer.close()
})
