// Groups that lie where Kafka put them get their offsets back, whatever clients did meanwhile and
// wherever the handover is interrupted.

import { GroupCoordinator } from '@samsa/broker/coordinator/group/group-coordinator'
import { Handover } from '@samsa/broker/coordinator/group/misplaced/handover'
import { noTopics } from '@samsa/broker/coordinator/group/topics-view'
import { kafkaPartition, keyPartition } from '@samsa/broker/coordinator/key-partition'
import type { PartitionWriter } from '@samsa/broker/coordinator/partition-writer'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { SeededRandom } from '../../../../support/conformance/random.ts'
import { FakeTime } from '../../../../support/fake-time.ts'
import { defaultGroupConfig } from '../../../../support/group-config.ts'
import { MemoryPersister } from '../../../../support/groups/memory-persister.ts'
import { matchPattern } from '../../../../support/match-pattern.ts'
import { MemoryPartitionWriter, settle } from '../../../../support/memory-partition-writer.ts'
import { generatedNames } from '../../../../support/positions/names.ts'

const { signal } = new AbortController()
const caller = { apiVersion: 9, clientId: 'c', clientHost: '', principal: 'User:c', signal }
const unavailable = () => new BrokerError('REQUEST_TIMED_OUT', 'planted')

/** `older` is a release without the handover. */
type Software = 'kafka' | 'older' | 'current'

class Broker {
  readonly time = new FakeTime()
  readonly logs = new MemoryPartitionWriter()
  readonly stuck: number[] = []
  /** For the next appends and requests: whether each fails before or after it has its effect. */
  faults: ('none' | 'refused' | 'unanswered')[] = []
  isPeerOlder = false
  readonly #partitionCount: number
  #running: { groups: GroupCoordinator; handover: Handover } | null = null

  constructor(partitionCount: number) {
    this.#partitionCount = partitionCount
  }

  get #groups(): GroupCoordinator {
    if (this.#running === null) throw new Error('not started')
    return this.#running.groups
  }

