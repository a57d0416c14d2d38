// Decides the leader's response to a replica that starts to follow. If the replica's log is not a
// prefix of the leader's, the response says where they diverge (KIP-101, KIP-279). Pure.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { EpochEndOffset } from '../../log/partition-log.ts'

/** The end of a follower's log. */
export interface FollowPosition {
  /** The current leader epoch, as the follower knows it. */
  readonly leaderEpoch: number
  readonly logEndOffset: number
  /** The leader epoch of its last batch; -1 for a log without epochs. */
  readonly lastEpoch: number
}

/** The leader's state that the response depends on. A PartitionLog has all of it but the epoch. */
export interface LeaderView {
  readonly leaderEpoch: number
  readonly logStartOffset: number
  readonly logEndOffset: number
  endOffsetForEpoch(epoch: number): EpochEndOffset
}

export type FollowResponse =
  | { readonly kind: 'accepted' }
  /**
   * The follower must truncate its log: the leader's last epoch up to the requested one ends there.
   */
  | { readonly kind: 'diverging'; readonly epoch: number; readonly endOffset: number }
  | { readonly kind: 'refused'; readonly error: KafkaErrorName }

export function checkFollow(leader: LeaderView, follower: FollowPosition): FollowResponse {
  if (follower.leaderEpoch !== leader.leaderEpoch) {
    const isOld = follower.leaderEpoch < leader.leaderEpoch
    return { kind: 'refused', error: isOld ? 'FENCED_LEADER_EPOCH' : 'UNKNOWN_LEADER_EPOCH' }
  }
  const outside = { kind: 'refused', error: 'OFFSET_OUT_OF_RANGE' } as const
  if (follower.logEndOffset < leader.logStartOffset) return outside
  if (follower.lastEpoch >= 0) {
    const { epoch, endOffset } = leader.endOffsetForEpoch(follower.lastEpoch)
    if (epoch < 0 || endOffset < 0) return outside
    // The leader has deleted its records of that epoch. They may have differed from the follower's,
    // and the leader's log may start within a batch.
    const isForgotten =
      follower.lastEpoch < leader.leaderEpoch && endOffset <= leader.logStartOffset
    if (isForgotten) return outside
    if (epoch < follower.lastEpoch || endOffset < follower.logEndOffset) {
      return { kind: 'diverging', epoch, endOffset }
    }
  }
  return follower.logEndOffset > leader.logEndOffset ? outside : { kind: 'accepted' }
}
