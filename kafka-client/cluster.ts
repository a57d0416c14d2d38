// The client's view of a cluster: brokers, controller, topics and leaders. Routes requests: those
// that any broker can answer go to the next one when the first is silent, and a request to a broker
// that has left the cluster is given up. Callers retry with withRetries.

import { setInterval } from '@samsa/base/timers'
import { type Address, addressText } from '@samsa/proto/address'
import type { ApiName } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Body, Connection, RequestOptions, Response, ResponseOf } from './connection.ts'
import { Connections } from './connections.ts'
import {
  ConnectionError,
  KafkaError,
  TimeoutError,
  throwIfError,
  UnreachableError,
} from './errors.ts'
import { firstResponse } from './first-response.ts'
import { connectTimeoutMs, goneCheckMs, requestTimeoutMsMax, silenceMs } from './limits.ts'
import { pauseQuietly, withRetries } from './retry.ts'
import { type ClientSecurity, noSecurity } from './security.ts'

export interface ClusterOptions {
  readonly bootstrap: readonly Address[]
  readonly requestTimeoutMs: number
  readonly signal: AbortSignal
  /** Unencrypted and without log-in if omitted. */
  readonly security?: ClientSecurity
}

export interface Broker extends Address {
  readonly id: number
  readonly rack: string | null
}

export interface Partition {
  readonly index: number
  readonly errorCode: number
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

export interface Topic {
  readonly name: string
  readonly id: string
  readonly isInternal: boolean
  /** Sorted by index. */
  readonly partitions: readonly Partition[]
}

export interface RetryingOptions {
  /** Topics whose metadata is refreshed before each retry. */
  readonly topics?: readonly string[]
  readonly unknownTopicTimeoutMs?: number
  /** In place of the cluster's request timeout. */
  readonly timeoutMs?: number
}

export interface CallOptions extends Partial<RequestOptions> {
  /**
   * Requests in the same lane share a connection and are answered in order, so those that may wait
   * long at the broker need a lane of their own.
   */
  readonly lane?: string
}

export class Cluster {
  readonly signal: AbortSignal
  readonly requestTimeoutMs: number
  readonly #bootstrap: readonly Address[]
  readonly #connections: Connections
  /** Address of the last broker that answered; it is asked first. */
  #answering: string | null = null
  #isChecking = false
  /**
   * Whether any request was answered. A listener that requires a log-in answers none without it.
   */
  #wasServed = false
  #brokers: ReadonlyMap<number, Broker> = new Map()
  #controllerId = -1
  #clusterId: string | null = null
  readonly #topics = new Map<string, Topic>()

