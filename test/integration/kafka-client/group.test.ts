// A consumer in a group: what it does when the coordinator moves, when its last commit fails, and
// when it ends while waiting for a rebalance.

import { Cluster } from '@samsa/kafka-client/cluster'
import { encodeAssignment } from '@samsa/kafka-client/groups/group-protocol'
import { Consumer } from '@samsa/kafka-client/records/consumer'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { FakeBroker, type FakeHandlers } from '../../support/cli/fake-broker.ts'
import { FakeTopic, fakeTopicName } from '../../support/cli/fake-topic.ts'

const closers: (() => Promise<void> | void)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close()
})

const notCoordinator = 16
const coordinatorNotAvailable = 15
const memberIdRequired = 79

/** A single-member group on the broker that `coordinator` returns. */
function group(coordinator: () => FakeBroker): FakeHandlers {
  const assignment = encodeAssignment([{ topic: fakeTopicName, partition: 0 }])
  return {
    findCoordinator: ({ coordinatorKeys }) => ({
      coordinators: coordinatorKeys.map((key) => ({
        key,
        nodeId: 1,
        host: '127.0.0.1',
        port: coordinator().port,
        errorCode: 0,
        errorMessage: null,
      })),
    }),
    joinGroup: ({ memberId }) => ({
      errorCode: memberId === '' ? memberIdRequired : 0,
      generationId: 1,
      protocolType: 'consumer',
      protocolName: 'range',
      leader: 'other',
      memberId: 'me',
      members: [],
    }),
    syncGroup: () => ({ errorCode: 0, assignment }),
    heartbeat: () => ({ errorCode: 0 }),
    offsetFetch: ({ groups }) => ({
      groups: groups.map(({ groupId }) => ({ groupId, errorCode: 0, topics: [] })),
    }),
    offsetCommit: ({ topics }) => ({
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0 })),
      })),
    }),
    leaveGroup: () => ({ errorCode: 0, members: [] }),
  }
}

async function setUp(change: (handlers: FakeHandlers) => FakeHandlers) {
  const topic = new FakeTopic(1)
  topic.append(0, encodeBatch([{ key: null, value: Buffer.from('read') }]))
  const broker: FakeBroker = await FakeBroker.start({
    ...topic.handlers(),
    ...change(group(() => broker)),
  })
  topic.port = broker.port
  const cluster = new Cluster({
    bootstrap: [{ host: '127.0.0.1', port: broker.port }],
    requestTimeoutMs: 10_000,
    signal: new AbortController().signal,
  })
  closers.push(
    () => broker.close(),
    () => cluster.close(),
  )
  const consumer = new Consumer(cluster, {
    topics: [fakeTopicName],
    partitions: undefined,
    from: { kind: 'earliest' },
    isolation: 'read_uncommitted',
    group: { id: 'g', instanceId: null },
    untilEnd: false,
    onGap: () => undefined,
  })
  return { broker, consumer }
}

describe('a consumer of a group', () => {
  it('does not rejoin when the coordinator moves', async () => {
    const refused = { heartbeats: 0, commits: 0 }
    const { broker, consumer } = await setUp((handlers) => ({
      ...handlers,
      heartbeat: () => ({ errorCode: refused.heartbeats++ === 0 ? notCoordinator : 0 }),
      offsetCommit: async (request, version) => {
        const isFirst = refused.commits++ === 0
        const response = (await handlers.offsetCommit?.(request, version)) ?? 'close'
        return isFirst ? 'close' : response
      },
    }))
    const chunk = await consumer.next(20_000)
    expect(chunk?.nextOffset).toBe(1)
    consumer.delivered({ topic: fakeTopicName, partition: 0, offset: 1 })
    await vi.waitUntil(() => refused.heartbeats > 1, { timeout: 10_000 })
    await consumer.close()
    expect(refused.commits).toBe(2)
    // One JoinGroup to get the member id, and one with it.
    expect(broker.count('joinGroup')).toBe(2)
    expect(broker.count('leaveGroup')).toBe(1)
  })

  it('rejects close if the final commit fails, but still leaves the group', async () => {
    const partitions = [{ partitionIndex: 0, errorCode: coordinatorNotAvailable }]
    const { broker, consumer } = await setUp((handlers) => ({
      ...handlers,
      offsetCommit: () => ({ topics: [{ name: fakeTopicName, partitions }] }),
    }))
    await consumer.next(20_000)
    consumer.delivered({ topic: fakeTopicName, partition: 0, offset: 1 })
    await expect(consumer.close()).rejects.toThrow(/coordinator/i)
    expect(broker.count('leaveGroup')).toBe(1)
  }, 30_000)

  it('returns from next at its timeout during a rebalance, and leaves on close', async () => {
    const { broker, consumer } = await setUp((handlers) => ({
      ...handlers,
      joinGroup: async (request, version) =>
        request.memberId === ''
          ? ((await handlers.joinGroup?.(request, version)) ?? 'close')
          : 'silent',
    }))
    expect(await consumer.next(500)).toBeUndefined()
    await vi.waitUntil(() => broker.count('joinGroup') === 2)
    await consumer.close()
    expect(broker.count('leaveGroup')).toBe(1)
  })
})
