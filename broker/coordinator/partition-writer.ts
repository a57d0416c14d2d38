// The interface of coordinators to the partitions with their state (`__consumer_offsets`,
// `__transaction_state`, `__share_group_state`): append records durably, and read a partition from
// its start. Implemented in partition/io/internal-topic.ts.

export interface KeyValueRecord {
  readonly key: Buffer
  /** null is a tombstone. */
  readonly value: Buffer | null
}

/** Records that become valid when their transaction is committed. */
export interface TransactionalBatch {
  readonly type: 'transactional'
  readonly producerId: number
  readonly producerEpoch: number
  /**
   * From PartitionLog.guardFor, taken before the transaction coordinator was asked; the append
   * needs it to be still valid. Null if the transaction is already open in this partition.
   */
  readonly guard: object | null
}

/** A control batch that ends a transaction in this partition. */
export interface MarkerBatch {
  readonly type: 'marker'
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly isCommit: boolean
  readonly transactionVersion: number
}

/** Batches of ordinary records have no kind. */
export type BatchKind = TransactionalBatch | MarkerBatch

export interface RecordPosition {
  readonly offset: number
  readonly timestampMs: number
  /** Producer id of the record's transaction; null outside of transactions. */
  readonly transactionOf: number | null
}

export interface RecordVisitor {
  onRecord(record: KeyValueRecord, position: RecordPosition): void
  /** Called where a transaction of the producer ends. */
  onMarker?(producerId: number, isCommit: boolean): void
}

export interface AppendedAs {
  readonly timestampMs: number
  readonly kind?: BatchKind | undefined
  /**
   * If set, the append is refused with NOT_LEADER_OR_FOLLOWER unless this node leads in this epoch.
   * Prevents writes that were decided with the state of an earlier leadership.
   */
  readonly leaderEpoch?: number | undefined
}

export interface PartitionWriter {
  /**
   * Appends the records as one batch with acks=all and resolves with the batch's last offset once
   * it is below the high watermark. Rejects with a BrokerError (NOT_LEADER_OR_FOLLOWER,
   * NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR…).
   */
  append(partition: number, records: readonly KeyValueRecord[], as: AppendedAs): Promise<number>
  /** Reads everything below the high watermark, in order. */
  readAll(partition: number, visitor: RecordVisitor, signal: AbortSignal): Promise<void>
}
