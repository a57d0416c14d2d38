// @platformatic/kafka, which speaks only modern, flexible versions: admin, producer and groups.

import {
  Admin,
  ConfigResourceTypes,
  Consumer,
  type Message,
  Producer,
  stringDeserializers,
  stringSerializers,
} from '@platformatic/kafka'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { replicasIn } from '../../support/conformance/server.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'

type StringMessage = Message<string, string, string, string>

conformanceSuite('@platformatic/kafka', [], () => {
  let cluster: Cluster
  let admin: Admin
  let options: { clientId: string; bootstrapBrokers: string[] }

  beforeAll(async () => {
    cluster = await startCluster()
    options = { clientId: 'conformance', bootstrapBrokers: cluster.bootstrap.split(',') }
    admin = new Admin(options)
  })
  afterAll(async () => {
    await admin?.close()
    await cluster?.close()
  })

  const patience = { timeout: 10_000 }
  const create = (topic: string, partitions: number) =>
    admin.createTopics({ topics: [topic], partitions, replicas: replicasIn(cluster.nodes.length) })

  function stringProducer(settings: { idempotent?: boolean } = {}) {
    return new Producer({ ...options, ...settings, serializers: stringSerializers })
  }

  function stringConsumer(groupId: string, settings: { groupInstanceId?: string } = {}) {
    return new Consumer({
      ...options,
      ...settings,
      groupId,
      deserializers: stringDeserializers,
      sessionTimeout: 10_000,
      heartbeatInterval: 500,
    })
  }

  describe('admin', () => {
    it('creates, lists and deletes topics, and adds partitions', async () => {
      const [made] = await create('made', 3)
      expect(made).toMatchObject({
        name: 'made',
        partitions: 3,
        replicas: replicasIn(cluster.nodes.length),
      })
      expect(made?.id).toMatch(/^[0-9a-f-]{36}$/)
      expect(made?.configuration['cleanup.policy']).toBe('delete')
      expect(await admin.listTopics()).toContain('made')
      // An empty assignment list is invalid; null leaves the placement to the broker.
      const unplaced = [{ name: 'made', count: 5, assignments: [] }]
      await expect(admin.createPartitions({ topics: unplaced })).rejects.toThrow()
      const wider = [{ name: 'made', count: 5, assignments: null }]
      await admin.createPartitions({ topics: wider })
      const metadata = await admin.metadata({ topics: ['made'], forceUpdate: true })
      expect(metadata.topics.get('made')?.partitionsCount).toBe(5)
      const addresses = [...metadata.brokers.values()].map(({ host, port }) => ({ host, port }))
      expect(addresses.sort((a, b) => a.port - b.port)).toEqual(
        cluster.nodes.map(({ host, port }) => ({ host, port })),
      )
      await admin.deleteTopics({ topics: ['made'] })
      expect(await admin.listTopics()).not.toContain('made')
    })

    it('fails to create a topic that exists', async () => {
      await create('once', 1)
      await expect(create('once', 1)).rejects.toThrow()
    })

    it('describes configs, and alters them incrementally and with AlterConfigs', async () => {
      await create('configured', 1)
      const resource = { resourceType: ConfigResourceTypes.TOPIC, resourceName: 'configured' }
      const value = async (name: string) => {
        const resources = [{ ...resource, configurationKeys: [name] }]
        const [described] = await admin.describeConfigs({ resources, includeSynonyms: true })
        return described?.configs.find((config) => config.name === name)?.value
      }
      expect(await value('retention.ms')).toBe('604800000')
      const set = [{ name: 'retention.ms', configOperation: 0, value: '1234567' }] as const
      await admin.incrementalAlterConfigs({ resources: [{ ...resource, configs: [...set] }] })
      // Another broker may answer, and it may learn of a change a moment later.
      await expect.poll(() => value('retention.ms'), patience).toBe('1234567')
      const append = [{ name: 'cleanup.policy', configOperation: 2, value: 'compact' }] as const
      await admin.incrementalAlterConfigs({ resources: [{ ...resource, configs: [...append] }] })
      await expect.poll(() => value('cleanup.policy'), patience).toBe('delete,compact')
      const whole = [{ name: 'retention.ms', value: '7654321' }]
      await admin.alterConfigs({ resources: [{ ...resource, configs: whole }] })
      await expect.poll(() => value('retention.ms'), patience).toBe('7654321')
      // The legacy AlterConfigs request replaces all earlier overrides.
      await expect.poll(() => value('cleanup.policy'), patience).toBe('delete')
    })

    it('lists offsets and deletes records', async () => {
      await create('trimmed', 1)
      await produceTo('trimmed', 0, ['a', 'b', 'c', 'd'])
      const call = async (timestamp: bigint) => {
        const partitions = [{ partitionIndex: 0, timestamp }]
        const [listed] = await admin.listOffsets({ topics: [{ name: 'trimmed', partitions }] })
        return listed?.partitions[0]?.offset
      }
      expect([await call(-2n), await call(-1n), await call(0n)]).toEqual([0n, 4n, 0n])
      const [deleted] = await admin.deleteRecords({
        topics: [{ name: 'trimmed', partitions: [{ partition: 0, offset: 3n }] }],
      })
      expect(deleted?.partitions).toEqual([{ partition: 0, lowWatermark: 3n }])
      expect(await call(-2n)).toBe(3n)
    })

    it('describes the log directories', async () => {
      await create('sized', 1)
      await produceTo('sized', 0, ['some bytes'])
      const topics = [{ name: 'sized', partitions: [0] }]
      const dirs = (await admin.describeLogDirs({ topics })).flatMap(({ results }) => results)
      const places = cluster.nodes.map(({ dataDir }) => dataDir)
      expect(dirs.map(({ logDir }) => logDir).sort()).toEqual(places.sort())
      for (const dir of dirs) {
        expect(dir.topics[0]?.partitions[0]?.partitionSize).toBeGreaterThan(0n)
      }
    })

    it('sets, lists and deletes the offsets of a group, and the group', async () => {
      await create('offsets', 2)
      const groupId = 'set-by-admin'
      const partitionOffsets = [
        { partition: 0, offset: 7n },
        { partition: 1, offset: 9n },
      ]
      const topics = [{ name: 'offsets', partitionOffsets }]
      await admin.alterConsumerGroupOffsets({ groupId, topics })
      const list = async () => {
        const groups = await admin.listConsumerGroupOffsets({ groups: [groupId] })
        const partitions = groups[0]?.topics[0]?.partitions ?? []
        return partitions.map(({ partitionIndex, committedOffset }) => [
          partitionIndex,
          committedOffset,
        ])
      }
      expect(new Map((await list()) as [number, bigint][])).toEqual(
        new Map([
          [0, 7n],
          [1, 9n],
        ]),
      )
      const one = [{ name: 'offsets', partitionIndexes: [1] }]
      await admin.deleteConsumerGroupOffsets({ groupId, topics: one })
      expect(await list()).toEqual([[0, 7n]])
      expect((await admin.listGroups()).has(groupId)).toBe(true)
      await admin.deleteGroups({ groups: [groupId] })
      expect((await admin.listGroups()).has(groupId)).toBe(false)
    })
  })

  async function produceTo(topic: string, partition: number, values: string[]): Promise<void> {
    const producer = stringProducer()
    const messages = values.map((value) => ({ topic, partition, key: 'key', value }))
    await producer.send({ messages, acks: -1 })
    await producer.close()
  }

  describe('producer', () => {
    it.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const)(
      'writes batches with %s that are read back',
      async (compression) => {
        const topic = `produced-${compression}`
        await create(topic, 1)
        const producer = stringProducer({ idempotent: true })
        const keys = Array.from({ length: 500 }, (_, n) => `key${n}`)
        for (let start = 0; start < keys.length; start += 100) {
          const messages = keys.slice(start, start + 100).map((key) => ({
            topic,
            key,
            value: `v-${key}`,
            headers: { kind: compression },
          }))
          const written = await producer.send({ messages, acks: -1, compression })
          expect(written.offsets).toEqual([{ topic, partition: 0, offset: BigInt(start) }])
        }
        await producer.close()
        const read = await readAll(topic, keys.length)
        expect(read.map(({ offset, key, value }) => `${offset} ${key} ${value}`)).toEqual(
          keys.map((key, offset) => `${offset} ${key} v-${key}`),
        )
        expect(read[0]?.headers.get('kind')).toBe(compression)
      },
    )

    it.each([1, 0])('delivers with acks=%i', async (acks) => {
      const topic = `acks${acks}`
      await create(topic, 1)
      const producer = stringProducer()
      for (let n = 0; n < 10; n++) {
        await producer.send({ messages: [{ topic, key: 'k', value: `${n}` }], acks })
      }
      const read = await readAll(topic, 10)
      await producer.close()
      expect(read.map(({ value }) => value)).toEqual(Array.from({ length: 10 }, (_, n) => `${n}`))
    })
  })

  async function readAll(topic: string, count: number): Promise<StringMessage[]> {
    const consumer = stringConsumer(`readers-of-${topic}`)
    const stream = await consumer.consume({ topics: [topic], mode: 'earliest' })
    const read: StringMessage[] = []
    for await (const message of stream) {
      read.push(message)
      if (read.length >= count) break
    }
    await consumer.close(true)
    return read
  }

  async function committed(groupId: string): Promise<bigint[]> {
    const groups = await admin.listConsumerGroupOffsets({ groups: [groupId] })
    const partitions = groups[0]?.topics[0]?.partitions ?? []
    return partitions.length < 4 ? [-1n] : partitions.map((entry) => entry.committedOffset)
  }

  describe('consumer groups', () => {
    const topic = 'shared'

    beforeAll(() => create(topic, 4))

    async function member(groupId: string, seen: Map<string, number>) {
      const consumer = stringConsumer(groupId)
      const stream = await consumer.consume({ topics: [topic], mode: 'committed', autocommit: 100 })
      stream.on('data', ({ partition, offset }: StringMessage) => {
        const id = `${partition}@${offset}`
        seen.set(id, (seen.get(id) ?? 0) + 1)
      })
      const partitions = () =>
        consumer.assignments?.flatMap((assigned) => assigned.partitions) ?? []
      return { consumer, partitions }
    }

    it('shares the partitions among members, and resumes from committed offsets', async () => {
      const seen = new Map<string, number>()
      const first = await member('sharing', seen)
      const second = await member('sharing', seen)
      await waitFor(() => first.partitions().length === 2 && second.partitions().length === 2, {
        what: 'two partitions for each member',
        timeoutMs: 60_000,
      })
      for (const partition of [0, 1, 2, 3]) await produceTo(topic, partition, ['a', 'b', 'c'])
      await waitFor(() => seen.size === 12, { what: 'all records', timeoutMs: 30_000 })
      const groups = await admin.describeGroups({ groups: ['sharing'] })
      expect(groups.get('sharing')).toMatchObject({ state: 'Stable', protocolType: 'consumer' })
      expect(groups.get('sharing')?.members.size).toBe(2)
      await expect(admin.deleteGroups({ groups: ['sharing'] })).rejects.toThrow()
      await waitFor(async () => (await committed('sharing')).every((offset) => offset === 3n), {
        what: 'all to be committed',
        timeoutMs: 30_000,
      })
      await first.consumer.close(true)
      await second.consumer.close(true)

      const later = new Map<string, number>()
      const third = await member('sharing', later)
      await produceTo(topic, 2, ['d'])
      await waitFor(() => later.size > 0, { what: 'the new record', timeoutMs: 30_000 })
      await third.consumer.close(true)
      expect([...later.keys()]).toEqual(['2@3'])
      // With several brokers this client delivers records twice around a rebalance, as it does with
      // Apache Kafka.
      const mostTimes = cluster.nodes.length === 1 ? 1 : 2
      expect(Math.max(...seen.values())).toBeLessThanOrEqual(mostTimes)
    })

    async function joinStatic() {
      const consumer = stringConsumer('static', { groupInstanceId: 'instance-1' })
      consumer.topics.trackAll(topic)
      const memberId = await consumer.joinGroup()
      return { consumer, memberId, generation: consumer.generationId }
    }

    it('lets a static member rejoin without a rebalance', async () => {
      const first = await joinStatic()
      const second = await joinStatic()
      expect(second.memberId).not.toBe(first.memberId)
      expect(second.generation).toBe(first.generation)
      const groups = await admin.describeGroups({ groups: ['static'] })
      const members = [...(groups.get('static')?.members.values() ?? [])]
      expect(members.map(({ id, groupInstanceId }) => [id, groupInstanceId])).toEqual([
        [second.memberId, 'instance-1'],
      ])
      await second.consumer.close(true)
      await first.consumer.close(true)
    })
  })
})
