// The fetch session of a client: its partitions from this and earlier requests, and the last values
// sent for each (KIP-227). Pure: a request goes in; the partitions to read, and the rows that the
// response needs, come out. A request without a session uses a temporary one, or a simple list if
// it is small.

import type { apis } from '@samsa/proto/kafka/apis'
import type { Decoded, Encodable } from '@samsa/proto/wire/message'
import { listedPartitionsMax, narrowPartitionsMax, partitionsPerStep } from './limits.ts'
import { SessionWatch } from './session-watch.ts'

type FetchRequest = Decoded<(typeof apis)['fetch']['request']>
type FetchResponse = Encodable<(typeof apis)['fetch']['response']>
type RequestedTopic = FetchRequest['topics'][number]
type RequestedPartition = RequestedTopic['partitions'][number]
export type PartitionRow = NonNullable<FetchResponse['responses']>[number]['partitions'][number]

const neverReported = -1

/** The partitions to fetch, from a session or a single request. */
export interface FetchedPartitions {
  readonly topics: Iterable<FetchedTopic>
  /** In the order in which they should be read. */
  readonly partitions: Iterable<FetchedPartition>
  /** Whether the response needs this row; records it as sent. */
  report(partition: FetchedPartition, row: PartitionRow): boolean
}

export class FetchedTopic {
  /** The topic without its partitions, for authorization: rights are granted by topic. */
  readonly requested: RequestedTopic

  constructor({ topic, topicId }: Pick<RequestedTopic, 'topic' | 'topicId'>) {
    this.requested = { topic, topicId, partitions: [] }
  }
}

class SessionTopic extends FetchedTopic {
  readonly partitions = new Map<number, FetchedPartition>()
}

export class FetchedPartition {
  readonly topic: FetchedTopic
  readonly index: number
  fetchOffset = 0
  partitionMaxBytes = 0
  currentLeaderEpoch = -1
  lastFetchedEpoch = -1
  /** The last values sent to the client. */
  highWatermark = neverReported
  logStartOffset = neverReported
  /** Rises with the position in the order of a session. */
  turn = 0

  constructor(topic: FetchedTopic, index: number) {
    this.topic = topic
    this.index = index
  }

  request(requested: RequestedPartition): void {
    this.fetchOffset = requested.fetchOffset
    this.partitionMaxBytes = requested.partitionMaxBytes
    this.currentLeaderEpoch = requested.currentLeaderEpoch
    this.lastFetchedEpoch = requested.lastFetchedEpoch
  }

  report(row: PartitionRow): boolean {
    const { highWatermark, logStartOffset = neverReported, errorCode } = row
    const hasChanged =
      highWatermark !== this.highWatermark ||
      logStartOffset !== this.logStartOffset ||
      errorCode !== 0 ||
      hasRecords(row) ||
      row.divergingEpoch !== undefined ||
      (row.preferredReadReplica ?? -1) >= 0
    // After an error, the next row is sent even if the offsets are unchanged.
    this.highWatermark = errorCode === 0 ? highWatermark : neverReported
    this.logStartOffset = logStartOffset
    return hasChanged
  }
}

/** A request without a session. */
export class FetchList implements FetchedPartitions {
  readonly topics: FetchedTopic[] = []
  readonly partitions: FetchedPartition[] = []

  /**
   * Null if the request exceeds `listedPartitionsMax`, has duplicates or has forgotten topics: then
   * a temporary session is used.
   */
  static of({ topics, forgottenTopicsData }: FetchRequest): FetchList | null {
    if (forgottenTopicsData.length > 0 || topics.length > listedPartitionsMax) return null
    const list = new FetchList()
    for (const requested of topics) if (!list.#add(requested)) return null
    return list
  }

  #add(requested: RequestedTopic): boolean {
    if (this.topics.some((known) => keyOf(known.requested) === keyOf(requested))) return false
    const topic = new FetchedTopic(requested)
    this.topics.push(topic)
    if (this.partitions.length + requested.partitions.length > listedPartitionsMax) return false
    for (const partition of requested.partitions) {
      const { partition: index } = partition
      if (this.partitions.some((known) => known.index === index && known.topic === topic)) {
        return false
      }
      const fetched = new FetchedPartition(topic, index)
      fetched.request(partition)
      this.partitions.push(fetched)
    }
    return true
  }

