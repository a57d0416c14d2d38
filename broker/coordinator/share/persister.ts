// The interface of the state store of share partitions (Kafka's Persister): the requests of their
// leaders and of the group coordinator to the share coordinator, on any node. Types only.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'

export interface SharePartitionKey {
  readonly groupId: string
  /** In Kafka's text form. */
  readonly topicId: string
  readonly partition: number
}

/** 0 available, 2 acknowledged, 3 archiving, 4 archived. Acquired (1) is never stored. */
export type StoredDeliveryState = 0 | 2 | 3 | 4

export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: StoredDeliveryState
  readonly deliveryCount: number
  /**
   * Why archiving records go to the dead-letter topic: 1 + the index in `deadLetterReasons`
   * (share-partition/window.ts). Absent if unknown.
   */
  readonly reason?: number
  /** Wall time before which available records are not delivered again. */
  readonly dueMs?: number
  /** Those deliveries of available records that ended without an acknowledgement. */
  readonly interruptions?: number
}

/** Deliveries up to a wall time that count for a rate limit. */
export interface RecentDeliveries {
  readonly count: number
  readonly endMs: number
}

/** What has happened to the records from the start offset on. */
export interface Progress {
  /** No record from this offset on was delivered; absent if the group does not track that. */
  readonly deliveryMark?: number
  /** Ascending, without overlap. */
  readonly batches: readonly StateBatch[]
}

export interface FirstState {
  readonly stateEpoch: number
  /** With -1, the first leader chooses it. */
  readonly startOffset: number
  /** Of a group that comes from another cluster. */
  readonly progress?: Progress
}

export interface SharePartitionState extends Progress {
  readonly stateEpoch: number
  /** -1: none yet; share.auto.offset.reset decides. */
  readonly startOffset: number
  /** Number of finished offsets at or above the start offset; -1 if unknown. */
  readonly deliveryCompleteCount: number
  /** The members that may hold records (share-partition/holders.ts); absent if not known. */
  readonly holders?: readonly string[]
  readonly recentDeliveries?: readonly RecentDeliveries[]
}

export interface StateSummary {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount: number
}

export interface StateWrite {
  readonly stateEpoch: number
  /** Leader epoch of the data partition, not of `__share_group_state`. */
  readonly leaderEpoch: number
  /** -1: unchanged. */
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  /** Raises the stored mark; 0 removes it. */
  readonly deliveryMark?: number
  /** Replace the stored ones. */
  readonly holders?: readonly string[]
  /** Replace the stored ones, unless there are none. */
  readonly recentDeliveries?: readonly RecentDeliveries[]
  /** The changed batches. */
  readonly batches: readonly StateBatch[]
}

/** Retries for a limited time while the coordinator is unreachable; a returned error is final. */
export interface Persister {
  initialize(key: SharePartitionKey, state: FirstState): Promise<KafkaErrorName | null>
  /** A new leader epoch fences the previous leader. */
  read(key: SharePartitionKey, leaderEpoch: number): Promise<SharePartitionState | KafkaErrorName>
  /** Resolves once the state is committed. */
  write(key: SharePartitionKey, write: StateWrite): Promise<KafkaErrorName | null>
  delete(key: SharePartitionKey): Promise<KafkaErrorName | null>
  readSummary(key: SharePartitionKey, leaderEpoch: number): Promise<StateSummary | KafkaErrorName>
}
