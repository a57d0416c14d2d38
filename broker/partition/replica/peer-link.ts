// The interface between a followed partition and the connection to its leader's broker. The
// transport keeps the order of messages in both directions.

import type { BrokerId } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { TopicId } from '../../log/partition-log.ts'
import type { FollowPosition } from './follow-check.ts'

/**
 * A followed partition, as its link calls it. `follow` is the number that the partition gave its
 * request for records (follower-state.ts).
 */
export interface LinkSubscriber {
  readonly topic: string
  readonly topicId: TopicId
  readonly index: number
  onConnected(): void
  onDisconnected(): void
  onData(follow: number, update: LeaderUpdate): void
  onDiverging(follow: number, epoch: number, endOffset: number): void
  onRefused(follow: number, refusal: FollowRefusal): void
}

export interface LeaderUpdate {
  /** Complete batches, a view of the received message; may be empty. */
  readonly records: Buffer
  readonly highWatermark: number
  readonly logStartOffset: number
}

export interface FollowRefusal {
  readonly error: KafkaErrorName
  /** The leader's. */
  readonly logStartOffset: number
  readonly logEndOffset: number
  /** Of a tiered log: a snapshot of the producers at `logStartOffset`, where the follower begins. */
  readonly producers?: Buffer | undefined
}

export interface FollowStart extends FollowPosition {
  readonly logStartOffset: number
}

/** The connection to one broker, shared by all partitions that it leads. */
export interface PeerLink {
  /** Calls `onConnected` at once, or when the connection is established. */
  add(subscriber: LinkSubscriber): void
  remove(subscriber: LinkSubscriber): void
  follow(subscriber: LinkSubscriber, follow: number, start: FollowStart): void
  unfollow(subscriber: LinkSubscriber, follow: number): void
  progress(subscriber: LinkSubscriber, follow: number, logEndOffset: number): void
  /** Tells the leader that the records below this offset are deleted. */
  logStart?(subscriber: LinkSubscriber, follow: number, offset: number): void
  /** Asks the leader to remove this replica from the ISR, because its log is damaged. */
  leave?(subscriber: LinkSubscriber, follow: number): void
}

export interface PeerLinks {
  linkTo(brokerId: BrokerId): PeerLink
}
