// A share partition on the leader of its partition, for one leader epoch: the shell around
// deliveries.ts. Loads the state, has dead letters written, and keeps a timer for the next lock to
// expire; member-reads.ts reads the log, and state-writes.ts stores changes. Ends with the
// leadership, when the store refuses it or has another state, or when it is no longer used, and is
// never reused.

import { withTimeout } from '@samsa/base/with-timeout'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Persister, SharePartitionKey } from '../../coordinator/share/persister.ts'
import type { LookUps } from '../../partition/io/look-up.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { AdvanceListener } from '../../partition/replica/partition.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { ReadCache } from '../read/cache.ts'
import { type AcknowledgementBatch, ackTypes } from './acknowledgements.ts'
import { backlogOf, prepareBacklog, type ShareBacklog } from './count/backlog.ts'
import type { LogCounts } from './count/log-counts.ts'
import type { RecordCounts } from './count/record-counts.ts'
import {
  type DeadLetterTopics,
  DeadLetterWriter,
  type DeadLetterWriterOptions,
  type LetterWriter,
} from './dead-letters/letter-writer.ts'
import { type ErrorRoom, WorkerErrors } from './dead-letters/worker-errors.ts'
import type { Deliveries } from './deliveries.ts'
import { finishExpired, finishUndelivered } from './finish-expired.ts'
import { retryMs, settleMsMax } from './limits.ts'
import { type LoadedDeliveries, type LoadOptions, loadDeliveries } from './load.ts'
import { LockTimer } from './lock-timer.ts'
import {
  type AcquiredRecords,
  MemberReads,
  type MemberReadsOptions,
  type ReadsHost,
  type TakeRequest,
} from './member-reads.ts'
import type { RunBudget } from './run-budget.ts'
import type { ExpirySweep } from './select/expiry-sweep.ts'
import { StateWrites } from './state-writes.ts'
import { StoreChecks } from './store-checks.ts'
import { clientError, isPassing } from './store-errors.ts'
import type { DeliverySettings, OffsetRange } from './types.ts'
import { WaitingFetches } from './waiting-fetches.ts'
import type { Run } from './window.ts'

export type { AcquiredRecords, TakeRequest }

export interface SharePartitionOptions extends MemberReadsOptions {
  readonly persister: Persister
  readonly lookUps: Pick<LookUps, 'find' | 'decompressorOf'>
  readonly readCache: ReadCache
  readonly deadLetters: DeadLetterTopics
  /** Replaces the writer to the group's dead-letter topic. */
  readonly letterWriter?: (options: DeadLetterWriterOptions, deliveries: Deliveries) => LetterWriter
  /** A queue's share partition rests until its dispatcher resumes it (open-queue.ts). */
  readonly isQueue: (key: SharePartitionKey) => boolean
  readonly isKept: () => boolean
  readonly createState: LoadOptions['createState']
  readonly storesHolders?: LoadOptions['storesHolders']
  readonly terms?: LoadOptions['terms']
  readonly logCounts: LogCounts
  readonly budget: RunBudget
  readonly errorRoom: ErrorRoom
  /** Resolves once the previous instance for this key has no write in progress. */
  readonly after: Promise<void>
  readonly onEnd: (partition: SharePartition) => void
  /** Stores what else follows from a purge of these ascending ranges. Never rejects. */
  readonly onPurged?: (partition: SharePartition, ranges: readonly OffsetRange[]) => Promise<void>
  /** Called when loading or storing the state fails with a permanent, unexpected error. */
  readonly onRefused: (key: SharePartitionKey, error: KafkaErrorName) => void
}

const notLeader = 'NOT_LEADER_OR_FOLLOWER'

export class SharePartition implements AdvanceListener, ReadsHost {
  readonly #options: SharePartitionOptions
  /** The calls of `onPurged` that have not ended. */
  readonly #purges = new Set<Promise<void>>()
  readonly reads: MemberReads
  readonly waiting = new WaitingFetches(() => this.isReady)
  /** Called soon after each change, also of the log's end, and after the end. */
  readonly listeners = new Set<() => void>()
  /** Drops what exceeds a limit on the length (../backlog/). Never rejects. */
  trimLength: (() => Promise<void>) | null = null
  /** How many records the consumers of its dispatcher have room for. */
  credit: () => number = () => 0
  /** How many of the locked records its dispatcher has put aside: no consumer has them. */
  deferred: () => number = () => 0
  #isNotifying = false
  #awaitsDispatcher: boolean
  /** No member uses it any more; it stays only to write its dead letters. */
  isLeft = false
  /** Resolves when the first attempt to load the state has ended. */
  readonly loaded: Promise<void>
  #deliveries: Deliveries | null = null
  #writes: StateWrites | null = null
  #stateEpoch = 0
  #checks: StoreChecks | null = null
  #ended: KafkaErrorName | null = null
  #retry: { cancel(): void } | null = null
  #letters: LetterWriter | null = null
  #writingLetters: Promise<void> | null = null
  /** The write that has to be stored before more dead letters are written; 0: none. */
  #lettersWrite = 0
  readonly #lockTimer: LockTimer
  readonly #errors: WorkerErrors

