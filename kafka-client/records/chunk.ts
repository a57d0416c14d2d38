// The batches that a consumer gets at a time.

import type { TopicPartition } from './offsets.ts'

export interface Position extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number
}

/** Batches of one partition as received; the first one may begin before `offset`. */
export interface Chunk extends Position {
  readonly records: Buffer
  /** The partition's position after this chunk. */
  readonly nextOffset: number
  readonly abortedTransactions: readonly {
    readonly producerId: number
    readonly firstOffset: number
  }[]
}
