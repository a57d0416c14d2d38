// Share partitions without a cluster: a real log on a disk in memory, a partition whose leadership
// the test controls, and a state store that can accept, delay or refuse writes.

import type { ShareGroupSettings } from '@samsa/broker/config/share-groups'
import type { QueueConfig } from '@samsa/broker/config/topic-configs'
import type {
  Persister,
  SharePartitionKey,
  SharePartitionState,
  StateSummary,
  StateWrite,
} from '@samsa/broker/coordinator/share/persister'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import type { AppendedOnce, AppendOnceRequest } from '@samsa/broker/partition/io/append-once'
import type { AdvanceListener, Partition } from '@samsa/broker/partition/replica/partition'
import type { ReplicaManager } from '@samsa/broker/partition/replica/replica-manager'
import { ReadCache } from '@samsa/broker/queues/read/cache'
import type { DeadLetterTopics } from '@samsa/broker/queues/share-partition/dead-letters/letter-writer'
import type { SharePartition } from '@samsa/broker/queues/share-partition/share-partition'
import {
  SharePartitions,
  type SharePartitionsOptions,
} from '@samsa/broker/queues/share-partition/share-partitions'
import { BrokerError } from '@samsa/broker/runtime/errors'
import type { TopicImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { recordCount } from '@samsa/proto/record/batch'
import { deadLetterHeaders } from '@samsa/proto/record/dead-letter'
import { decodeRecords } from '@samsa/proto/record/records'
import { ModelStore } from '../property/broker/queues/share-partition/model.ts'
import { appendAll, batchOf, FakeTime, openLog, openManager, topicId } from './disk/log-fixture.ts'
import { MemoryDisk } from './disk/memory-disk.ts'
import { turns } from './turns.ts'

export const shareSettings: ShareGroupSettings = {
  recordLockDurationMs: 30_000,
  deliveryCountLimit: 5,
  recordLocksMax: 2000,
  mayRenew: true,
  releaseBackoff: null,
  deadLetters: null,
  filter: null,
  hasPriorities: true,
  asksForPriorities: false,
  strictPriorityMax: 0,
  retryDelaysMs: null,
  isOrdered: false,
  keyConcurrency: 1,
  limits: null,
  hasConnectionLocks: false,
  hasHandover: false,
  marksDeliveries: false,
  hasLargeWindow: false,
  offsetReset: { type: 'earliest' },
  isReadCommitted: false,
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 5000,
  assignmentIntervalMs: 1000,
}

/** Yields to the event loop until pending work has run. */
export const settled = () => turns(5)

/** One share partition's state, by the rules of the share coordinator. */
export class MemoryPersister implements Persister {
  readonly store = new ModelStore()
  readonly writes: StateWrite[] = []
  isInitialized = false
  deliveryCompleteCount = -1
  #recent: Pick<StateWrite, 'recentDeliveries' | 'holders'> = {}
  /** Error for subsequent writes; null stores them. */
  error: KafkaErrorName | null = null
  readonly #held: (() => void)[] = []
  isHolding = false
  #leaderEpoch = 0

  async initialize(): Promise<null> {
    return null
  }

  async read(
    _: SharePartitionKey,
    leaderEpoch: number,
  ): Promise<SharePartitionState | KafkaErrorName> {
    if (leaderEpoch < this.#leaderEpoch) return 'FENCED_LEADER_EPOCH'
    this.#leaderEpoch = leaderEpoch
    const { startOffset, ...rest } = this.store.read()
    const { deliveryCompleteCount } = this
    const start = this.isInitialized ? startOffset : -1
    return { stateEpoch: 1, startOffset: start, deliveryCompleteCount, ...rest, ...this.#recent }
  }

  async write(_: SharePartitionKey, write: StateWrite): Promise<KafkaErrorName | null> {
    if (this.isHolding) await new Promise<void>((resolve) => this.#held.push(resolve))
    this.writes.push(write)
    if (this.error !== null) return this.error
    this.isInitialized = true
    this.deliveryCompleteCount = write.deliveryCompleteCount
    const { recentDeliveries, holders } = write
    Object.assign(this.#recent, recentDeliveries && { recentDeliveries }, holders && { holders })
    this.store.write(write)
    return null
  }

  /** Releases the oldest held write. */
  letGo(): void {
    this.#held.shift()?.()
  }

  async delete(): Promise<null> {
    return null
  }

  async readSummary(): Promise<StateSummary | KafkaErrorName> {
    const { deliveryCompleteCount, store } = this
    const startOffset = this.isInitialized ? store.startOffset : -1
    return { stateEpoch: 1, leaderEpoch: this.#leaderEpoch, startOffset, deliveryCompleteCount }
  }
}

export class TestPartition {
  readonly topic = 'events'
  readonly topicId = topicId
  readonly index = 0
  readonly log: PartitionLog
  isLeader = true
  /** False while the leader is cut off from the controllers and its followers. */
  mayWrite = true
  /** See `ReplicaManager.untilSure`. */
  unsure: Promise<void> | null = null
  leaderEpoch = 0
  readonly #listeners = new Set<AdvanceListener>()

  constructor(log: PartitionLog) {
    this.log = log
  }

  async lead() {
    const { log, leaderEpoch } = this
    return { log, leaderEpoch, isCaughtUp: true, whenCaughtUp: async () => null }
  }

  listen(listener: AdvanceListener): void {
    this.#listeners.add(listener)
  }

  unlisten(listener: AdvanceListener): void {
    this.#listeners.delete(listener)
  }

  /** Appends and commits a batch with this many records. */
  async produce(records: number, batch = batchOf(Array.from({ length: records }, String))) {
    await appendAll(this.log, [batch], this.leaderEpoch)
    for (const listener of this.#listeners) listener.onAdvance(batch.length)
  }

  resign(): void {
    this.isLeader = false
    for (const listener of this.#listeners) listener.onUnavailable()
  }

  elect(): void {
    this.isLeader = true
    this.leaderEpoch++
  }
}

export const sharedTopic = { id: topicId, name: 'events', partitions: [{}] }

/** A dead-letter topic with one partition, as seen on its leader. */
export class DeadLetterLog implements DeadLetterTopics {
  readonly batches: Buffer[] = []
  /** Why the topic cannot be used. */
  problem: string | null = null
  /** Fault for appends: refused before the write, or unanswered after it. */
  fault: 'refused' | 'unanswered' | null = null
  problems = 0
  isQueue = false
  #lastOffset = -1

  async find() {
    return (
      this.problem ?? { id: 'dlq', partitions: 1, batchBytesMax: 1 << 20, isQueue: this.isQueue }
    )
  }

  hasDeadLetters(): boolean {
    return false
  }

  async append({ records, afterOffset }: AppendOnceRequest): Promise<AppendedOnce> {
    if (this.fault === 'refused') throw new BrokerError('KAFKA_STORAGE_ERROR', 'the disk is full')
    if (afterOffset !== this.#lastOffset) {
      return { lastOffset: this.#lastOffset, other: this.batches.at(-1) ?? Buffer.alloc(0) }
    }
    this.batches.push(Buffer.from(records))
    this.#lastOffset += recordCount(records, 0)
    if (this.fault === 'unanswered') throw new BrokerError('NETWORK_EXCEPTION', 'cut off')
    return { lastOffset: this.#lastOffset, other: null }
  }

  onProblem(): void {
    this.problems++
  }

  /** The headers of all dead letters, as text. */
  get letters(): Record<string, string>[] {
    return this.batches.flatMap((batch) => {
      return Array.from(decodeRecords(batch), ({ headers }) => {
        return Object.fromEntries(headers.map(({ key, value }) => [key, String(value)]))
      })
    })
  }

  get offsets(): number[] {
    return this.letters.map((headers) => Number(headers[deadLetterHeaders.offset]))
  }
}

export async function openSharePartitions(
  settings: Partial<ShareGroupSettings> = {},
  given: Partial<QueueConfig> = {},
  logConfig: Parameters<typeof openLog>[1] = {},
) {
  const none = { isEnabled: false, ttlMs: Number.POSITIVE_INFINITY, traceSampleRate: 0 }
  const queue = { ...none, ...given }
  const time = new FakeTime()
  const manager = await openManager(new MemoryDisk(), { time })
  const partition = new TestPartition(await openLog(manager, logConfig))
  const persister = new MemoryPersister()
  const leader = (topic: object | undefined, index: number) => {
    if (topic === undefined || index !== 0) return 'UNKNOWN_TOPIC_OR_PARTITION'
    return partition.isLeader ? (partition as unknown as Partition) : 'NOT_LEADER_OR_FOLLOWER'
  }
  const writable = (topic: object | undefined, index: number) =>
    partition.mayWrite ? leader(topic, index) : 'NOT_LEADER_OR_FOLLOWER'
  const find = () => partition as unknown as Partition
  const replicas = {
    leader,
    writable,
    find,
    inContact: true,
    mayWrite: () => partition.mayWrite,
    untilSure: () => partition.unsure,
  } as unknown as ReplicaManager
  const all = { ...shareSettings, ...settings }
  const limits = { sessions: 2000 }
  const deadLetters = new DeadLetterLog()
  const refusals: KafkaErrorName[] = []
  const options: SharePartitionsOptions = {
    persister,
    replicas,
    lookUps: { find: async () => null, decompressorOf: () => async (batch) => batch },
    readCache: new ReadCache(time),
    partitionCount: () => 1,
    queue: () => queue,
    deadLetters,
    settings: () => all,
    isQueue: () => false,
    createState: async () => null,
    stateBytesMax: () => Infinity,
    sessionsMax: () => limits.sessions,
    clock: time,
    timers: time,
    onRefused: (_, error) => refusals.push(error),
  }
  const sharePartitions = new SharePartitions(options)
  return {
    time,
    partition,
    persister,
    replicas,
    sharePartitions,
    settings: all,
    limits,
    refusals,
    deadLetters,
    options,
  }
}

/** Acquires up to `recordsMax` records as a member and returns the result. */
export async function takeFrom(
  partition: SharePartition,
  recordsMax = 500,
  owner = 1,
  { isRecordLimited = true } = {},
) {
  const { ranges, batches } = await partition.take({
    owner,
    recordsMax,
    batchSize: 500,
    isRecordLimited,
    maxBytes: 1 << 20,
    allocate: (sizeBytes) => Buffer.allocUnsafe(sizeBytes),
    sendsFiles: false,
    memberId: `member-${owner}`,
    isNeeded: () => true,
  })
  const offsets = ranges.flatMap(({ firstOffset, lastOffset }) =>
    Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => firstOffset + index),
  )
  return { offsets, batches: batches as Buffer }
}

/** Returns a share partition of the topic once its state is loaded. */
export async function loaded(sharePartitions: SharePartitions, group = 'group') {
  const found = sharePartitions.find(group, sharedTopic as unknown as TopicImage, 0)
  if (typeof found === 'string') throw new Error(found)
  await settled()
  return found
}
