// A share partition on the leader of its partition, for one leader epoch: the shell around
// deliveries.ts. Loads the state from the store, stores changes with one write at a time, and keeps
// a timer for the next lock to expire; member-reads.ts reads the log. Ends with the leadership,
// when the store refuses it or has another state, or when it is no longer used, and is never
// reused.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Persister, SharePartitionKey } from '../../coordinator/share/persister.ts'
import type { LookUps } from '../../partition/io/look-up.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { AdvanceListener } from '../../partition/replica/partition.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { AcknowledgementBatch } from './acknowledgements.ts'
import { type DeadLetterTopics, DeadLetterWriter } from './dead-letters/letter-writer.ts'
import type { Deliveries, WindowWrite } from './deliveries.ts'
import { retryMs, runsPerTimerMs, settleMsMax } from './limits.ts'
import { type LoadedDeliveries, loadDeliveries } from './load.ts'
import {
  MemberReads,
  type MemberReadsOptions,
  type ReadsHost,
  type Taken,
  type TakeRequest,
} from './member-reads.ts'
import type { ExpirySweep } from './select/expiry-sweep.ts'
import { StoreChecks } from './store-checks.ts'
import { clientError, isPassing } from './store-errors.ts'
import { WaitingFetches } from './waiting-fetches.ts'
import type { Run } from './window.ts'

export type { Taken, TakeRequest }

export interface SharePartitionOptions extends MemberReadsOptions {
  readonly persister: Persister
  readonly lookUps: Pick<LookUps, 'find' | 'unpackerOf'>
  readonly deadLetters: DeadLetterTopics
  /** Resolves once the previous instance for this key has no write in progress. */
  readonly after: Promise<void>
  readonly onEnd: (partition: SharePartition) => void
  /** Called when loading or storing the state fails with a permanent, unexpected error. */
  readonly onRefused: (key: SharePartitionKey, error: KafkaErrorName) => void
}

const notLeader = 'NOT_LEADER_OR_FOLLOWER'

type OnStored = (error: KafkaErrorName | null) => void

export class SharePartition implements AdvanceListener, ReadsHost {
  readonly #options: SharePartitionOptions
  readonly #reads: MemberReads
  readonly waiting = new WaitingFetches(() => this.isReady)
  /** No member uses it any more; it stays only to write its dead letters. */
  isLeft = false
  /** Resolves when the first attempt to load the state has ended. */
  readonly #loaded: Promise<void>
  #deliveries: Deliveries | null = null
  #leading: Leading | null = null
  #stateEpoch = 0
  /** The highest start offset that the store is known to have. */
  #storedStart = -1
  #checks: StoreChecks | null = null
  #ended: KafkaErrorName | null = null
  /** Callbacks of waiting acknowledgements, by write number. One write runs at a time. */
  readonly #onStored = new Map<number, OnStored[]>()
  #writes = 0
  #storing: Promise<void> | null = null
  #retry: { cancel(): void } | null = null
  #letters: DeadLetterWriter | null = null
  #writingLetters: Promise<void> | null = null
  /** The write that has to be stored before more dead letters are written; 0: none. */
  #lettersWrite = 0
  #lockTimer: { cancel(): void } | null = null
  #lockTimerMs = Number.POSITIVE_INFINITY

  constructor(options: SharePartitionOptions) {
    this.#options = options
    this.#reads = new MemberReads(options, this)
    options.partition.listen(this)
    this.#loaded = this.#load(options.after)
  }

  get key(): SharePartitionKey {
    return this.#options.key
  }

  get topic(): string {
    return this.#options.partition.topic
  }

  /** Null until the state is loaded. */
  get deliveries(): Deliveries | null {
    return this.#deliveries
  }

  get hasEnded(): boolean {
    return this.#ended !== null
  }

  /** The error for clients if it has ended or its log is unreadable; otherwise null. */
  get error(): KafkaErrorName | null {
    return this.#ended ?? this.#reads.error
  }

  /** Resolves when the write in progress, if any, has ended. */
  get settled(): Promise<void> {
    return this.#storing ?? Promise.resolve()
  }

