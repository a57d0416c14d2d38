// Metadata beyond the recorded responses: auto-creation and unavailable brokers.

import { Failovers, failoverMsMax } from '@samsa/broker/peer/failovers'
import { FencedBrokers } from '@samsa/broker/protocols/kafka/fenced-brokers'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import type { BrokerImage, MetadataImage } from '@samsa/controller/image'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { type LocalNode, startLocalNode } from '../../../../../support/admin/local-node.ts'
import { FakeTime } from '../../../../../support/fake-time.ts'
import { turns } from '../../../../../support/turns.ts'

let node: LocalNode
afterEach(() => node.close())

interface Response {
  brokers: { nodeId: number }[]
  topics: {
    name: string | null
    errorCode: number
    partitions: { errorCode: number; replicaNodes: number[] }[]
  }[]
}

function call(version: number, topics: unknown, autoCreate = false): Promise<Response> {
  const allowAutoTopicCreation = version < 4 || autoCreate
  return node.call('metadata', version, { topics, allowAutoTopicCreation }) as Promise<Response>
}

async function createTopic(name: string): Promise<void> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
  await node.controller.createTopics({ topics, validateOnly: false })
}

/**
 * The node's image with one more broker that is a replica of everything, fenced or without the
 * listener.
 */
function withSecondBroker(changes: Partial<BrokerImage>, leader = 2) {
  return (): MetadataImage => {
    const image = node.controller.image()
    const first = image.brokers.get(1)
    if (first === undefined) throw new Error('no broker')
    const brokers = new Map([
      [1, first],
      [2, { ...first, id: 2, ...changes }],
    ])
    const topicsByName = new Map(
      [...image.topicsByName].map(([name, topic]) => [
        name,
        {
          ...topic,
          partitions: topic.partitions.map((partition) => ({
            ...partition,
            replicas: [2, 1],
            isr: [2, 1],
            leader,
          })),
        },
      ]),
    )
    return { ...image, brokers, topicsByName }
  }
}

describe('Metadata', () => {
  it('creates a topic only if the request and the broker allow it', async () => {
    node = await startLocalNode()
    await call(12, [{ name: 'not-allowed' }], false)
    expect(node.controller.image().topicsByName.size).toBe(0)
    const made = await call(12, [{ name: 'allowed' }], true)
    // The first response has the topic: some clients give up if they have to ask again.
    expect(made.topics).toMatchObject([{ errorCode: 0, partitions: [{ leaderId: 1 }] }])
    expect([...node.controller.image().topicsByName.keys()]).toEqual(['allowed'])
    await node.close()

    node = await startLocalNode({ overrides: ['auto.create.topics.enable=false'] })
    const { topics } = await call(12, [{ name: 'refused' }], true)
    expect(topics[0]?.errorCode).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    expect(node.controller.image().topicsByName.size).toBe(0)
  })

  it('says that a topic does not fit, which a client would otherwise wait for', async () => {
    node = await startLocalNode({ overrides: ['num.partitions=10001'] })
    const { topics } = await call(12, [{ name: 'large' }], true)
    expect(topics).toMatchObject([{ name: 'large', errorCode: errorCodes.POLICY_VIOLATION }])
  })

  it('auto-creates internal topics with their own settings', async () => {
    node = await startLocalNode({ overrides: ['offsets.topic.num.partitions=7'] })
    await call(12, [{ name: '__consumer_offsets' }], true)
    const image = node.controller.image()
    expect(image.topicsByName.get('__consumer_offsets')?.partitions).toHaveLength(7)
    expect(image.configs.get('topic:__consumer_offsets')?.get('cleanup.policy')).toBe('compact')
  })

  it('creates one topic for concurrent requests for the same missing topic', async () => {
    node = await startLocalNode()
    const asked = Array.from({ length: 20 }, () => call(12, [{ name: 'wanted' }], true))
    await Promise.all(asked)
    expect([...node.controller.image().topicsByName.keys()]).toEqual(['wanted'])
  })

  it('returns the existing topics when auto-creation of another times out', async () => {
    const time = new FakeTime()
    const createTopics = vi.fn(() => new Promise<never>(() => {}))
    const controller = { createTopics } as unknown as Services['controller']
    node = await startLocalNode({ services: { controller, timers: time } })
    await createTopic('old')
    const response = call(12, [{ name: 'old' }, { name: 'new' }], true)
    await vi.waitFor(() => expect(createTopics).toHaveBeenCalled(), 20_000)
    time.advance(5_000)
    expect((await response).topics).toMatchObject([
      { name: 'old', errorCode: errorCodes.NONE },
      { name: 'new', errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION },
    ])
  })

  it('omits fenced replicas and reports REPLICA_NOT_AVAILABLE, only in version 0', async () => {
    node = await startLocalNode({
      services: { metadata: () => withSecondBroker({ fenced: true }, 1)() },
    })
    await createTopic('t')
    const first = await call(0, [{ name: 't' }])
    expect(first.topics[0]?.partitions).toMatchObject([
      { errorCode: errorCodes.REPLICA_NOT_AVAILABLE, replicaNodes: [1], isrNodes: [1] },
    ])
    const later = await call(1, [{ name: 't' }])
    expect(later.topics[0]?.partitions).toMatchObject([
      { errorCode: errorCodes.NONE, replicaNodes: [2, 1], isrNodes: [2, 1] },
    ])
    expect(later.brokers).toMatchObject([{ nodeId: 1 }])
  })

  it('reports a fenced leader in version 0 as LEADER_NOT_AVAILABLE', async () => {
    node = await startLocalNode({
      services: { metadata: () => withSecondBroker({ fenced: true })() },
    })
    await createTopic('t')
    expect((await call(0, [{ name: 't' }])).topics[0]?.partitions).toMatchObject([
      { errorCode: errorCodes.LEADER_NOT_AVAILABLE, replicaNodes: [1] },
    ])
  })

  it('reports a leader without the listener as unavailable before version 6', async () => {
    node = await startLocalNode({
      services: { metadata: () => withSecondBroker({ endpoints: [] })() },
    })
    await createTopic('t')
    const errorOf = async (version: number) =>
      (await call(version, [{ name: 't' }])).topics[0]?.partitions[0]?.errorCode
    expect(await errorOf(5)).toBe(errorCodes.LEADER_NOT_AVAILABLE)
    expect(await errorOf(6)).toBe(errorCodes.LISTENER_NOT_FOUND)
  })

  it('refuses a topic that is named by neither name nor id', async () => {
    node = await startLocalNode()
    const { topics } = await call(12, [{ name: null }])
    expect(topics).toMatchObject([{ name: '', errorCode: errorCodes.INVALID_REQUEST }])
    expect((await call(11, [{ name: null }])).topics).toMatchObject([
      { errorCode: errorCodes.INVALID_REQUEST },
    ])
  })
})

