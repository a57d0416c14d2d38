// A partition that this node leads, in one leader epoch: connects the pure state machine with the
// log, the commit waits and the followers' streams. Not reused after the leadership ends.

import type { BrokerId, PartitionImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import {
  alreadyWritten,
  type PendingWrite,
  type WriteWaiter,
} from '../../log/append/pending-write.ts'
import type {
  Append,
  AppendOptions,
  PartitionLog,
  TopicId,
  WrittenBatches,
} from '../../log/partition-log.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { type CommitWaiter, CommitWaits } from './commit-waits.ts'
import { checkFollow, type FollowPosition, type FollowResponse } from './follow-check.ts'
import { Handover } from './handover.ts'
import type { IsrMember, IsrProposal } from './isr-state.ts'
import { type FollowerProgress, LeaderState } from './leader-state.ts'
import type { PartitionContext } from './partition-context.ts'

/** The stream of updates to one follower. */
export interface FollowerFeed {
  readonly brokerId: BrokerId
  /** The log end, high watermark or log start moved. */
  onUpdate(): void
  /** Batches were written, and may still wait for their sync. Valid during the call only. */
  onWritten?(batches: WrittenBatches): void
  /** The stream has ended; the follower must find the leader again. */
  onEnd(error: KafkaErrorName): void
  /** The log end that the follower has reported on this stream; it may be ahead of the leader's. */
  readonly acknowledgedOffset?: number
}

export interface LeadingOptions {
  readonly topic: string
  readonly topicId: TopicId
  readonly index: number
  readonly image: PartitionImage
  readonly log: PartitionLog
  readonly context: PartitionContext
  /** An append was started that will move the log's end. */
  readonly onAppended: (write: PendingWrite) => void
  /** The high watermark moved. */
  readonly onAdvance: () => void
  /** Tells the controller that the change which waits for a handover can be made. */
  readonly offerHandover: () => void
}

const none: FollowResponse = { kind: 'refused', error: 'NOT_LEADER_OR_FOLLOWER' }

/** Size of one read while the log is checked for damage. */
const checkBytesMax = 1024 * 1024

export class Leading implements WriteWaiter {
  readonly topicId: TopicId
  readonly index: number
  readonly leaderEpoch: number
  readonly log: PartitionLog
  readonly #options: LeadingOptions
  readonly #context: PartitionContext
  readonly #state: LeaderState
  readonly #waits: CommitWaits
  readonly #feeds = new Map<BrokerId, FollowerFeed>()
  /** As last reported by each follower. */
  readonly #logStarts = new Map<BrokerId, number>()
  /** Made for the first request that waits for a deletion. */
  #deletionWaits: CommitWaits | null = null
  readonly #caughtUp = Promise.withResolvers<KafkaErrorName | null>()
  #wasCaughtUp = false
  #image: PartitionImage
  #lastWrite: PendingWrite = alreadyWritten
  /** The end of the last write that followers were offered; beyond the log's end during its sync. */
  #writtenEnd = -1
  #ended: KafkaErrorName | null = null
  /** A check of the log that is in progress, or that has found damage. */
  #damage: Promise<Error | null> | null = null
  #handover: Handover | null = null

  constructor(options: LeadingOptions) {
    const { image, log, context, topic } = options
    this.topicId = options.topicId
    this.index = options.index
    this.leaderEpoch = image.leaderEpoch
    this.log = log
    this.#options = options
    this.#context = context
    this.#image = image
    this.#waits = new CommitWaits(context.timeouts)
    log.assignEpochStart(image.leaderEpoch)
    this.#state = new LeaderState({
      nodeId: context.nodeId,
      image,
      brokers: context.brokers,
      lagTimeMaxMs: () => context.lagTimeMaxMs(),
      minInsyncReplicas: () => context.minInsyncReplicas(topic),
      logEndOffset: log.logEndOffset,
      highWatermark: log.highWatermark,
      nowMs: context.clock.monotonicMs(),
    })
    this.#onAdvance()
    this.#proposeIsr()
    this.#followHandover({ isOffered: true })
  }

  /** Null unless a planned change waits for this leader. */
  get handover(): Pick<Handover, 'pause' | 'isOffered'> | null {
    return this.#handover
  }

  get isr(): readonly BrokerId[] {
    return this.#state.isr
  }

  get isrSize(): number {
    return this.#state.isrSize
  }

  get isrSizeMin(): number {
    return this.#state.isrSizeMin
  }

  get isUnderMinIsr(): boolean {
    return this.#state.isUnderMinIsr
  }

  /** Whether all records that the log had at the election are committed. */
  get isCaughtUp(): boolean {
    return this.#state.isCaughtUp
  }

  /** Whether there can be no other leader; see LeaderState. */
  isFollowedByAll(lagMsMax: number): boolean {
    return this.#state.isFollowedByAll(this.#context.clock.monotonicMs(), lagMsMax)
  }

  get followers(): Iterable<FollowerProgress> {
    return this.#state.followers()
  }

  /** Resolves with null once caught up, or with the error that ended the leadership. */
  whenCaughtUp(): Promise<KafkaErrorName | null> {
    return this.#caughtUp.promise
  }

  /** Throws the BrokerErrors of PartitionLog.append. */
  append(
    batch: Buffer,
    origin: AppendOptions['origin'],
    checks: Omit<AppendOptions, 'leaderEpoch' | 'origin'> = {},
  ): Append {
    if (this.#ended !== null) throw new BrokerError(this.#ended, 'the leadership has ended')
    this.refuseIfMirrored()
    const { leaderEpoch } = this
    return this.#watched(this.log.append(batch, { ...checks, leaderEpoch, origin }))
  }

  refuseIfMirrored(): void {
    const { topic } = this.#options
    if (!this.#context.isMirrored(topic)) return
    const why = `topic ${topic} is a read-only mirror until samsa mirror promote`
    throw new BrokerError('POLICY_VIOLATION', why)
  }

  /** Appends batches that have their offsets, and this leader epoch. */
  appendMirrored(records: Buffer): Append {
    if (this.#ended !== null) throw new BrokerError(this.#ended, 'the leadership has ended')
    return this.#watched(this.log.appendAsFollower(records))
  }

  #watched(append: Append): Append {
    const { write, duplicate } = append
    if (duplicate || (write === this.#lastWrite && !write.isWritten)) return append
    this.#lastWrite = write
    this.#options.onAppended(write)
    // Registered before the callers' waits, so that the high watermark is current when they run.
    write.wait(this)
    return append
  }

  readonly #onWritten = (batches: WrittenBatches): void => {
    this.#writtenEnd = batches.endOffset
    for (const feed of this.#feeds.values()) feed.onWritten?.(batches)
  }

  /** Called for failed writes, too, so the log's end tells whether anything was written. */
  onWriteEnd(): void {
    if (this.#ended !== null || this.log.logEndOffset <= this.#state.logEndOffset) return
    const nowMs = this.#context.clock.monotonicMs()
    const endBefore = this.#state.logEndOffset
    if (this.#state.appended(nowMs, this.log.logEndOffset)) this.#onAdvance()
    for (const feed of this.#feeds.values()) {
      const { acknowledgedOffset = -1 } = feed
      if (acknowledgedOffset > endBefore) this.progressed(feed, acknowledgedOffset)
      feed.onUpdate()
    }
  }

  /**
   * Calls the waiter once the append is committed, at once if it already is, or with the error that
   * ended the wait. Call it after the append is written.
   */
  whenCommitted(append: Pick<Append, 'lastOffset'>, timeoutMs: number, waiter: CommitWaiter): void {
    if (append.lastOffset < this.#state.highWatermark) waiter.onCommit(null)
    else if (this.#ended !== null) waiter.onCommit(this.#ended)
    else this.#waits.add(append.lastOffset, timeoutMs, waiter)
  }

  /** `whenCommitted` as a promise. */
  committed(append: Pick<Append, 'lastOffset'>, timeoutMs: number): Promise<KafkaErrorName | null> {
    return new Promise((onCommit) => this.whenCommitted(append, timeoutMs, { onCommit }))
  }

  /** Starts sending to a follower, from its log end. Replaces the follower's earlier stream. */
  follow(feed: FollowerFeed, member: IsrMember, position: FollowPosition): FollowResponse {
    if (this.#ended !== null) return none
    if (!this.#image.replicas.includes(member.brokerId)) return none
    if (!this.log.online) return { kind: 'refused', error: 'KAFKA_STORAGE_ERROR' }
    const { leaderEpoch, log } = this
    // It asks again after the sync. If it were told to truncate, a late request from a stream that
    // it has abandoned could still claim those records, and commit them.
    const end = position.logEndOffset
    if (end > log.logEndOffset && end <= this.#writtenEnd) return none
    const response = checkFollow(
      {
        leaderEpoch,
        logStartOffset: log.logStartOffset,
        logEndOffset: log.logEndOffset,
        endOffsetForEpoch: (epoch) => log.endOffsetForEpoch(epoch),
      },
      position,
    )
    if (response.kind !== 'accepted') return response
    this.#feeds.set(member.brokerId, feed)
    log.onWritten = this.#onWritten
    const nowMs = this.#context.clock.monotonicMs()
    this.#after(this.#state.followed(nowMs, member, position.logEndOffset))
    return response
  }

  /** What a follower has beyond this log's end counts only when the sync here has ended. */
  progressed(feed: FollowerFeed, logEndOffset: number): void {
    if (this.#ended !== null || this.#feeds.get(feed.brokerId) !== feed) return
    const nowMs = this.#context.clock.monotonicMs()
    const counted = Math.min(logEndOffset, this.#state.logEndOffset)
    this.#after(this.#state.progressed(nowMs, feed.brokerId, counted))
  }

  unfollow(feed: FollowerFeed): void {
    if (this.#feeds.get(feed.brokerId) !== feed) return
    this.#feeds.delete(feed.brokerId)
    if (this.#feeds.size === 0) this.log.onWritten = null
    this.#state.unfollowed(feed.brokerId)
  }

  /** Reads the whole log; resolves with its first damage, or null if there is none. */
  findDamage(): Promise<Error | null> {
    this.#damage ??= this.#check()
    return this.#damage
  }

  async #check(): Promise<Error | null> {
    const check = this.log.check()
    let damage: Error | null = null
    try {
      let piece = await check.next(checkBytesMax)
      while (!piece.isLast) {
        if (this.#ended !== null) throw new BrokerError(this.#ended, 'the leadership has ended')
        piece = await check.next(checkBytesMax)
      }
      damage = piece.damage
      return damage
    } finally {
      if (damage === null) this.#damage = null
    }
  }

  /** The follower asks to be removed from the ISR. */
  left(feed: FollowerFeed): void {
    if (this.#ended !== null || this.#feeds.get(feed.brokerId) !== feed) return
    this.#state.left(feed.brokerId)
    this.#proposeIsr()
  }

  /** Applies a metadata update in the same leader epoch. */
  updated(image: PartitionImage): void {
    const { metrics, clock } = this.#context
    const before = this.#state.isr.length
    const hasChanged = image.partitionEpoch > this.#image.partitionEpoch
    this.#image = image
    const moved = this.#state.updated(clock.monotonicMs(), image)
    if (hasChanged && this.#state.isr.length < before) metrics.isrShrinks++
    if (hasChanged && this.#state.isr.length > before) metrics.isrExpands++
    for (const [id, feed] of this.#feeds) {
      if (image.replicas.includes(id)) continue
      this.unfollow(feed)
      feed.onEnd('NOT_LEADER_OR_FOLLOWER')
    }
    this.#followHandover({ isOffered: false })
    this.#after(moved)
    this.#endDeletionWaits()
  }

  #followHandover({ isOffered }: { readonly isOffered: boolean }): void {
    if (this.#image.handover === undefined) {
      this.#handover?.close()
      this.#handover = null
    } else if (this.#handover === null && this.#ended === null) {
      this.#handover = new Handover({
        timers: this.#context.timers,
        whenWritten: (onEnd) =>
          this.#lastWrite.wait({ onWriteEnd: () => onEnd(this.log.logEndOffset) }),
        isReplicated: (endOffset) => this.#state.isReplicated(endOffset),
        offer: this.#options.offerHandover,
        isOffered,
      })
      this.#handover.attempt()
    }
  }

  /** Called regularly, for changes caused by time alone. */
  tick(): void {
    if (this.#image.replicas.length === 1) return
    if (this.#state.reconsider(this.#context.clock.monotonicMs())) this.#advanced()
    this.#proposeIsr()
    this.#handover?.check()
  }

  onResponse(proposal: IsrProposal, error: KafkaErrorName): void {
    if (this.#ended !== null) return
    if (error !== 'NONE') this.#context.metrics.failedIsrUpdates++
    const moved = this.#state.onResponse(this.#context.clock.monotonicMs(), proposal, error)
    if (moved) this.#advanced()
    this.#endDeletionWaits()
  }

  #after(moved: boolean): void {
    if (moved) this.#advanced()
    if (this.#state.isr.length < this.#image.replicas.length) this.#proposeIsr()
    this.#handover?.check()
  }

  #proposeIsr(): void {
    // No proposals after the end: if this disk failed, the followers fall behind, but must stay in
    // the ISR to take over.
    if (this.#ended !== null) return
    if (this.#image.replicas.length === 1 && !this.#image.recovering) return
    const proposal = this.#state.propose(this.#context.clock.monotonicMs())
    if (proposal !== null) this.#context.requestIsrChange(this, proposal)
  }

  #advanced(): void {
    this.#onAdvance()
    this.#notifyFeeds()
  }

  #onAdvance(): void {
    const { highWatermark } = this.#state
    if (highWatermark > this.log.highWatermark) this.log.updateHighWatermark(highWatermark)
    const tooFew = this.#state.isUnderMinIsr ? 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' : null
    // Resolve only once: V8 reports each further call to Node, which schedules a tick for it.
    if (!this.#wasCaughtUp && this.#state.isCaughtUp) {
      this.#wasCaughtUp = true
      this.#caughtUp.resolve(null)
    }
    this.#options.onAdvance()
    // Last, because the waiters run at once and may append more records.
    this.#waits.advance(highWatermark, tooFew)
  }

  #notifyFeeds(): void {
    for (const feed of this.#feeds.values()) feed.onUpdate()
  }

  /** Tells the followers to delete the records below the new log start. */
  logStartMoved(): void {
    this.#notifyFeeds()
  }

  /** A follower reports its log start. */
  startsAt(feed: FollowerFeed, offset: number): void {
    if (this.#feeds.get(feed.brokerId) !== feed) return
    this.#logStarts.set(feed.brokerId, offset)
    this.#endDeletionWaits()
  }

  /**
   * Resolves with null once no follower in the ISR has records below the offset, so that none
   * brings them back as the next leader; or with the error that ended the wait.
   */
  deletedByFollowers(offset: number, timeoutMs: number): Promise<KafkaErrorName | null> {
    if (this.#ended !== null) return Promise.resolve(this.#ended)
    return new Promise((onCommit) => {
      this.#deletionWaits ??= new CommitWaits(this.#context.timeouts)
      this.#deletionWaits.add(offset - 1, timeoutMs, { onCommit })
      this.#endDeletionWaits()
    })
  }

  #endDeletionWaits(): void {
    if (this.#deletionWaits === null) return
    const followers = this.isr.filter((id) => id !== this.#context.nodeId)
    const starts = followers.map((id) => this.#logStarts.get(id) ?? 0)
    this.#deletionWaits.advance(Math.min(this.log.logStartOffset, ...starts), null)
  }

  end(error: KafkaErrorName): void {
    if (this.#ended !== null) return
    this.#ended = error
    this.#handover?.close()
    this.#waits.end(error)
    this.#deletionWaits?.end(error)
    this.#caughtUp.resolve(error)
    this.log.onWritten = null
    const feeds = [...this.#feeds.values()]
    this.#feeds.clear()
    for (const feed of feeds) feed.onEnd(error)
  }
}
