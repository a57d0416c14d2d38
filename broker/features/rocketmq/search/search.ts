// Finds the messages of a topic by a key, an id or a tag: asks the leaders for their places, and
// then for the newest messages. Tells the replicas of written topics to keep their indexes. Owns
// the count of running searches, and the node's indexer.

import { forEachLimited } from '@samsa/base/limited-tasks'
import type { TopicImage } from '@samsa/controller/image'
import { type DecodedRecord, decodeRecords } from '@samsa/proto/record/records'
import { ledPartition, type TopicIdPartition } from '../../../peer/gateway/leader.ts'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { sizeOf } from '../../../queues/read/page.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { Queue } from '../messages/locator.ts'
import { type Place, type SearchCall, type Searched, searchCalls } from './calls.ts'
import { Indexer } from './indexer.ts'
import {
  concurrentMessagesMax,
  concurrentPartitionsMax,
  foundBytesMax,
  foundMessagesMax,
  graceMs,
  scannedBytesMax,
  searchesMax,
  searchMs,
  sweepEveryMs,
} from './limits.ts'
import { type LedLog, LogSearch, readMessage } from './log-search.ts'

export interface Query extends Omit<SearchCall, keyof TopicIdPartition | 'beforeOffset'> {
  readonly topic: TopicImage
  /** By partition. Those that it lacks are searched from their ends. */
  readonly before?: ReadonlyMap<number, number>
}

export interface Match {
  readonly queue: Queue
  readonly record: DecodedRecord
  /** It is delayed, or a half message. */
  readonly isWaiting: boolean
}

export interface Found {
  /** Newest first. */
  readonly matches: readonly Match[]
  /** The limit on their count or their size was reached. */
  readonly isFull: boolean
  /** Why a message may be missing; null if all of the topic was searched. */
  readonly problem: string | null
}

export interface SearchOptions {
  readonly services: BrokerServices
  readonly gateway: Gateway
  readonly leaders: Leaders
  readonly warn: (fields: object, text: string) => void
}

interface Candidate extends Place {
  readonly queue: Queue
}

export class Search {
  readonly #options: SearchOptions
  readonly #indexer: Indexer
  readonly #searches: LinksOf<typeof searchCalls.searches>
  readonly #messages: LinksOf<typeof searchCalls.foundMessages>
  #running = 0
  #sweptMs: number

