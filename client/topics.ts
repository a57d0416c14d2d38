// Cached metadata of topics and partition leaders. Requested from any broker, and corrected by the
// leaders that brokers' errors name.

import { backoffMs } from '@samsa/base/backoff'
import { setInterval } from '@samsa/base/timers'
import { callUnary } from '@samsa/proto/grpc/calls'
import {
  type Broker,
  type DescribeTopicsResponse,
  type Leader,
  Storage,
  type Topic,
} from '@samsa/proto/grpc/gen/storage'
import { BootstrapCheck } from './bootstrap-check.ts'
import type { Connections } from './connections.ts'
import { errorOfCall, errorOfFailure, SamsaError } from './errors.ts'
import { leaderWatchMs, topicsAgeMaxMs } from './limits.ts'
import { withRetries } from './retry.ts'

export interface TopicsOptions {
  readonly connections: Connections
  readonly bootstrap: readonly string[]
  readonly requestTimeoutMs: number
  readonly signal: AbortSignal
}

/** A partition, and the address of its leader at the time of the request. */
interface PartitionLeader {
  readonly topic: string
  readonly partition: number
  readonly address: string
}

interface KnownTopic {
  readonly topicId: string
  readonly ignoresDelays: boolean
  /** Node id and epoch of each partition's leader. */
  readonly leaders: { nodeId: number; leaderEpoch: number }[]
  requestedAtMs: number
}

export class Topics {
  readonly #options: TopicsOptions
  readonly #topics = new Map<string, KnownTopic>()
  /** The route to each broker, by its id. */
  readonly #addresses = new Map<number, string>()
  readonly #asking = new Map<string, Promise<void>>()
  /** The topics that each watcher has streams for. */
  readonly #watchers = new Map<() => void, readonly string[]>()
  #watching: NodeJS.Timeout | undefined
  #isWatchBusy = false
  /** Index of the broker to ask first: the last one that answered. */
  #next = 0
  /** Null once a broker has answered. */
  #check: BootstrapCheck | null

  constructor(options: TopicsOptions) {
    this.#options = options
    this.#check = new BootstrapCheck(options.bootstrap, options.connections)
  }

