// A member of a share group (KIP-932), as an async iterable of records. Each record is locked for
// this worker until it is acknowledged, released or rejected, or the lock expires. Any number of
// workers share the topics' records. Keeps its membership and follows leader changes.

import { setTimeout } from '@samsa/base/timers'
import { openServerStream } from '@samsa/proto/grpc/calls'
import {
  type RefusedPartition,
  type ShareAssignment,
  type SharedPartition,
  Storage,
  type WorkResponse,
} from '@samsa/proto/grpc/gen/storage'
import {
  type Checks,
  checkCount,
  checkedLater,
  checkMember,
  checkOptions,
  checkPatience,
  checkSignal,
} from './arguments.ts'
import { type CloseOptions, checkClose, InHand } from './closing.ts'
import type { Connections } from './connections.ts'
import { errorOfCall, SamsaError } from './errors.ts'
import { type Health, healthOf, outsideGroup, warnOfStalls } from './health.ts'
import { endsLock, KeptLocks, type TopicIdPartition } from './kept-locks.ts'
import {
  closeTimeoutMs,
  deliveryTimeoutMsDefault,
  hintsInARowMax,
  joinTimeoutMs,
  prefetchDefault,
} from './limits.ts'
import { type Arrived, Prefetched } from './prefetched.ts'
import { backoffMs, pause } from './retry.ts'
import type { Topics } from './topics.ts'
import type { Warn } from './warnings.ts'
import { WorkLink } from './work-link.ts'
import { lockOf, type TakenRecord, type WorkRecord, workRecord } from './work-record.ts'

export type { WorkRecord }

export interface WorkerOptions {
  readonly group: string
  readonly topics: readonly string[]
  /**
   * Most records that each broker sends ahead. With 1, a record is requested only when the
   * iteration asks for the next one, so that at most one per broker waits here while other workers
   * are idle. Default: 100.
   */
  readonly prefetch?: number
  /** How long to retry after temporary errors. Default: two minutes. */
  readonly retryTimeoutMs?: number
  readonly signal?: AbortSignal
}

const checks: Checks<WorkerOptions> = {
  group: checkedLater,
  topics: checkedLater,
  prefetch: checkCount,
  retryTimeoutMs: checkPatience,
  signal: checkSignal,
}

export interface WorkerContext {
  readonly connections: Connections
  readonly topics: Topics
  readonly warn: Warn
  /** Called when a new connection or leader does not grant a taken record's lock again. */
  readonly onLockLost?: (record: WorkRecord, error: unknown) => void
  /** Called for a topic that is new to the group, which starts at its end. */
  readonly onStartAtEnd: (topic: string) => void
  /** After this time, prefetched records go to other workers. Default: the duration of a lock. */
  readonly prefetchWaitMsMax?: number
}

interface Received extends Arrived {
  readonly link: WorkLink
  readonly record: TakenRecord
  /** Whether the lock outlives a change of leader. */
  readonly hasHandover: boolean
}

export class Worker implements AsyncIterable<WorkRecord> {
  readonly #context: WorkerContext
  readonly #options: WorkerOptions
  readonly #memberId = crypto.randomUUID()
  readonly #closing = new AbortController()
  readonly #links = new Map<string, WorkLink>()
  readonly #locks: KeptLocks
  /** Names of topics by their ids. */
  readonly #names = new Map<string, string>()
  #assigned: readonly SharedPartition[] = []
  /** The assigned partitions by the addresses of their leaders. */
  #leaders: ReadonlyMap<string, SharedPartition[]> = new Map()
  /** Why it is not a member; null while it is one. */
  #outside: string | null = outsideGroup(null)
  #unwatch = () => {}
  #stallTimer: NodeJS.Timeout | undefined
  readonly #inHand = new InHand()
  /** The last record that the loop has got. */
  #current: WorkRecord | null = null
  readonly #prefetched: Prefetched<Received>
  /** Falls when records have waited too long, and grows again while the application waits. */
  #prefetch: number
  #wake: () => void = () => {}
  #failure: SamsaError | null = null
  #failures = 0
  /** As the last records said; assumed before the first. */
  #hasHandover = true
  #isSpreading = false
  #isStale = false
  #isPausing = false
  #isStopped = false
  #member: Promise<void> | null = null
  #closed: Promise<void> | null = null

