// The journal of a hold log (held-topics.ts): control records in the log itself, which clients skip
// (except kafka-go, see docs/guides/delayed-messages.md). An entry says which records the leader
// will deliver, and with which producer id; it is committed before they are sent. So the next
// leader sends the same batch again, and the target detects duplicates.

import { decodeVersioned, encodeVersioned } from '@samsa/proto/kafka/versioned'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { recordCursor } from '@samsa/proto/record/records'
import { message } from '@samsa/proto/wire/message'
import { array, boolean, int32, int64, uuid, zeroUuid } from '@samsa/proto/wire/types'

/**
 * The records for one target partition, sent as one batch in this order. Replaces the part in
 * flight there, whose records then count as delivered, except for `postponed`.
 */
export interface Part {
  readonly topicId: string
  readonly partition: number
  /**
   * The records are half messages, sent to ask their producers for a commit or rollback
   * (docs/guides/delayed-messages.md); the messages keep waiting.
   */
  readonly isQuestion: boolean
  readonly producerId: number
  /** Last offset of the producer's previous batch in the target; -1 if there is none. */
  readonly afterOffset: number
  readonly offsets: readonly number[]
  /** Records that the target refused; they are sent again when they are due. */
  readonly postponed: readonly Postponed[]
}

export interface Postponed {
  readonly offset: number
  readonly dueMs: number
}

/** As `Postponed.dueMs`: the record keeps its original due time. */
export const dueAsBefore = -1

/**
 * Says that these records no longer wait (overtaken.ts), in a way that every release follows: by a
 * part for no topic, which the next part of the same entry ends.
 */
export function removalParts(offsets: readonly number[]): Part[] {
  if (offsets.length === 0) return []
  const target = { topicId: zeroUuid, partition: -1, isQuestion: false }
  const ended = { ...target, producerId: -1, afterOffset: -1, offsets: [], postponed: [] }
  return [{ ...ended, offsets }, ended]
}

export function isRemoval({ topicId }: Part): boolean {
  return topicId === zeroUuid
}

/** Beyond Kafka's types of control records: transactions have 0 and 1, KRaft the next ones. */
const controlType = 0x5341
const version = 0

const journalEntry = message(
  { name: 'HoldJournalEntry', versions: '0', flexible: '0+' },
  {
    parts: array({
      topicId: uuid,
      partition: int32,
      isQuestion: boolean,
      producerId: int64,
      afterOffset: int64,
      offsets: array(int64),
      postponed: array({ offset: int64, dueMs: int64 }),
    }),
  },
)

export function journalBatch(parts: readonly Part[], nowMs: number): Buffer {
  const key = Buffer.alloc(4)
  key.writeInt16BE(controlType, 2)
  const value = encodeVersioned(journalEntry, { parts: parts.map(encodable) }, version)
  return encodeBatch([{ key, value, timestampMs: nowMs }], { isControl: true })
}

function encodable(part: Part) {
  return { ...part, offsets: [...part.offsets], postponed: [...part.postponed] }
}

/** Null for other control batches. */
export function journalParts(batches: Buffer, position: number): readonly Part[] | null {
  const cursor = recordCursor(batches, position)
  if (!cursor.next()) return null
  const [key, value] = [cursor.key(), cursor.value()]
  if (key === null || value === null || key.length < 4) return null
  if (key.readInt16BE(2) !== controlType) return null
  return decodeVersioned(journalEntry, value).parts
}