  async #mayFail<T>(work: () => Promise<T>): Promise<T> {
    const fault = this.faults.shift() ?? 'none'
    if (fault === 'refused') throw unavailable()
    const result = await work()
    if (fault === 'unanswered') throw unavailable()
    return result
  }

  async start(software: Software): Promise<void> {
    this.#running?.groups.close()
    this.#running?.handover.close()
    const placement = {
      partitionCount: () => this.#partitionCount,
      isPlacedAsKafka: () => software === 'kafka',
    }
    const writer: PartitionWriter = {
      append: (...args) =>
        this.#running?.groups === groups
          ? this.#mayFail(() => this.logs.append(...args))
          : Promise.reject(unavailable()),
      readAll: (...args) => this.logs.readAll(...args),
    }
    const handover: Handover = new Handover({
      ...placement,
      ledAt: (partition) => groups.led.at(partition),
      send: (...args) =>
        this.isPeerOlder
          ? Promise.reject(unavailable())
          : this.#mayFail(() => handover.take(...args)),
      timers: this.time,
      onMoved() {},
      onStuck: (partition) => this.stuck.push(partition),
    })
    const groups: GroupCoordinator = new GroupCoordinator({
      ...placement,
      config: () => defaultGroupConfig,
      topics: () => noTopics,
      mayDescribe: () => true,
      matchPattern,
      persister: new MemoryPersister(),
      onLoaded: (led) => software === 'older' || handover.onLoaded(led),
      writer,
      clock: this.time,
      timers: this.time,
      newUuid: () => 'member',
      heapBytesMax: 2 ** 30,
      onFull() {},
      onFault() {},
    })
    this.#running = { groups, handover }
    for (let index = 0; index < this.#partitionCount; index++) void groups.led.onElected(index, 0)
    await this.pass(1)
  }

  /** Each round is long enough for one more attempt. */
  async pass(rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      this.time.advance(10_000)
      await settle()
    }
  }

  async commit(groupId: string, offsets: Record<number, number>, producerId?: number) {
    const partitions = Object.entries(offsets).map(([index, committedOffset]) => ({
      partitionIndex: Number(index),
      committedOffset,
      committedLeaderEpoch: -1,
      committedMetadata: '',
    }))
    const topics = [{ name: 't', topicId: zeroUuid, partitions }]
    const common = { groupId, memberId: '', groupInstanceId: null, topics }
    const plain = { ...common, generationIdOrMemberEpoch: -1, retentionTimeMs: -1 }
    const inTransaction = { ...common, transactionalId: 'x', producerEpoch: 0, generationId: -1 }
    const context = { topicIds: new Map<string, string>(), guard: null }
    const response = await (producerId === undefined
      ? this.#groups.commitOffsets(plain, caller)
      : this.#groups.commitTransactional({ ...inTransaction, producerId }, context, caller))
    expect(response.topics[0]?.partitions[0]?.errorCode).toBe(0)
  }

  async end(partition: number, producerId: number, isCommit: boolean): Promise<void> {
    const epochs = { producerEpoch: 0, coordinatorEpoch: 0, transactionVersion: 0 }
    const marker = { type: 'marker', producerId, isCommit, ...epochs } as const
    expect(await this.#groups.endTransaction(partition, marker)).toBe('NONE')
  }

  async delete(groupId: string): Promise<void> {
    expect(await this.#groups.deleteGroups([groupId], caller)).toMatchObject([{ errorCode: 0 }])
  }

  async offsets(groupId: string) {
    const all = { groupId, memberId: null, memberEpoch: -1, topics: null }
    const { topics } = await this.#groups.fetchOffsets(all, { requireStable: false }, caller)
    const rows = topics.flatMap(({ partitions }) => partitions)
    return Object.fromEntries(rows.map((row) => [row.partitionIndex, row.committedOffset]))
  }

  listed(): string[] {
    const { groups } = this.#groups.listGroups({ statesFilter: [], typesFilter: [] })
    return groups.map(({ groupId }) => groupId).toSorted()
  }
}

/** What happens to a group whose offsets in Kafka are 10 and 11, and the offsets that it ends with. */
const fates = {
  untouched: { 0: 10, 1: 11 },
  committedSince: { 0: 5, 1: 11 },
  deletedSince: {},
  deletedInKafka: {},
  openInKafkaCommits: { 0: 20, 1: 11 },
  openInKafkaAborts: { 0: 10, 1: 11 },
  openInKafkaIsOvertaken: { 0: 5, 1: 11 },
  openHereCommits: { 0: 30, 1: 11 },
  openHereAborts: { 0: 10, 1: 11 },
}

const histories = fc.record({
  seed: fc.nat(),
  partitionCount: fc.constantFrom(1, 2, 3, 4, 7, 50),
  groupFates: fc.array(fc.constantFrom(...(Object.keys(fates) as (keyof typeof fates)[])), {
    minLength: 10,
    maxLength: 20,
  }),
  faults: fc.array(fc.constantFrom('none', 'none', 'refused', 'unanswered'), { maxLength: 20 }),
  restarts: fc.nat(2),
})

it('gives each group its latest offsets, and lists it once', { timeout: 120_000 }, async () => {
  const property = fc.property(histories, async (history) => {
    const { partitionCount, groupFates } = history
    const names = generatedNames(new SeededRandom(history.seed), groupFates.length)
    const groups = groupFates.map((fate, producer) => ({
      fate,
      producer,
      id: names[producer] ?? '',
    }))
    const broker = new Broker(partitionCount)
    await broker.start('kafka')
    for (const { id, fate, producer } of groups) {
      await broker.commit(id, fates.untouched)
      if (fate === 'deletedInKafka') await broker.delete(id)
      if (fate.startsWith('openInKafka')) await broker.commit(id, { 0: 20 }, producer)
    }

    await broker.start('older')
    for (const { id, fate, producer } of groups) {
      if (fate.endsWith('Since')) await broker.commit(id, { 0: 5 })
      if (fate === 'deletedSince') await broker.delete(id)
      if (fate.startsWith('openHere')) await broker.commit(id, { 0: 30 }, producer)
    }

    broker.faults = [...history.faults]
    for (let count = 0; count <= history.restarts; count++) await broker.start('current')
    await broker.pass(broker.faults.length + 3)
    broker.faults = []
    for (const { id, fate, producer } of groups.filter((one) => one.fate.startsWith('open'))) {
      const isKafkas = fate.startsWith('openInKafka')
      if (isKafkas) expect(await broker.offsets(id)).toEqual(fates.untouched)
      if (fate === 'openInKafkaIsOvertaken') await broker.commit(id, { 0: 5 })
      const partition = (isKafkas ? kafkaPartition : keyPartition)(id, partitionCount)
      await broker.end(partition, producer, !fate.endsWith('Aborts'))
    }
    await broker.pass(3)

    for (const software of ['current', 'older'] as const) {
      for (const { id, fate } of groups) expect(await broker.offsets(id), fate).toEqual(fates[fate])
      const alive = groups.filter(({ fate }) => !fate.startsWith('deleted'))
      expect(broker.listed()).toEqual(alive.map(({ id }) => id).toSorted())
      await broker.start(software)
    }
  })
  await fc.assert(property, { numRuns: 40 })
})

async function withMisplacedBilling(): Promise<Broker> {
  const broker = new Broker(50)
  await broker.start('kafka')
  await broker.commit('billing', fates.untouched)
  return broker
}

it('keeps a group until the other leader is upgraded, and says so once', async () => {
  const broker = await withMisplacedBilling()
  broker.isPeerOlder = true
  await broker.start('current')
  await broker.pass(20)
  expect([broker.stuck, broker.logs.log(9).length]).toEqual([[9], 2])
  broker.isPeerOlder = false
  await broker.pass(2)
  expect(await broker.offsets('billing')).toEqual(fates.untouched)
})

it('does not bring back a group that was deleted after half a handover', async () => {
  const broker = await withMisplacedBilling()
  broker.faults = ['none', 'unanswered']
  await broker.start('current')
  await broker.start('older')
  expect(broker.listed()).toEqual(['billing', 'billing'])
  await broker.delete('billing')
  await broker.start('current')
  await broker.pass(2)
  expect(broker.listed()).toEqual([])
})

it('writes nothing in a cluster that places groups as Kafka does', async () => {
  const broker = await withMisplacedBilling()
  await broker.start('kafka')
  await broker.pass(2)
  expect(broker.logs.appends).toHaveLength(1)
})
