// Fills a cluster, Samsa or Apache Kafka, with everything that a hash places, and reads it back
// through the coordinators: groups of all kinds, transactional ids, and share partitions.

import { randomUUID } from 'node:crypto'
import type { SeededRandom } from '../conformance/random.ts'
import { KafkaClient } from '../kafka-client.ts'
import { createTopic } from '../topics.ts'
import { nameOf, TransactionalClient, whileRetriable } from '../transactional-client.ts'

export const positionsTopic = 'positions'
const partitions = [0, 1, 2]
/** Each partition has this many records, so that every generated offset exists. */
const recordCount = 200
const kinds = ['simple', 'classic', 'consumer', 'streams', 'share'] as const
const ends = ['open', 'commit', 'abort'] as const

export interface GroupPositions {
  /** From the list; missing if the group is not in it, and repeated if it is there twice. */
  readonly listed: string[]
  /** `offset metadata` by `topic:partition`. */
  readonly offsets: Record<string, string>
  /** Whether an open transaction has one of its offsets. */
  readonly isPending: boolean
}

export interface TransactionPositions {
  readonly state: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly partitions: string[]
}

export interface PositionsDump {
  readonly groups: Record<string, GroupPositions>
  /** The name of the error for an id that is listed, but not found. */
  readonly transactions: Record<string, TransactionPositions | string>
}

export class Positions {
  readonly #brokers: ReadonlyMap<number, KafkaClient>
  readonly #any: KafkaClient

  private constructor(brokers: ReadonlyMap<number, KafkaClient>, any: KafkaClient) {
    this.#brokers = brokers
    this.#any = any
  }

  /** Connects to all brokers for the time of `work`. */
  static async at<T>(port: number, work: (positions: Positions) => Promise<T>): Promise<T> {
    const any = await KafkaClient.connect({ port })
    const brokers = new Map<number, KafkaClient>()
    try {
      for (const one of (await any.send('metadata', 12, { topics: [] })).brokers) {
        brokers.set(one.nodeId, await KafkaClient.connect(one))
      }
      return await work(new Positions(brokers, any))
    } finally {
      for (const client of [any, ...brokers.values()]) await client.close()
    }
  }

  producer(transactionalId: string): TransactionalClient {
    const connect = (id: number) => Promise.resolve(this.#brokers.get(id) ?? this.#any)
    return new TransactionalClient(transactionalId, { connect }, this.#any)
  }

  /** Each transactional id also commits an offset for the group of its name, which must be in `groups`. */
  async populate(random: SeededRandom, groups: readonly string[], transactionCount: number) {
    const shape = { partitions: partitions.length, replicationFactor: this.#brokers.size }
    await createTopic(this.#any, positionsTopic, { ...shape, configs: { 'retention.ms': '-1' } })
    const filler = this.producer('filler')
    expectNone(await filler.init())
    const values = Array.from({ length: recordCount }, () => '')
    for (const index of partitions)
      expectNone(await filler.produce(positionsTopic, index, ...values))
    expectNone(await filler.commit())
    const committing: string[] = []
    for (const [index, groupId] of groups.entries()) {
      const kind = kinds[index % kinds.length] ?? 'simple'
      const offsets = partitions.map(() => random.below(recordCount))
      if (kind === 'share') await this.#startAt(groupId, offsets)
      else {
        if (kind !== 'simple') await this.#joinAndLeave(groupId, kind)
        await this.commit(groupId, offsets)
        committing.push(groupId)
      }
    }
    for (const [index, name] of committing.slice(0, transactionCount).entries()) {
      const producer = this.producer(name)
      expectNone(await producer.init({ timeoutMs: 900_000 }))
      expectNone(await producer.produce(positionsTopic, 0, name))
      expectNone(await producer.commitOffset(name, positionsTopic, recordCount))
      const end = ends[index % ends.length] ?? 'open'
      if (end !== 'open') expectNone(await producer[end]())
    }
  }

  /** For the partitions from 0 on. */
  async commit(groupId: string, offsets: readonly number[]): Promise<void> {
    const rows = offsets.map((committedOffset, partitionIndex) => ({
      partitionIndex,
      committedOffset,
      committedMetadata: `of ${groupId}`,
    }))
    const request = { groupId, memberId: '', topics: [{ name: positionsTopic, partitions: rows }] }
    await this.#call(groupId, async (client) => {
      const { topics } = await client.send('offsetCommit', 9, request)
      return { errorCode: topics[0]?.partitions[0]?.errorCode ?? -1 }
    })
  }

  async #startAt(groupId: string, offsets: readonly number[]): Promise<void> {
    const rows = offsets.map((startOffset, partitionIndex) => ({ partitionIndex, startOffset }))
    const topics = [{ topicName: positionsTopic, partitions: rows }]
    await this.#call(groupId, (client) =>
      client.send('alterShareGroupOffsets', 0, { groupId, topics }),
    )
  }

