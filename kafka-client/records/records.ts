// Records as programs send and read them.

import type { Timestamp } from '@samsa/proto/record/timestamp'

export interface Header {
  readonly key: string
  readonly value: Buffer | null
}

export interface NewRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly Header[]
  /** undefined: the time at which it is added to the producer. */
  readonly timestampMs: Timestamp | undefined
  /** undefined: the partitioner chooses. */
  readonly partition: number | undefined
}

export interface ReadRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: Timestamp
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly Header[]
  /** How often it was delivered to a share group, this time included. */
  readonly deliveryCount?: number
  /** The parts that were decoded by a schema, and so are JSON text. */
  readonly decodedParts?: readonly ('key' | 'value')[]
}
