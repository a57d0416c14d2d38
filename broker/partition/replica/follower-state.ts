// The state of a followed partition in one leader epoch, as a pure state machine: inputs in,
// effects out. It follows the leader, truncates its log where it diverges, appends records and
// reports progress. No log, clock, promise or network inside. Each `follow`, a request to the
// leader to send records from an offset on, has a number, and inputs for an earlier one are
// ignored, so that late answers do no harm.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { baseOffset, batchHeaderBytes } from '@samsa/proto/record/batch'
import type { EpochEndOffset } from '../../log/partition-log.ts'
import { assertNever } from '../../runtime/assert.ts'
import type { FollowPosition } from './follow-check.ts'

/** The parts of a PartitionLog that the state reads. */
export interface FollowerLog {
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly latestEpoch: number
  endOffsetForEpoch(epoch: number): EpochEndOffset
}

export type FollowerInput =
  /** The leader can be reached, and no append or truncation is in progress. */
  | { readonly type: 'connected' }
  | { readonly type: 'disconnected' }
  | {
      readonly type: 'data'
      readonly follow: number
      /** Complete batches; may be empty. */
      readonly records: Buffer
      readonly highWatermark: number
      readonly logStartOffset: number
    }
  | {
      readonly type: 'diverging'
      readonly follow: number
      readonly epoch: number
      readonly endOffset: number
    }
  | {
      readonly type: 'refused'
      readonly follow: number
      readonly error: KafkaErrorName
      /** The leader's; used for OFFSET_OUT_OF_RANGE. */
      readonly logStartOffset: number
      readonly logEndOffset: number
      readonly producers?: Buffer | undefined
    }
  /** An append of this follow is written. */
  | { readonly type: 'written'; readonly follow: number }
  /** An append of this follow was refused or undone; none of it is in the log or in progress. */
  | { readonly type: 'notWritten'; readonly follow: number }
  | { readonly type: 'truncated'; readonly follow: number }
  | { readonly type: 'notTruncated'; readonly follow: number }
  | { readonly type: 'retryDue'; readonly follow: number }

export type FollowerEffect =
  | ({
      readonly type: 'follow'
      readonly follow: number
      readonly logStartOffset: number
    } & FollowPosition)
  /** The leader may stop sending records for it. */
  | { readonly type: 'unfollow'; readonly follow: number }
  /** Answered by `written` or `notWritten`. The next append does not wait for this one. */
  | { readonly type: 'append'; readonly follow: number; readonly records: Buffer }
  | { readonly type: 'progress'; readonly follow: number; readonly logEndOffset: number }
  | { readonly type: 'advanceHighWatermark'; readonly offset: number }
  /** Delete the records below: the leader's log starts there. Needs no response. */
  | { readonly type: 'advanceLogStart'; readonly offset: number }
  /** Answered by `truncated` or `notTruncated`, after the appends in progress. */
  | { readonly type: 'truncate'; readonly follow: number; readonly offset: number }
  /** Delete all records and restart the log at the offset. Answered as `truncate` is. */
  | {
      readonly type: 'restart'
      readonly follow: number
      readonly offset: number
      readonly producers?: Buffer
    }
  /** Answered by `retryDue` after the delay. */
  | { readonly type: 'retry'; readonly follow: number; readonly afterMs: number }

/** For errors that the next metadata update resolves. */
const retrySoonMs = 50
/** For errors of the disk, such as a full one. */
const retryLateMs = 500

type Phase = 'disconnected' | 'following' | 'truncating' | 'waiting'

export class FollowerState {
  readonly leaderEpoch: number
  readonly #log: FollowerLog
  #phase: Phase = 'disconnected'
  #follow = 0
  #leaderHighWatermark = -1
  #leaderLogStart = -1
  /** The offset to follow from while the log is empty, if it is beyond the log's end; else -1. */
  #startsAt = -1
  /** From the last refusal, until records follow. */
  #producers: Buffer | undefined

  constructor(leaderEpoch: number, log: FollowerLog) {
    this.leaderEpoch = leaderEpoch
    this.#log = log
  }

  get phase(): Phase {
    return this.#phase
  }

  /** High watermark last sent by the leader; -1 before the first. */
  get leaderHighWatermark(): number {
    return this.#leaderHighWatermark
  }

  /** Number of the current follow. */
  get follow(): number {
    return this.#follow
  }

  step(input: FollowerInput): FollowerEffect[] {
    if (input.type === 'connected') return this.#phase === 'disconnected' ? this.#begin() : []
    if (input.type === 'disconnected') {
      // A truncation in progress continues; the next connection waits for it.
      this.#phase = 'disconnected'
      return []
    }
    if (input.follow !== this.#follow || this.#phase === 'disconnected') return []
    switch (input.type) {
      case 'data':
        return this.#onData(input)
      case 'diverging':
        return this.#onDiverging(input)
      case 'refused':
        return this.#onRefused(input)
      case 'written':
        return this.#onWritten()
      case 'notWritten':
        return this.#phase === 'following' ? this.#giveUp() : []
      case 'truncated':
        return this.#begin()
      case 'notTruncated':
        return this.#retry(retryLateMs)
      case 'retryDue':
        return this.#phase === 'waiting' ? this.#begin() : []
      default:
        return assertNever(input)
    }
  }

  #begin(): FollowerEffect[] {
    const { logStartOffset, latestEpoch: lastEpoch } = this.#log
    const { leaderEpoch } = this
    this.#phase = 'following'
    const follow = ++this.#follow
    const logEndOffset = this.#isEmpty
      ? Math.max(this.#log.logEndOffset, this.#startsAt)
      : this.#log.logEndOffset
    const position = { leaderEpoch, logEndOffset, lastEpoch, logStartOffset }
    return [{ type: 'follow', follow, ...position }]
  }

  get #isEmpty(): boolean {
    return this.#log.logEndOffset === this.#log.logStartOffset
  }

