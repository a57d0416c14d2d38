// The producer against a broker that misbehaves as real ones do: retries keep order without
// duplicates or loss, oversized batches are split, and errors say what to do.

import { Cluster } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { batchRecordsMax, leaderlessCheckMs, producerBytesMax } from '@samsa/kafka-client/limits'
import { Producer, type ProducerOptions } from '@samsa/kafka-client/records/producer'
import { recordCount } from '@samsa/proto/record/batch'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { FakeBroker, type FakeHandlers } from '../../../support/cli/fake-broker.ts'
import { FakeTopic, fakeTopicId, fakeTopicName } from '../../../support/cli/fake-topic.ts'

const closers: (() => Promise<void> | void)[] = []
afterEach(async () => {
  vi.restoreAllMocks()
  for (const close of closers.splice(0).toReversed()) await close()
})

async function setUp(
  topic: FakeTopic,
  handlers: FakeHandlers = {},
  options: Partial<ProducerOptions> = {},
) {
  const broker = await FakeBroker.start({ ...topic.handlers(), ...handlers })
  topic.port = broker.port
  const cluster = new Cluster({
    bootstrap: [{ host: '127.0.0.1', port: broker.port }],
    requestTimeoutMs: 5_000,
    signal: new AbortController().signal,
  })
  const producer = await Producer.open(cluster, {
    topic: fakeTopicName,
    acks: 'all',
    compression: 'none',
    deliveryTimeoutMs: 10_000,
    ...options,
  })
  closers.push(
    () => broker.close(),
    () => cluster.close(),
    () => producer.close(),
  )
  return { broker, cluster, producer }
}

const record = (value: string, key: string | null = null) => ({
  key: key === null ? null : Buffer.from(key),
  value: Buffer.from(value),
  headers: [],
  timestampMs: undefined,
  partition: undefined,
})

const valuesOf = (topic: FakeTopic, index: number) =>
  topic.records(index).map(({ value }) => value?.toString())

const numbered = (count: number) => Array.from({ length: count }, (_, index) => `value ${index}`)

/** An answer to a produce request with one error for all its partitions. */
function refusal(errorCode: number): NonNullable<FakeHandlers['produce']> {
  return ({ topicData }) => ({
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, baseOffset: -1 })),
    })),
  })
}