describe('Metadata after a broker was fenced', () => {
  const librdkafka = { name: 'librdkafka', version: '2.16.0' }
  const [alive, fenced] = [withSecondBroker({}), withSecondBroker({ fenced: true }, 1)]

  async function fence() {
    node = await startLocalNode({ services: { metadata: () => fenced() } })
    await createTopic('t')
    const clock = { nowMs: 0, monotonicMs: () => clock.nowMs }
    const fencedBrokers = new FencedBrokers(alive(), clock)
    fencedBrokers.onMetadata(fenced())
    Object.assign(node.services, { fencedBrokers })
    return { clock, fencedBrokers }
  }

  async function brokersFor(client: object | null, topics: object[] | null = [{ name: 't' }]) {
    const context = { connection: { client } } as never
    const request = { topics, allowAutoTopicCreation: false }
    const response = (await node.call('metadata', 12, request, context)) as Response
    return response.brokers.map(({ nodeId }) => nodeId)
  }

  it.each([
    librdkafka,
    { name: 'confluent-kafka-python', version: '2.16.0-rdkafka-2.16.0' },
    { name: 'confluent-kafka-go', version: 'v2.16.0' },
    { name: 'rust-rdkafka', version: '0.38.0' },
  ])('still lists it for $name, for two seconds', async (client) => {
    const { clock, fencedBrokers } = await fence()
    clock.nowMs = 1_999
    fencedBrokers.onMetadata(fenced())
    expect(await brokersFor(client)).toEqual([1, 2])
    clock.nowMs = 2_000
    expect(await brokersFor(client)).toEqual([1])
  })

  it('omits it for other clients', async () => {
    await fence()
    expect(await brokersFor({ name: 'apache-kafka-java', version: '4.3.1' })).toEqual([1])
    expect(await brokersFor(null)).toEqual([1])
  })

  it('omits it from the requests of admin clients: for no topic, all, or others', async () => {
    await fence()
    for (const topics of [[], null, [{ name: 'other' }]]) {
      expect(await brokersFor(librdkafka, topics)).toEqual([1])
    }
  })

  it.each([
    [9_999, [1]],
    [10_000, [1, 2]],
  ])('if it fails again after %i ms, librdkafka finds %j', async (aliveMs, listed) => {
    const { clock, fencedBrokers } = await fence()
    fencedBrokers.onMetadata(alive())
    clock.nowMs += aliveMs
    fencedBrokers.onMetadata(fenced())
    expect(await brokersFor(librdkafka)).toEqual(listed)
  })

  it('omits a broker that was shut down, which had handed over its partitions', async () => {
    const { clock } = await fence()
    const stopped = new FencedBrokers(withSecondBroker({ inControlledShutdown: true })(), clock)
    stopped.onMetadata(fenced())
    expect(stopped.recent()).toEqual([])
  })

  it('waits for the election, and responds with the metadata of then', async () => {
    await fence()
    const failovers = new Failovers(new FakeTime())
    Object.assign(node.services, { failovers, metadata: alive })
    failovers.begin(2)
    const response = brokersFor(null)
    await turns(5)
    Object.assign(node.services, { metadata: fenced })
    failovers.end(2)
    expect(await response).toEqual([1])
  })

  it('lets franz-go wait for a failover that this broker notices a moment later', async () => {
    await fence()
    const time = new FakeTime()
    const failovers = new Failovers(time)
    Object.assign(node.services, { failovers, metadata: alive })
    const response = brokersFor({ name: 'kgo', version: 'v1.22.2' })
    await turns(5)
    time.advance(10)
    failovers.begin(2)
    time.advance(100)
    await turns(5)
    Object.assign(node.services, { metadata: fenced })
    failovers.end(2)
    expect(await response).toEqual([1])
  })

  it('waits no longer than the limit, also if other leaders are lost meanwhile', async () => {
    await fence()
    const time = new FakeTime()
    const failovers = new Failovers(time)
    Object.assign(node.services, { failovers, metadata: alive })
    failovers.begin(2)
    const response = brokersFor(null)
    time.advance(failoverMsMax - 1)
    failovers.begin(3)
    time.advance(1)
    expect(await response).toEqual([1, 2])
  })

  it('forgets a broker that is back, and never knew one that was fenced all along', async () => {
    const { clock, fencedBrokers } = await fence()
    fencedBrokers.onMetadata(alive())
    expect(fencedBrokers.recent()).toEqual([])
    const late = new FencedBrokers(fenced(), clock)
    late.onMetadata(fenced())
    expect(late.recent()).toEqual([])
  })
})