  constructor(options: SharePartitionOptions) {
    this.#options = options
    this.reads = new MemberReads(options, this)
    this.#lockTimer = new LockTimer(options, () => this.expireLocks())
    this.#errors = new WorkerErrors(options.errorRoom)
    this.#awaitsDispatcher = options.isQueue(options.key)
    options.partition.listen(this)
    this.loaded = this.#load(options.after)
  }

  get key(): SharePartitionKey {
    return this.#options.key
  }

  get terms(): LoadOptions['terms'] {
    return this.#options.terms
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

  /** Whether nothing may be delivered or given up. */
  get isPaused(): boolean {
    if (this.#deliveries === null || this.hasEnded) return true
    return this.#awaitsDispatcher && this.#options.isQueue(this.key)
  }

  resume(): void {
    this.#awaitsDispatcher = false
    this.#afterChange()
  }

  /** The error for clients if it has ended or its log is unreadable; otherwise null. */
  get error(): KafkaErrorName | null {
    return this.#ended ?? this.reads.error
  }

  /** Resolves when the write in progress, if any, has ended. */
  get settled(): Promise<void> {
    return this.#writes?.current ?? Promise.resolve()
  }

  /** Resolves once all changes are stored, or a write has failed and is left for a retry. */
  async flushed(): Promise<void> {
    while (this.#writes !== null && this.#writes.current !== null) await this.#writes.current
  }

  /** Resolves once all changes so far are stored, after retries; with false if it ends first. */
  async stored(): Promise<boolean> {
    if (this.#purges.size > 0) await Promise.all(this.#purges)
    return !this.hasEnded && (this.#writes?.stored() ?? true)
  }

  /** Whether dead letters are unfinished, or may turn out to be once the state is loaded. */
  get mayHaveLetters(): boolean {
    if (this.#deliveries === null) return this.#options.settings().deadLetters !== null
    return this.#deliveries.archiving > 0 || this.#lettersWrite > 0
  }

  /** Records that stay because a target has refused their dead letters. */
  get refusedCount(): number {
    return this.#letters?.refusedCount ?? 0
  }

  /** Null once the replica is gone. */
  get records(): RecordCounts | null {
    const { partition, logCounts, settings, queue } = this.#options
    const filter = queue().isEnabled ? settings().filter : null
    return partition.log && logCounts.records(partition.log, settings().isReadCommitted, filter)
  }

  /** Reads what an exact `backlog` needs; undefined if that is nothing. */
  prepareBacklog(end = this.reads.visibleEnd): Promise<void> | undefined {
    const { records, deliveries } = this
    return records && deliveries ? prepareBacklog(deliveries, records, end) : undefined
  }

  /** Of the offsets before `end`; null until the state is loaded. */
  backlog(end = this.reads.visibleEnd): ShareBacklog | null {
    const { records, deliveries } = this
    if (records === null || deliveries === null) return null
    const [backlog, deferred] = [backlogOf(deliveries, records, end), this.deferred()]
    return { ...backlog, ready: backlog.ready + deferred, locked: backlog.locked - deferred }
  }

  /** Whether records go out in the order of their offsets. */
  get isFifo(): boolean {
    const { hasPriorities, highPriorityFrom, isOrdered } = this.#options.settings()
    const isUnused = highPriorityFrom !== undefined && !this.reads.queueReads.hasSeenPriorities
    return (!hasPriorities || isUnused) && !isOrdered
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
    this.#checks.request()
  }

  /** Whether the stored state is another one, as after a reset; null if that is not known. */
  async isReplaced(): Promise<boolean | null> {
    return (await this.#writes?.isReplaced()) ?? null
  }

  /** Returns false if the check must be repeated. */
  async #endIfReplaced(): Promise<boolean> {
    const isReplaced = await this.isReplaced()
    if (isReplaced === true) this.end(notLeader)
    return isReplaced !== null
  }

  async #load(after: Promise<void>): Promise<void> {
    const { partition, metrics, clock } = this.#options
    const sinceMs = clock.monotonicMs()
    await after
    try {
      const leading = await partition.lead()
      const isKept = this.#awaitsDispatcher || this.#options.isKept()
      const loaded = await loadDeliveries({ ...this.#options, leading, isKept })
      if (this.#ended !== null) return
      if (typeof loaded === 'string') return this.#afterFailedLoad(loaded)
      const { leaderEpoch } = leading
      const onWritten = (error: KafkaErrorName | null) => this.#onWritten(error)
      this.#writes = new StateWrites({ ...this.#options, ...loaded, leaderEpoch, onWritten })
      this.#stateEpoch = loaded.stateEpoch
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
    return this.reads.isReady && this.reads.isWithinLimits
  }

  bytesThere(enough: number): Promise<number> {
    return this.reads.bytesThere(enough)
  }

  take(request: TakeRequest): Promise<AcquiredRecords> {
    return this.reads.take(request)
  }

  async decompressBatch(batch: Buffer): Promise<Buffer> {
    const { log } = await this.#options.partition.lead()
    return this.#options.lookUps.decompressorOf(log)(batch)
  }

  afterRead(): void {
    const { budget, settings } = this.#options
    if (this.#deliveries === null || this.hasEnded) return
    if (settings().hasLargeWindow)
      this.#deliveries.runsMax = budget.grant(this, this.#deliveries.size)
    this.#writes?.store()
    this.#lockTimer.watch(this.#deliveries)
  }

  /** Finishes expired records, as members' fetches would. */
  async settle(sweep: ExpirySweep): Promise<void> {
    const { timers, isQueue } = this.#options
    // Its dispatcher does that.
    if (isQueue(this.key)) return
    await withTimeout(this.loaded, settleMsMax, timers)
    await finishExpired(this, this.#options, { sweep, stateEpoch: this.#stateEpoch })
    await this.flushed()
  }

  finishUndelivered(range: OffsetRange): Promise<number> {
    return finishUndelivered(this, this.#options, range)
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
    if (this.#deliveries === null || this.#writes === null)
      return Promise.resolve('INVALID_RECORD_STATE')
    const { clock, settings, metrics } = this.#options
    const nowMs = clock.monotonicMs()
    const { error, write } = this.#deliveries.acknowledge(owner, batches, nowMs, settings())
    this.#lockTimer.watch(this.#deliveries)
    if (error !== null) return Promise.resolve(error)
    metrics.onAcknowledged(batches)
    if (write === 0) return Promise.resolve(null)
    const outcome = this.#writes.acknowledged(write)
    for (const batch of batches) if (batch.error) this.#keepError(batch, batch.error, outcome)
    this.#writes.store()
    return outcome
  }

  #keepError(
    { firstOffset: first, lastOffset: last, acknowledgeTypes }: AcknowledgementBatch,
    error: string,
    stored: Promise<KafkaErrorName | null>,
  ): void {
    const isRejected = first === last && ackTypes[acknowledgeTypes[0] ?? 0] === 'reject'
    if (!isRejected || this.#options.settings().deadLetters === null) return
    this.#errors.add(first, error)
    // It never rejects.
    void stored.then((failure) => failure === null || this.#errors.delete({ first, last }))
  }

  /** Makes a change and stores it. Returns null if the state is not loaded, or has ended. */
  change<T>(
    act: (deliveries: Deliveries, settings: DeliverySettings, nowMs: number) => T,
  ): T | null {
    if (this.#deliveries === null || this.hasEnded) return null
    const { settings, clock } = this.#options
    const result = act(this.#deliveries, settings(), clock.monotonicMs())
    this.#afterChange()
    return result
  }

  /** Gives up the oldest ready records, and returns their number. */
  dropHead(count: number): number {
    const end = this.reads.visibleEnd
    if (this.isPaused || count <= 0 || this.#deliveries?.ready(end) === 0) return 0
    return this.change((core, settings) => core.dropOldest(count, end, settings)) ?? 0
  }

  /** Finishes all that no consumer has, and returns the number; null while it is paused. */
  purge({ isEnding = false } = {}): number | null {
    if (this.isPaused && !isEnding) return null
    const refused = this.#letters?.dropRefused?.() ?? []
    const { ready = 0, paused = 0 } = this.backlog() ?? {}
    return this.change((core, settings) => {
      if (refused.length > 0) core.endLetters(refused)
      const count = refused.length + ready + paused + core.storedLocks - this.deferred()
      const ranges: OffsetRange[] = []
      core.purge(this.reads.visibleEnd, (range) => ranges.push(range))
      if (!isEnding) this.#afterPurge(ranges)
      if (isEnding) core.giveUp({ first: 0, last: this.reads.visibleEnd - 1 }, 'purged', settings)
      if (count > 0) this.#options.partition.leading?.log.undo?.purged()
      return count
    })
  }

  #afterPurge(ranges: readonly OffsetRange[]): void {
    const { onPurged } = this.#options
    if (onPurged === undefined) return
    const storing: Promise<void> = onPurged(this, ranges).then(
      () => void this.#purges.delete(storing),
    )
    this.#purges.add(storing)
  }

  /** Releases the records that a session has acquired. */
  release(owner: number): void {
    const { clock, settings } = this.#options
    this.#deliveries?.release(owner, clock.monotonicMs(), settings())
    this.reads.forget(owner)
    this.#afterChange()
  }

  #afterChange(): void {
    this.#writeDeadLetters()
    this.afterRead()
    this.wake()
  }

  wake(): void {
    this.waiting.wakeNext()
    this.notify()
  }

  notify(): void {
    if (this.listeners.size === 0 || this.#isNotifying) return
    this.#isNotifying = true
    queueMicrotask(() => {
      this.#isNotifying = false
      for (const listener of this.listeners) listener()
    })
  }

  #letterWriter({ log }: Leading, { stateEpoch, deliveries }: LoadedDeliveries): LetterWriter {
    const { deadLetters: topics, lookUps } = this.#options
    const decompressBatch = lookUps.decompressorOf(log)
    const { topic } = this
    const errorOf = (offset: number) => this.#errors.get(offset)
    const options = { ...this.#options, stateEpoch, topic, log, decompressBatch, topics, errorOf }
    return options.letterWriter?.(options, deliveries) ?? new DeadLetterWriter(options)
  }

  /** Writes one batch at a time, once the previous batch's records are stored as archived. */
  #writeDeadLetters(): void {
    this.#letters?.onChange?.()
    if (this.isPaused || this.#writingLetters !== null || this.#lettersWrite > 0) return
    const due = this.#deliveries?.dueLetters() ?? []
    if (due.length > 0) this.#writingLetters = this.#writeLetters(due)
  }

  async #writeLetters(due: readonly Readonly<Run>[]): Promise<void> {
    const done = (await this.#letters?.write(due)) ?? []
    // The letters may have waited for days, and a group without members can be deleted.
    if (this.isLeft && this.#ended === null) await this.#endIfReplaced()
    this.#writingLetters = null
    for (const range of done) this.#errors.delete(range)
    if (this.#ended !== null || this.#deliveries === null || done.length === 0) return
    this.#lettersWrite = this.#deliveries.endLetters(done)
    this.#afterChange()
  }

  #onWritten(error: KafkaErrorName | null): void {
    if (error === null) {
      if ((this.#writes?.lastStored ?? 0) >= this.#lettersWrite) this.#lettersWrite = 0
      this.#afterChange()
      if (this.isLeft) this.leave()
      return
    }
    if (!isPassing(error)) return this.#refuse(error)
    this.#lockTimer.watch(this.#deliveries)
    this.wake()
  }

  /** Also call when the group's configs have changed: its limits may let more records out. */
  expireLocks(): void {
    const { clock, settings, metrics } = this.#options
    const count = this.#deliveries?.expireLocks(clock.monotonicMs(), settings()) ?? 0
    if (count > 0) metrics.of(this.key.groupId).expiredLocks += count
    this.#afterChange()
  }

  onAdvance(): void {
    this.wake()
    this.reads.scanBacklog()
  }

  /** Called when the leadership ends or restarts, or the log fails. */
  onUnavailable(): void {
    this.end(notLeader)
  }

  #refuse(error: KafkaErrorName): void {
    if (this.#ended !== null) return
    const reported = clientError(error)
    // Clients only see a generic error, so report the real one.
    if (reported === 'UNKNOWN_SERVER_ERROR') this.#options.onRefused(this.key, error)
    this.end(reported)
  }

  /** A write in progress still answers its acknowledgements; those of later writes get `error`. */
  end(error: KafkaErrorName): void {
    if (this.#ended !== null) return
    this.#ended = error
    this.#options.partition.unlisten(this)
    this.#lockTimer.close()
    this.#retry?.cancel()
    this.reads.close()
    this.#letters?.close()
    this.#errors.clear()
    this.#checks?.close()
    this.#writes?.close(error)
    this.#options.budget.release(this)
    this.#options.onEnd(this)
    this.waiting.wakeAll()
    this.notify()
  }
}