describe('Producer', () => {
  it.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const)(
    'sends batches as %s',
    async (compression) => {
      const topic = new FakeTopic(1)
      const { producer } = await setUp(topic, {}, { compression })
      for (const value of numbered(100)) producer.add(record(value))
      await producer.flush()
      expect(valuesOf(topic, 0)).toEqual(numbered(100))
      expect(producer.sent.records).toBe(100)
    },
  )

  it('writes each record once and in order despite lost responses and errors', async () => {
    const topic = new FakeTopic(3)
    const produce = topic.handlers().produce
    let requests = 0
    const { producer } = await setUp(topic, {
      produce: async (request, version) => {
        requests++
        // A third of the requests are refused; another third lose their response after the append.
        if (requests % 3 === 1) return await refusal(6)(request, version)
        const response = (await produce?.(request, version)) ?? 'close'
        return requests % 3 === 2 ? 'close' : response
      },
    })
    const keys = ['a', 'b', 'c', 'd', 'e', 'f']
    for (let round = 0; round < 8; round++) {
      for (const key of keys) producer.add(record(`${key}${round}`, key))
      await producer.flush()
    }
    const all = [0, 1, 2].flatMap((index) => topic.records(index))
    for (const key of keys) {
      const ofKey = all.filter((one) => one.key?.toString() === key)
      expect(ofKey.map(({ value }) => value?.toString())).toEqual(
        Array.from({ length: 8 }, (_, round) => `${key}${round}`),
      )
    }
    expect(producer.sent.records).toBe(8 * keys.length)
  })

  it('reports a persistent retriable error once, and delivers when it clears', async () => {
    const topic = new FakeTopic(1)
    const produce = topic.handlers().produce
    const told: string[] = []
    const { producer } = await setUp(
      topic,
      {
        // 56: KAFKA_STORAGE_ERROR, as from a full disk.
        produce: async (request, version) =>
          told.length === 0
            ? await refusal(56)(request, version)
            : ((await produce?.(request, version)) ?? 'close'),
      },
      { onRetrying: (reason) => told.push(reason) },
    )
    const startMs = performance.now()
    producer.add(record('kept'))
    await producer.flush()
    expect(performance.now() - startMs).toBeGreaterThan(2_000)
    expect(told).toHaveLength(1)
    expect(told[0]).toMatch(
      /^still trying after 2 s: partition .*KAFKA_STORAGE_ERROR.*disk is full/,
    )
    expect(valuesOf(topic, 0)).toEqual(['kept'])
  })

  it('retries although an unrelated partition has no leader', async () => {
    const topic = new FakeTopic(2)
    const { produce, metadata } = topic.handlers()
    let requests = 0
    const { producer } = await setUp(topic, {
      metadata: async (request, version) => {
        const response = (await metadata?.(request, version)) ?? 'close'
        if (typeof response === 'string') return response
        const [known] = response.topics
        Object.assign([...(known?.partitions ?? [])][1] ?? {}, { leaderId: -1 })
        return response
      },
      produce: async (request, version) =>
        (await (requests++ === 0 ? refusal(6) : produce)?.(request, version)) ?? 'close',
    })
    producer.add({ ...record('x'), partition: 0 })
    await producer.flush()
    expect(valuesOf(topic, 0)).toEqual(['x'])
  })

  it('sends keyless records only to partitions that currently have a leader', async () => {
    const topic = new FakeTopic(50)
    const { metadata } = topic.handlers()
    let hasLeader = (index: number): boolean => index === 7
    const handlers: FakeHandlers = {
      metadata: async (request, version) => {
        const response = (await metadata?.(request, version)) ?? 'close'
        if (typeof response === 'string') return response
        const [known] = response.topics
        for (const partition of known?.partitions ?? []) {
          if (!hasLeader(partition.partitionIndex)) Object.assign(partition, { leaderId: -1 })
        }
        return response
      },
    }
    const { producer } = await setUp(topic, handlers, { deliveryTimeoutMs: 1_000 })
    const sendBatch = async () => {
      for (const value of numbered(batchRecordsMax)) producer.add(record(value))
      await producer.flush()
      return producer.sent.records - topic.end(7)
    }
    expect([await sendBatch(), await sendBatch()]).toEqual([0, 0])
    hasLeader = () => true
    const now = performance.now.bind(performance)
    vi.spyOn(performance, 'now').mockImplementation(() => now() + leaderlessCheckMs)
    await expect.poll(sendBatch, { timeout: 10_000 }).toBeGreaterThan(0)
  })

  it('splits a batch that the broker finds too large until it fits', async () => {
    const topic = new FakeTopic(1)
    const produce = topic.handlers().produce
    const { producer } = await setUp(topic, {
      produce: async (request, version) => {
        const [part] = request.topicData[0]?.partitionData ?? []
        const isTooLarge = recordCount(part?.records ?? Buffer.alloc(61), 0) > 10
        if (isTooLarge) return await refusal(10)(request, version)
        return (await produce?.(request, version)) ?? 'close'
      },
    })
    for (const value of numbered(95)) producer.add(record(value))
    await producer.flush()
    expect(valuesOf(topic, 0)).toEqual(numbered(95))
  })

  it('fails and names max.message.bytes when a single record is too large', async () => {
    const { producer } = await setUp(new FakeTopic(1), { produce: refusal(10) })
    producer.add(record('x'))
    await expect(producer.flush()).rejects.toThrow('max.message.bytes')
    expect(() => producer.add(record('y'))).toThrow(KafkaError)
  })

  it('stops retrying at the delivery timeout', async () => {
    const { producer, broker } = await setUp(
      new FakeTopic(1),
      { produce: refusal(19) },
      { deliveryTimeoutMs: 300 },
    )
    producer.add(record('x'))
    await expect(producer.flush()).rejects.toThrow('NOT_ENOUGH_REPLICAS')
    expect(broker.count('produce')).toBeGreaterThan(1)
  })

  it('does not retry a non-retriable error', async () => {
    const { producer, broker } = await setUp(new FakeTopic(1), { produce: refusal(87) })
    producer.add(record('x'))
    await expect(producer.flush()).rejects.toThrow('INVALID_RECORD')
    expect(broker.count('produce')).toBe(1)
  })

  it('continues after a broker restart', async () => {
    const topic = new FakeTopic(1)
    const { producer, broker } = await setUp(topic)
    producer.add(record('before'))
    await producer.flush()
    await broker.close()
    producer.add(record('meanwhile'))
    const flushed = producer.flush()
    const again = await FakeBroker.start(topic.handlers(), {}, topic.port)
    closers.push(() => again.close())
    await flushed
    expect(valuesOf(topic, 0)).toEqual(['before', 'meanwhile'])
  })

  it('buffers no more than its limit while the broker does not answer', async () => {
    let respond: () => void = () => undefined
    const asked = new Promise<void>((resolve) => {
      respond = resolve
    })
    const topic = new FakeTopic(1)
    const produce = topic.handlers().produce
    const { producer } = await setUp(topic, {
      produce: async (request, version) => {
        await asked
        return (await produce?.(request, version)) ?? 'close'
      },
    })
    const large = 'x'.repeat(1024 * 1024)
    let added = 0
    for (; producer.hasRoom; added++) producer.add(record(large))
    expect(added).toBe(producerBytesMax / large.length)
    let hasRoom = false
    const room = producer.room().then(() => {
      hasRoom = true
    })
    expect(hasRoom).toBe(false)
    respond()
    await room
    await producer.flush()
    expect(topic.end(0)).toBe(added)
  })

  it.each(['none', 'leader'] as const)('requests no producer id with acks=%s', async (acks) => {
    const topic = new FakeTopic(1)
    const produce = topic.handlers().produce
    const seen: number[] = []
    const { producer, broker } = await setUp(
      topic,
      {
        produce: async (request, version) => {
          seen.push(request.acks)
          const response = (await produce?.(request, version)) ?? 'close'
          return request.acks === 0 ? 'silent' : response
        },
      },
      { acks },
    )
    producer.add(record('x'))
    await producer.flush()
    await expect.poll(() => seen).toEqual([acks === 'none' ? 0 : 1])
    expect(broker.count('initProducerId')).toBe(0)
    expect(valuesOf(topic, 0)).toEqual(['x'])
  })

  it('refuses a partition that the topic does not have', async () => {
    const { producer } = await setUp(new FakeTopic(2))
    const own = { ...record('x'), partition: 2 }
    expect(() => producer.add(own)).toThrow('its partitions are 0 to 1')
  })

  it('sends the topic id in Produce version 13', async () => {
    const ids: string[] = []
    const topic = new FakeTopic(1)
    const produce = topic.handlers().produce
    const { producer } = await setUp(topic, {
      produce: async (request, version) => {
        expect(version).toBe(13)
        ids.push(...request.topicData.map(({ topicId }) => topicId))
        return (await produce?.(request, version)) ?? 'close'
      },
    })
    producer.add(record('x'))
    await producer.flush()
    expect(ids).toEqual([fakeTopicId])
  })
})

it('does not count a partition that the response leaves out as written', async () => {
  const { producer } = await setUp(new FakeTopic(1), { produce: () => ({ responses: [] }) })
  producer.add(record('lost'))
  await expect(producer.flush()).rejects.toThrow('the broker left it out')
})
