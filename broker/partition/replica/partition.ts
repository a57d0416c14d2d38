// A partition replica on this node: its log, and its role according to the metadata, leader or
// follower. Owns the change between roles, which waits for pending changes of the log, and the
// listeners that wait for new records.

import type { PartitionImage } from '@samsa/controller/image'
import { alreadyWritten, PendingWrite } from '../../log/append/pending-write.ts'
import { type PartitionLog, type TopicId, wholeLog } from '../../log/partition-log.ts'
import { assert } from '../../runtime/assert.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { Following } from './following.ts'
import { Leading } from './leading.ts'
import type { PartitionContext } from './partition-context.ts'

/**
 * Called when the high watermark moved, with the approximate number of bytes that became readable.
 */
export interface AdvanceListener {
  onAdvance(bytes: number): void
  /** The partition is no longer served as before: waiting is pointless. */
  onUnavailable(): void
  /** The log start offset rose; no records became readable. */
  onStartMoved?(): void
}

export interface PartitionIdentity {
  readonly topic: string
  readonly topicId: TopicId
  readonly index: number
}

/** Called during changes of the partition, so it must not change the partition itself. */
export interface PartitionListener {
  onElected(partition: Partition): void
  onResigned(partition: Partition): void
}

const atRest = Promise.resolve()

export class Partition implements PartitionIdentity {
  readonly topic: string
  readonly topicId: TopicId
  readonly index: number
  readonly #context: PartitionContext
  readonly #listener: PartitionListener
  #opened: Promise<void> = atRest
  #log: PartitionLog | null = null
  #openError: Error | null = null
  #image: PartitionImage
  #isGone = false
  #leading: Leading | null = null
  /** From `onElected` until `onResigned`; this includes the time between two leader epochs. */
  #isElected = false
  #following: Following | null = null
  /** Counts role changes, so that a pending one can detect that a later one replaced it. */
  #roleChanges = 0
  #roleBegun: Promise<void> = atRest
  #isCatchingUp = false
  #isBeginning = false
  /** The latest change of the log's end. */
  #change: Promise<void> | PendingWrite = alreadyWritten
  /** The log's size when the listeners were last called. */
  #seenSizeBytes = 0
  /**
   * The last stable offset while an open transaction holds it below the high watermark; else -1.
   */
  #heldBackAt = -1
  /** The partition epoch in which a handover was offered since the last tick. */
  #offeredEpoch = -1
  readonly #listeners = new Set<AdvanceListener>()

  constructor(
    identity: PartitionIdentity,
    image: PartitionImage,
    context: PartitionContext,
    listener: PartitionListener,
  ) {
    this.topic = identity.topic
    this.topicId = identity.topicId
    this.index = identity.index
    this.#image = image
    this.#context = context
    this.#listener = listener
  }