  constructor(context: WorkerContext, options: WorkerOptions) {
    checkOptions('client.worker', options, checks)
    checkMember('a worker', options)
    this.#context = context
    this.#options = options
    this.#prefetch = options.prefetch ?? prefetchDefault
    this.#prefetched = new Prefetched({
      onChange: () => this.#wake(),
      onReturned: () => (this.#prefetch = 1),
      waitMsMax: context.prefetchWaitMsMax,
    })
    const { signal } = this.#closing
    this.#locks = new KeptLocks({
      linkFor: async ({ topicId, partition }) => {
        const address = await context.topics.leader(this.#names.get(topicId) ?? '', partition)
        if (signal.aborted) throw new SamsaError('INVALID_RECORD_STATE', 'the worker is closed')
        return this.#link(address)
      },
      onFailed: ({ topicId }) => context.topics.forget(this.#names.get(topicId) ?? ''),
      retryTimeoutMs: options.retryTimeoutMs ?? deliveryTimeoutMsDefault,
      signal,
    })
  }

  get health(): Health {
    if (this.#failure !== null) return healthOf(this.#failure.message)
    if (this.#isStopped) return healthOf('it is closed')
    if (this.#outside !== null) return healthOf(this.#outside)
    if (this.#assigned.length === 0) {
      return healthOf(`it has no partitions. Check that ${this.#options.topics.join()} exists`)
    }
    const links = [...this.#links.values()]
    const lacking = this.#assigned.find((one) => !links.some((link) => link.serves(one)))
    return healthOf(lacking ? `no leader serves ${lacking.topic}-${lacking.partition}` : null)
  }

  /** Can be iterated once; rejects when the work cannot continue. */
  async *[Symbol.asyncIterator](): AsyncGenerator<WorkRecord, void> {
    const { signal, prefetch = prefetchDefault } = this.#options
    const stop = () => this.stop()
    signal?.addEventListener('abort', stop, { once: true })
    if (signal?.aborted === true) stop()
    try {
      for (;;) {
        const record = await this.take(prefetch)
        if (record === null) return
        this.#current = record
        this.#inHand.take()
        yield record
        this.#inHand.putDown()
      }
    } finally {
      signal?.removeEventListener('abort', stop)
      this.#inHand.putDown()
      await this.close()
    }
  }

  /** One step of the iteration, for a single caller at a time. Null after `stop` or `close`. */
  async take(prefetch: number): Promise<TakenRecord | null> {
    if (this.#member === null && !this.#isStopped) this.#start()
    this.#prefetch = Math.min(prefetch, this.#prefetch)
    while (!this.#isStopped) {
      if (this.#failure !== null) throw this.#failure
      for (const link of this.#links.values()) link.fill(this.#prefetch)
      const next = this.#prefetched.take()
      if (next !== undefined) {
        const { lock, link, record } = next
        const onLost = (error: unknown) => this.#context.onLockLost?.(record, error)
        if (next.hasHandover) this.#locks.add({ lock, link, onLost })
        return record
      }
      if (this.#prefetched.isShort) this.#prefetch = Math.min(prefetch, 2 * this.#prefetch)
      await new Promise<void>((resolve) => (this.#wake = resolve))
    }
    return null
  }

  #start(): void {
    const { topics, warn } = this.#context
    // An error of the membership is stored, and thrown by `take`.
    this.#member = this.#stayMember().catch((error: unknown) => this.#fail(errorOfCall(error)))
    this.#unwatch = topics.watch(this.#options.topics, () => this.#leaveReplaced())
    this.#stallTimer = warnOfStalls(this, `A worker of the group ${this.#options.group}`, warn)
  }

  /** Takes no more records. Those that were taken can be acknowledged until `close`. */
  stop(): void {
    if (this.#isStopped) return
    this.#isStopped = true
    clearInterval(this.#stallTimer)
    for (const link of this.#links.values()) link.work([])
    this.#prefetched.returnAll()
    this.#wake()
  }

  /** Lets the loop finish its record, sends pending acknowledgements, and releases the others. */
  async close(options: CloseOptions = {}): Promise<void> {
    checkClose(options)
    this.stop()
    await this.#inHand.closeAfter(() => (this.#closed ??= this.#close()), options)
  }

  async #close(): Promise<void> {
    this.#closing.abort()
    this.#unwatch()
    this.#prefetched.close()
    await Promise.all(Array.from(this.#links.values(), (link) => link.close(closeTimeoutMs)))
    await this.#member
  }

  #fail(error: SamsaError): void {
    this.#failure ??= error
    this.#wake()
  }

  async #stayMember(): Promise<void> {
    const { signal } = this.#closing
    const { topics } = this.#context
    const { retryTimeoutMs = deliveryTimeoutMsDefault } = this.#options
    let address = topics.anyBroker()
    let hints = 0
    let attempt = 0
    let failingSinceMs: number | null = null
    while (!signal.aborted) {
      try {
        await this.#join(address, () => {
          this.#outside = null
          hints = 0
          attempt = 0
          failingSinceMs = null
        })
      } catch (cause) {
        if (signal.aborted) return
        const error = errorOfCall(cause)
        this.#outside = outsideGroup(error)
        failingSinceMs ??= performance.now()
        const isLate = performance.now() - failingSinceMs > retryTimeoutMs
        if (!error.retriable || isLate) throw error
        const named = topics.routeTo(error.leader)
        if (named !== null && ++hints <= hintsInARowMax) {
          address = named
          continue
        }
        hints = 0
        await pause(backoffMs(attempt++), signal)
        address = topics.anyBroker()
      }
    }
  }

  /** Rejects when the stream ends. */
  async #join(address: string, onResponse: () => void): Promise<void> {
    const { signal } = this.#closing
    const { group: groupId, topics } = this.#options
    const request = { groupId, memberId: this.#memberId, topics }
    const { connections } = this.#context
    const stream = openServerStream(connections.to(address), Storage.joinShareGroup, request)
    connections.own(stream)
    const cancel = () => stream.cancel()
    const silence = setTimeout(cancel, joinTimeoutMs)
    signal.addEventListener('abort', cancel, { once: true })
    // An error may be emitted after the loop below has ended, and must not go unhandled.
    stream.on('error', () => undefined)
    try {
      for await (const response of stream) {
        clearTimeout(silence)
        onResponse()
        const { partitions, topicsFromEnd } = response as ShareAssignment
        for (const topic of topicsFromEnd) this.#context.onStartAtEnd(topic)
        this.#assigned = partitions
        for (const { topic, topicId } of this.#assigned) this.#names.set(topicId, topic)
        void this.#spread()
      }
      throw new SamsaError('NETWORK_EXCEPTION', 'the stream has ended', { retriable: true })
    } finally {
      clearTimeout(silence)
      signal.removeEventListener('abort', cancel)
      stream.cancel()
    }
  }

  /** Tells each leader which partitions to send records of; never rejects. */
  async #spread(): Promise<void> {
    const { signal } = this.#closing
    if (this.#isStopped) return
    this.#isStale = true
    if (this.#isSpreading) return
    this.#isSpreading = true
    while (this.#isStale && !signal.aborted) {
      this.#isStale = false
      const byLeader = await this.#byLeader()
      if (signal.aborted || this.#isStopped) break
      this.#leaders = byLeader
      for (const [address, link] of this.#links) if (!byLeader.has(address)) link.work([])
      for (const [address, partitions] of byLeader) {
        const link = this.#link(address)
        link.work(partitions)
        for (const one of this.#hasHandover ? partitions : []) {
          const former = this.#locks.serve(link, one)
          if (former !== null && former !== link) this.#leave(former, one)
        }
      }
      this.#wake()
    }
    this.#isSpreading = false
  }

  async #byLeader(): Promise<Map<string, SharedPartition[]>> {
    const byLeader = new Map<string, SharedPartition[]>()
    for (const one of this.#assigned) {
      try {
        const address = await this.#context.topics.leader(one.topic, one.partition)
        const list = byLeader.get(address)
        if (list === undefined) byLeader.set(address, [one])
        else list.push(one)
      } catch {
        // The partition has no leader at the moment.
        void this.#spreadLater()
      }
    }
    return byLeader
  }

  /** A leader that has been replaced says so, unless it hangs or is cut off. */
  #leaveReplaced(): void {
    const { topics } = this.#context
    for (const [address, partitions] of this.#leaders) {
      const link = this.#links.get(address)
      const moved = partitions.filter(({ topic, partition }) =>
        topics.isReplaced({ topic, partition, address }),
      )
      if (link === undefined || moved.length === 0) continue
      if (moved.length === partitions.length) link.cancel()
      else for (const one of moved) this.#leave(link, one)
      void this.#spreadLater()
    }
  }

  /** The locks of this partition are no longer at that link's broker. */
  #leave(link: WorkLink, { topicId, partition }: TopicIdPartition): void {
    const isLost = (one: TopicIdPartition) => one.topicId === topicId && one.partition === partition
    this.#locks.move(link, isLost)
    this.#prefetched.drop((one) => one.link === link && one.hasHandover && isLost(one.lock))
  }

  /** Calls #spread after a backoff; further calls during the backoff are merged into one. */
  async #spreadLater(): Promise<void> {
    if (this.#isPausing) return
    this.#isPausing = true
    await pause(backoffMs(this.#failures++), this.#closing.signal)
    this.#isPausing = false
    await this.#spread()
  }

  #link(address: string): WorkLink {
    const known = this.#links.get(address)
    if (known !== undefined) return known
    const created: WorkLink = new WorkLink({
      connections: this.#context.connections,
      address,
      groupId: this.#options.group,
      memberId: this.#memberId,
      onRecords: (response) => this.#onRecords(created, response),
      onRefused: (refused) => this.#onRefused(created, refused),
      onEnd: (error) => this.#onEnd(address, created, error),
    })
    this.#links.set(address, created)
    return created
  }

  #onRecords(link: WorkLink, response: WorkResponse): void {
    const { records, hasHandover, lockDurationMs } = response
    if (this.#closing.signal.aborted) return
    this.#failures = 0
    this.#hasHandover = hasHandover
    const received = records.map((shared) => {
      const lock = lockOf(shared)
      const topic = this.#names.get(shared.topicId) ?? ''
      const record: TakenRecord = workRecord(topic, shared, lockDurationMs, (what) => {
        if (record === this.#current && endsLock(what)) this.#inHand.putDown()
        if (hasHandover) return this.#locks.acknowledge(lock, what)
        return link.acknowledge({ ...lock, ...what })
      })
      return { link, lock, record, hasHandover, lockDurationMs }
    })
    this.#prefetched.add(received)
    if (this.#isStopped) this.#prefetched.returnAll()
    this.#wake()
  }

  #onRefused(link: WorkLink, refused: readonly RefusedPartition[]): void {
    const { topics } = this.#context
    for (const { topicId, partition, error } of refused) {
      const topic = this.#names.get(topicId) ?? ''
      const leader = error?.leader ?? null
      if (leader === null || !topics.learn(topic, partition, leader)) topics.forget(topic)
      // After other errors the broker still has the locks.
      if (error?.name === 'NOT_LEADER_OR_FOLLOWER') this.#leave(link, { topicId, partition })
    }
    void this.#spreadLater()
  }

  #onEnd(address: string, link: WorkLink, error: SamsaError | null): void {
    if (this.#links.get(address) === link) this.#links.delete(address)
    this.#prefetched.drop((one) => one.link === link)
    if (this.#closing.signal.aborted) return
    // Temporary errors fail the worker only if it cannot join the group either.
    if (error?.retriable === false) return this.#fail(error)
    for (const topic of this.#options.topics) this.#context.topics.forget(topic)
    this.#locks.move(link, () => true)
    void this.#spreadLater()
  }
}