  constructor(options: SearchOptions) {
    const { services, gateway, warn } = options
    this.#options = options
    this.#sweptMs = services.clock.monotonicMs()
    this.#indexer = new Indexer({
      lookUps: services.lookUps,
      onFailed: ({ topic, partition }, error) =>
        warn({ topic, partition, reason: String(error) }, 'an index of keys was not updated'),
    })
    this.#searches = gateway.serve(searchCalls.searches, {
      onMessage: (_, { topicIds }) => this.#keepIndexes(topicIds),
      onCall: (_, call) => this.#searchHere(call),
    })
    this.#messages = gateway.serve(searchCalls.foundMessages, {
      onCall: async (_, call) => ({ bytes: [await readMessage(await this.#led(call), call)] }),
    })
  }

  /** Rejects with a BrokerError if too many searches are running. */
  async find(query: Query): Promise<Found> {
    if (query.text.trim() === '') return { matches: [], isFull: false, problem: null }
    if (this.#running >= searchesMax) {
      throw new BrokerError('THROTTLING_QUOTA_EXCEEDED', `${searchesMax} searches are running`)
    }
    this.#running++
    try {
      const countMax = Math.min(Math.max(query.countMax, 1), foundMessagesMax)
      return await this.#find({ ...query, countMax })
    } finally {
      this.#running--
    }
  }

  /** Also one that consumers do not get yet. Rejects with a BrokerError. */
  messageAt(queue: Queue, offset: number): Promise<DecodedRecord | undefined> {
    return this.#read(queue, { offset, isFound: false }, this.#nowMs() + searchMs)
  }

  /** `written`: the ids of the topics that this node has appended to since the last tick. */
  tick(written: Iterable<string>): void {
    const { metadata, replicas } = this.#options.services
    const image = metadata()
    const byNode = new Map<number, string[]>()
    for (const topicId of written) {
      const partitions = image.topicsById.get(topicId)?.partitions ?? []
      for (const nodeId of new Set(partitions.flatMap((one) => one.replicas))) {
        const topicIds = byNode.get(nodeId) ?? []
        byNode.set(nodeId, topicIds)
        topicIds.push(topicId)
      }
    }
    for (const [nodeId, topicIds] of byNode) {
      if (image.brokers.get(nodeId)?.fenced !== false) continue
      this.#searches.linkTo(nodeId).send({ topicIds })
    }
    if (this.#nowMs() - this.#sweptMs < sweepEveryMs) return
    this.#sweptMs = this.#nowMs()
    this.#indexer.sweep(replicas.all())
  }

  close(): Promise<void> {
    return this.#indexer.close()
  }

  async #find({ topic, before, ...terms }: Query): Promise<Found> {
    const deadlineMs = this.#nowMs() + terms.durationMs
    const problems = new Map<number, string>()
    const onError = ({ partition }: Queue, error: unknown) => {
      if (!(error instanceof BrokerError)) throw error
      problems.set(partition, error.message)
    }
    let newest: Candidate[] = []
    await forEachLimited(
      [...topic.partitions.keys()],
      concurrentPartitionsMax,
      async (partition) => {
        const queue = { topic, partition }
        const beforeOffset = before?.get(partition) ?? Number.MAX_SAFE_INTEGER
        if (beforeOffset <= 0) return
        const call = { ...terms, topicId: topic.id, partition, beforeOffset }
        const searched = await this.#atLeader(queue, deadlineMs, (leader, durationMs) =>
          this.#searches.linkTo(leader).call({ ...call, durationMs }, durationMs + graceMs),
        ).catch((error: unknown) => onError(queue, error))
        if (searched?.problem) problems.set(partition, searched.problem)
        newest = merged(newest, queue, searched?.places ?? []).slice(0, terms.countMax)
      },
    )
    const { matches, isCut } = await this.#readAll(newest, deadlineMs + graceMs, onError)
    const isFull = isCut || newest.length === terms.countMax
    const [first] = [...problems].sort(([a], [b]) => a - b)
    if (first === undefined) return { matches, isFull, problem: null }
    const others = problems.size > 1 ? ` and in ${problems.size - 1} more` : ''
    const where = `in partition ${first[0]} of ${topic.name}${others}`
    return { matches, isFull, problem: `the search is incomplete ${where}: ${first[1]}` }
  }

  /** Ends at the first that fails, or that does not fit. */
  async #readAll(
    candidates: readonly Candidate[],
    deadlineMs: number,
    onError: (queue: Queue, error: unknown) => void,
  ): Promise<{ matches: Match[]; isCut: boolean }> {
    const matches: Match[] = []
    let bytes = 0
    for (let at = 0; at < candidates.length; at += concurrentMessagesMax) {
      const reads = candidates.slice(at, at + concurrentMessagesMax).map(({ queue, ...place }) =>
        this.#read(queue, { offset: place.offset, isFound: true }, deadlineMs).then(
          (record) => record && { queue, record, isWaiting: place.isWaiting },
          (error: unknown) => {
            onError(queue, error)
            return null
          },
        ),
      )
      for (const match of await Promise.all(reads)) {
        // Retention has deleted it.
        if (match === undefined) continue
        if (match === null) return { matches, isCut: true }
        bytes += sizeOf(match.record)
        if (bytes > foundBytesMax && matches.length > 0) return { matches, isCut: true }
        matches.push(match)
      }
    }
    return { matches, isCut: false }
  }

  async #read(queue: Queue, asked: { offset: number; isFound: boolean }, deadlineMs: number) {
    const call = { ...asked, topicId: queue.topic.id, partition: queue.partition }
    const { bytes } = await this.#atLeader(queue, deadlineMs, (leader, durationMs) =>
      this.#messages.linkTo(leader).call(call, durationMs + graceMs),
    )
    const [record] = decodeRecords(bytes[0])
    return record
  }

  async #atLeader<T>(
    { topic, partition }: Queue,
    deadlineMs: number,
    ask: (leader: number, durationMs: number) => Promise<T>,
  ): Promise<T> {
    const { leaders } = this.#options
    const attempt = ({ leader }: { leader: number }) =>
      ask(leader, Math.max(deadlineMs - this.#nowMs(), 0))
    if (this.#nowMs() > deadlineMs + graceMs) {
      throw new BrokerError('REQUEST_TIMED_OUT', 'its time ran out: search again')
    }
    const response = await leaders.call({ topicId: topic.id, partition }, attempt, deadlineMs)
    if (response === null) throw new BrokerError('UNKNOWN_TOPIC_ID', 'the topic has been deleted')
    return response
  }

  async #searchHere(call: SearchCall): Promise<Searched> {
    const deadlineMs = this.#nowMs() + call.durationMs
    const led = await this.#led(call)
    const search = new LogSearch(led, call, () => this.#nowMs() >= deadlineMs)
    const searched = await search.run()
    const isSlow = searched.problem !== null || search.scannedBytes > scannedBytesMax
    if (isSlow) this.#indexer.want(led.partition, 'bucket')
    return searched
  }

  async #led(place: TopicIdPartition) {
    const { services } = this.#options
    const { metadata, replicas, lookUps } = services
    const partition = ledPartition(place, { image: metadata, replicas })
    const { log, isCaughtUp } = await partition.lead()
    // Its high watermark may lie before acknowledged messages.
    if (!isCaughtUp) throw new BrokerError('OFFSET_NOT_AVAILABLE', 'its leader is changing')
    const waitingAmong: LedLog['waitingAmong'] = async (offsets) =>
      (await services.held()?.find(place.topicId, place.partition)?.waitingAmong(offsets)) ?? []
    return { partition, log, decompress: lookUps.decompressorOf(log), waitingAmong }
  }

  #keepIndexes(topicIds: readonly string[]): void {
    const { metadata, replicas } = this.#options.services
    for (const topicId of topicIds) {
      for (const { index } of metadata().topicsById.get(topicId)?.partitions ?? []) {
        const replica = replicas.find(topicId, index)
        if (replica !== undefined) this.#indexer.want(replica, 'disk')
      }
    }
  }

  #nowMs(): number {
    return this.#options.services.clock.monotonicMs()
  }
}

/** Newest first, but each partition in the order of its offsets, so that a search can go on. */
function merged(known: readonly Candidate[], queue: Queue, places: readonly Place[]): Candidate[] {
  let timestampMs = Number.POSITIVE_INFINITY
  const added = places.map((place) => {
    timestampMs = Math.min(timestampMs, place.timestampMs)
    return { ...place, timestampMs, queue }
  })
  return [...known, ...added].sort((a, b) => b.timestampMs - a.timestampMs)
}
