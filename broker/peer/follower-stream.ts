// The leader's side of the replication stream of one follower's broker: its subscriptions, and the
// limit on unacknowledged bytes. A subscription is a `Feed` of a partition's channel
// (partition-channel.ts); its slot is the number that the follower chose for it.

import type { BrokerId } from '@samsa/controller/image'
import {
  type FollowerEvent,
  type FollowerMessage,
  type FollowStart,
  type Hello,
  LeaderMessage,
  type LeaderMessageInit,
} from '@samsa/proto/grpc/gen/replication'
import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { PartitionLog, ReplicaStart } from '../log/partition-log.ts'
import type { Clock, Timers } from '../runtime/clock.ts'
import { type JoinedPieces, Outbox } from './outbox.ts'
import { Feed, type FeedStream, type PartitionChannel } from './partition-channel.ts'
import type { Throttle } from './throttle.ts'

/** A call of Follow: one of direct-grpc/, or of grpc-js. */
export interface FollowerCall {
  on(event: 'data', listener: (message: FollowerMessage) => void): unknown
  on(event: 'error' | 'close' | 'cancelled' | 'end', listener: () => void): unknown
  /** Ends the call with that status. */
  emit(event: 'error', status: { code: number; details: string }): unknown
  write(message: JoinedPieces, done: () => void): unknown
  end(): unknown
  getPeer(): string
}

/** The replication server, as its streams call it. */
export interface StreamHost {
  /**
   * The channel of a partition that this node leads, or the error if it does not. Returns a promise
   * while the leadership is starting; call again when it resolves.
   */
  channelOf(start: FollowStart): PartitionChannel | KafkaErrorName | Promise<void>
  add(feed: Feed): void
  dropIfUnused(channel: PartitionChannel): void
  /** Whether sending the partition is throttled by this node. */
  isThrottled(channel: PartitionChannel): boolean
  isInSync(channel: PartitionChannel, brokerId: BrokerId): boolean
  /** Record bytes sent to one broker and not acknowledged. */
  readonly unacknowledgedBytesMax: number
  /** How long a new high watermark may wait for records to be sent with. */
  readonly highWatermarkWaitMaxMs: number
  readonly throttle: Throttle
  readonly clock: Clock
  readonly timers: Timers
}

/** The log start of a follower that does not report it: nothing waits for that one. */
const neverReported = Number.POSITIVE_INFINITY

export class FollowerStream implements FeedStream {
  readonly brokerId: BrokerId
  readonly brokerEpoch: number
  readonly #outbox: Outbox
  readonly #host: StreamHost
  readonly #bySlot = new Map<number, Feed>()
  /** Slots whose request waits for a leadership to start. */
  readonly #waitingSlots = new Set<number>()
  /** Channels that wait until unacknowledged bytes are below the limit. */
  readonly #blocked = new Set<PartitionChannel>()
  readonly #ownThrottle: Throttle
  #unacknowledgedBytes = 0
  /** The most that the reads in progress will add to the unacknowledged bytes. */
  #reservedBytes = 0
  /** When the follower last had nothing to acknowledge any more. */
  #idleSinceMs = Number.NEGATIVE_INFINITY
  /** Whether the last pause between records was shorter than a high watermark may wait. */
  #isBusy = false
  #isClosed = false

  constructor(call: FollowerCall, hello: Hello, host: StreamHost, ownThrottle: Throttle) {
    this.#outbox = new Outbox((message, done) => call.write(message, done), host.timers)
    this.#host = host
    this.brokerId = hello.brokerId
    this.brokerEpoch = hello.brokerEpoch
    this.#ownThrottle = ownThrottle
  }