  constructor(options: ClusterOptions) {
    this.#bootstrap = options.bootstrap
    this.requestTimeoutMs = Math.min(options.requestTimeoutMs, requestTimeoutMsMax)
    this.signal = options.signal
    this.#connections = new Connections({
      timeoutMs: Math.min(connectTimeoutMs, this.requestTimeoutMs),
      signal: options.signal,
      security: options.security ?? noSecurity,
    })
  }

  get brokers(): readonly Broker[] {
    return [...this.#brokers.values()].sort((a, b) => a.id - b.id)
  }

  get clusterId(): string | null {
    return this.#clusterId
  }

  /** Closes all connections; requests in progress fail. */
  close(): void {
    this.#connections.close()
  }

  /** Sends a request to a broker by its id. */
  async toBroker<N extends ApiName>(
    id: number,
    api: N,
    body: Body<N>,
    options: CallOptions = {},
  ): Promise<Response<N>> {
    const broker = this.#brokers.get(id)
    if (broker === undefined) throw new ConnectionError(`broker ${id} is not known to the cluster`)
    const checking = setInterval(() => void this.#dropIfGone(broker), goneCheckMs)
    try {
      return await this.#call(broker, api, body, options)
    } finally {
      clearInterval(checking)
    }
  }

  /** Sends a request to any broker, perhaps to several, so it must be safe to repeat. */
  async toAny<N extends ApiName>(
    api: N,
    body: Body<N>,
    options: CallOptions = {},
  ): Promise<Response<N>> {
    return await this.#callAny(async (address) => await this.#call(address, api, body, options))
  }

  /** Sends a request to the controller, or to a broker that forwards it. */
  async toController<N extends ApiName>(
    api: N,
    body: Body<N>,
    options: CallOptions = {},
  ): Promise<ResponseOf<N>> {
    if (this.#controllerId < 0) await this.refresh([])
    const controller = this.#brokers.get(this.#controllerId)
    // Other brokers forward the request to the controller. It is sent once, to the first broker
    // that accepts a connection.
    const address = await this.#callAny(async (one) => {
      await this.#connections.to(one)
      return one
    }, controller)
    const broker = this.brokers.find((one) => addressText(one) === addressText(address))
    if (broker === undefined) return (await this.#call(address, api, body, options)).response
    return (await this.toBroker(broker.id, api, body, options)).response
  }

  /** Whether a broker supports an API in a version that this client speaks. */
  async serves(api: ApiName): Promise<boolean> {
    const connection = await this.#callAny(async (address) => await this.#connections.to(address))
    return connection.versionOf(api) !== undefined
  }

  /** Retries within the request timeout, and refreshes the metadata before each retry. */
  async retrying<T>(
    action: () => Promise<T>,
    { topics = [], unknownTopicTimeoutMs, timeoutMs = this.requestTimeoutMs }: RetryingOptions = {},
  ): Promise<T> {
    return await withRetries(action, {
      ...(unknownTopicTimeoutMs === undefined ? {} : { unknownTopicTimeoutMs }),
      timeoutMs,
      signal: this.signal,
      beforeRetry: async () => {
        await this.refresh(topics)
      },
    })
  }

  /**
   * Requests the metadata of these topics (null: all), caches and returns it. Throws if the
   * response has an error for any of them.
   */
  async refresh(names: readonly string[] | null, allowAutoTopicCreation = false): Promise<Topic[]> {
    const response = await this.#metadata(names, allowAutoTopicCreation)
    if (names === null) this.#forgetAllBut(new Set(response.map(({ name }) => name ?? '')))
    const topics: Topic[] = []
    for (const answered of response) {
      const name = answered.name ?? ''
      if (answered.errorCode !== 0) this.#topics.delete(name)
      throwIfError(answered.errorCode, `topic ${name}`)
      const topic = topicOf(answered)
      this.#topics.set(name, topic)
      topics.push(topic)
    }
    return topics
  }

  /**
   * Returns those of these topics (null: all) that exist and that this user may see. They are not
   * cached: there may be thousands, of which few are used.
   */
  async listTopics(names: readonly string[] | null = null): Promise<Topic[]> {
    const response = await this.#metadata(names, false)
    return response.filter(({ errorCode }) => errorCode === 0).map(topicOf)
  }

  async #metadata(
    names: readonly string[] | null,
    allowAutoTopicCreation: boolean,
  ): Promise<ResponseOf<'metadata'>['topics']> {
    const body = {
      topics: names?.map((name) => ({ name })) ?? null,
      allowAutoTopicCreation,
      includeClusterAuthorizedOperations: false,
      includeTopicAuthorizedOperations: false,
    }
    const { response } = await this.#callAny(async (address) => {
      const reply = await this.#call(address, 'metadata', body, {})
      if (reply.response.brokers.length > 0) return reply
      throw new ConnectionError(`${addressText(address)} is not in its cluster yet`)
    })
    this.#brokers = new Map(
      response.brokers.map(({ nodeId, host, port, rack }) => [
        nodeId,
        { id: nodeId, host, port, rack },
      ]),
    )
    this.#controllerId = response.controllerId
    this.#clusterId = response.clusterId
    return response.topics
  }

  /** Drops deleted topics from the cache, as a client may run for months. */
  #forgetAllBut(names: ReadonlySet<string>): void {
    for (const name of this.#topics.keys()) if (!names.has(name)) this.#topics.delete(name)
  }

  /**
   * Returns a topic, requesting its metadata if unknown; waits briefly for one that is being
   * created.
   */
  async topic(name: string, { autoCreate = false }: { autoCreate?: boolean } = {}): Promise<Topic> {
    const known = this.#topics.get(name)
    if (known !== undefined) return known
    const find = async () => {
      const [topic] = await this.refresh([name], autoCreate)
      if (topic !== undefined) return topic
      throw new KafkaError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, `topic ${name}`)
    }
    return await this.retrying(find)
  }

  /** The topic's cached metadata. */
  knownTopic(name: string): Topic | undefined {
    return this.#topics.get(name)
  }

  /** Id of the broker that leads a partition; throws a retriable error while there is none. */
  async leaderOf(name: string, index: number): Promise<number> {
    const topic = this.#topics.get(name) ?? (await this.topic(name))
    const partition = topic.partitions.find((candidate) => candidate.index === index)
    const about = `partition ${name}-${index}`
    if (partition === undefined) throw new KafkaError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, about)
    if (partition.leader < 0) throw new KafkaError(errorCodes.LEADER_NOT_AVAILABLE, about)
    return partition.leader
  }

  /** Asks all known addresses in turn, beginning with `begin` or the last that answered. */
  async #callAny<R>(call: (address: Address) => Promise<R>, begin?: Address): Promise<R> {
    const all = new Map<string, Address>()
    for (const one of [...this.#brokers.values(), ...this.#bootstrap])
      all.set(addressText(one), one)
    const first = begin ?? all.get(this.#answering ?? '')
    if (first !== undefined) all.delete(addressText(first))
    const candidates = [...(first === undefined ? [] : [first]), ...all.values()]
    const mayCallNext = (error: unknown) => {
      return error instanceof ConnectionError || error instanceof TimeoutError
    }
    const onResponse = async (address: Address) => {
      const response = await call(address)
      this.#answering = addressText(address)
      return response
    }
    try {
      return await firstResponse(candidates, onResponse, { silenceMs, mayCallNext })
    } catch (error) {
      if (this.#wasServed || !(error instanceof ConnectionError)) throw error
      throw new UnreachableError(error.message, { cause: error })
    }
  }

  async #call<N extends ApiName>(
    address: Address,
    api: N,
    body: Body<N>,
    { lane, ...options }: CallOptions,
  ): Promise<Response<N>> {
    const connection = await this.#connections.to(address, lane)
    await this.#whileThrottled(connection)
    const timeoutMs = this.requestTimeoutMs
    const response = await connection.request(api, body, { timeoutMs, ...options })
    this.#wasServed = true
    return response
  }

  /**
   * Waits until a quota's throttle time is over: the broker would delay a request sent earlier,
   * which could then time out.
   */
  async #whileThrottled(connection: Connection): Promise<void> {
    const waitMs = Math.min(connection.throttledForMs, this.requestTimeoutMs)
    if (waitMs > 0) await pauseQuietly(waitMs, this.signal)
  }

  /**
   * Drops the connection to a silent broker when the others report that it has left the cluster:
   * its partitions have new leaders.
   */
  async #dropIfGone(broker: Broker): Promise<void> {
    if (this.#isChecking) return
    this.#isChecking = true
    try {
      await this.refresh([])
      const known = this.#brokers.get(broker.id)
      if (known !== undefined && addressText(known) === addressText(broker)) return
      const about = `${addressText(broker)} is silent`
      const reason = `${about}, and the cluster counts broker ${broker.id} as gone`
      this.#connections.drop(broker, new ConnectionError(reason))
    } catch {
      // No other broker could answer; keep waiting.
    } finally {
      this.#isChecking = false
    }
  }
}

function topicOf(answered: ResponseOf<'metadata'>['topics'][number]): Topic {
  return {
    name: answered.name ?? '',
    id: answered.topicId,
    isInternal: answered.isInternal,
    partitions: answered.partitions
      .map((partition) => ({
        index: partition.partitionIndex,
        errorCode: partition.errorCode,
        leader: partition.leaderId,
        leaderEpoch: partition.leaderEpoch,
        replicas: partition.replicaNodes,
        isr: partition.isrNodes,
      }))
      .sort((a, b) => a.index - b.index),
  }
}
