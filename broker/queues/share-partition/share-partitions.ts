// The share partitions that this broker leads, and the share sessions that fetch from them. A share
// partition exists from its first use until the leadership ends, or until its group has no session
// or other user here and no dead letters to write. Owns both tables; what a share partition
// does is in share-partition.ts.

import type { TopicImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { partOfLimits, type ShareGroupSettings } from '../../config/share-groups.ts'
import type { QueueConfig } from '../../config/topic-configs.ts'
import type { Persister, SharePartitionKey } from '../../coordinator/share/persister.ts'
import { wholeLog } from '../../log/partition-log.ts'
import type { LookUps } from '../../partition/io/look-up.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import type { ReadCache } from '../read/cache.ts'
import { backlogOf, prepareBacklog, type ShareBacklog } from './count/backlog.ts'
import { LogCounts } from './count/log-counts.ts'
import type { DeadLetterTopics } from './dead-letters/letter-writer.ts'
import { ErrorRoom } from './dead-letters/worker-errors.ts'
import { Deliveries } from './deliveries.ts'
import type { TraceSink } from './delivery-trace.ts'
import {
  reconnectGraceMs,
  refusalLogIntervalMs,
  sessionPartitionsMax,
  sharePartitionsMax,
} from './limits.ts'
import type { KeepTerms } from './load.ts'
import { PartitionMap } from './partition-map.ts'
import { AbsentWorkers, RecentOutcomes } from './reconnects.ts'
import { RunBudget } from './run-budget.ts'
import { BacklogScans } from './select/backlog-scans.ts'
import { ExpirySweeps } from './select/expiry-sweep.ts'
import { ShareMetrics } from './share-metrics.ts'
import { SharePartition, type SharePartitionOptions } from './share-partition.ts'
import { type ShareSession, ShareSessions } from './share-sessions.ts'

export interface SharePartitionsOptions
  extends Pick<SharePartitionOptions, 'isQueue' | 'createState' | 'storesHolders' | 'onPurged'> {
  /** The largest record that the state store takes. */
  readonly stateBytesMax: () => number
  readonly heapBytesMax?: number
  readonly persister: Persister
  readonly replicas: Pick<ReplicaManager, 'writable' | 'find' | 'mayWrite' | 'untilSure'>
  readonly lookUps: Pick<LookUps, 'find' | 'decompressorOf'>
  readonly readCache: ReadCache
  /**
   * A group has other defaults in a topic whose queue it is. So has one that is kept: only queues
   * are, and their first request can be faster than the news of their declaration.
   */
  readonly settings: (groupId: string, topic?: string, isKept?: boolean) => ShareGroupSettings
  readonly partitionCount: (topic: string) => number
  /** Returns the queue config of a topic, by name. */
  readonly queue: (topic: string) => QueueConfig
  readonly deadLetters: DeadLetterTopics
  /** group.share.max.share.sessions */
  readonly sessionsMax: () => number
  readonly clock: Clock
  readonly timers: Timers
  /** Reports a share partition that cannot be served. Rate-limited: members keep fetching. */
  readonly onRefused: (key: SharePartitionKey, error: KafkaErrorName) => void
}

/** A client's connection; the signal aborts when it closes. */
export interface ClientConnection {
  readonly signal: AbortSignal
}

interface Keeper {
  readonly creates: boolean
  readonly terms?: KeepTerms | undefined
}

type Adapt = (options: SharePartitionOptions) => SharePartitionOptions

export class SharePartitions {
  readonly #options: SharePartitionsOptions
  #traceSink: TraceSink | null = null
  readonly metrics = new ShareMetrics()
  readonly scans = new BacklogScans()
  readonly logCounts: LogCounts
  readonly sessions: ShareSessions
  readonly #groups = new Map<string, PartitionMap<SharePartition>>()
  /** Writes in progress of ended share partitions; a successor waits for them before it loads. */
  readonly #settling = new Map<string, Promise<void>>()
  readonly #connections = new WeakMap<object, Set<ShareSession>>()
  /** By group: what keeps it in use without sessions. */
  readonly #pins = new Map<string, Set<Keeper>>()
  /** Of the sessions whose members reconnect. */
  readonly #outcomes = new WeakMap<ShareSession, RecentOutcomes>()
  readonly #absent: AbsentWorkers
  readonly #budget: RunBudget
  readonly #errorRoom = new ErrorRoom()
  readonly #sweeps = new ExpirySweeps()
  #count = 0
  #isStopping = false
  #refusalLoggedMs = Number.NEGATIVE_INFINITY

  constructor(options: SharePartitionsOptions) {
    this.#options = options
    this.logCounts = new LogCounts(options)
    this.#budget = new RunBudget(options.stateBytesMax, options.heapBytesMax)
    this.#absent = new AbsentWorkers(options.timers)
    const { sessionsMax } = options
    this.sessions = new ShareSessions({ sessionsMax, partitionsMax: sessionPartitionsMax })
  }

  /** Sets the receiver of trace events. */
  setTraceSink(trace: TraceSink): void {
    this.#traceSink = trace
  }

  get time(): Pick<SharePartitionsOptions, 'clock' | 'timers'> {
    return this.#options
  }

  get count(): number {
    return this.#count
  }

  *all(): Generator<SharePartition, void> {
    for (const partitions of this.#groups.values()) yield* partitions.values()
  }

  /** The isolation and the limit of deliveries are right only with the topic. */
  settingsOf(groupId: string, topic?: string): ShareGroupSettings {
    return this.#options.settings(groupId, topic, this.#isKept(groupId))
  }

  /** With the partition's part of the limits. The result stays the same object, for caches. */
  #settingsAt(groupId: string, topic: string, index: number): () => ShareGroupSettings {
    let last: { all: ShareGroupSettings; count: number; own: ShareGroupSettings } | null = null
    return () => {
      const all = this.settingsOf(groupId, topic)
      if (all.limits === null) return all
      const count = this.#options.partitionCount(topic)
      if (last?.all !== all || last.count !== count) {
        last = { all, count, own: { ...all, limits: partOfLimits(all.limits, { index, count }) } }
      }
      return last.own
    }
  }

  onConfigsChanged(groupId: string): void {
    for (const partition of this.#groups.get(groupId)?.values() ?? []) partition.expireLocks()
  }

  #isKept(groupId: string): boolean {
    const pins = this.#pins.get(groupId)
    if (pins !== undefined) for (const { creates } of pins) if (creates) return true
    return false
  }

  existing(groupId: string, topicId: string, index: number): SharePartition | undefined {
    return this.#groups.get(groupId)?.get(topicId, index)
  }

  /** Returns the share partition, created if necessary, or the error for the client. */
  find(
    groupId: string,
    topic: TopicImage | undefined,
    index: number,
    adapt?: Adapt,
  ): SharePartition | KafkaErrorName {
    // A leader that may not write may have a successor that delivers the same records.
    const partition = this.#options.replicas.writable(topic, index)
    if (typeof partition === 'string') return partition
    const known = this.existing(groupId, partition.topicId, index)
    if (known !== undefined) return known
    return this.#count < sharePartitionsMax
      ? this.#create(groupId, partition, adapt)
      : 'UNKNOWN_SERVER_ERROR'
  }

  #create(groupId: string, partition: Partition, adapt?: Adapt): SharePartition {
    const { topicId, index } = partition
    const key = { groupId, topicId, partition: index }
    const options: SharePartitionOptions = {
      ...this.#options,
      clock: anchored(this.#options.clock),
      logCounts: this.logCounts,
      budget: this.#budget,
      errorRoom: this.#errorRoom,
      isKept: () => this.#isKept(groupId),
      terms: [...(this.#pins.get(groupId) ?? [])].find(({ terms }) => terms)?.terms,
      key,
      partition,
      settings: this.#settingsAt(groupId, partition.topic, index),
      queue: () => this.#options.queue(partition.topic),
      traceSink: () => this.#traceSink,
      metrics: this.metrics,
      scans: this.scans,
      after: this.#settling.get(textOf(key)) ?? Promise.resolve(),
      onEnd: (ended) => this.#onEnd(ended),
      onRefused: (refused, error) => this.#onRefused(refused, error),
    }
    const created = new SharePartition(adapt?.(options) ?? options)
    const partitions = this.#groups.get(groupId) ?? new PartitionMap<SharePartition>()
    if (partitions.size === 0) this.#groups.set(groupId, partitions)
    partitions.set(topicId, index, created)
    this.#count++
    return created
  }

  #onRefused(key: SharePartitionKey, error: KafkaErrorName): void {
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs - this.#refusalLoggedMs < refusalLogIntervalMs) return
    this.#refusalLoggedMs = nowMs
    this.#options.onRefused(key, error)
  }

  #onEnd(ended: SharePartition): void {
    const { groupId, topicId, partition: index } = ended.key
    const partitions = this.#groups.get(groupId)
    if (partitions?.get(topicId, index) !== ended) return
    partitions.delete(topicId, index)
    if (partitions.size === 0) this.#groups.delete(groupId)
    this.#count--
    const text = textOf(ended.key)
    const settled = ended.settled.then(() => {
      if (this.#settling.get(text) === settled) this.#settling.delete(text)
    })
    this.#settling.set(text, settled)
  }

  /**
   * Opens a session that replaces the member's old one. Returns null at the session limit, or if
   * the connection has already closed: nothing would end the session. A member that `reconnects`
   * renews its locks in the new session, if its group has a handover.
   */
  openSession(
    groupId: string,
    memberId: string,
    connection: ClientConnection,
    { reconnects = false } = {},
  ): ShareSession | null {
    if (connection.signal.aborted) return null
    this.#refresh(groupId)
    const old = this.sessions.find(groupId, memberId)
    // A client that restarts its session on the same connection keeps its acquired records,
    // unless their locks never expire: it may have dropped its acknowledgements.
    const { hasConnectionLocks, hasHandover } = this.settingsOf(groupId)
    const owner = old?.connection === connection && !hasConnectionLocks ? old.owner : null
    if (old !== undefined) {
      this.sessions.close(old)
      if (owner === null && !this.#suspend(old)) this.#release(old)
    }
    const key = { groupId, memberId }
    const former = reconnects ? this.#absent.find(key) : undefined
    const open = () => this.sessions.open(key, connection, former?.owner ?? owner)
    const session = open() ?? (this.#makeRoom() ? open() : null)
    if (session === null) {
      if (owner !== null && old !== undefined) this.#release(old)
      return null
    }
    this.#watch(connection, session)
    this.#absent.end(key, former !== undefined)
    if (reconnects && hasHandover) {
      this.#outcomes.set(session, new RecentOutcomes(former && this.#outcomes.get(former)))
    }
    return session
  }

  /** Undefined unless the session's locks can outlive its connection. */
  outcomesOf(session: ShareSession): RecentOutcomes | undefined {
    return this.#outcomes.get(session)
  }

  /** Keeps a closed session's locks for a moment. Returns false if its member will not return. */
  #suspend(session: ShareSession): boolean {
    const { groupId, owner } = session
    if (!this.#outcomes.has(session) || this.#isStopping) return false
    for (const partition of this.#groups.get(groupId)?.values() ?? []) {
      partition.change((core, _, nowMs) => {
        core.suspend({ owner, lockEndMs: nowMs + reconnectGraceMs })
      })
    }
    const release = this.#keep(groupId, { creates: false })
    this.#absent.add(session, (hasReturned) => {
      if (!hasReturned) this.#release(session)
      // It never rejects.
      void release()
    })
    return true
  }

  /**
   * While a group has no members, its offsets can be reset and it can be deleted. So its unused
   * share partitions end, and their state is loaded again: at once if dead letters may be
   * pending, as the new member may never fetch from them.
   */
  #refresh(groupId: string): void {
    for (const known of this.#groups.get(groupId)?.values() ?? []) {
      if (!known.isLeft) {
        known.checkStore()
        continue
      }
      const { mayHaveLetters } = known
      known.end('NOT_LEADER_OR_FOLLOWER')
      const partition = this.#options.replicas.find(known.key.topicId, known.key.partition)
      if (mayHaveLetters && partition?.isLeader === true) this.#create(groupId, partition)
    }
  }

  /** Closes the sessions that have no partition led here; returns whether there were any. */
  #makeRoom(): boolean {
    const replicas = this.#options.replicas
    const idle = [...this.sessions.all()].filter(({ partitions }) =>
      partitions.values().every(({ topicId, index }) => {
        return replicas.find(topicId, index)?.isLeader !== true
      }),
    )
    for (const session of idle) this.closeSession(session)
    return idle.length > 0
  }

  #watch(connection: ClientConnection, session: ShareSession): void {
    let sessions = this.#connections.get(connection)
    if (sessions === undefined) {
      const opened = new Set<ShareSession>()
      sessions = opened
      this.#connections.set(connection, opened)
      const onClose = () => {
        for (const one of opened)
          if (this.closeSession(one, { isBroken: true })) this.metrics.evictedSessions++
      }
      connection.signal.addEventListener('abort', onClose, { once: true })
    }
    for (const one of sessions) if (!this.sessions.isOpen(one)) sessions.delete(one)
    sessions.add(session)
  }

  /**
   * Releases the session's records: at once, unless it `isBroken` and its member reconnects.
   * Returns false if it was already closed.
   */
  closeSession(session: ShareSession, { isBroken = false } = {}): boolean {
    if (!this.sessions.close(session)) return false
    if (!isBroken || !this.#suspend(session)) this.#release(session)
    if (!this.#isUsed(session.groupId)) void this.#endGroup(session.groupId)
    return true
  }

  #release({ groupId, owner }: ShareSession): void {
    if (this.#isStopping && this.settingsOf(groupId).hasHandover) return
    for (const partition of this.#groups.get(groupId)?.values() ?? []) partition.release(owner)
  }

  /**
   * Keeps the group's share partitions loaded without sessions, and has missing states created,
   * until the returned function is called.
   */
  keep(groupId: string, terms?: KeepTerms): () => void {
    const release = this.#keep(groupId, { creates: true, terms })
    // One that was loaded on other terms may have shortened the stored locks.
    for (const known of terms ? (this.#groups.get(groupId)?.values() ?? []) : []) {
      if (known.terms !== terms) known.leave()
    }
    this.#refresh(groupId)
    // It never rejects.
    return () => void release()
  }

  #keep(groupId: string, keeper: Keeper): () => Promise<void> {
    const pins = this.#pins.get(groupId) ?? new Set()
    this.#pins.set(groupId, pins.add(keeper))
    return async () => {
      if (pins.delete(keeper) && pins.size === 0) this.#pins.delete(groupId)
      if (!this.#isUsed(groupId)) await this.#endGroup(groupId)
    }
  }

  /**
   * Finishes all that no consumer has; for a queue that `isEnding`, also what they have. Resolves
   * with the number once that is stored.
   */
  async purge(
    groupId: string,
    topic: TopicImage | undefined,
    index: number,
    { isEnding = false } = {},
  ): Promise<number | KafkaErrorName> {
    this.#refresh(groupId)
    const release = this.#keep(groupId, { creates: isEnding })
    try {
      const found = this.find(groupId, topic, index)
      if (typeof found === 'string') return found
      await found.loaded
      await found.prepareBacklog()
      // A release that is being stored would bring its record back.
      if (isEnding) await found.stored()
      const count = found.purge({ isEnding })
      if (count !== null && (await found.stored())) return count
      return found.error ?? 'COORDINATOR_LOAD_IN_PROGRESS'
    } finally {
      await release()
    }
  }

  /** Null if the group's state is not known. Changes nothing, whether it has members or not. */
  async backlog(groupId: string, { log, leaderEpoch }: Leading): Promise<ShareBacklog | null> {
    const key = { groupId, topicId: log.topicId, partition: log.partition }
    const loaded = this.existing(groupId, key.topicId, key.partition)
    // After a reset it stays loaded until its next write fails.
    if (loaded?.deliveries && (await loaded.isReplaced()) !== true) {
      const end = loaded.reads.visibleEnd
      await loaded.prepareBacklog(end)
      return loaded.backlog(end)
    }
    const { persister, clock, isQueue, queue } = this.#options
    await this.#settling.get(textOf(key))
    const state = await persister.read(key, leaderEpoch)
    if (typeof state === 'string' || state.startOffset < 0) return null
    // No member is here to claim records, and each stored pause lasts until its end.
    const takeover = { nowMs: clock.nowMs(), logEnd: 0, settings: {}, lockMsMax: Infinity }
    const window = Deliveries.load(state, takeover)
    window.logStartsAt(wholeLog(log).logStartOffset)
    const { isReadCommitted, filter } = this.settingsOf(groupId, log.topic)
    const applied = isQueue(key) || queue(log.topic).isEnabled ? filter : null
    const records = this.logCounts.records(log, isQueue(key) || isReadCommitted, applied)
    const { end } = records
    await prepareBacklog(window, records, end)
    return backlogOf(window, records, end)
  }

  /** Finishes expired records, even if the group has no members. */
  async settle(groupId: string, topic: TopicImage, partitions: readonly number[]): Promise<void> {
    const release = this.#keep(groupId, { creates: false })
    try {
      const found = partitions.map((index) => this.find(groupId, topic, index))
      const nowMs = this.#options.clock.monotonicMs()
      const served = found.filter((one) => typeof one !== 'string')
      await Promise.all(served.map((one) => one.settle(this.#sweeps.of(textOf(one.key), nowMs))))
    } finally {
      await release()
    }
  }

  #isUsed(groupId: string): boolean {
    return this.sessions.has(groupId) || this.#pins.has(groupId)
  }

  /** Ends the share partitions of a group without sessions here, after storing pending changes. */
  async #endGroup(groupId: string): Promise<void> {
    const partitions = this.#groups.get(groupId)?.values() ?? []
    const flush = () => Promise.all(partitions.map((partition) => partition.flushed()))
    await flush()
    if (this.#isUsed(groupId)) return
    const marked = partitions.filter(({ deliveries, key, hasEnded }) => {
      return deliveries?.hasMark === true && !hasEnded && !this.#options.isQueue(key)
    })
    if (marked.length > 0) {
      for (const partition of marked) this.#clearMark(partition)
      await flush()
      if (this.#isUsed(groupId)) return
    }
    for (const partition of partitions) partition.leave()
  }

  /** Waits for a handover first, or each member that stays for less would start it anew. */
  #clearMark(partition: SharePartition): void {
    const isOver = () => partition.hasEnded || partition.deliveries?.locked === 0
    if (isOver()) return void partition.change((core) => core.clearMark())
    const release = this.#keep(partition.key.groupId, { creates: false })
    const listener = () => {
      // It never rejects.
      if (isOver() && partition.listeners.delete(listener)) void release()
    }
    partition.listeners.add(listener)
  }

  /** Call before the broker closes its connections: their members go on, and keep their locks. */
  beginStopping(): void {
    this.#isStopping = true
  }

  /** share.version was switched off, or the broker stops. */
  close(): void {
    for (const session of this.sessions.all()) this.sessions.close(session)
    for (const partition of this.all()) partition.end('NOT_LEADER_OR_FOLLOWER')
    this.#absent.close()
  }
}

function textOf(key: SharePartition['key']): string {
  return `${key.groupId}:${key.topicId}:${key.partition}`
}

/** Monotonic time that begins at the wall time, so that stored times suit the next leader. */
function anchored(clock: Clock): Clock {
  const shiftMs = Math.round(clock.nowMs() - clock.monotonicMs())
  return { nowMs: () => clock.nowMs(), monotonicMs: () => clock.monotonicMs() + shiftMs }
}