  report(): boolean {
    return true
  }
}

export class FetchSession implements FetchedPartitions {
  /** By id, or by name for older clients. */
  readonly #topics = new Map<string, SessionTopic>()
  readonly #partitions = new Set<FetchedPartition>()
  #turns = 0
  #watch: SessionWatch<FetchedPartition> | null = null
  #isClosed = false

  get size(): number {
    return this.#partitions.size
  }

  get topics(): Iterable<FetchedTopic> {
    return this.#topics.values()
  }

  /**
   * In the order in which they should be read: partitions that returned records move to the end, so
   * that all get their turn if a response is too small for all.
   */
  get partitions(): Iterable<FetchedPartition> {
    return this.#partitions
  }

  /** Null if the session is narrow or closed. Only for cached sessions: the cache closes them. */
  watch(): SessionWatch<FetchedPartition> | null {
    if (this.#isClosed || this.size <= narrowPartitionsMax) return null
    this.#watch ??= new SessionWatch()
    return this.#watch
  }

  /** Removes the listeners for good. A fetch in progress continues by checking all partitions. */
  close(): void {
    this.#isClosed = true
    this.#endWatch()
  }

  #endWatch(): void {
    this.#watch?.close()
    this.#watch = null
  }

  /** Applies a request, in steps of several partitions. */
  *update({ topics, forgottenTopicsData }: FetchRequest): Generator<void, void, void> {
    let count = 0
    for (const requested of topics) {
      // The limits count only partitions, so topics without any could pile up.
      if (requested.partitions.length === 0) continue
      const topic = this.#topic(requested)
      for (const partition of requested.partitions) {
        const fetched = this.#partition(topic, partition.partition)
        fetched.request(partition)
        this.#watch?.mark(fetched)
        if (++count % partitionsPerStep === 0) yield
      }
    }
    for (const forgotten of forgottenTopicsData) {
      const topic = this.#topics.get(keyOf(forgotten))
      if (topic === undefined) continue
      for (const index of forgotten.partitions) {
        this.#forget(topic, index)
        if (++count % partitionsPerStep === 0) yield
      }
    }
    if (this.size <= narrowPartitionsMax) this.#endWatch()
  }

  report(partition: FetchedPartition, row: PartitionRow): boolean {
    if (hasRecords(row) && this.#partitions.delete(partition)) this.#putLast(partition)
    // A later fetch may have removed the mark while this one was being answered.
    if (this.#watch !== null && this.#partitions.has(partition)) this.#watch.mark(partition)
    return partition.report(row)
  }

  #putLast(partition: FetchedPartition): void {
    partition.turn = ++this.#turns
    this.#partitions.add(partition)
  }

  #topic(requested: RequestedTopic): SessionTopic {
    const key = keyOf(requested)
    let topic = this.#topics.get(key)
    if (topic === undefined) {
      topic = new SessionTopic(requested)
      this.#topics.set(key, topic)
    }
    return topic
  }

  #partition(topic: SessionTopic, index: number): FetchedPartition {
    let partition = topic.partitions.get(index)
    if (partition === undefined) {
      partition = new FetchedPartition(topic, index)
      topic.partitions.set(index, partition)
      this.#putLast(partition)
    }
    return partition
  }

  #forget(topic: SessionTopic, index: number): void {
    const partition = topic.partitions.get(index)
    if (partition === undefined) return
    this.#partitions.delete(partition)
    this.#watch?.forget(partition)
    topic.partitions.delete(index)
    if (topic.partitions.size === 0) this.#topics.delete(keyOf(topic.requested))
  }
}

function hasRecords({ records }: PartitionRow): boolean {
  return records !== null && records.length > 0
}

/** A request has either the name or the id; the other field has its default. */
function keyOf({ topic, topicId }: Pick<RequestedTopic, 'topic' | 'topicId'>): string {
  return topic === '' ? topicId : topic
}
