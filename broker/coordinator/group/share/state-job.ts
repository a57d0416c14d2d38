// Requests of a share group to the store of share partitions' state, and their results.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Progress } from '../../share/persister.ts'
import type {
  AlterShareOffsetsResponse,
  DeletedGroup,
  DeleteShareOffsetsResponse,
} from '../messages.ts'
import type { Token } from '../token.ts'
import type { StateTopics } from './state-partitions.ts'

/** The reason for the request, with the client request that waits for it. */
export type StateJobReason =
  /** Members have subscribed to the topics. */
  | { readonly type: 'subscribed' }
  | {
      readonly type: 'altered'
      readonly token: Token<AlterShareOffsetsResponse>
      readonly response: AlterShareOffsetsResponse
    }
  | {
      readonly type: 'forgotten'
      readonly token: Token<DeleteShareOffsetsResponse>
      readonly response: DeleteShareOffsetsResponse
    }
  | { readonly type: 'groupDeleted'; readonly token: Token<DeletedGroup> }
  /** The state belongs to a deleted group. */
  | { readonly type: 'orphaned' }

export interface StateJob {
  readonly what: 'initialize' | 'delete'
  readonly groupId: string
  readonly topics: StateTopics
  readonly stateEpoch: number
  /** By topic id and partition; if missing or -1, the share partition's first leader decides. */
  readonly startOffsets: ReadonlyMap<string, ReadonlyMap<number, number>>
  /** By the text of the share partition's key; without it, no record has been delivered. */
  readonly progress?: ReadonlyMap<string, Progress> | undefined
  readonly reason: StateJobReason
}

/** Topics with at least one failed partition, each with its errors by partition. */
export type StateFailures = ReadonlyMap<string, ReadonlyMap<number, KafkaErrorName>>