  onEvent(event: FollowerEvent): void {
    if (this.#isClosed) return
    if (event.event === 'follow') this.#follow(event.follow)
    else if (event.event === 'unfollow') {
      this.#waitingSlots.delete(event.unfollow)
      this.#bySlot.get(event.unfollow)?.drop()
    } else if (event.event === 'leave') {
      const feed = this.#bySlot.get(event.leave)
      feed?.channel.leading.left(feed)
    } else if (event.event === 'logStart') {
      const feed = this.#bySlot.get(event.logStart.slot)
      feed?.channel.leading.startsAt(feed, event.logStart.offset)
    } else if (event.event === 'progress') {
      const feed = this.#bySlot.get(event.progress.slot)
      if (feed === undefined) return
      feed.acknowledged(event.progress.logEndOffset)
      feed.channel.leading.progressed(feed, event.progress.logEndOffset)
    }
  }

  #follow(start: FollowStart, maySkip = true): void {
    const channel = this.#host.channelOf(start)
    if (channel instanceof Promise) {
      // The leadership is starting.
      this.#waitingSlots.add(start.slot)
      void channel.then(() => {
        if (this.#waitingSlots.delete(start.slot) && !this.#isClosed) this.#follow(start)
      })
      return
    }
    if (typeof channel === 'string') return this.#refuse(start.slot, channel, null)
    const { slot, leaderEpoch, logEndOffset, lastEpoch, throttled: isThrottled } = start
    const { log, leaderEpoch: ownEpoch } = channel.leading
    const isEmpty = logEndOffset === start.logStartOffset && leaderEpoch === ownEpoch
    if (maySkip && isEmpty && logEndOffset < (log.tiered?.uploadedEnd ?? -1)) {
      this.#host.dropIfUnused(channel)
      return this.#withReplicaStart(slot, log, (from) => {
        if (from.offset > logEndOffset) this.#restart(slot, log, from)
        else this.#follow(start, false)
      })
    }
    const feed = new Feed(this, channel, { slot, nextOffset: logEndOffset, isThrottled })
    const member = { brokerId: this.brokerId, brokerEpoch: this.brokerEpoch }
    this.#bySlot.get(start.slot)?.drop()
    // This request may be a late one from a stream that the follower has abandoned. The replaced
    // subscription is then still in use, so it gets an error that makes the follower subscribe
    // again. A subscription of an earlier process is dropped silently.
    const replaced = channel.feedOf(this.brokerId)
    if (replaced !== undefined && replaced.brokerEpoch < this.brokerEpoch) replaced.drop()
    else replaced?.end('NOT_LEADER_OR_FOLLOWER')
    const response = channel.leading.follow(feed, member, { leaderEpoch, logEndOffset, lastEpoch })
    switch (response.kind) {
      case 'accepted':
        this.#pushMessage({ events: [{ accepted: { slot, channel: channel.id } }] })
        this.#bySlot.set(slot, feed)
        this.#host.add(feed)
        channel.leading.startsAt(feed, start.reportsLogStart ? start.logStartOffset : neverReported)
        break
      case 'diverging': {
        const { epoch, endOffset } = response
        this.#pushMessage({ events: [{ diverging: { slot, epoch, endOffset } }] })
        break
      }
      default:
        this.#refuse(slot, response.error, channel)
    }
    this.#host.dropIfUnused(channel)
  }

  #refuse(slot: number, error: KafkaErrorName, channel: PartitionChannel | null): void {
    const log = channel?.leading.log
    if (error === 'OFFSET_OUT_OF_RANGE' && log?.tiered) {
      return this.#withReplicaStart(slot, log, (from) => this.#restart(slot, log, from))
    }
    const logStartOffset = log?.logStartOffset ?? 0
    const logEndOffset = log?.logEndOffset ?? 0
    const refused = { slot, error: errorCodes[error], logStartOffset, logEndOffset }
    this.#pushMessage({ events: [{ refused }] })
  }

  #withReplicaStart(slot: number, log: PartitionLog, use: (from: ReplicaStart) => void): void {
    const isNeeded = () => this.#waitingSlots.delete(slot) && !this.#isClosed
    this.#waitingSlots.add(slot)
    // After a failure the follower asks again.
    void log.tiered?.replicaStart().then(
      (from) => isNeeded() && use(from),
      () => isNeeded() && this.#refuse(slot, 'KAFKA_STORAGE_ERROR', null),
    )
  }

  /** The follower need not copy what the bucket has (KIP-1023). */
  #restart(
    slot: number,
    { logEndOffset }: PartitionLog,
    { offset, producers }: ReplicaStart,
  ): void {
    const error = errorCodes.OFFSET_OUT_OF_RANGE
    const refused = { slot, error, logStartOffset: offset, logEndOffset, producers }
    this.#pushMessage({ events: [{ refused }] })
  }

  onFeedDropped(feed: Feed): void {
    this.#bySlot.delete(feed.slot)
    this.#host.dropIfUnused(feed.channel)
  }

  onFeedEnded(feed: Feed, error: KafkaErrorName): void {
    this.#refuse(feed.slot, error, feed.channel)
  }

  hasRoom(feed: Feed): boolean {
    if (this.#isClosed) return false
    if (this.#unacknowledgedBytes >= this.#host.unacknowledgedBytesMax) {
      this.#blocked.add(feed.channel)
      return false
    }
    const { channel } = feed
    const isThrottledHere = this.#host.isThrottled(channel)
    if (!feed.isThrottled && !isThrottledHere) return true
    // Replicas in the ISR are never throttled, because commits wait for them.
    if (this.#host.isInSync(channel, this.brokerId)) return true
    if (isThrottledHere && !this.#host.throttle.admits(channel.wake)) return false
    return !feed.isThrottled || this.#ownThrottle.admits(channel.wake)
  }

  reserve(feed: Feed, bytes: number): boolean {
    if (!this.hasRoom(feed)) return false
    if (!this.#hasRoomForRead) {
      this.#blocked.add(feed.channel)
      return false
    }
    this.#reservedBytes += bytes
    return true
  }

  get #hasRoomForRead(): boolean {
    return this.#unacknowledgedBytes + this.#reservedBytes < this.#host.unacknowledgedBytesMax
  }

  release(bytes: number): void {
    this.#reservedBytes -= bytes
    this.#unblock()
  }

  noteSent(feed: Feed, bytes: number): void {
    if (this.#unacknowledgedBytes === 0) {
      const pauseMs = this.#host.clock.monotonicMs() - this.#idleSinceMs
      this.#isBusy = pauseMs < this.#host.highWatermarkWaitMaxMs
    }
    this.#unacknowledgedBytes += bytes
    if (this.#host.isThrottled(feed.channel)) this.#host.throttle.spend(bytes)
    if (feed.isThrottled) this.#ownThrottle.spend(bytes)
  }

  noteAcknowledged(bytes: number): void {
    this.#unacknowledgedBytes -= bytes
    if (this.#unacknowledgedBytes === 0) this.#idleSinceMs = this.#host.clock.monotonicMs()
    this.#unblock()
  }

  /** Resumes blocked channels, oldest first, while there is room; thousands may be waiting. */
  #unblock(): void {
    for (const channel of this.#blocked) {
      if (!this.#hasRoomForRead) return
      this.#blocked.delete(channel)
      channel.pump()
    }
  }

  #pushMessage(message: LeaderMessageInit): void {
    this.push(LeaderMessage.encode(message).finish() as Buffer)
  }

  push(piece: Buffer): void {
    this.#outbox.push(piece)
  }

  pushHighWatermark(feed: Feed): void {
    // In both cases more records usually follow soon, and this can be sent with them.
    if (this.#isBusy || this.#unacknowledgedBytes > 0) {
      this.#outbox.pushLater(feed, this.#host.highWatermarkWaitMaxMs)
    } else feed.sendProgressNow()
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#outbox.close()
    for (const feed of this.#bySlot.values()) feed.drop()
  }
}
