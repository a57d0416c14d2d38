// Describes what a shard does when a write has succeeded or failed. Plain data, so that tests can
// inspect a shard's whole state.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { MarkerBatch } from '../partition-writer.ts'
import type { ClassicMember } from './classic/classic-member.ts'
import type { Effect } from './effect.ts'
import type {
  DeletedGroup,
  OffsetCommitResponse,
  OffsetDeleteResponse,
  TxnOffsetCommitResponse,
} from './messages.ts'
import type { OffsetChange, OffsetKey } from './offsets/offset-store.ts'
import type { Token } from './token.ts'

/** The responses to a request for a successful and for a failed write. */
export interface PendingResponse {
  readonly token: number
  readonly response: unknown
  readonly refused: (error: KafkaErrorName) => unknown
}

/** The response to a request if the write that it waits for fails. */
export interface Refusal {
  readonly token: number
  readonly refused: (error: KafkaErrorName) => unknown
}

/** An effect to carry out when a change is durable. */
export interface FollowUp {
  readonly effect: Effect
  /** Response to the waiting request if the write fails. */
  readonly refusal: Refusal | null
}

export type AfterWrite =
  /**
   * The leader's assignment was stored: send it to the members if the group is still in that
   * generation.
   */
  | {
      readonly type: 'assignmentStored'
      readonly groupId: string
      readonly generationId: number
      readonly assignments: ReadonlyMap<string, Buffer>
    }
  /**
   * The group's record was stored. Nothing waits for it: if it is lost in a crash, an older
   * generation is loaded, and its members time out.
   */
  | { readonly type: 'groupStored'; readonly groupId: string }
  /**
   * The new id of a static member was stored: answer its JoinGroup. On failure, restore the old
   * member.
   */
  | {
      readonly type: 'staticMemberStored'
      readonly groupId: string
      readonly memberId: string
      readonly before: ClassicMember
      readonly leaderBefore: string | null
      readonly apiVersion: number
    }
  | {
      readonly type: 'offsetsCommitted'
      readonly groupId: string
      readonly token: Token<OffsetCommitResponse>
      readonly response: OffsetCommitResponse
    }
  /** Offsets of a transaction were stored, and become valid when it ends. */
  | {
      readonly type: 'transactionalCommitted'
      readonly groupId: string
      readonly token: Token<TxnOffsetCommitResponse>
      readonly response: TxnOffsetCommitResponse
      readonly producerId: number
      readonly changes: readonly OffsetChange[]
    }
  /** `groupId` is empty, because a transaction may have offsets of several groups. */
  | {
      readonly type: 'transactionEnded'
      readonly groupId: ''
      readonly token: Token<KafkaErrorName>
      readonly marker: MarkerBatch
    }
  | {
      readonly type: 'offsetsDeleted'
      readonly groupId: string
      readonly keys: readonly OffsetKey[]
      readonly token: Token<OffsetDeleteResponse>
      readonly response: OffsetDeleteResponse
    }
  /** Expired offsets, or those of deleted topics, were removed. */
  | {
      readonly type: 'offsetsRemoved'
      readonly groupId: string
      readonly keys: readonly OffsetKey[]
    }
  /**
   * The state was already changed: send the responses, or undo the change. `convertsGroup`: the
   * group changed its kind.
   */
  | {
      readonly type: 'groupChanged'
      readonly groupId: string
      readonly undo: () => void
      readonly responses: PendingResponse[]
      readonly followUps: FollowUp[]
      readonly convertsGroup: boolean
    }
  /** A group was removed with all its offsets. `token` is null if it had expired. */
  | {
      readonly type: 'groupDeleted'
      readonly groupId: string
      readonly keys: readonly OffsetKey[]
      readonly token: Token<DeletedGroup> | null
    }