  #retry(afterMs: number): FollowerEffect[] {
    this.#phase = 'waiting'
    return [{ type: 'retry', follow: this.#follow, afterMs }]
  }

  #giveUp(): FollowerEffect[] {
    return [{ type: 'unfollow', follow: this.#follow }, ...this.#retry(retryLateMs)]
  }

  #onData(input: FollowerInput & { type: 'data' }): FollowerEffect[] {
    if (this.#phase !== 'following') return []
    this.#leaderHighWatermark = input.highWatermark
    this.#leaderLogStart = input.logStartOffset
    if (input.records.length === 0) return this.#catchUpWithLeader()
    const { logEndOffset } = this.#log
    // Data shorter than a batch header is passed on, for the log to refuse.
    const isBatch = input.records.length >= batchHeaderBytes
    const first = isBatch ? baseOffset(input.records, 0) : logEndOffset
    if (first < logEndOffset && this.#isEmpty) {
      // The leader's log starts within its first batch. The follower gets the whole batch, so its
      // log starts where the batch does.
      this.#startsAt = logEndOffset
      return this.#truncate('restart', first, this.#producers)
    }
    this.#producers = undefined
    // The high watermark and log start are applied once the records are written.
    return [{ type: 'append', follow: this.#follow, records: input.records }]
  }

  #onWritten(): FollowerEffect[] {
    if (this.#phase !== 'following') return []
    const { logEndOffset } = this.#log
    const progress = { type: 'progress', follow: this.#follow, logEndOffset } as const
    return [progress, ...this.#catchUpWithLeader()]
  }

  /** Applies the leader's high watermark and log start as far as this log reaches. */
  #catchUpWithLeader(): FollowerEffect[] {
    const log = this.#log
    const effects: FollowerEffect[] = []
    const highWatermark = Math.min(this.#leaderHighWatermark, log.logEndOffset)
    if (highWatermark > log.highWatermark) {
      effects.push({ type: 'advanceHighWatermark', offset: highWatermark })
    }
    const reached = Math.max(highWatermark, log.highWatermark)
    if (this.#leaderLogStart > log.logStartOffset && this.#leaderLogStart <= reached) {
      effects.push({ type: 'advanceLogStart', offset: this.#leaderLogStart })
    }
    return effects
  }

  #onDiverging({ epoch, endOffset }: FollowerInput & { type: 'diverging' }): FollowerEffect[] {
    if (this.#phase !== 'following') return []
    const log = this.#log
    const own = log.endOffsetForEpoch(epoch)
    // If this log does not have the leader's epoch either, truncate to the end of its own last
    // epoch below, and ask the leader again (KIP-279).
    const end = own.epoch === epoch ? Math.min(own.endOffset, endOffset) : own.endOffset
    const offset = own.epoch < 0 ? endOffset : end
    return this.#truncate('truncate', Math.min(offset, log.logEndOffset))
  }

  #truncate(type: 'truncate' | 'restart', offset: number, producers?: Buffer): FollowerEffect[] {
    this.#phase = 'truncating'
    return [{ type, follow: this.#follow, offset, ...(producers && { producers }) }]
  }

  #onRefused(input: FollowerInput & { type: 'refused' }): FollowerEffect[] {
    if (this.#phase !== 'following') return []
    switch (input.error) {
      case 'OFFSET_OUT_OF_RANGE':
        return this.#onOutOfRange(input)
      case 'FENCED_LEADER_EPOCH':
      case 'UNKNOWN_LEADER_EPOCH':
      case 'NOT_LEADER_OR_FOLLOWER':
      case 'UNKNOWN_TOPIC_ID':
        return this.#retry(retrySoonMs)
      default:
        return this.#retry(retryLateMs)
    }
  }

  /**
   * The logs do not overlap, or the leader has deleted the epochs to compare: the point where they
   * diverge cannot be found.
   */
  #onOutOfRange(leader: FollowerInput & { type: 'refused' }): FollowerEffect[] {
    const { logEndOffset, logStartOffset } = this.#log
    this.#startsAt = -1
    this.#producers = leader.producers
    // With epochs, the logs may diverge before the leader's end, and within a batch.
    const isBehindEnd = leader.logEndOffset < logEndOffset && leader.logEndOffset >= logStartOffset
    if (isBehindEnd && this.#log.latestEpoch < 0)
      return this.#truncate('truncate', leader.logEndOffset)
    return this.#truncate('restart', leader.logStartOffset, leader.producers)
  }
}