  /** Resolves once all changes are stored, or a write has failed and is left for a retry. */
  async flushed(): Promise<void> {
    while (this.#storing !== null) await this.#storing
  }

  /** Whether dead letters are unfinished, or may turn out to be once the state is loaded. */
  get mayHaveLetters(): boolean {
    if (this.#deliveries === null) return this.#options.settings().deadLetters !== null
    return this.#deliveries.archiving > 0 || this.#lettersWrite > 0
  }

  /** Marks it as unused. It ends once its dead letters are written: nothing else writes them. */
  leave(): void {
    this.isLeft = true
    if (!this.mayHaveLetters) this.end(notLeader)
  }

  /**
   * Checks whether the stored state was replaced. Call when a member opens a session: the offsets
   * can be reset, or the group deleted, while hung former members still have their sessions. A
   * group that has caught up makes no write that would reveal this.
   */
  checkStore(): void {
    this.#checks ??= new StoreChecks(this.#options, () => this.#endIfReplaced())
    this.#checks.ask()
  }

  /**
   * Ends this share partition if its stored state was replaced. Also compares the start offset: a
   * new group with the same name may have the same state epoch. Returns false if the check must be
   * repeated.
   */
  async #endIfReplaced(): Promise<boolean> {
    if (this.#leading === null) return false
    const { persister, key } = this.#options
    const knownStart = this.#storedStart
    const stored = await persister.readSummary(key, this.#leading.leaderEpoch).catch(() => null)
    if (stored === null) return false
    if (typeof stored === 'string') return !isPassing(stored)
    if (stored.stateEpoch !== this.#stateEpoch || stored.startOffset < knownStart)
      this.end(notLeader)
    return true
  }

  async #load(after: Promise<void>): Promise<void> {
    const { partition, metrics, clock } = this.#options
    const sinceMs = clock.monotonicMs()
    await after
    try {
      const leading = await partition.lead()
      const loaded = await loadDeliveries({ ...this.#options, leading })
      if (this.#ended !== null) return
      if (typeof loaded === 'string') return this.#afterFailedLoad(loaded)
      this.#leading = leading
      this.#stateEpoch = loaded.stateEpoch
      this.#storedStart = loaded.startOffset
      this.#deliveries = loaded.deliveries
      this.#letters = this.#letterWriter(leading, loaded)
      metrics.onLoaded(clock.monotonicMs() - sinceMs)
      this.#afterChange()
      if (this.isLeft) this.leave()
    } catch (error) {
      this.#afterFailedLoad(
        error instanceof BrokerError ? error.kafkaError : 'UNKNOWN_SERVER_ERROR',
      )
    }
  }

  #afterFailedLoad(error: KafkaErrorName): void {
    if (this.#ended !== null) return
    // A group without members may have been deleted, which is not worth a warning.
    if (!isPassing(error)) return this.isLeft ? this.end(notLeader) : this.#refuse(error)
    this.#retry = this.#options.timers.schedule(retryMs, () => {
      void this.#load(Promise.resolve())
    })
  }

  /** Whether the next fetch may find records. */
  get isReady(): boolean {
    return this.#reads.isReady
  }

  bytesThere(enough: number): Promise<number> {
    return this.#reads.bytesThere(enough)
  }

  take(request: TakeRequest): Promise<Taken> {
    return this.#reads.take(request)
  }

  afterRead(): void {
    this.#store()
    this.#watchLocks()
  }

  /** Finishes expired records, as members' fetches would. */
  async settle(sweep: ExpirySweep): Promise<void> {
    const { timers } = this.#options
    const { promise: isOver, resolve } = Promise.withResolvers<void>()
    const timer = timers.schedule(settleMsMax, resolve)
    await Promise.race([this.#loaded, isOver])
    timer.cancel()
    await this.#reads.finishExpired(sweep, this.#stateEpoch)
    await this.flushed()
  }

  /**
   * Resolves with null once the acknowledgements are stored; with an error if they are refused or
   * undone.
   */
  acknowledge(
    owner: number,
    batches: readonly AcknowledgementBatch[],
  ): Promise<KafkaErrorName | null> {
    if (this.#ended !== null) return Promise.resolve(this.#ended)
    // The state is not loaded yet, so the records were acquired from an earlier leader.
    if (this.#deliveries === null) return Promise.resolve('INVALID_RECORD_STATE')
    const { clock, settings, metrics } = this.#options
    const nowMs = clock.monotonicMs()
    const { error, write } = this.#deliveries.acknowledge(owner, batches, nowMs, settings())
    this.#watchLocks()
    if (error !== null) return Promise.resolve(error)
    metrics.onAcknowledged(batches)
    if (write === 0) return Promise.resolve(null)
    return new Promise((resolve) => {
      const waiting = this.#onStored.get(write) ?? []
      if (waiting.length === 0) this.#onStored.set(write, waiting)
      waiting.push(resolve)
      this.#store()
    })
  }

  /** Releases the records that a session has acquired. */
  release(owner: number): void {
    const { clock, settings } = this.#options
    this.#deliveries?.release(owner, clock.monotonicMs(), settings())
    this.#reads.forget(owner)
    this.#afterChange()
  }

  #afterChange(): void {
    this.#writeDeadLetters()
    this.#store()
    this.#watchLocks()
    this.waiting.wakeNext()
  }

  #letterWriter({ log }: Leading, { stateEpoch }: LoadedDeliveries): DeadLetterWriter {
    const { deadLetters: topics, lookUps } = this.#options
    const unpack = lookUps.unpackerOf(log)
    const { topic } = this
    return new DeadLetterWriter({ ...this.#options, stateEpoch, topic, log, unpack, topics })
  }

  /** Writes one batch at a time, once the previous batch's records are stored as archived. */
  #writeDeadLetters(): void {
    if (this.#ended !== null || this.#writingLetters !== null || this.#lettersWrite > 0) return
    const due = this.#deliveries?.dueLetters() ?? []
    if (due.length > 0) this.#writingLetters = this.#writeLetters(due)
  }

  async #writeLetters(due: readonly Readonly<Run>[]): Promise<void> {
    const done = (await this.#letters?.write(due)) ?? []
    // The letters may have waited for days, and a group without members can be deleted.
    if (this.isLeft && this.#ended === null) await this.#endIfReplaced()
    this.#writingLetters = null
    if (this.#ended !== null || this.#deliveries === null || done.length === 0) return
    this.#lettersWrite = this.#deliveries.endLetters(done)
    this.#afterChange()
  }

  /** Starts a write if one is due. Changes made during a write go into the next one. */
  #store(): void {
    if (this.#ended !== null) return
    const write = this.#deliveries?.beginWrite() ?? null
    if (write === null) return
    this.#retry?.cancel()
    this.#writes++
    this.#storing = this.#write(write)
  }

  async #write(write: WindowWrite): Promise<void> {
    const { persister, key, clock, settings, metrics } = this.#options
    const sinceMs = clock.monotonicMs()
    const leaderEpoch = this.#leading?.leaderEpoch ?? -1
    const stored = { ...write, stateEpoch: this.#stateEpoch, leaderEpoch }
    let error: KafkaErrorName | null
    try {
      error = await persister.write(key, stored)
    } catch {
      error = 'UNKNOWN_SERVER_ERROR'
    }
    this.#storing = null
    metrics.onWritten(clock.monotonicMs() - sinceMs, error === null)
    this.#deliveries?.endWrite(error === null, clock.monotonicMs(), settings())
    if (error === null) this.#storedStart = Math.max(this.#storedStart, write.startOffset)
    if (error === null && this.#writes >= this.#lettersWrite) this.#lettersWrite = 0
    const answer = error === null ? null : clientError(error)
    const waiting = this.#onStored.get(this.#writes) ?? []
    this.#onStored.delete(this.#writes)
    for (const onStored of waiting) onStored(answer)
    if (error === null) {
      this.#afterChange()
      if (this.isLeft) this.leave()
      return
    }
    if (!isPassing(error)) return this.#refuse(error)
    this.#watchLocks()
    this.waiting.wakeNext()
    // If no acknowledgement waits, retry after a delay, or with the next change.
    if (this.#onStored.size > 0) this.#store()
    else this.#retry = this.#options.timers.schedule(retryMs, () => this.#store())
  }

  /** Keeps one timer, for the lock that expires next. */
  #watchLocks(): void {
    const nextMs = this.#deliveries?.nextLockEndMs ?? Number.POSITIVE_INFINITY
    if (this.#ended !== null || nextMs >= this.#lockTimerMs) return
    this.#lockTimer?.cancel()
    this.#lockTimerMs = nextMs
    const leastMs = Math.floor((this.#deliveries?.runs.length ?? 0) / runsPerTimerMs)
    const delayMs = Math.max(leastMs, nextMs - this.#options.clock.monotonicMs())
    this.#lockTimer = this.#options.timers.schedule(delayMs, () => this.#expireLocks())
  }

  #expireLocks(): void {
    const { clock, settings, metrics } = this.#options
    this.#lockTimerMs = Number.POSITIVE_INFINITY
    const count = this.#deliveries?.expireLocks(clock.monotonicMs(), settings()) ?? 0
    if (count > 0) metrics.of(this.key.groupId).expiredLocks += count
    this.#afterChange()
  }

  onAdvance(): void {
    this.waiting.wakeNext()
    this.#reads.scanBacklog()
  }

  /** Called when the leadership ends or restarts, or the log fails. */
  onUnavailable(): void {
    this.end(notLeader)
  }

  #refuse(error: KafkaErrorName): void {
    if (this.#ended !== null) return
    const told = clientError(error)
    // Clients only see a generic error, so report the real one.
    if (told === 'UNKNOWN_SERVER_ERROR') this.#options.onRefused(this.key, error)
    this.end(told)
  }

  /** A write in progress still answers its acknowledgements; those of later writes get `error`. */
  end(error: KafkaErrorName): void {
    if (this.#ended !== null) return
    this.#ended = error
    this.#options.partition.unlisten(this)
    this.#lockTimer?.cancel()
    this.#retry?.cancel()
    this.#reads.close()
    this.#letters?.close()
    this.#checks?.close()
    const underWay = this.#storing === null ? 0 : this.#writes
    for (const [write, waiting] of this.#onStored) {
      if (write === underWay) continue
      this.#onStored.delete(write)
      for (const onStored of waiting) onStored(error)
    }
    this.#options.onEnd(this)
    this.waiting.wakeAll()
  }
}
