// @samsa/client: Samsa's storage API for TypeScript. `connect` to any brokers of a cluster, then
// append with a producer, read with a reader or a consumer, share a topic's records as a worker,
// and query offsets and topics. Finds the partitions' leaders and follows them. See README.md.

import { callUnary } from '@samsa/proto/grpc/calls'
import {
  type Broker,
  type CommittedOffset,
  Isolation,
  type OffsetQueryInit,
  Position,
  Storage,
  type Topic,
} from '@samsa/proto/grpc/gen/storage'
import {
  type AdminContext,
  type Configs,
  configureGroup,
  createTopic,
  type TopicOptions,
  topicChecks,
} from './admin.ts'
import {
  type Checks,
  checkedLater,
  checkFunction,
  checkIsolation,
  checkOptions,
  checkPartitions,
  checkThat,
  checkTimeout,
} from './arguments.ts'
import { byDeadline, type CloseOptions, checkClose } from './closing.ts'
import { Connections, parseBootstrap } from './connections.ts'
import { Consumer, type ConsumerOptions } from './consumer.ts'
import { errorOfCall, errorOfFailure, SamsaError } from './errors.ts'
import { declareQueue, type Queue, type QueueOptions } from './jobs/queue.ts'
import { QueueParts } from './jobs/queue-parts.ts'
import { requestTimeoutMsDefault } from './limits.ts'
import { Producer, type ProducerOptions } from './producer.ts'
import { Reader, type ReaderOptions } from './reader.ts'
import { withRetries } from './retry.ts'
import { Security, type SecurityOptions } from './security.ts'
import { Topics } from './topics.ts'
import { emitWarning, type SamsaWarning, skippedRecords, type Warn } from './warnings.ts'
import { Worker, type WorkerOptions } from './worker.ts'

export type { Configs, TopicOptions } from './admin.ts'
export type { CloseOptions } from './closing.ts'
export type { Consumer, ConsumerOptions, TopicPartition } from './consumer.ts'
export { SamsaError } from './errors.ts'
export type { Health } from './health.ts'
export type { Job } from './jobs/attempt.ts'
export type { DeadJob } from './jobs/dead-jobs.ts'
export type { AddedFlow, FlowChild, FlowJob } from './jobs/flow.ts'
export {
  type AddOptions,
  type Codec,
  DelayedError,
  type JobBackoff,
  UnrecoverableError,
} from './jobs/job.ts'
export type { EventsOptions, JobEvent, JobEvents } from './jobs/job-events.ts'
export { AddBulkError, type AddedJob } from './jobs/job-sender.ts'
export type { JobPage, JobStatus, ListOptions } from './jobs/job-status.ts'
export { JobError } from './jobs/job-waits.ts'
export type { Failure, Handler, JobWorker } from './jobs/job-worker.ts'
export type { WaitOptions } from './jobs/patience.ts'
export type {
  JobCounts,
  Queue,
  QueueOptions,
  Schedule,
  ScheduleOptions,
  WorkOptions,
} from './jobs/queue.ts'
export type { Backoff } from './jobs/retries.ts'
export type { Telemetry } from './jobs/telemetry.ts'
export type { Start } from './partition-reader.ts'
export type { Appended, Producer, ProducerOptions, RecordToCancel } from './producer.ts'
export type { Reader, ReaderOptions, ReceivedRecord } from './reader.ts'
export type { Bytes, HeaderValue, RecordToSend } from './record-to-send.ts'
export type { TlsOptions } from './security.ts'
export type { SamsaWarning } from './warnings.ts'
export type { Worker, WorkerOptions, WorkRecord } from './worker.ts'

export interface ClientOptions extends SecurityOptions {
  /**
   * Addresses ('host:port') of a gRPC listener: of a load balancer, or of several brokers, in case
   * one is down. For a Kafka port, the client looks for the gRPC listener on the same host.
   */
  readonly bootstrap: string | readonly string[]
  readonly requestTimeoutMs?: number
  /** Names the application for quotas, and as a member of groups. */
  readonly clientId?: string | undefined
  /** Receives warnings about likely mistakes. Default: `process.emitWarning`. */
  readonly onWarning?: (warning: SamsaWarning) => void
}

const checks: Checks<ClientOptions> = {
  bootstrap: checkedLater,
  tls: checkedLater,
  user: checkedLater,
  password: checkedLater,
  token: checkedLater,
  credentials: checkedLater,
  clientId: checkedLater,
  requestTimeoutMs: checkTimeout,
  onWarning: checkFunction,
}

export type Place = 'earliest' | 'latest' | 'maxTimestamp' | { readonly timestampMs: number }

export interface ListedOffset {
  readonly partition: number
  /** -1 when there is no such record. */
  readonly offset: number
  readonly timestampMs: number
  readonly leaderEpoch: number
}

