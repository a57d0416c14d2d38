// Three nodes with one queue that pushes, on a fake clock: real gateways, dispatchers and share
// partitions over logs in memory. The test decides who leads, and when each node learns of it.

import type { Persister } from '@samsa/broker/coordinator/share/persister'
import { Push } from '@samsa/broker/queues/push/push'
import type {
  ConsumerOptions,
  Lock,
  PutResult,
  QueueSettings,
  QueueSpec,
} from '@samsa/broker/queues/push/types'
import {
  SharePartitions,
  type SharePartitionsOptions,
} from '@samsa/broker/queues/share-partition/share-partitions'
import type { MetadataImage } from '@samsa/controller/image'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { appendAll, topicId } from './disk/log-fixture.ts'
import { FakeTime } from './fake-time.ts'
import { TestGateways } from './peer/gateways.ts'
import { openSharePartitions, TestPartition } from './share-partition.ts'
import { turns } from './turns.ts'

export const nodeIds = [1, 2, 3]
export const queueId = 'jobs'

const plain: QueueSettings = {
  ttlMs: Infinity,
  expiresMs: Infinity,
  isAutoDelete: false,
  isSingleActive: false,
  deliveriesMax: Infinity,
  priorityMax: 0,
  lengthMax: Infinity,
  bytesMax: Infinity,
  overflow: 'drop-head',
  hasDeadLetters: true,
}

export interface TestQueue extends Partial<QueueSettings> {
  readonly kind?: 'topic' | 'memory'
  readonly partitions?: number
  /** The memory limit of each node. */
  readonly limitBytes?: number
}

interface Publishing extends Pick<BatchOptions, 'compression'> {
  readonly partition?: number
  readonly headers?: Record<string, string>
  /** How long its write has taken. */
  readonly ageMs?: number
}

interface TestNode {
  readonly push: Push
  readonly shares: SharePartitions
  readonly replicas: readonly TestPartition[]
  image: MetadataImage
}

type Store = Awaited<ReturnType<typeof openSharePartitions>>

function present<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('no such node or partition')
  return value
}

export class PushCluster {
  readonly time = new FakeTime()
  readonly gateways = new TestGateways(this.time)
  readonly errors = this.gateways.errors
  /** As `value:reason`. */
  readonly dead: string[] = []
  readonly fenced = new Set<number>()
  isDeleted = false
  readonly #limitBytes: number | null
  readonly #queue: QueueSpec
  readonly #stores: readonly Store[]
  readonly #nodes = new Map<number, TestNode>()
  #leadership = { leader: 1, leaderEpoch: 0 }

  /** Node 1 leads. */
  static async open(queue: TestQueue = {}): Promise<PushCluster> {
    const open = () => openSharePartitions({}, { isEnabled: true })
    const stores = await Promise.all(Array.from({ length: queue.partitions ?? 1 }, open))
    const cluster = new PushCluster(queue, stores)
    await cluster.pass()
    return cluster
  }

