// A partition that this node follows, in one leader epoch: connects the pure state machine
// (follower-state.ts) with the log and the link to the leader's broker. Not reused after the
// leadership changes.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { PendingWrite } from '../../log/append/pending-write.ts'
import type { PartitionLog, TopicId } from '../../log/partition-log.ts'
import { assertNever } from '../../runtime/assert.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { type FollowerEffect, type FollowerInput, FollowerState } from './follower-state.ts'
import { dropsOtherRecovery } from './other-recovery.ts'
import type { PartitionContext } from './partition-context.ts'
import type { FollowRefusal, LeaderUpdate, LinkSubscriber, PeerLink } from './peer-link.ts'

export interface FollowingOptions {
  readonly topic: string
  readonly topicId: TopicId
  readonly index: number
  readonly leaderEpoch: number
  readonly log: PartitionLog
  readonly link: PeerLink
  readonly context: PartitionContext
  /** Reports a change of the log that is in progress until it settles. */
  readonly onChange: (change: Promise<void> | PendingWrite) => void
  /** Resolves when no change of the log is in progress. */
  readonly settled: () => Promise<void>
  readonly onAdvance: () => void
}

/** Records that wait behind an earlier write keep at most this many times their size in use. */
const keptPerWaitingMax = 16

export class Following implements LinkSubscriber {
  readonly topic: string
  readonly topicId: TopicId
  readonly index: number
  readonly #options: FollowingOptions
  readonly #state: FollowerState
  #lastWrite: PendingWrite | null = null
  /** Number of the latest follow request of which an append failed. */
  #failedFollow = -1
  #retry: { cancel(): void } | null = null
  #isConnected = false
  /** The last logged append error; null after a successful append. */
  #reported: string | null = null
  /** The log start that the leader knows of. */
  #reportedLogStart = -1
  #isLeaving = false
  #hasEnded = false

  constructor(options: FollowingOptions) {
    this.topic = options.topic
    this.topicId = options.topicId
    this.index = options.index
    this.#options = options
    this.#state = new FollowerState(options.leaderEpoch, options.log)
  }

  start(): void {
    this.#options.link.add(this)
  }

  /** Committed records that this replica lacks; null until the leader's high watermark is known. */
  get lagRecords(): number | null {
    const { leaderHighWatermark } = this.#state
    if (leaderHighWatermark < 0) return null
    return Math.max(0, leaderHighWatermark - this.#options.log.logEndOffset)
  }

  /** Asks the leader to remove this replica from the ISR, because its log is damaged. */
  leave(): void {
    this.#isLeaving = true
    this.#options.link.leave?.(this, this.#state.follow)
  }

  /** Undoes `leave` by following again; until then the leader ignores this replica's progress. */
  stay(): void {
    if (!this.#isLeaving) return
    this.#isLeaving = false
    if (!this.#isConnected) return
    this.onDisconnected()
    this.onConnected()
  }

  end(): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#retry?.cancel()
    this.#options.link.remove(this)
  }

  onConnected(): void {
    this.#isConnected = true
    this.#whenSettled(() => {
      if (this.#isConnected) this.#step({ type: 'connected' })
    })
  }

  onDisconnected(): void {
    this.#isConnected = false
    this.#step({ type: 'disconnected' })
  }

  onData(follow: number, update: LeaderUpdate): void {
    const { records, highWatermark, logStartOffset } = update
    this.#options.context.metrics.replicationBytesIn += records.length
    this.#step({ type: 'data', follow, records, highWatermark, logStartOffset })
  }

  onDiverging(follow: number, epoch: number, endOffset: number): void {
    this.#step({ type: 'diverging', follow, epoch, endOffset })
  }

  onRefused(follow: number, refusal: FollowRefusal): void {
    this.#note(refusal.error)
    this.#step({ ...refusal, type: 'refused', follow })
  }

  #note(error: KafkaErrorName): void {
    const { context, leaderEpoch } = this.#options
    const fields = { topic: this.topic, partition: this.index, leaderEpoch, error }
    context.logger.debug(fields, 'the leader refused a follower')
  }

