// A log's `recovery-snapshot` file: what a scan of a segment up to some batch would find.
//
//   int16 version, uint32 CRC-32C of the fields, the fields as int64, a producer snapshot

import { readInt64, writeInt64 } from '@samsa/proto/record/batch'
import { crc32c } from '@samsa/proto/record/crc32c'
import { SnapshotDamagedError } from '../producer/producer-snapshot.ts'
import type { SegmentPrefix } from '../segment/segment.ts'

export interface RecoverySnapshot extends SegmentPrefix {
  /** The offset after the prefix's last batch. */
  readonly endOffset: number
  readonly leaderEpoch: number
  readonly lastBatchPosition: number
  /** See fingerprint.ts. */
  readonly fingerprint: number
  /** Encoded, with a checksum of its own. */
  readonly producers: Buffer
}

const fields = [
  'baseOffset',
  'sizeBytes',
  'offsetEntries',
  'timeEntries',
  'transactionEntries',
  'endOffset',
  'leaderEpoch',
  'lastBatchPosition',
  'fingerprint',
] as const
type Field = (typeof fields)[number]

const version = 0
const crcPosition = 2
const fieldsStart = 6
const fieldsEnd = fieldsStart + 8 * fields.length

export function encodeRecoverySnapshot(snapshot: RecoverySnapshot): Buffer {
  const head = Buffer.alloc(fieldsEnd)
  head.writeInt16BE(version, 0)
  fields.forEach((name, index) => writeInt64(head, snapshot[name], fieldsStart + 8 * index))
  head.writeUInt32BE(crc32c(head, fieldsStart), crcPosition)
  return Buffer.concat([head, snapshot.producers])
}

/** Throws a SnapshotDamagedError. */
export function decodeRecoverySnapshot(buffer: Buffer): RecoverySnapshot {
  if (buffer.length < fieldsEnd) throw new SnapshotDamagedError('the snapshot is too short')
  const found = buffer.readInt16BE(0)
  if (found !== version) throw new SnapshotDamagedError(`the snapshot has version ${found}`)
  if (buffer.readUInt32BE(crcPosition) !== crc32c(buffer, fieldsStart, fieldsEnd)) {
    throw new SnapshotDamagedError('the snapshot does not have its checksum')
  }
  const entries = fields.map((name, index) => [name, readInt64(buffer, fieldsStart + 8 * index)])
  const numbers = Object.fromEntries(entries) as Record<Field, number>
  return { ...numbers, producers: buffer.subarray(fieldsEnd) }
}