  async #joinAndLeave(groupId: string, kind: 'classic' | 'consumer' | 'streams'): Promise<void> {
    if (kind === 'classic') return this.#joinAndLeaveClassic(groupId)
    const member = { groupId, memberId: randomUUID() }
    const joining = { ...member, memberEpoch: 0, rebalanceTimeoutMs: 60_000 }
    const leaving = { ...member, memberEpoch: -1 }
    if (kind === 'consumer') {
      const join = { ...joining, subscribedTopicNames: [positionsTopic], topicPartitions: [] }
      for (const request of [join, leaving]) {
        await this.#call(groupId, (client) => client.send('consumerGroupHeartbeat', 1, request))
      }
      return
    }
    const subtopology = {
      subtopologyId: '0',
      sourceTopics: [positionsTopic],
      sourceTopicRegex: [],
      stateChangelogTopics: [],
      repartitionSinkTopics: [],
      repartitionSourceTopics: [],
      copartitionGroups: [],
    }
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [], processId: member.memberId }
    const join = { ...joining, ...tasks, topology: { epoch: 0, subtopologies: [subtopology] } }
    for (const one of [join, leaving]) {
      const request = { ...one, endpointInformationEpoch: 0 }
      await this.#call(groupId, (client) => client.send('streamsGroupHeartbeat', 0, request))
    }
  }

  async #joinAndLeaveClassic(groupId: string): Promise<void> {
    const protocols = [{ name: 'any', metadata: Buffer.alloc(0) }]
    const timeouts = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 }
    const join = { groupId, memberId: '', protocolType: 'connect', protocols, ...timeouts }
    const { memberId } = await this.#call(groupId, (client) => client.send('joinGroup', 3, join))
    await this.#call(groupId, (client) => client.send('leaveGroup', 2, { groupId, memberId }))
  }

  /** Waits for transactions that are being ended. */
  async read(): Promise<PositionsDump> {
    const dump: PositionsDump = { groups: {}, transactions: {} }
    const filters = { stateFilters: [], producerIdFilters: [] }
    for (const broker of this.#brokers.values()) {
      const { transactionStates } = await succeeding(() =>
        broker.send('listTransactions', 0, filters),
      )
      for (const { transactionalId: id } of transactionStates) {
        dump.transactions[id] = await this.#transaction(id)
      }
    }
    for (const broker of this.#brokers.values()) {
      const all = { statesFilter: [], typesFilter: [] }
      for (const one of (await succeeding(() => broker.send('listGroups', 5, all))).groups) {
        const { groupId, groupType, groupState, protocolType } = one
        dump.groups[groupId] ??= {
          listed: [],
          ...(await (groupType === 'share' ? this.#startOffsets(groupId) : this.#offsets(groupId))),
        }
        dump.groups[groupId].listed.push(`${groupType} ${groupState} ${protocolType}`)
      }
    }
    return dump
  }

  async #transaction(id: string): Promise<TransactionPositions | string> {
    const found = await whileRetriable(
      async () => {
        const client = await this.producer(id).coordinator()
        const response = await client.send('describeTransactions', 0, { transactionalIds: [id] })
        return response.transactionStates[0]
      },
      (one) =>
        one?.transactionState.startsWith('Prepare')
          ? 'CONCURRENT_TRANSACTIONS'
          : nameOf(one?.errorCode ?? -1),
    )
    if (found?.errorCode !== 0) return nameOf(found?.errorCode ?? -1)
    const { transactionState: state, producerId, producerEpoch, topics } = found
    const places = topics.flatMap((one) => one.partitions.map((index) => `${one.topic}:${index}`))
    return { state, producerId, producerEpoch, partitions: places.toSorted() }
  }

  async #offsets(groupId: string) {
    const fetch = async (requireStable: boolean) => {
      const request = { groups: [{ groupId, topics: null }], requireStable }
      const { topics = [] } = await this.#call(
        groupId,
        async (client) => (await client.send('offsetFetch', 9, request)).groups[0] ?? noResponse,
      )
      return topics.flatMap(({ name, partitions: rows }) => rows.map((row) => ({ name, ...row })))
    }
    const rows = (await fetch(false)).map((row) => [
      `${row.name}:${row.partitionIndex}`,
      `${row.committedOffset} ${row.metadata}`,
    ])
    const isPending = (await fetch(true)).some(({ errorCode }) => errorCode !== 0)
    return { offsets: Object.fromEntries(rows) as Record<string, string>, isPending }
  }

  async #startOffsets(groupId: string) {
    const request = { groups: [{ groupId, topics: null }] }
    const { topics = [] } = await this.#call(
      groupId,
      async (client) =>
        (await client.send('describeShareGroupOffsets', 0, request)).groups[0] ?? noResponse,
    )
    const rows = topics.flatMap(({ topicName, partitions: own }) =>
      own.map((row) => [`${topicName}:${row.partitionIndex}`, `${row.startOffset}`]),
    )
    return { offsets: Object.fromEntries(rows) as Record<string, string>, isPending: false }
  }

  #call<T extends Response>(
    groupId: string,
    send: (client: KafkaClient) => Promise<T>,
  ): Promise<T> {
    return succeeding(async () => send(await this.producer('').groupCoordinator(groupId)))
  }
}

interface Response {
  readonly errorCode: number
}

const noResponse = { errorCode: -1, topics: undefined }

async function succeeding<T extends Response>(send: () => Promise<T>): Promise<T> {
  const response = await whileRetriable(send, ({ errorCode }) => nameOf(errorCode))
  expectNone(nameOf(response.errorCode))
  return response
}

function expectNone(error: string): void {
  if (error !== 'NONE') throw new Error(`a request has failed with ${error}`)
}

export const readPositions = (port: number) => Positions.at(port, (one) => one.read())