  async partitionCount(topic: string): Promise<number> {
    return (await this.#known(topic)).leaders.length
  }

  /** Whether the topic, as last described, delivers delayed records at once. */
  ignoresDelays(topic: string): boolean {
    return this.#topics.get(topic)?.ignoresDelays === true
  }

  async topicId(topic: string): Promise<string> {
    return (await this.#known(topic)).topicId
  }

  /**
   * Returns the route to the partition's leader; rejects with a retriable error while there is
   * none.
   */
  async leader(topic: string, partition: number): Promise<string> {
    const { leaders } = await this.#known(topic)
    const leader = leaders[partition]
    if (leader === undefined) {
      throw new SamsaError('UNKNOWN_TOPIC_OR_PARTITION', `${topic} has no partition ${partition}`)
    }
    const address = this.#addresses.get(leader.nodeId)
    if (address !== undefined) {
      await this.#options.connections.prepare(address)
      return address
    }
    this.forget(topic)
    const text = `${topic}-${partition} has no leader that can be reached`
    throw new SamsaError('LEADER_NOT_AVAILABLE', text, { retriable: true })
  }

  /**
   * Waits for a response of the leader, but only while it still leads: a silent one may have been
   * replaced long before its connection breaks.
   */
  async whileLeading<T>(topicPartition: PartitionLeader, response: Promise<T>): Promise<T> {
    const { topic, partition, address } = topicPartition
    let checking: NodeJS.Timeout | undefined
    const replaced = new Promise<never>((_, reject) => {
      const check = async () => {
        this.forget(topic)
        const leader = await this.leader(topic, partition).catch(() => address)
        if (leader === address) return
        const text = `${address} is silent and no longer leads ${topic}-${partition}`
        const options = { retriable: true, isAmbiguous: true }
        reject(new SamsaError('NOT_LEADER_OR_FOLLOWER', text, options))
      }
      checking = setInterval(() => void check(), leaderCheckMs)
    })
    try {
      return await Promise.race([response, replaced])
    } finally {
      clearInterval(checking)
    }
  }

  /**
   * For open streams, which do not notice that a hung or cut-off leader has been replaced: calls
   * back whenever the leaders of these topics have been looked up again. Returns what ends that.
   */
  watch(names: readonly string[], onLookedUp: () => void): () => void {
    this.#watchers.set(onLookedUp, names)
    this.#watching ??= setInterval(() => void this.#lookUpWatched(), leaderWatchMs).unref()
    return () => {
      this.#watchers.delete(onLookedUp)
      if (this.#watchers.size > 0) return
      clearInterval(this.#watching)
      this.#watching = undefined
    }
  }

  /** Never rejects: the streams report their own trouble. */
  async #lookUpWatched(): Promise<void> {
    if (this.#isWatchBusy) return
    this.#isWatchBusy = true
    // The brokers take turns, because one that is cut off knows of no new leader.
    this.#next++
    const names = new Set([...this.#watchers.values()].flat())
    const described = await this.describe([...names]).catch(() => null)
    this.#isWatchBusy = false
    for (const topic of described?.topics ?? []) if (topic.error === null) this.#store(topic)
    for (const onLookedUp of this.#watchers.keys()) onLookedUp()
  }

  /** Whether the partition is known to have another leader than the one at this address. */
  isReplaced({ topic, partition, address }: PartitionLeader): boolean {
    const nodeId = this.#topics.get(topic)?.leaders[partition]?.nodeId ?? -1
    return (this.#addresses.get(nodeId) ?? address) !== address
  }

  /**
   * Stores the leader that an error named. Returns false, and stores nothing, if the partition is
   * not cached, or if that leader has no address, is known already, or has an older epoch.
   */
  learn(topic: string, partition: number, leader: Leader): boolean {
    const known = this.#topics.get(topic)?.leaders[partition]
    const route = this.routeTo(leader)
    if (known === undefined || route === null) return false
    const isSame = known.nodeId === leader.nodeId && known.leaderEpoch === leader.leaderEpoch
    if (isSame || known.leaderEpoch > leader.leaderEpoch) return false
    known.nodeId = leader.nodeId
    known.leaderEpoch = leader.leaderEpoch
    this.#addresses.set(leader.nodeId, route)
    return true
  }

  /** The route to the broker that an error named; null if there is none. */
  routeTo(leader: Leader | null): string | null {
    return leader && this.#options.connections.routeTo(leader)
  }

  /** Marks the topic as outdated, so that it is requested again before its next use. */
  forget(topic: string): void {
    const known = this.#topics.get(topic)
    if (known !== undefined) known.requestedAtMs = Number.NEGATIVE_INFINITY
  }

  /** Requests all topics, or the named ones, from any broker that answers. */
  async describe(
    names: readonly string[],
  ): Promise<{ clusterId: string; brokers: Broker[]; topics: Topic[] }> {
    const topics: Topic[] = []
    let pageToken = ''
    for (;;) {
      const response = await this.#callAnyBroker(names, pageToken)
      topics.push(...response.topics)
      pageToken = response.nextPageToken
      if (pageToken === '')
        return { clusterId: response.clusterId, brokers: response.brokers, topics }
    }
  }

  /** Returns the route to the next broker in turn. */
  anyBroker(): string {
    const all = [...new Set([...this.#addresses.values(), ...this.#options.bootstrap])]
    return all[this.#next++ % all.length] ?? ''
  }

  async #known(name: string): Promise<KnownTopic> {
    const known = this.#topics.get(name)
    if (known !== undefined && performance.now() - known.requestedAtMs < topicsAgeMaxMs)
      return known
    const asking = this.#asking.get(name) ?? this.#refresh(name)
    this.#asking.set(name, asking)
    await asking
    const found = this.#topics.get(name)
    if (found !== undefined) return found
    throw new SamsaError('UNKNOWN_TOPIC_OR_PARTITION', `there is no topic ${name}`)
  }

  async #refresh(name: string): Promise<void> {
    try {
      const response = await this.#callAnyBroker([name], '')
      const [topic] = response.topics
      if (topic?.error !== null && topic?.error !== undefined) {
        this.#topics.delete(name)
        throw errorOfFailure(topic.error)
      }
      if (topic !== undefined) this.#store(topic)
    } finally {
      this.#asking.delete(name)
    }
  }

  #store({ name, topicId, partitions, ignoresDelays }: Topic): void {
    const before = this.#topics.get(name)
    const leaders = partitions.map(({ partition, leader: nodeId, leaderEpoch }) => {
      const old = before?.topicId === topicId ? before.leaders[partition] : undefined
      // Keep the known leader if this broker's response is older.
      return old !== undefined && old.leaderEpoch > leaderEpoch ? old : { nodeId, leaderEpoch }
    })
    this.#topics.set(name, { topicId, ignoresDelays, leaders, requestedAtMs: performance.now() })
  }

  /** Asks the brokers one after another. */
  #callAnyBroker(topics: readonly string[], pageToken: string): Promise<DescribeTopicsResponse> {
    const { connections, requestTimeoutMs, signal } = this.#options
    const ask = async (address: string, attempt: number): Promise<DescribeTopicsResponse> => {
      const timeoutMs = backoffMs(attempt, [firstTimeoutMs, requestTimeoutMs])
      try {
        const response = await callUnary(
          connections.to(address),
          Storage.describeTopics,
          { topics, pageToken },
          { timeoutMs, signal },
        )
        this.#next--
        this.#check = null
        if (response.isClientListener) connections.useRelays(response.clusterId)
        for (const broker of response.brokers) {
          const route = connections.routeTo(broker)
          if (route !== null) this.#addresses.set(broker.nodeId, route)
        }
        return response
      } catch (cause) {
        const error = errorOfCall(cause)
        const explained = this.#check === null ? error : await this.#check.explain(address, error)
        if (explained === null) return await ask(address, attempt)
        throw explained
      }
    }
    const options = { timeoutMs: requestTimeoutMs, signal }
    return withRetries(options, (attempt) => ask(this.anyBroker(), attempt))
  }
}

/** How long to wait for one broker before asking the next one, which gets twice the time. */
const firstTimeoutMs = 1_000
/** How often to ask other brokers whether a silent leader still leads. */
const leaderCheckMs = 1_000