  constructor({ kind = 'topic', limitBytes, ...settings }: TestQueue, stores: readonly Store[]) {
    const store = kind === 'topic' ? { kind, topicId, groupId: 'group' } : { kind, nodeId: 1 }
    this.#queue = {
      id: queueId,
      name: queueId,
      vhost: '/',
      store,
      settings: { ...plain, ...settings },
    }
    this.#stores = stores
    this.#limitBytes = limitBytes ?? null
    for (const id of nodeIds) this.start(id)
  }

  get leader(): number {
    return this.#leadership.leader
  }

  /** The nodes that still take themselves for the leader. */
  get deposed(): number[] {
    const isDeposed = ({ isLeader, leaderEpoch }: TestPartition) =>
      isLeader && leaderEpoch !== this.#leadership.leaderEpoch
    return [...this.#nodes].flatMap(([id, { replicas }]) => (replicas.some(isDeposed) ? id : []))
  }

  node(id: number): Push {
    return present(this.#nodes.get(id)).push
  }

  store(partition = 0): Store {
    return present(this.#stores[partition])
  }

  start(nodeId: number): void {
    const time = { clock: this.time, timers: this.time }
    const replicas = this.#stores.map(({ partition }, index): TestPartition => {
      return Object.assign(new TestPartition(partition.log), { index, leaderEpoch: -1 })
    })
    const find = (_: unknown, index: number) => replicas[index]
    const writable = (_: unknown, index: number) =>
      replicas[index]?.isLeader ? replicas[index] : 'NOT_LEADER_OR_FOLLOWER'
    const shares = new SharePartitions({
      ...this.store().options,
      ...time,
      persister: this.#persister(() => this.#nodes.get(nodeId) === node),
      replicas: {
        find,
        writable,
        untilSure: () => null,
      } as unknown as SharePartitionsOptions['replicas'],
    })
    const push = new Push({
      ...time,
      nodeId,
      shares,
      replicas: { find: () => undefined },
      config: () => ({ memory: { limitBytes: this.#limitBytes } }),
      gateway: this.gateways.of(nodeId),
      image: () => node.image,
      onError: (error) => this.errors.push(error),
      events: {
        onUnused: async () => this.delete(),
        writeDeadLetters: async (_, messages) => {
          this.dead.push(
            ...messages.map(({ record, reason }) => `${String(record.value)}:${reason}`),
          )
          return []
        },
      },
    })
    const node: TestNode = { push, shares, replicas, image: this.#image() }
    this.#nodes.set(nodeId, node)
    this.inform(nodeId)
    push.set(this.#queue)
  }

  /** A write takes time, and is refused after another leader has read the state. */
  #persister(isAlive: () => boolean): Persister {
    return {
      initialize: async () => null,
      delete: async () => null,
      read: (key, epoch) => this.store(key.partition).persister.read(key, epoch),
      readSummary: (key) => this.store(key.partition).persister.readSummary(),
      write: async (key, write) => {
        const { persister } = this.store(key.partition)
        await turns(2)
        const isFenced =
          !isAlive() || typeof (await persister.read(key, write.leaderEpoch)) === 'string'
        return isFenced ? 'FENCED_LEADER_EPOCH' : persister.write(key, write)
      },
    }
  }

  /** As by kill -9: nothing more of it reaches the others or the store. */
  kill(nodeId: number): void {
    for (const other of nodeIds) if (other !== nodeId) this.gateways.cut(nodeId, other)
    this.gateways.stop(nodeId)
    const { push, shares } = present(this.#nodes.get(nodeId))
    this.#nodes.delete(nodeId)
    push.remove(queueId)
    shares.close()
  }

  #image(): MetadataImage {
    const topic = { id: topicId, partitions: this.#stores.map(() => this.#leadership) }
    const brokers = new Map(nodeIds.map((id) => [id, { id, fenced: this.fenced.has(id) }]))
    return { brokers, topicsById: new Map([[topicId, topic]]) } as unknown as MetadataImage
  }

  elect(leader: number, informed = nodeIds): void {
    this.#leadership = { leader, leaderEpoch: this.#leadership.leaderEpoch + 1 }
    this.inform(...informed)
  }

  /** Gives the nodes the current metadata. */
  inform(...ids: number[]): void {
    const { leader, leaderEpoch } = this.#leadership
    for (const [id, node] of this.#nodes) {
      if (!ids.includes(id)) continue
      node.image = this.#image()
      for (const replica of node.replicas) {
        if (replica.leaderEpoch !== leaderEpoch) replica.resign()
        Object.assign(replica, { leaderEpoch, isLeader: leader === id })
      }
      node.push.onMetadata({
        changedTopics: new Set([topicId]),
        deletedTopics: [],
        brokersChanged: true,
      })
    }
  }

  delete(): void {
    this.isDeleted = true
    for (const { push } of this.#nodes.values()) push.remove(queueId)
  }

  /** Appends one batch, without waiting for deliveries. */
  async append(values: Iterable<string>, options: Publishing = {}): Promise<PutResult[]> {
    const headers = Object.entries(options.headers ?? {}).map(([key, text]) => ({
      key,
      value: Buffer.from(text),
    }))
    const timestampMs = this.time.nowMs() - (options.ageMs ?? 0)
    const records = [...values].map((text) => ({
      key: null,
      value: Buffer.from(text),
      headers,
      timestampMs,
    }))
    if (this.#queue.store.kind === 'memory') {
      const puts = records.map(
        (record) => new Promise<PutResult>((resolve) => this.node(3).put(queueId, record, resolve)),
      )
      return this.until(Promise.all(puts))
    }
    const replica = present(this.#nodes.get(this.leader)?.replicas[options.partition ?? 0])
    const batch = encodeBatch(records, options)
    const { leaderEpoch } = this.#leadership
    if (replica.leaderEpoch === leaderEpoch) await replica.produce(0, batch)
    else await appendAll(replica.log, [batch], leaderEpoch)
    return []
  }

  async publish(values: Iterable<string>, options: Publishing = {}): Promise<PutResult[]> {
    const results = await this.append(values, options)
    await this.pass()
    return results
  }

  /** Lets the time pass, and the nodes do what follows from it. */
  async pass(ms = 0): Promise<void> {
    for (let step = 0; step < 20; step++) {
      this.time.advance(step < 10 ? ms / 10 : 0)
      await turns(5)
    }
  }

  async until<T>(promise: Promise<T>): Promise<T> {
    const [result] = await Promise.all([promise, this.pass()])
    return result
  }

  stats() {
    return this.until(this.node(3).stats(queueId))
  }

  /** `seen` has the values, with a `*` for those marked as redelivered. */
  async consume(
    nodeId: number,
    options: Partial<ConsumerOptions> = {},
    receiver = this.node(nodeId).receiver(() => 1),
  ) {
    const seen: string[] = []
    const locks: Lock[] = []
    const consumer = await this.until(
      receiver.consume(queueId, {
        prefetch: 0,
        priority: 0,
        isAutoAck: false,
        isExclusive: false,
        deliver: ({ value, deliveryCount }, lock) => {
          seen.push(`${String(value)}${deliveryCount > 1 ? '*' : ''}`)
          locks.push(lock)
        },
        onCancelled: () => seen.push('cancelled'),
        ...options,
      }),
    )
    if (consumer === 'exclusive') throw new Error(consumer)
    consumer.start()
    await this.pass()
    return { seen, locks, consumer, receiver }
  }
}
