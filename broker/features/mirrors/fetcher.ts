// Fetches a mirror's partitions as a consumer does, with one request in progress to each broker of
// the source. Owns which of those leads each partition. One partition's failure holds up no other.

import type { MirrorTopic } from '@samsa/controller/image'
import { ClientError } from '@samsa/kafka-client/client-error'
import type { Topic } from '@samsa/kafka-client/cluster'
import type { ResponseOf } from '@samsa/kafka-client/connection'
import { throwIfError } from '@samsa/kafka-client/errors'
import {
  earliestTimestamp,
  latestTimestamp,
  listOffsets,
} from '@samsa/kafka-client/records/offsets'
import { pauseQuietly } from '@samsa/kafka-client/retry'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { Clock } from '../../runtime/clock.ts'
import { TokenBucket } from '../../runtime/token-bucket.ts'
import { fetchBytesMax, fetchPartitionBytesMax, fetchWaitMs, retryMs } from './limits.ts'
import { DivergedError, type MirroredPartition } from './mirrored-partition.ts'
import { reasonOf, type Source } from './source.ts'

export interface FetcherOptions {
  readonly source: Source
  /** 0 is no limit. */
  readonly bytesPerSecond: number
  /** The partitions to fetch now. */
  readonly partitions: () => readonly MirroredPartition[]
  readonly topicOf: (topic: string) => MirrorTopic | undefined
  readonly onDiverged: (partition: MirroredPartition, reason: string) => void
  readonly onBytes: (count: number) => void
  readonly clock: Clock
}

/** Partitions that are fetched as they are stored need a request of their own. */
interface Lane {
  readonly leader: number
  readonly isStored: boolean
}

const keyOf = ({ leader, isStored }: Lane) => `${leader} ${isStored}`

interface SourceLeader extends Lane {
  readonly leaderEpoch: number
  readonly topicId: string
}

interface RequestedPartition extends SourceLeader {
  readonly partition: MirroredPartition
  readonly offset: number
}

type Response = ResponseOf<'fetch'>['responses'][number]['partitions'][number]

const leaderChanges: readonly number[] = [
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.FENCED_LEADER_EPOCH,
]

export class Fetcher {
  readonly #options: FetcherOptions
  /** In the order of the next request. A partition loses its place when a fetch fails. */
  readonly #sourceLeaders = new Map<MirroredPartition, SourceLeader>()
  readonly #busyLanes = new Set<string>()
  readonly #rate: TokenBucket | null

  constructor(options: FetcherOptions) {
    const { bytesPerSecond: rate, clock } = options
    this.#options = options
    const bucketOptions = { rate, savedSecondsMax: 1, owedSecondsMax: 3_600 }
    this.#rate = rate > 0 ? new TokenBucket(bucketOptions, clock.monotonicMs(), 0) : null
  }

  /** Until the source is closed; never rejects. */
  async run(): Promise<void> {
    const { signal } = this.#options.source
    while (!signal.aborted) {
      await this.#findLeaders()
      for (const lane of this.#sourceLeaders.values()) {
        // Never rejects.
        if (!this.#busyLanes.has(keyOf(lane))) void this.#fetchFrom(lane)
      }
      await pauseQuietly(retryMs, signal)
    }
  }

  async #findLeaders(): Promise<void> {
    const desired = new Set(this.#options.partitions())
    for (const one of this.#sourceLeaders.keys())
      if (!desired.delete(one)) this.#sourceLeaders.delete(one)
    if (desired.size === 0) return
    try {
      const names = new Set([...desired].map(({ topic }) => topic))
      const found = await this.#options.source.topics([...names])
      const topics = new Map(found.map((topic) => [topic.name, topic]))
      for (const partition of desired) this.#assign(partition, topics.get(partition.topic))
    } catch (error) {
      for (const partition of desired) this.#failed(partition, error)
    }
  }

  #assign(partition: MirroredPartition, topic: Topic | undefined): void {
    if (topic === undefined) {
      return partition.interrupted(
        "the source has no such topic, or hides it from the mirror's user",
      )
    }
    // Before Kafka 2.8 topics have no ids.
    const { sourceTopicId: known = '', isWhole: isStored = false } =
      this.#options.topicOf(topic.name) ?? {}
    if (topic.id !== known && topic.id !== zeroUuid && known !== zeroUuid) {
      return this.#failed(
        partition,
        new DivergedError('the source has deleted the topic, and made it again'),
      )
    }
    const { leader = -1, leaderEpoch = -1 } = topic.partitions[partition.leading.index] ?? {}
    partition.interrupted(leader < 0 ? 'it has no leader at the source' : null)
    if (leader >= 0)
      this.#sourceLeaders.set(partition, { leader, isStored, leaderEpoch, topicId: topic.id })
  }