  #step(input: FollowerInput): void {
    if (this.#hasEnded) return
    for (const effect of this.#state.step(input)) this.#execute(effect)
    const { link, log } = this.#options
    if (log.logStartOffset === this.#reportedLogStart) return
    this.#reportedLogStart = log.logStartOffset
    link.logStart?.(this, this.#state.follow, log.logStartOffset)
  }

  #whenSettled(action: () => void): void {
    void this.#options.settled().then(() => {
      if (!this.#hasEnded) action()
    })
  }

  #execute(effect: FollowerEffect): void {
    const { link, log } = this.#options
    switch (effect.type) {
      case 'follow':
        this.#reportedLogStart = effect.logStartOffset
        link.follow(this, effect.follow, effect)
        break
      case 'unfollow':
        link.unfollow(this, effect.follow)
        break
      case 'progress':
        link.progress(this, effect.follow, effect.logEndOffset)
        break
      case 'append':
        this.#append(effect.follow, effect.records)
        break
      case 'advanceHighWatermark':
        log.updateHighWatermark(effect.offset)
        this.#options.onAdvance()
        break
      case 'advanceLogStart':
        // If it fails, the leader's next message tries it again.
        log.deleteRecords(effect.offset).catch((error: unknown) => this.#report(error))
        break
      case 'truncate':
      case 'restart':
        this.#truncate(effect)
        break
      case 'retry':
        this.#retryLater(effect)
        break
      default:
        assertNever(effect)
    }
  }

  #append(follow: number, records: Buffer): void {
    // Drop the records after a failed append: the log would accept the gap as one from compaction.
    if (follow === this.#failedFollow) return
    const { log, onChange } = this.#options
    try {
      const isQueued = this.#lastWrite?.isWritten === false
      const { write } = log.appendAsFollower(isQueued ? unshared(records) : records)
      this.#reported = null
      if (write === this.#lastWrite && !write.isWritten) return
      this.#lastWrite = write
      onChange(write)
      write.wait({
        onWriteEnd: (failure) =>
          failure === null ? this.#step({ type: 'written', follow }) : this.#notWritten(follow),
      })
    } catch (error) {
      this.#report(error)
      this.#notWritten(follow)
    }
  }

  /** Reports a failed append to the state, once earlier appends are written or undone. */
  #notWritten(follow: number): void {
    this.#failedFollow = follow
    this.#whenSettled(() => this.#step({ type: 'notWritten', follow }))
  }

  #report(error: unknown): void {
    const { logger, metrics } = this.#options.context
    const fields = { topic: this.topic, partition: this.index, error }
    const isCorrupt = error instanceof BrokerError && error.kafkaError === 'CORRUPT_MESSAGE'
    if (isCorrupt) metrics.corruptReplicated++
    // While a disk is full, the leader is asked repeatedly; only the first error is a warning.
    const kind = error instanceof BrokerError ? error.kafkaError : String(error)
    const severity = kind === this.#reported ? 'debug' : 'warn'
    this.#reported = kind
    logger[severity](fields, 'what the leader sent could not be taken over; it is asked for again')
  }

  #truncate(effect: FollowerEffect & { type: 'truncate' | 'restart' }): void {
    const { type, follow, offset } = effect
    const producers = effect.type === 'restart' ? effect.producers : undefined
    const { log, context, leaderEpoch } = this.#options
    const { logStartOffset, logEndOffset, highWatermark } = log
    const { topic, index: partition } = this
    const fields = { topic, partition, leaderEpoch, from: logEndOffset, to: offset, highWatermark }
    context.metrics.truncations++
    const firstDropped = type === 'restart' ? logStartOffset : Math.max(offset, logStartOffset)
    const provided = context.cutOf?.(topic, partition)
    const isGivenUp =
      provided !== undefined &&
      log.latestEpoch < provided.leaderEpoch &&
      provided.offset <= firstDropped
    if (isGivenUp) {
      context.logger.warn(fields, 'the log is cut: the source of its mirror lacks what follows')
    } else if (dropsOtherRecovery(log, { leaderEpoch, firstDropped })) {
      context.logger.warn(fields, 'the log is kept as a stray: it has records of another recovery')
      return context.setAside(this.topicId, this.index)
    } else if (
      firstDropped === logStartOffset &&
      Math.max(offset, logStartOffset) < highWatermark
    ) {
      // The leader has lost its log, or the metadata is older than the logs: this may be the only
      // copy, and keeping it costs no more fetching than cutting it.
      context.logger.warn(fields, 'the log is kept as a stray: the leader lacks what was committed')
      return context.setAside(this.topicId, this.index)
    } else if (producers !== undefined) {
      context.logger.info(fields, 'the log starts anew: the bucket has the earlier records')
    } else if (type === 'restart' && offset >= highWatermark && log.config.backlog !== null) {
      context.logger.info(fields, 'the log starts anew: the leader has deleted finished records')
    } else if (firstDropped < highWatermark) {
      // After an unclean election, or when the replica was offline longer than the retention time.
      context.logger.warn(fields, 'the log is cut below what was committed: the leader lacks it')
    } else if (firstDropped < logEndOffset) {
      context.logger.info(fields, 'the log is cut: the new leader does not have what follows')
    }
    // The log itself waits for its pending writes.
    const truncate =
      type === 'truncate' ? log.truncateTo(offset) : log.truncateFullyAndStartAt(offset, producers)
    this.#options.onChange(truncate)
    truncate.then(
      () => {
        this.#options.onAdvance()
        this.#step({ type: 'truncated', follow })
      },
      (error: unknown) => {
        this.#report(error)
        this.#step({ type: 'notTruncated', follow })
      },
    )
  }

  #retryLater({ follow, afterMs }: FollowerEffect & { type: 'retry' }): void {
    this.#retry?.cancel()
    this.#retry = this.#options.context.timers.schedule(afterMs, () => {
      this.#whenSettled(() => this.#step({ type: 'retryDue', follow }))
    })
  }
}

/**
 * Received records share their memory with those of other partitions. While one disk hangs, a few
 * small batches would keep all that arrives for the other disks from being freed.
 */
function unshared(records: Buffer): Buffer {
  if (records.buffer.byteLength <= records.length * keptPerWaitingMax) return records
  const copy = Buffer.allocUnsafeSlow(records.length)
  records.copy(copy)
  return copy
}
