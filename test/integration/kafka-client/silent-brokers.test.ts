// Brokers that accept connections but never respond, as if frozen: the client asks the others, and
// finds the new leaders once the cluster has moved the partitions. Also brokers that ask the client
// to back off.

import { Cluster } from '@samsa/kafka-client/cluster'
import { Consumer } from '@samsa/kafka-client/records/consumer'
import { defaultReplication } from '@samsa/kafka-client/topics/default-replication'
import { createTopics } from '@samsa/kafka-client/topics/topics'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterEach, describe, expect, it } from 'vitest'
import { FakeBroker, type FakeHandlers } from '../../support/cli/fake-broker.ts'
import { FakeTopic, fakeTopicName } from '../../support/cli/fake-topic.ts'

const closers: (() => Promise<void> | void)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close()
})

async function startBroker(handlers: FakeHandlers): Promise<FakeBroker> {
  const broker = await FakeBroker.start(handlers)
  closers.push(() => broker.close())
  return broker
}

/** The request timeout exceeds the test's, so waiting for a silent broker fails the test. */
function clusterOf(...brokers: readonly FakeBroker[]): Cluster {
  const cluster = new Cluster({
    bootstrap: brokers.map(({ port }) => ({ host: '127.0.0.1', port })),
    requestTimeoutMs: 120_000,
    signal: new AbortController().signal,
  })
  closers.push(() => cluster.close())
  return cluster
}

const topicRow = (leaderId: number) => ({
  errorCode: 0,
  name: fakeTopicName,
  topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
  partitions: [
    {
      errorCode: 0,
      partitionIndex: 0,
      leaderId,
      leaderEpoch: leaderId,
      replicaNodes: [1, 2],
      isrNodes: [leaderId],
    },
  ],
})

describe('a silent broker', () => {
  it('is skipped for the next bootstrap broker', async () => {
    const topic = new FakeTopic(1)
    const frozen = await startBroker({ metadata: () => 'silent' })
    const other = await startBroker(topic.handlers())
    topic.port = other.port
    const [found] = await clusterOf(frozen, other).refresh([fakeTopicName])
    expect(found?.name).toBe(fakeTopicName)
    expect(frozen.count('metadata')).toBe(1)
  })

  it('is no longer fetched from once another broker leads', async () => {
    const topic = new FakeTopic(1)
    topic.append(0, encodeBatch([{ key: null, value: Buffer.from('read') }]))
    const row = (nodeId: number, { port }: FakeBroker) => ({ nodeId, host: '127.0.0.1', port })
    const frozen: FakeBroker = await startBroker({
      ...topic.handlers(),
      metadata: () => (frozen.count('fetch') === 0 ? respond(1) : 'silent'),
      fetch: () => 'silent',
    })
    // The metadata names the frozen broker as leader until the second request.
    const other: FakeBroker = await startBroker({
      ...topic.handlers(),
      metadata: () => respond(other.count('metadata') > 1 ? 2 : 1),
    })
    const respond = (leader: number) => ({
      brokers: [...(leader === 1 ? [row(1, frozen)] : []), row(2, other)],
      clusterId: 'fake',
      controllerId: 2,
      topics: [topicRow(leader)],
    })
    const consumer = new Consumer(clusterOf(frozen, other), {
      topics: [fakeTopicName],
      partitions: undefined,
      from: { kind: 'earliest' },
      isolation: 'read_uncommitted',
      group: undefined,
      untilEnd: false,
      onGap: () => undefined,
    })
    const chunk = await consumer.next(20_000)
    expect(chunk?.nextOffset).toBe(1)
    expect(frozen.count('fetch')).toBe(1)
    await consumer.close()
  })

  it('is skipped if it has not joined its cluster yet', async () => {
    const topic = new FakeTopic(1)
    const starting = await startBroker({
      metadata: () => ({ brokers: [], clusterId: 'fake', controllerId: -1, topics: [] }),
    })
    const other = await startBroker(topic.handlers())
    topic.port = other.port
    const cluster = clusterOf(starting, other)
    await cluster.refresh([])
    expect(cluster.brokers).toHaveLength(1)
  })
})

it('defaultReplication skips a broker that has left the cluster', async () => {
  const topic = new FakeTopic(1)
  const configs = [
    {
      name: 'default.replication.factor',
      value: '3',
      readOnly: false,
      configSource: 4,
      isSensitive: false,
      synonyms: [],
    },
  ]
  const row = { errorCode: 0, errorMessage: null, resourceType: 4, resourceName: '1' }
  const broker = await startBroker({
    ...topic.handlers(),
    describeConfigs: () => ({ results: [{ ...row, configs }] }),
  })
  topic.port = broker.port
  const cluster = clusterOf(broker)
  expect(await defaultReplication(cluster, [2, 1])).toBe(3)
  expect(await defaultReplication(cluster, [2])).toBeNull()
})

describe('a quota', () => {
  it('delays the retry by the throttle time, and only throttled topics are retried', async () => {
    const asked: string[][] = []
    const topic = new FakeTopic(1)
    const broker = await startBroker({
      ...topic.handlers(),
      createTopics: ({ topics }) => {
        const isFirst = asked.push(topics.map(({ name }) => name)) === 1
        const error = (name: string) => (isFirst && name === 'b' ? 89 : 0)
        return {
          throttleTimeMs: isFirst ? 300 : 0,
          topics: topics.map(({ name }) => ({ name, errorCode: error(name), errorMessage: null })),
        }
      },
    })
    topic.port = broker.port
    const startMs = performance.now()
    const shape = { partitions: 1, replicationFactor: 1, assignments: [], configs: [] }
    const outcomes = await createTopics(
      clusterOf(broker),
      ['a', 'b'].map((name) => ({ name, ...shape })),
      false,
    )
    expect(outcomes.map(({ name, error }) => [name, error])).toEqual([
      ['a', undefined],
      ['b', undefined],
    ])
    expect(asked).toEqual([['a', 'b'], ['b']])
    expect(performance.now() - startMs).toBeGreaterThan(290)
  })
})