  async #fetchFrom(lane: Lane): Promise<void> {
    const { source, clock, onBytes } = this.#options
    this.#busyLanes.add(keyOf(lane))
    while (!source.signal.aborted) {
      const requested = [...this.#sourceLeaders]
        .filter(
          ([partition, assign]) =>
            assign.leader === lane.leader &&
            assign.isStored === lane.isStored &&
            partition.wantsRecords,
        )
        .map(([partition, assign]) => ({ ...assign, partition, offset: partition.fetchOffset }))
      if (requested.length === 0) break
      const bytes = await this.#fetch(lane, requested).catch((error: unknown) => {
        for (const { partition } of requested) this.#failed(partition, error)
        return 0
      })
      onBytes(bytes)
      this.#rate?.spend(bytes, clock.monotonicMs())
      // Each request names all partitions, so at the log's end records are left to gather.
      const gatherMs = bytes < fetchPartitionBytesMax / 4 ? 5 + requested.length / 10 : 0
      const pauseMs = Math.max(gatherMs, this.#rate?.waitMs(clock.monotonicMs()) ?? 0)
      if (pauseMs > 0) await pauseQuietly(pauseMs, source.signal)
    }
    this.#busyLanes.delete(keyOf(lane))
  }

  /** Resolves with the bytes of the response. */
  async #fetch(
    { leader, isStored }: Lane,
    requested: readonly RequestedPartition[],
  ): Promise<number> {
    const { source, bytesPerSecond } = this.#options
    const topics = [...Map.groupBy(requested, ({ partition }) => partition.topic)]
    const body = {
      maxWaitMs: fetchWaitMs,
      minBytes: 1,
      maxBytes: Math.min(fetchBytesMax, bytesPerSecond || fetchBytesMax),
      isolationLevel: 0,
      samsaStored: isStored,
      topics: topics.map(([topic, own]) => ({
        topic,
        topicId: own[0]?.topicId ?? zeroUuid,
        partitions: own.map(({ partition, leaderEpoch, offset }) => ({
          partition: partition.leading.index,
          currentLeaderEpoch: leaderEpoch,
          fetchOffset: offset,
          partitionMaxBytes: fetchPartitionBytesMax,
        })),
      })),
    }
    const hasIds = requested.every(({ topicId }) => topicId !== zeroUuid)
    const call = { lane: isStored ? 'stored' : 'fetch', ...(!hasIds && { versionMax: namesUntil }) }
    const { response, version } = await source.cluster.toBroker(leader, 'fetch', body, call)
    throwIfError(response.errorCode, `broker ${leader} of the source`)
    if (isStored && !response.samsaStored) {
      throw new ClientError(`broker ${leader} of the source hides held records: upgrade it`)
    }
    const responses = new Map<string, Response>()
    for (const { topic, topicId, partitions } of response.responses) {
      for (const one of partitions) responses.set(`${topic || topicId} ${one.partitionIndex}`, one)
    }
    const taken = requested.map((one) => {
      const { topic, leading } = one.partition
      const reply = responses.get(`${version > namesUntil ? one.topicId : topic} ${leading.index}`)
      // A source that throttles its client answers with nothing.
      return reply === undefined ? Promise.resolve(0) : this.#take(one, reply)
    })
    return (await Promise.all(taken)).reduce((sum, bytes) => sum + bytes, 0)
  }

  async #take(
    { partition, offset, ...assign }: RequestedPartition,
    response: Response,
  ): Promise<number> {
    const { errorCode } = response
    const bytes = response.records?.length ?? 0
    try {
      if (leaderChanges.includes(errorCode)) this.#sourceLeaders.delete(partition)
      else if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE) {
        await partition.outOfRange(await this.#rangeOf(partition))
      } else {
        throwIfError(errorCode, 'the source')
        await partition.take(offset, response)
        // Partitions take turns at being first.
        if (bytes > 0 && this.#sourceLeaders.delete(partition))
          this.#sourceLeaders.set(partition, assign)
      }
    } catch (error) {
      this.#failed(partition, error)
    }
    return bytes
  }

  async #rangeOf({ topic, leading }: MirroredPartition): Promise<{ start: number; end: number }> {
    const find = async (timestamp: number) => {
      const query = { topic, partition: leading.index, timestamp }
      const [found] = await listOffsets(this.#options.source.cluster, [query])
      return found?.offset ?? -1
    }
    return { start: await find(earliestTimestamp), end: await find(latestTimestamp) }
  }

  #failed(partition: MirroredPartition, error: unknown): void {
    if (this.#options.source.signal.aborted) return
    this.#sourceLeaders.delete(partition)
    partition.interrupted(reasonOf(error))
    if (error instanceof DivergedError) this.#options.onDiverged(partition, error.message)
  }
}

/** The last version of Fetch with the names of topics. */
export const namesUntil = 12
