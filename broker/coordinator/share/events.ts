// The events and responses of the core for a partition of `__share_group_state`. A StateQuestion is
// a request of the Persister; a StateRequest adds the token that identifies its response.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { CommonEvent } from '../led-shard.ts'
import type {
  FirstState,
  RecentDeliveries,
  SharePartitionKey,
  StateBatch,
  StateWrite,
} from './persister.ts'

/** The whole state of a share partition. */
export interface StoredState {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  /** -1: none yet. */
  readonly startOffset: number
  /** -1: not known. */
  readonly deliveryCompleteCount: number
  readonly deliveryMark?: number
  readonly holders?: readonly string[]
  readonly recentDeliveries?: readonly RecentDeliveries[]
  /** Empty in all answers but those to reads. */
  readonly batches: readonly StateBatch[]
}

export type StateQuestion = { readonly key: SharePartitionKey } & (
  | ({ readonly type: 'initialize' } & FirstState)
  | { readonly type: 'read'; readonly leaderEpoch: number }
  | { readonly type: 'write'; readonly write: StateWrite }
  | { readonly type: 'delete' }
  | { readonly type: 'readSummary' }
)

export interface StateResult {
  readonly error: KafkaErrorName | null
  /** Null after an error or a delete. */
  readonly state: StoredState | null
}

export type StateRequest = StateQuestion & { readonly token: number }

export type StateEvent =
  | CommonEvent
  | StateRequest
  /**
   * Deletes the state of deleted topics, and writes new snapshots of idle share partitions whose
   * old records prevent pruning.
   */
  | { readonly type: 'tidy' }

export function refusedState(error: KafkaErrorName): StateResult {
  return { error, state: null }
}

/** Each write looks its key up several times, and V8 hashes a string only once. */
const texts = new WeakMap<SharePartitionKey, string>()

/** Kafka's text form of the key; its hash selects the partition of `__share_group_state`. */
export function textOfKey(key: SharePartitionKey): string {
  const known = texts.get(key)
  if (known !== undefined) return known
  const text = `${key.groupId}:${key.topicId}:${key.partition}`
  texts.set(key, text)
  return text
}