  /** Sets the log that is being opened; called again after a failed attempt. */
  open(opening: Promise<PartitionLog>): void {
    this.#openError = null
    this.#opened = opening.then(
      (log) => {
        this.#log = log
        log.onStartMoved = () => this.#onStartMoved()
        this.#context.tiering?.opened(log)
      },
      (error: Error) => {
        this.#openError = error
      },
    )
    this.#changeRole()
  }

  /** Resolves once the log is open or has failed to open; never rejects. */
  get opened(): Promise<void> {
    return this.#opened
  }

  /**
   * Resolves once the role of the current image has started, or was found unable to start, as
   * without a log or a registration; never rejects.
   */
  get ready(): Promise<void> {
    return this.#roleBegun
  }

  get image(): PartitionImage {
    return this.#image
  }

  get leaderEpoch(): number {
    return this.#image.leaderEpoch
  }

  get isLeader(): boolean {
    return !this.#isGone && this.#image.leader === this.#context.nodeId
  }

  get isGone(): boolean {
    return this.#isGone
  }

  /** The leadership in the current leader epoch; null before it starts, and on followers. */
  get leading(): Leading | null {
    return this.#leading
  }

  /** Whether a role change still waits for the log to open, or for its pending changes. */
  get isBeginning(): boolean {
    return this.#isBeginning
  }

  /** Whether it is elected, but lacks records that the bucket has: it must serve nobody yet. */
  get isCatchingUp(): boolean {
    return this.#isCatchingUp
  }

  get following(): Following | null {
    return this.#following
  }

  /** Null until opened, or if that failed. */
  get log(): PartitionLog | null {
    return this.#log
  }

  get openError(): Error | null {
    return this.#openError
  }

  get online(): boolean {
    return this.#log?.online ?? false
  }

  /** The open log. Waits while it is being opened; throws if that failed. */
  openLog(): PartitionLog | Promise<PartitionLog> {
    return this.#log ?? this.#opened.then(() => this.#logOrThrow())
  }

  #logOrThrow(): PartitionLog {
    if (this.#log !== null) return this.#log
    const reason = this.#openError?.message ?? 'not open'
    throw new BrokerError(
      'KAFKA_STORAGE_ERROR',
      `the log of ${this.topic}-${this.index} cannot be used: ${reason}`,
      { cause: this.#openError },
    )
  }

  /** The leadership. Waits for its start right after an election; throws on other nodes. */
  lead(): Leading | Promise<Leading> {
    return this.#leading ?? this.#roleBegun.then(() => this.#leadingOrThrow())
  }

  #leadingOrThrow(): Leading {
    if (this.#leading !== null) return this.#leading
    if (this.isLeader) this.#logOrThrow()
    throw new BrokerError('NOT_LEADER_OR_FOLLOWER', `not the leader of ${this.topic}-${this.index}`)
  }

  update(image: PartitionImage): void {
    assert(image.index === this.index, 'another partition is given')
    const before = this.#image
    if (image === before) return
    this.#image = image
    const sameRole = image.leaderEpoch === before.leaderEpoch && image.leader === before.leader
    if (sameRole) this.#leading?.updated(image)
    else this.#changeRole()
  }

  /** Called regularly, for changes caused by time alone. */
  tick(): void {
    // An offer may be lost. It can be repeated, because its partition epoch admits it only once.
    this.#offeredEpoch = -1
    if (this.#leading !== null) return this.#leading.tick()
    // A leader that could not begin has acknowledged nothing.
    const isAwaited = this.isLeader && this.#image.handover !== undefined
    if (isAwaited && !this.#isBeginning && this.#context.isRegistered()) this.#offerHandover()
  }

  #offerHandover(): void {
    const { leaderEpoch, partitionEpoch, isr } = this.#image
    if (this.#offeredEpoch === partitionEpoch) return
    this.#offeredEpoch = partitionEpoch
    const newIsr = isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
    // The metadata shows the outcome.
    const requester = { topicId: this.topicId, index: this.index, onResponse() {} }
    this.#context.requestIsrChange(requester, {
      leaderEpoch,
      partitionEpoch,
      newIsr,
      handsOver: true,
    })
  }

  /** The metadata now contains this process's registration, so the role may start. */
  begin(): void {
    const hasRole = this.#leading !== null || this.#following !== null
    if (!hasRole && this.#image.leader >= 0) this.#changeRole()
  }

  /** The partition was deleted, its replica here was removed, or the node stops. */
  drop(): void {
    this.#isGone = true
    this.#changeRole()
  }

  /** Stops using the log, which is damaged and about to be replaced. */
  closeLog(reason: Error): void {
    this.#log = null
    this.#openError = reason
    this.#changeRole()
  }

  /** Called when the log's directory failed. */
  fail(): void {
    this.#leading?.end('KAFKA_STORAGE_ERROR')
    this.#following?.end()
    this.#releaseListeners()
  }

  /** Ends the role at once; the next one starts when no change of the log is pending. */
  #changeRole(): void {
    const change = ++this.#roleChanges
    this.#following?.end()
    this.#following = null
    const leading = this.#leading
    this.#leading = null
    leading?.end('NOT_LEADER_OR_FOLLOWER')
    if (this.#isElected && !this.isLeader) {
      this.#isElected = false
      this.#listener.onResigned(this)
    }
    this.#releaseListeners()
    this.#isBeginning = true
    this.#roleBegun = this.#beginRole(change)
  }

  async #beginRole(change: number): Promise<void> {
    await this.#opened
    if (this.#change !== alreadyWritten) await this.#settled()
    if (change !== this.#roleChanges) return
    this.#isCatchingUp = false
    this.#isBeginning = false
    const log = this.#log
    if (log === null || this.#isGone || !this.#context.isRegistered()) return
    this.#seenSizeBytes = log.sizeBytes
    const { leader } = this.#image
    if (leader === this.#context.nodeId) this.#catchUpAndLead(log, change)
    // A follower on a failed disk would count as in sync until the next write.
    else if (leader >= 0 && log.online) this.#beginToFollow(log)
  }

  #catchUpAndLead(log: PartitionLog, roleChange: number): void {
    const isOver = () => roleChange !== this.#roleChanges
    if (this.#context.raiseEpoch?.(log, { leaderEpoch: this.leaderEpoch, isOver })) {
      this.#isCatchingUp = true
      return
    }
    const catchingUp = this.#context.tiering?.catchUp(log, {
      leaderEpoch: this.leaderEpoch,
      isUnclean: this.#image.recovering,
      isOver,
      change: async (work) => {
        if (isOver()) throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'the election is over')
        const change = work().then(() => undefined)
        this.#noteChange(change)
        return change
      },
    })
    if (!catchingUp && this.#dueTruncation(log) === null) return this.#beginToLead(log)
    this.#isCatchingUp = true
    const lead = () => {
      if (isOver()) return
      this.#isCatchingUp = false
      this.#beginToLead(log)
    }
    // Not awaited: neither the node's start nor a request may wait for the store.
    const ready = (catchingUp ?? atRest).then(() => this.#truncate(log, isOver))
    void ready.then(lead, () => undefined)
  }

  /** Null unless the log still has records that a failing back gave up (guides/second-region.md). */
  #dueTruncation(log: PartitionLog): number | null {
    const { topic, index } = this
    const truncate = this.#context.isMirrored(topic)
      ? this.#context.cutOf?.(topic, index)
      : undefined
    const isDue =
      truncate && log.latestEpoch < truncate.leaderEpoch && log.logEndOffset > truncate.offset
    return isDue ? truncate.offset : null
  }

  /** A failure takes the log's directory offline, and so ends the leadership. */
  async #truncate(log: PartitionLog, isOver: () => boolean): Promise<void> {
    const offset = isOver() ? null : this.#dueTruncation(log)
    if (offset === null) return
    const fields = { topic: this.topic, partition: this.index, from: log.logEndOffset, to: offset }
    this.#context.logger.warn(fields, 'the log is cut: the source of its mirror lacks what follows')
    const isRecreated = offset <= wholeLog(log).logStartOffset
    const truncate = isRecreated ? log.truncateFullyAndStartAt(offset) : log.truncateTo(offset)
    this.#noteChange(truncate)
    await truncate
  }

  #beginToLead(log: PartitionLog): void {
    const { topic, topicId, index } = this
    this.#leading = new Leading({
      topic,
      topicId,
      index,
      image: this.#image,
      log,
      context: this.#context,
      onAppended: (write) => this.#noteChange(write),
      onAdvance: () => this.#onAdvance(log),
      offerHandover: () => this.#offerHandover(),
    })
    this.#isElected = true
    this.#listener.onElected(this)
  }

  #beginToFollow(log: PartitionLog): void {
    const { topic, topicId, index } = this
    const { leader, leaderEpoch } = this.#image
    this.#following = new Following({
      topic,
      topicId,
      index,
      leaderEpoch,
      log,
      link: this.#context.links.linkTo(leader),
      context: this.#context,
      onChange: (change) => this.#noteChange(change),
      settled: () => this.#settled(),
      onAdvance: () => this.#onAdvance(log),
    })
    this.#following.start()
  }

  #noteChange(change: Promise<void> | PendingWrite): void {
    this.#change = change
  }

  /** Resolves when no write or truncation of the log is in progress. */
  async #settled(): Promise<void> {
    for (let change: Promise<void> | PendingWrite | null = null; change !== this.#change;) {
      change = this.#change
      const settled = change instanceof PendingWrite ? change.promise : change
      // The failure is reported to the caller that made the change.
      await settled.catch(() => undefined)
    }
  }

  /** Tells the listeners how many bytes became readable: about as many as the log has grown by. */
  #onAdvance(log: PartitionLog): void {
    const { sizeBytes, lastStableOffset, highWatermark } = log
    const grown = sizeBytes - this.#seenSizeBytes
    this.#seenSizeBytes = sizeBytes
    // Records of a finished transaction become readable later than they were written.
    const hasEnded = this.#heldBackAt >= 0 && lastStableOffset > this.#heldBackAt
    this.#heldBackAt = lastStableOffset < highWatermark ? lastStableOffset : -1
    // If the log has not grown since the last call, as after retention or when a follower catches
    // up, the number is unknown: wake all listeners.
    const bytes = grown > 0 && !hasEnded ? grown : Number.MAX_SAFE_INTEGER
    for (const listener of this.#listeners) listener.onAdvance(bytes)
  }

  /** What the bucket can serve has changed. */
  wakeReaders(): void {
    for (const listener of this.#listeners) listener.onAdvance(Number.MAX_SAFE_INTEGER)
  }

  #onStartMoved(): void {
    for (const listener of this.#listeners) listener.onStartMoved?.()
  }

  #releaseListeners(): void {
    for (const listener of this.#listeners) listener.onUnavailable()
  }

  /** The error for a request with this leader epoch (KIP-320), or null; -1 skips the check. */
  epochError(currentLeaderEpoch: number): 'FENCED_LEADER_EPOCH' | 'UNKNOWN_LEADER_EPOCH' | null {
    if (currentLeaderEpoch < 0 || currentLeaderEpoch === this.leaderEpoch) return null
    return currentLeaderEpoch < this.leaderEpoch ? 'FENCED_LEADER_EPOCH' : 'UNKNOWN_LEADER_EPOCH'
  }

  listen(listener: AdvanceListener): void {
    this.#listeners.add(listener)
  }

  unlisten(listener: AdvanceListener): void {
    this.#listeners.delete(listener)
  }
}
