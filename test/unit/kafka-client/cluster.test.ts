// What the client remembers of a cluster, and how it waits for a new topic.

import { Cluster } from '@samsa/kafka-client/cluster'
import type { Connection } from '@samsa/kafka-client/connection'
import { Connections } from '@samsa/kafka-client/connections'
import { waitForLeaders } from '@samsa/kafka-client/topics/topics'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterEach, expect, it, vi } from 'vitest'

afterEach(() => vi.restoreAllMocks())

it('forgets topics that have been deleted', async () => {
  let names = ['orders', 'old']
  const request = async () => {
    const topics = names.map((name) => ({ name, errorCode: 0, topicId: name, partitions: [] }))
    const brokers = [{ nodeId: 1, host: 'fake', port: 1, rack: null }]
    return { response: { brokers, controllerId: 1, clusterId: 'c', topics }, version: 12 }
  }
  const connection = { throttledForMs: 0, request } as unknown as Connection
  vi.spyOn(Connections.prototype, 'to').mockResolvedValue(connection)
  const { signal } = new AbortController()
  const bootstrap = [{ host: 'fake', port: 1 }]
  const cluster = new Cluster({ bootstrap, requestTimeoutMs: 50, signal })
  await cluster.refresh(null)
  expect(cluster.knownTopic('old')?.id).toBe('old')
  names = ['orders']
  await cluster.refresh(null)
  expect(cluster.knownTopic('old')).toBeUndefined()
  expect(cluster.knownTopic('orders')?.id).toBe('orders')
})

it('waits for a topic that it has created, however late the broker learns of it', async () => {
  let nowMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  const request = async () => {
    nowMs += 5_000
    const partition = { partitionIndex: 0, leaderId: 1, replicaNodes: [1], isrNodes: [1] }
    const topic =
      nowMs < 10_000
        ? { errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION, partitions: [] }
        : { errorCode: 0, partitions: [{ ...partition, errorCode: 0, offlineReplicas: [] }] }
    const topics = [{ name: 'orders', topicId: 'orders', ...topic }]
    const brokers = [{ nodeId: 1, host: 'fake', port: 1, rack: null }]
    return { response: { brokers, controllerId: 1, clusterId: 'c', topics }, version: 12 }
  }
  const connection = { throttledForMs: 0, request } as unknown as Connection
  vi.spyOn(Connections.prototype, 'to').mockResolvedValue(connection)
  const { signal } = new AbortController()
  const bootstrap = [{ host: 'fake', port: 1 }]
  const cluster = new Cluster({ bootstrap, requestTimeoutMs: 30_000, signal })
  await waitForLeaders(cluster, ['orders'])
  expect(cluster.knownTopic('orders')?.partitions).toHaveLength(1)
})
