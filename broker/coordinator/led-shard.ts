// Runs the core (the pure state machine) of one coordinator partition that this node leads: loads
// the core's state, passes events to it, and carries out its writes and responses. Owns the waiting
// requests and queued writes; subclasses carry out other effects. It is not used again after
// close(); a new election creates a new one.

import { backoffMs } from '@samsa/base/backoff'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Clock, Timers } from '../runtime/clock.ts'
import { BrokerError } from '../runtime/errors.ts'
import { pause } from '../runtime/pause.ts'
import { AppendQueue, type QueuedWrite } from './append-queue.ts'
import { Isolation, type Replayer } from './isolation.ts'
import type { PartitionRequest } from './led-partitions.ts'
import { waitingWritesMax } from './limits.ts'
import type { KeyValueRecord, PartitionWriter, RecordVisitor } from './partition-writer.ts'

/** Errors after which the record is in the log, but may or may not become committed. */
const mayBeWritten: ReadonlySet<KafkaErrorName> = new Set([
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
])

const loadRetryMsMin = 100
const loadRetryMsMax = 10_000

export interface ClockReadings {
  /** For deadlines. */
  readonly monotonicMs: number
  /** For timestamps in records. */
  readonly wallMs: number
}

/** Events that every core handles. */
export type CommonEvent =
  /** A write is durable (error null) or was refused. */
  | {
      readonly type: 'written'
      readonly writeId: number
      readonly error: KafkaErrorName | null
      /** Offset of the last record of the append that contained the write. */
      readonly lastOffset?: number
    }
  /** All records of the partition have been replayed. */
  | { readonly type: 'loaded' }

export interface RespondEffect {
  readonly type: 'respond'
  readonly token: number
  readonly response: unknown
}

/**
 * Its result arrives as a `written` event. Writes are appended and reported in the order of their
 * ids, except that retracted ones are reported at once.
 */
export interface WriteEffect extends QueuedWrite {
  readonly type: 'write'
}

/** Pure: no clock, I/O, timers or randomness, so the same events have the same effects. */
export interface Core extends Replayer {
  /**
   * Only called while loading: drops the state of a group or transactional id with unreadable
   * records, as it may be outdated.
   */
  forget(subject: string): void
}

export interface LedShardOptions<Config> {
  readonly partition: number
  /** Writes are refused if this node leads in another epoch. */
  readonly leaderEpoch: number
  readonly config: () => Config
  readonly writer: PartitionWriter
  readonly clock: Clock
  readonly timers: Timers
  readonly onFault: (partition: number, error: unknown) => void
}

interface Waiting {
  readonly resolve: (response: never) => void
  readonly refuse: (error: KafkaErrorName) => void
}

export abstract class LedShard<
  Request,
  Event,
  Effect extends { readonly type: string },
  Config,
  C extends Core,
