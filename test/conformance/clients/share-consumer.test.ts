// The share consumer of @samsa/kafka-client, against Samsa and against Apache Kafka
// (SAMSA_TEST_TARGET=kafka), since it must work with any cluster.

import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster as Client } from '@samsa/kafka-client/cluster'
import type {
  RefusedAcknowledgement,
  ShareConsumerOptions,
} from '@samsa/kafka-client/queues/share-consumer'
import { ShareConsumer } from '@samsa/kafka-client/queues/share-consumer'
import { fetchShareOffsets } from '@samsa/kafka-client/queues/share-groups'
import type { SharedRecord } from '@samsa/kafka-client/queues/share-records'
import { Producer } from '@samsa/kafka-client/records/producer'
import { changeConfigs } from '@samsa/kafka-client/topics/configs'
import { createTopics, waitForLeaders } from '@samsa/kafka-client/topics/topics'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'

const lockMs = 2_000

conformanceSuite('our share consumer', [], () => {
  let cluster: Cluster
  let client: Client
  let topics = 0
  const consumers: ShareConsumer[] = []
  const refused: RefusedAcknowledgement[] = []

  beforeAll(async () => {
    cluster = await startCluster({
      configs: {
        'group.share.min.heartbeat.interval.ms': '500',
        'group.share.heartbeat.interval.ms': '500',
        'group.share.min.record.lock.duration.ms': String(lockMs),
      },
    })
    client = new Client({
      bootstrap: parseAddresses(cluster.bootstrap),
      requestTimeoutMs: 30_000,
      signal: new AbortController().signal,
    })
  })
  afterEach(async () => {
    for (const consumer of consumers.splice(0)) await consumer.close()
    refused.length = 0
  })
  afterAll(async () => {
    client?.close()
    await cluster?.close()
  })

  /** Creates a topic with numbered records, and a group that starts at the earliest offset. */
  async function fresh(records: number, partitions = 1, configs: Record<string, string> = {}) {
    const topic = `shared-${++topics}`
    const groupId = `group-${topics}`
    const spec = { partitions, replicationFactor: -1, assignments: [], configs: [] }
    await createTopics(client, [{ name: topic, ...spec }], false)
    await waitForLeaders(client, [topic])
    const changes = Object.entries({ 'share.auto.offset.reset': 'earliest', ...configs })
    await changeConfigs(
      client,
      { type: 'group', name: groupId },
      changes.map(([name, value]) => ({ name, value })),
    )
    await produce(topic, records)
    return { topic, groupId }
  }

  async function produce(topic: string, count: number): Promise<void> {
    const options = { topic, acks: 'all', compression: 'none', deliveryTimeoutMs: 30_000 } as const
    const producer = await Producer.open(client, options)
    for (let number = 0; number < count; number++) {
      const value = Buffer.from(String(number))
      const partition = number % producer.partitionCount
      producer.add({ key: null, value, headers: [], timestampMs: undefined, partition })
    }
    await producer.flush()
    producer.close()
  }

  function open(groupId: string, topic: string, options: Partial<ShareConsumerOptions> = {}) {
    const consumer = new ShareConsumer(client, {
      groupId,
      topics: [topic],
      acknowledgement: 'explicit',
      onRefused: (one) => refused.push(one),
      ...options,
    })
    consumers.push(consumer)
    return consumer
  }

  const numbersOf = (records: readonly SharedRecord[]) =>
    records.map(({ value }) => Number(value)).sort((a, b) => a - b)
  const upTo = (count: number) => [...Array(count).keys()]

  async function collect(consumer: ShareConsumer, count: number): Promise<SharedRecord[]> {
    const records: SharedRecord[] = []
    const endMs = performance.now() + 60_000
    while (records.length < count && performance.now() < endMs) {
      records.push(...(await consumer.poll(1_000)))
    }
    return records
  }

  it('accepts polled records automatically in implicit mode', async () => {
    const { topic, groupId } = await fresh(100, 3)
    const first = open(groupId, topic, { acknowledgement: 'implicit' })
    expect(numbersOf(await collect(first, 100))).toEqual(upTo(100))
    await first.commit()
    await first.close()
    const second = open(groupId, topic)
    await produce(topic, 1)
    expect(numbersOf(await collect(second, 1))).toEqual([0])
    expect(await second.poll(500)).toEqual([])
    expect(refused).toEqual([])
  })

  it('receives released records again, but not accepted or rejected ones', async () => {
    const { topic, groupId } = await fresh(9)
    const consumer = open(groupId, topic)
    for (const record of await collect(consumer, 9)) {
      expect(record).toMatchObject({ topic, deliveryCount: 1 })
      const types = ['accept', 'release', 'reject'] as const
      consumer.acknowledge(record, types[Number(record.value) % 3])
    }
    await consumer.commit()
    const again = await collect(consumer, 3)
    expect(numbersOf(again)).toEqual([1, 4, 7])
    expect(again.map(({ deliveryCount }) => deliveryCount)).toEqual([2, 2, 2])
    for (const record of again) consumer.acknowledge(record)
    await consumer.commit()
    expect(await consumer.poll(500)).toEqual([])
    expect(refused).toEqual([])
  })

  it('releases its unacknowledged records when it closes', async () => {
    const { topic, groupId } = await fresh(5)
    const first = open(groupId, topic)
    const [accepted] = await collect(first, 5)
    if (accepted !== undefined) first.acknowledge(accepted)
    await first.close()
    const second = open(groupId, topic)
    expect(numbersOf(await collect(second, 4))).toEqual([1, 2, 3, 4])
  })

  it('acquires no more records than requested, so that others get the rest', async () => {
    const { topic, groupId } = await fresh(10)
    const [one, other] = [open(groupId, topic), open(groupId, topic)]
    const few = async (consumer: ShareConsumer) => {
      for (let turn = 0; turn < 60; turn++) {
        const records = await consumer.poll(1_000, { recordsMax: 3, isExact: true })
        if (records.length > 0) return records
      }
      return []
    }
    const [first, second] = [await few(one), await few(other)]
    expect(numbersOf([...first, ...second])).toEqual(upTo(6))
  })

  it('keeps a record whose lock it renews, and loses one whose lock expires', async () => {
    const short = { 'share.record.lock.duration.ms': String(lockMs) }
    const { topic, groupId } = await fresh(2, 1, short)
    const first = open(groupId, topic)
    const [kept, lost] = await collect(first, 2)
    if (kept === undefined || lost === undefined) throw new Error('two records were expected')
    expect(first.lockMs).toBe(lockMs)
    const second = open(groupId, topic)
    const got: SharedRecord[] = []
    const endMs = performance.now() + 2 * lockMs
    // The second consumer may need longer than that to join.
    while (performance.now() < endMs || got.length === 0) {
      await first.renew([kept])
      const records = await second.poll(lockMs / 4)
      for (const record of records) second.acknowledge(record)
      got.push(...records)
    }
    expect(numbersOf(got)).toEqual([Number(lost.value)])
    first.acknowledge(lost)
    await first.commit()
    const error = { kafkaError: 'INVALID_RECORD_STATE' }
    expect(refused.splice(0)).toMatchObject([{ topic, records: 1, error }])
    first.acknowledge(kept)
    await first.commit()
    expect(refused).toEqual([])
  })

  it('gets no error for late acknowledgements of a record before the start offset', async () => {
    const { topic, groupId } = await fresh(1, 1, {
      'share.record.lock.duration.ms': String(lockMs),
      'share.delivery.count.limit': '2',
    })
    const holders: [ShareConsumer, SharedRecord][] = []
    for (const deliveryCount of [1, 2]) {
      const consumer = open(groupId, topic)
      const records = await collect(consumer, 1)
      expect(records).toMatchObject([{ deliveryCount }])
      for (const record of records) holders.push([consumer, record])
    }
    // The lag, because Kafka stores the new start offset only with a later change.
    const isArchived = async () => (await fetchShareOffsets(client, groupId))[0]?.lag === 0
    await waitFor(isArchived, { what: 'the last lock to expire', timeoutMs: 30_000 })
    for (const [consumer, record] of holders) {
      consumer.acknowledge(record)
      await consumer.commit()
    }
    expect(refused).toEqual([])
  })

  it('resumes after a restart of the cluster', async () => {
    const { topic, groupId } = await fresh(3)
    const consumer = open(groupId, topic, { acknowledgement: 'implicit' })
    expect(numbersOf(await collect(consumer, 3))).toEqual(upTo(3))
    await consumer.commit()
    await cluster.restart()
    await produce(topic, 4)
    expect(numbersOf(await collect(consumer, 4))).toEqual(upTo(4))
  })
})