/** Rejects when no broker answers. */
export async function connect(options: ClientOptions): Promise<SamsaClient> {
  const client = new SamsaClient(options)
  try {
    await client.clusterId()
    return client
  } catch (error) {
    await client.close()
    throw error
  }
}

export class SamsaClient {
  readonly #connections: Connections
  readonly #topics: Topics
  readonly #requestTimeoutMs: number
  readonly #warn: Warn
  readonly #closing = new AbortController()
  readonly #producers: Producer[] = []
  readonly #readers: Reader[] = []
  readonly #consumers: Consumer[] = []
  readonly #workers: Worker[] = []
  #queueParts: QueueParts | null = null

  constructor(options: ClientOptions) {
    checkOptions('connect', options, checks)
    const { clientId, requestTimeoutMs = requestTimeoutMsDefault } = options
    const bootstrap = parseBootstrap(options.bootstrap)
    if (
      clientId !== undefined &&
      (typeof clientId !== 'string' || !/^[!-~]{1,256}$/.test(clientId))
    ) {
      const text = 'clientId must have 1 to 256 ASCII characters, and no spaces'
      throw new SamsaError('INVALID_CONFIG', text)
    }
    this.#requestTimeoutMs = requestTimeoutMs
    const { onWarning = emitWarning } = options
    // Outside the client's own work, which the application's callback must not be able to break.
    this.#warn = (warning) => queueMicrotask(() => onWarning(warning))
    const security = new Security(options)
    this.#connections = new Connections({ security, bootstrap, clientId, warn: this.#warn })
    this.#topics = new Topics({
      connections: this.#connections,
      bootstrap,
      requestTimeoutMs,
      signal: this.#closing.signal,
    })
  }

  /** Creates an idempotent producer. */
  producer(options: ProducerOptions = {}): Producer {
    const producer = new Producer(this.#context(), options)
    this.#producers.push(producer)
    return producer
  }

  reader(options: ReaderOptions): Reader {
    const reader = new Reader({ connections: this.#connections, topics: this.#topics }, options)
    this.#readers.push(reader)
    return reader
  }

  /** Divides the partitions of topics with the other consumers of a group, and commits offsets. */
  consumer(options: ConsumerOptions): Consumer {
    const consumer = new Consumer(this.#context(), options)
    this.#consumers.push(consumer)
    return consumer
  }

  /** Shares the records of topics with the other workers of a group. */
  worker(options: WorkerOptions): Worker {
    // The warning never rejects, and the worker does not wait for it.
    const onStartAtEnd = (topic: string) => void this.#warnOfSkipped(options.group, topic)
    const worker = new Worker({ ...this.#context(), onStartAtEnd }, options)
    this.#workers.push(worker)
    return worker
  }

  /** A job queue, which is created with its topic, group and dead letters if it is missing. */
  async queue<Data = unknown, Result = unknown>(
    name: string,
    options: QueueOptions<Data> = {},
  ): Promise<Queue<Data, Result>> {
    this.#queueParts ??= new QueueParts({ ...this.#context(), client: this })
    const context = { ...this.#context(), parts: this.#queueParts }
    return declareQueue(context, name, options)
  }

  /** Resolves with false if the topic existed already; that topic is not changed. */
  async createTopic(topic: string, options: TopicOptions = {}): Promise<boolean> {
    checkOptions('client.createTopic', options, topicChecks)
    const created = await createTopic(this.#context(), topic, options)
    this.#topics.forget(topic)
    return created
  }

  /** Sets configs of a group, which need not exist yet. Null restores a config's default. */
  configureGroup(group: string, configs: Configs): Promise<void> {
    return configureGroup(this.#context(), group, configs)
  }

  async clusterId(): Promise<string> {
    return (await this.#topics.describe([''])).clusterId
  }

  /** Describes all topics, or the named ones; a topic that does not exist has its `error` set. */
  async describeTopics(names: readonly string[] = []): Promise<{
    readonly brokers: readonly Broker[]
    readonly topics: readonly Topic[]
  }> {
    checkNames('the argument of describeTopics', names)
    const { brokers, topics } = await this.#topics.describe(names)
    return { brokers, topics }
  }

  /** Finds the offset at a position in all partitions of a topic, or in the given ones. */
  async listOffsets(
    topic: string,
    at: Place,
    options: {
      readonly partitions?: readonly number[]
      readonly isolation?: 'read_uncommitted' | 'read_committed'
    } = {},
  ): Promise<ListedOffset[]> {
    checkPlace('the position', at)
    const checks = { partitions: checkPartitions, isolation: checkIsolation }
    checkOptions('client.listOffsets', options, checks)
    const count = await this.#retried(() => this.#topics.partitionCount(topic))
    const partitions = options.partitions ?? [...Array(count).keys()]
    const isolation =
      options.isolation === 'read_committed'
        ? Isolation.ISOLATION_READ_COMMITTED
        : Isolation.ISOLATION_READ_UNCOMMITTED
    const pending = partitions.map((partition) =>
      this.#retried(() => this.#listOffset(topic, { partition, ...queryOf(at) }, isolation)),
    )
    return Promise.all(pending)
  }

  /** The committed offsets of a consumer group: all, or those of the given partitions. */
  async committedOffsets(
    groupId: string,
    partitions: readonly { readonly topic: string; readonly partition: number }[] = [],
  ): Promise<readonly CommittedOffset[]> {
    const response = await this.#retried(() =>
      callUnary(
        this.#connections.to(this.#topics.anyBroker()),
        Storage.fetchCommittedOffsets,
        { groupId, partitions },
        { timeoutMs: this.#requestTimeoutMs, signal: this.#closing.signal },
      ),
    )
    return response.offsets
  }

  /** Lets handlers and loops finish their records, flushes producers, and disconnects. */
  async close(options: CloseOptions = {}): Promise<void> {
    checkClose(options)
    try {
      await byDeadline(this.#finish(options), options)
    } finally {
      this.#closing.abort()
      this.#connections.close()
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** May run again, with an earlier deadline. */
  async #finish(options: CloseOptions): Promise<void> {
    if (this.#closing.signal.aborted) return
    const close = (loops: readonly (Reader | Consumer | Worker)[]) =>
      // An error of a consumer's onRevoked is thrown by its own loop.
      Promise.allSettled(loops.map((loop) => loop.close(options)))
    const members = close([...this.#consumers, ...this.#workers])
    await Promise.all([members, this.#queueParts?.closeWorkers(options)])
    // Last, because a handler or a loop that is reading would take the end for that of the topic.
    await close(this.#readers)
    await this.#queueParts?.flush()
    await Promise.all(this.#producers.map((producer) => producer.close()))
  }

  #context(): AdminContext & { readonly warn: Warn } {
    return {
      connections: this.#connections,
      topics: this.#topics,
      requestTimeoutMs: this.#requestTimeoutMs,
      signal: this.#closing.signal,
      warn: this.#warn,
    }
  }

  async #warnOfSkipped(group: string, topic: string): Promise<void> {
    try {
      const starts = await this.listOffsets(topic, 'earliest')
      const ends = await this.listOffsets(topic, 'latest')
      if (starts.every(({ offset }, index) => offset === ends[index]?.offset)) return
    } catch {
      // The topic may have records, unless the request has failed because the client is closed.
      if (this.#closing.signal.aborted) return
    }
    this.#warn(skippedRecords(group, topic))
  }

  async #listOffset(
    topic: string,
    query: Omit<OffsetQueryInit, 'partition'> & { readonly partition: number },
    isolation: number,
  ): Promise<ListedOffset> {
    const { partition } = query
    const address = await this.#topics.leader(topic, partition)
    const pending = callUnary(
      this.#connections.to(address),
      Storage.listOffsets,
      { topic, partitions: [query], isolation },
      { timeoutMs: this.#requestTimeoutMs, signal: this.#closing.signal },
    )
    const topicPartition = { topic, partition, address }
    const { partitions } = await this.#topics
      .whileLeading(topicPartition, pending)
      .catch((error: unknown) => {
        this.#topics.forget(topic)
        throw errorOfCall(error)
      })
    const [found] = partitions
    if (found === undefined) throw errorOfCall(new Error('an answer without the partition'))
    if (found.error === null) {
      const { offset, timestampMs, leaderEpoch } = found
      return { partition, offset, timestampMs, leaderEpoch }
    }
    const error = errorOfFailure(found.error)
    const isNews = error.leader !== null && this.#topics.learn(topic, partition, error.leader)
    if (!isNews) this.#topics.forget(topic)
    throw error
  }

  #retried<T>(action: () => Promise<T>): Promise<T> {
    const { signal } = this.#closing
    return withRetries({ timeoutMs: this.#requestTimeoutMs, signal }, action)
  }
}

const positions = {
  earliest: Position.POSITION_EARLIEST,
  latest: Position.POSITION_LATEST,
  maxTimestamp: Position.POSITION_MAX_TIMESTAMP,
} as const

const checkNames = checkThat('an array of names', Array.isArray)

const checkPlace = checkThat("'earliest', 'latest', 'maxTimestamp' or { timestampMs }", (at) =>
  typeof at === 'string'
    ? Object.hasOwn(positions, at)
    : Number.isSafeInteger((at as { timestampMs?: unknown } | null)?.timestampMs),
)

function queryOf(at: Place): Pick<OffsetQueryInit, 'position' | 'timestampMs'> {
  return typeof at === 'object' ? { timestampMs: at.timestampMs } : { position: positions[at] }
}