> {
  protected readonly options: LedShardOptions<Config>
  /** Undefined while loading. */
  protected core: C | undefined
  readonly #abort = new AbortController()
  readonly #waiting = new Map<number, Waiting>()
  readonly #isolation = new Isolation()
  #queue: AppendQueue
  #nextToken = 1
  /** Last offset of the latest append; belongs to the writes that are reported next. */
  #lastOffset = -1

  constructor(options: LedShardOptions<Config>) {
    this.options = options
    this.#queue = this.#newQueue()
  }

  protected abstract newCore(): C
  protected abstract step(
    core: C,
    event: Event | CommonEvent | Request,
  ): readonly (Effect | RespondEffect | WriteEffect)[]
  protected abstract execute(effect: Effect): void
  /** Called when the core is dropped: stops timers and other results of its effects. */
  protected abstract onDropped(): void
  /** The group, transactional id or share partition of a request; null if it has none. */
  protected abstract subjectOf(request: Request): string | null
  /** The event for the core when the connection of a waiting request closes; null for none. */
  protected abstract abandoned(request: Request, token: number): Event | null

  get partition(): number {
    return this.options.partition
  }

  get isClosed(): boolean {
    return this.#abort.signal.aborted
  }

  protected now(): ClockReadings {
    const { clock } = this.options
    return { monotonicMs: clock.monotonicMs(), wallMs: clock.nowMs() }
  }

  protected get queue(): AppendQueue {
    return this.#queue
  }

  /** The error for new requests; null if they can be served. */
  get refusal(): KafkaErrorName | null {
    if (this.isClosed) return 'NOT_COORDINATOR'
    if (this.core === undefined) return 'COORDINATOR_LOAD_IN_PROGRESS'
    return this.#queue.length >= waitingWritesMax ? 'COORDINATOR_NOT_AVAILABLE' : null
  }

  get isServed(): boolean {
    return this.core !== undefined
  }

  /** Retries until the partition is loaded or closed. */
  async load(): Promise<void> {
    for (let retries = 0; ; retries++) {
      try {
        const core = await this.#read()
        if (this.isClosed) return
        this.enterService(core)
        return
      } catch (error) {
        if (this.isClosed) return
        this.options.onFault(this.options.partition, error)
      }
      const retryMs = backoffMs(retries, [loadRetryMsMin, loadRetryMsMax])
      await pause(this.options.timers, retryMs, this.#abort.signal)
      if (this.isClosed) return
    }
  }

  async #read(): Promise<C> {
    const core = this.newCore()
    await this.readAll(this.#isolation.visitorOf(core))
    const unreadable = this.#isolation.endReading()
    if (unreadable !== null) this.options.onFault(this.partition, unreadable)
    for (const subject of this.#isolation.unreadable()) core.forget(subject)
    return core
  }

  readAll(visitor: RecordVisitor): Promise<void> {
    return this.options.writer.readAll(this.partition, visitor, this.#abort.signal)
  }

  /**
   * Appends batches that do not come from the core, and loads the partition again. Nothing else is
   * written from the call of `batchesOf` on. Rejects if the partition is not being served.
   */
  async amend(batchesOf: () => Promise<readonly (readonly KeyValueRecord[])[]>): Promise<void> {
    if (!this.isServed) throw new BrokerError('NOT_COORDINATOR', 'the partition is not loaded')
    const { writer, partition, leaderEpoch, clock } = this.options
    await this.#unload('COORDINATOR_NOT_AVAILABLE')
    try {
      for (const records of await batchesOf()) {
        await writer.append(partition, records, { timestampMs: clock.nowMs(), leaderEpoch })
      }
    } finally {
      await this.load()
    }
  }

  protected enterService(core: C): void {
    this.core = core
    this.feed({ type: 'loaded' })
  }

  /**
   * Passes a request to the core. Resolves with its response, or with `refused(error)` if it is not
   * admitted, or if the connection closes or the core is dropped first.
   */
  call<Response>(
    requestFor: (token: number) => Request,
    { refused, signal }: PartitionRequest<Response>,
  ): Promise<Response> {
    const error = signal?.aborted === true ? 'NETWORK_EXCEPTION' : this.refusal
    if (error !== null) return Promise.resolve(refused(error))
    const token = this.#nextToken++
    const request = requestFor(token)
    const subject = this.subjectOf(request)
    const nowMs = this.options.clock.monotonicMs()
    if (subject !== null && this.#isolation.isRefused(subject, nowMs)) {
      return Promise.resolve(refused('UNKNOWN_SERVER_ERROR'))
    }
    const { promise, resolve } = Promise.withResolvers<Response>()
    const onAbort = () => {
      if (!this.#waiting.delete(token)) return
      resolve(refused('NETWORK_EXCEPTION'))
      const event = this.abandoned(request, token)
      if (event !== null) this.feed(event)
    }
    const respond = (response: Response) => {
      signal?.removeEventListener('abort', onAbort)
      resolve(response)
    }
    this.#waiting.set(token, { resolve: respond, refuse: (why) => respond(refused(why)) })
    const { core } = this
    this.feed(request)
    if (this.core !== core && subject !== null) this.#isolation.onFault(subject, nowMs)
    // Most requests are answered at once; only waiting ones must notice a closed connection.
    if (this.#waiting.has(token)) signal?.addEventListener('abort', onAbort)
    return promise
  }

  /** Passes an event to the core; ignored while loading. */
  feed(event: Event | CommonEvent | Request): void {
    const { core } = this
    if (core === undefined || this.isClosed) return
    let effects: readonly (Effect | RespondEffect | WriteEffect)[]
    try {
      effects = this.step(core, event)
    } catch (error) {
      // The core detected a bug.
      this.#reload(error, 'NOT_COORDINATOR')
      return
    }
    for (const effect of effects) {
      if (isRespond(effect)) this.#respond(effect.token, effect.response)
      else if (isWrite(effect)) this.#queue.push(effect)
      else this.execute(effect)
    }
  }

  close(): void {
    this.#abort.abort()
    this.#drop('NOT_COORDINATOR')
  }

  #respond(token: number, response: unknown): void {
    const waiting = this.#waiting.get(token)
    // The connection was closed meanwhile.
    if (waiting === undefined) return
    this.#waiting.delete(token)
    waiting.resolve(response as never)
  }

  #newQueue(): AppendQueue {
    const { writer, partition, leaderEpoch, clock, onFault } = this.options
    return new AppendQueue({
      append: async (records, kind) => {
        const as = { timestampMs: clock.nowMs(), kind, leaderEpoch }
        this.#lastOffset = await writer.append(partition, records, as)
      },
      onWritten: (writeId, error, hasEarlierParts) =>
        this.#written(writeId, error, hasEarlierParts),
      onFault: (error) => onFault(partition, error),
    })
  }

  #written(writeId: number, error: KafkaErrorName | null, hasEarlierParts: boolean): void {
    if (error === null || !(hasEarlierParts || mayBeWritten.has(error))) {
      this.feed({ type: 'written', writeId, error, lastOffset: this.#lastOffset })
      return
    }
    // The core would undo the change, but records of it are or may become committed: reload.
    const why = mayBeWritten.has(error)
      ? `it is not known whether a write is committed: ${error}`
      : `only a part of a write is committed: ${error}`
    this.#reload(new BrokerError(error, why), 'COORDINATOR_NOT_AVAILABLE')
  }

  /** Rebuilds the core from its records, which are still correct. */
  #reload(error: unknown, refusal: KafkaErrorName): void {
    this.options.onFault(this.options.partition, error)
    void this.#unload(refusal).then(() => this.load())
  }

  /** Resolves after the append in progress, so that the next load reads its records, too. */
  #unload(refusal: KafkaErrorName): Promise<void> {
    const queue = this.#queue
    this.#drop(refusal)
    this.#queue = this.#newQueue()
    return queue.close()
  }

  #drop(why: KafkaErrorName): void {
    this.core = undefined
    void this.#queue.close()
    this.onDropped()
    for (const waiting of this.#waiting.values()) waiting.refuse(why)
    this.#waiting.clear()
  }
}

function isRespond(effect: { readonly type: string }): effect is RespondEffect {
  return effect.type === 'respond'
}

function isWrite(effect: { readonly type: string }): effect is WriteEffect {
  return effect.type === 'write'
}
