// A member of a share group that sends single requests, so that a test decides what it fetches and
// acknowledges, and when. For one node.

import { randomUUID } from 'node:crypto'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { decodeRecords } from '@samsa/proto/record/records'
import { waitFor } from './conformance/wait.ts'
import type { KafkaClient } from './kafka-client.ts'

/** Settings of a test node that serves share groups. */
export const shareNodeSettings = [
  'share.coordinator.state.topic.replication.factor=1',
  'share.coordinator.state.topic.min.isr=1',
  'share.coordinator.state.topic.num.partitions=2',
  'group.share.assignment.interval.ms=0',
]

export interface Acquired {
  readonly partition: number
  readonly offset: number
  readonly deliveryCount: number
  /** Undefined if the response has no record with this offset. */
  readonly record: ReturnType<typeof recordsIn>[number] | undefined
}

const recordsIn = (batches: Buffer | null) => [...decodeRecords(batches ?? Buffer.alloc(0))]

const ackCodes = { accept: 1, release: 2, reject: 3 } as const
export type Response = keyof typeof ackCodes

export class ShareWorker {
  #client: KafkaClient
  readonly #member: { readonly groupId: string; readonly memberId: string }
  readonly #topic: string
  #topicId = ''
  #partitions = 0
  #epoch = 0

  constructor(client: KafkaClient, groupId: string, topic: string) {
    this.#client = client
    this.#member = { groupId, memberId: randomUUID() }
    this.#topic = topic
  }

  /** Resolves once the group has a state for all partitions; it must have no other member. */
  async join(): Promise<this> {
    const [topic] = (await this.#client.send('metadata', 12, { topics: [{ name: this.#topic }] }))
      .topics
    this.#topicId = topic?.topicId ?? ''
    this.#partitions = topic?.partitions.length ?? 0
    const coordinatorKeys = [this.#member.groupId]
    const joining = { ...this.#member, memberEpoch: 0, subscribedTopicNames: [this.#topic] }
    await waitFor(
      async () => {
        // FindCoordinator creates the coordinators' topic on demand.
        await this.#client.send('findCoordinator', 4, { keyType: 0, coordinatorKeys })
        const { assignment } = await this.#client.send('shareGroupHeartbeat', 1, joining)
        return assignment?.topicPartitions[0]?.partitions.length === this.#partitions
      },
      { what: 'an assignment', timeoutMs: 60_000, everyMs: 5 },
    )
    return this
  }

  /** Continues as the same member after the node has restarted. */
  reconnect(client: KafkaClient): void {
    this.#client = client
    this.#epoch = 0
  }

  /** Takes whole batches, as clients do by default. */
  async fetch(maxRecords = 100, maxWaitMs = 50): Promise<Acquired[]> {
    const partitions = Array.from({ length: this.#partitions }, (_, partitionIndex) => {
      return { partitionIndex, acknowledgementBatches: [] }
    })
    const { errorCode, responses } = await this.#client.send('shareFetch', 2, {
      ...this.#member,
      shareSessionEpoch: this.#epoch++,
      maxWaitMs,
      minBytes: 1,
      maxRecords,
      batchSize: maxRecords,
      topics: [{ topicId: this.#topicId, partitions }],
      forgottenTopicsData: [],
    })
    throwOn(errorCode)
    return (responses[0]?.partitions ?? []).flatMap((row) => {
      const records = new Map(recordsIn(row.records).map((one) => [one.offset, one]))
      return row.acquiredRecords.flatMap(({ firstOffset, lastOffset, deliveryCount }) => {
        return Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => {
          const offset = firstOffset + index
          return {
            partition: row.partitionIndex,
            offset,
            deliveryCount,
            record: records.get(offset),
          }
        })
      })
    })
  }

  async respond(replies: readonly (readonly [Acquired, Response])[]): Promise<void> {
    if (replies.length === 0) return
    const sorted = replies.toSorted(([a], [b]) => a.offset - b.offset)
    const byPartition = Map.groupBy(sorted, ([{ partition }]) => partition)
    const partitions = Array.from(byPartition, ([partitionIndex, some]) => ({
      partitionIndex,
      acknowledgementBatches: some.map(([{ offset }, response]) => {
        return { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [ackCodes[response]] }
      }),
    }))
    const { errorCode, responses } = await this.#client.send('shareAcknowledge', 2, {
      ...this.#member,
      shareSessionEpoch: this.#epoch++,
      topics: [{ topicId: this.#topicId, partitions }],
    })
    throwOn(errorCode)
    for (const row of responses[0]?.partitions ?? []) throwOn(row.errorCode)
  }

  /** Fetches until it has given this answer to `count` records, and returns them. */
  async work(count: number, response: Response): Promise<Acquired[]> {
    const all: Acquired[] = []
    await waitFor(
      async () => {
        const acquired = await this.fetch()
        await this.respond(acquired.map((one) => [one, response]))
        return all.push(...acquired) >= count
      },
      { what: `${count} records`, timeoutMs: 60_000 },
    )
    return all
  }

  /** Ends the session, which releases its records, and leaves the group. */
  async leave(): Promise<void> {
    const closing = { ...this.#member, shareSessionEpoch: -1, topics: [] }
    if (this.#epoch > 0) await this.#client.send('shareAcknowledge', 2, closing)
    await this.#client.send('shareGroupHeartbeat', 1, { ...this.#member, memberEpoch: -1 })
    this.#epoch = 0
  }
}

function throwOn(errorCode: number): void {
  if (errorCode !== 0) throw new Error(`the worker got ${errorByCode(errorCode).name}`)
}
