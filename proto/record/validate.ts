// Validates a producer's batch before it enters the log: its header, its checksum and one pass over
// its records, decompressed if necessary. Throws RecordError, which names the error that the
// producer gets. Makes one change: like Kafka, it corrects a maximum timestamp in the header that
// contradicts the records. Some clients write that of the last record, or none.

import {
  attributes,
  baseOffset,
  baseSequence,
  baseTimestamp,
  batchAttribute,
  batchField,
  batchHeaderBytes,
  compressionId,
  lastOffsetDelta,
  maxTimestamp,
  noProducerId,
  noTimestamp,
  producerEpoch,
  producerId,
  recordCount,
  updateCrc,
  writeTimestamp,
} from './batch.ts'
import { checkCrc, claimedBatchSize } from './batches.ts'
import { checkForReaders, compressionType } from './compression/codecs.ts'
import { badRecordsMax, decompressedBytesMaxDefault } from './limits.ts'
import { native } from './native.ts'
import { RecordCursor } from './record-cursor.ts'
import {
  type BadRecord,
  BadRecordsError,
  DecompressionLimitError,
  RecordError,
  type RecordErrorCode,
} from './record-error.ts'
import { recordCursor, recordTimestamp } from './records.ts'
import { addToTimestamp, type Timestamp } from './timestamp.ts'

export interface ProduceRules {
  /** Every record needs a key, as in a compacted topic. */
  keysRequired?: boolean
  /** Bounds of CreateTime timestamps; a record without a timestamp (-1) passes. */
  timestampMin?: Timestamp
  timestampMax?: Timestamp
  decompressedBytesMax?: number
}

/**
 * Checks the records field of one partition in a produce request: exactly one valid batch. Returns
 * its decompressed records if the check left them in memory, otherwise null.
 */
export function validateProduced(records: Buffer, rules: ProduceRules = {}): Buffer | null {
  checkEnvelope(records)
  return checkNatively(records, rules) ? null : checkRecords(records, rules)
}

/** Validates a produced batch, and always returns its decompressed records. */
export function decompressProduced(records: Buffer, rules: ProduceRules = {}): Buffer {
  checkEnvelope(records)
  return checkRecords(records, rules)
}

function checkEnvelope(records: Buffer): void {
  checkExtent(records)
  checkCrc(records, 0)
  checkHeader(records)
}

function checkExtent(records: Buffer): void {
  if (records.length === 0) refuse('INVALID_RECORD', 'there is no record batch')
  if (records.length < batchHeaderBytes) {
    refuse('CORRUPT_MESSAGE', `${records.length} bytes cannot hold a record batch`)
  }
  const size = claimedBatchSize(records, 0)
  if (size > records.length) {
    refuse('CORRUPT_MESSAGE', `record batch claims ${size} bytes, there are ${records.length}`)
  }
  if (size < records.length) {
    refuse('INVALID_RECORD', 'there is more than one record batch for the partition')
  }
}

function checkHeader(records: Buffer): void {
  const bits = attributes(records, 0)
  const codec = bits & batchAttribute.compressionMask
  if (compressionType(codec) === undefined) {
    refuse('UNSUPPORTED_COMPRESSION_TYPE', `there is no compression with id ${codec}`)
  }
  if ((bits & batchAttribute.control) !== 0) {
    refuse('INVALID_RECORD', 'a client must not write control records')
  }
  if ((bits & batchAttribute.deleteHorizon) !== 0) {
    refuse('INVALID_RECORD', 'a client must not set a delete horizon')
  }
  if ((bits & batchAttribute.logAppendTime) !== 0) {
    refuse('INVALID_TIMESTAMP', 'a client must not set the timestamp type to LogAppendTime')
  }
  const count = recordCount(records, 0)
  const lastDelta = lastOffsetDelta(records, 0)
  if (count <= 0) refuse('INVALID_RECORD', `record batch claims ${count} records`)
  if (lastDelta !== count - 1) {
    refuse('INVALID_RECORD', `record batch claims ${count} records up to offset ${lastDelta}`)
  }
  const firstOffset = baseOffset(records, 0)
  if (firstOffset !== 0) refuse('INVALID_RECORD', `record batch begins at offset ${firstOffset}`)
  checkProducer(records, (bits & batchAttribute.transactional) !== 0)
}

function checkProducer(records: Buffer, isTransactional: boolean): void {
  const id = producerId(records, 0)
  if (!Number.isSafeInteger(id)) refuse('INVALID_RECORD', 'the producer id is out of range')
  if (id <= noProducerId) {
    if (isTransactional) refuse('INVALID_RECORD', 'a transactional batch has no producer id')
    return
  }
  if (producerEpoch(records, 0) < 0 || baseSequence(records, 0) < 0) {
    refuse('INVALID_RECORD', 'a batch with a producer id has no producer epoch or sequence')
  }
}

/**
 * Whether proto/native found the records valid, as it does for nearly all, in a third of the time
 * of `checkRecords`. That function checks the others and reports their errors.
 */
function checkNatively(records: Buffer, rules: ProduceRules): boolean {
  const base = baseTimestamp(records, 0)
  // Up to 2^52, adding timestamp deltas to the base stays exact.
  if (native.checkRecords === undefined || typeof base === 'bigint' || Math.abs(base) > 2 ** 52) {
    return false
  }
  const { timestampMin, timestampMax, keysRequired = false } = rules
  const decompressedBytesLimit = rules.decompressedBytesMax ?? decompressedBytesMaxDefault
  const latest = native.checkRecords(
    records,
    decompressedBytesLimit,
    timestampMin === undefined ? Number.NEGATIVE_INFINITY : Number(timestampMin) - base,
    timestampMax === undefined ? Number.POSITIVE_INFINITY : Number(timestampMax) - base,
    keysRequired,
  )
  if (Number.isNaN(latest)) return false
  if (latest === Number.POSITIVE_INFINITY) {
    throw new DecompressionLimitError(
      `more than ${decompressedBytesLimit} bytes are inside the batch`,
    )
  }
  setMaxTimestamp(records, Math.max(base + latest, noTimestamp))
  return true
}

function checkRecords(records: Buffer, rules: ProduceRules): Buffer {
  const cursor = recordCursor(records, 0, rules.decompressedBytesMax ?? decompressedBytesMaxDefault)
  checkForReaders(compressionId(records, 0), records.subarray(batchHeaderBytes))
  let hasKeyless = false
  let hasFarDelta = false
  let deltaMin = Number.MAX_SAFE_INTEGER
  let deltaMax = Number.MIN_SAFE_INTEGER
  while (cursor.next()) {
    if (cursor.offsetDelta !== cursor.count - 1) {
      const expected = cursor.count - 1
      refuse('INVALID_RECORD', `record ${expected} of the batch has offset ${cursor.offsetDelta}`)
    }
    if (cursor.keySize < 0) hasKeyless = true
    const delta = cursor.timestampDelta
    if (typeof delta !== 'number') {
      hasFarDelta = true
    } else {
      if (delta < deltaMin) deltaMin = delta
      if (delta > deltaMax) deltaMax = delta
    }
  }
  if (cursor.count !== recordCount(records, 0)) {
    refuse('INVALID_RECORD', `the batch claims ${recordCount(records, 0)}, holds ${cursor.count}`)
  }
  const base = baseTimestamp(records, 0)
  const earliest = addToTimestamp(base, deltaMin)
  const latest = addToTimestamp(base, deltaMax)
  // Otherwise a record's timestamp has wrapped around at 64 bits.
  const isSpan = !hasFarDelta && earliest <= latest
  const isClear =
    isSpan &&
    isWithin(earliest, rules) &&
    isWithin(latest, rules) &&
    !(hasKeyless && rules.keysRequired === true)
  const largest = isClear ? latest : checkEach(records, cursor.payload, rules)
  setMaxTimestamp(records, largest > noTimestamp ? largest : noTimestamp)
  return cursor.payload
}

/**
 * Checks each record, if the check of the extremes was not enough. Returns the largest timestamp.
 */
function checkEach(records: Buffer, decompressed: Buffer, rules: ProduceRules): Timestamp {
  const cursor = new RecordCursor(decompressed)
  const bad: BadRecord[] = []
  let largest: Timestamp = noTimestamp
  let badCount = 0
  let code: RecordErrorCode = 'INVALID_RECORD'
  while (cursor.next()) {
    const timestamp = recordTimestamp(cursor, records)
    if (timestamp > largest) largest = timestamp
    const isKeyless = cursor.keySize < 0 && rules.keysRequired === true
    const isOutside = !isKeyless && timestamp !== noTimestamp && !isWithin(timestamp, rules)
    if (!isKeyless && !isOutside) continue
    if (isOutside) code = 'INVALID_TIMESTAMP'
    if (badCount++ >= badRecordsMax) continue
    const message = isKeyless
      ? 'a record of a compacted topic needs a key'
      : `timestamp ${timestamp} is not between ${rules.timestampMin} and ${rules.timestampMax}`
    bad.push({ index: cursor.count - 1, message })
  }
  if (badCount === 0) return largest
  const text = `${badCount} of ${cursor.count} records are refused`
  throw new BadRecordsError(code, `${text}, the first since ${bad[0]?.message}`, bad)
}

function isWithin(timestamp: Timestamp, { timestampMin: min, timestampMax: max }: ProduceRules) {
  return (min === undefined || timestamp >= min) && (max === undefined || timestamp <= max)
}

function setMaxTimestamp(records: Buffer, timestamp: Timestamp): void {
  if (maxTimestamp(records, 0) === timestamp) return
  writeTimestamp(records, timestamp, batchField.maxTimestamp)
  updateCrc(records, 0)
}

function refuse(kafkaError: RecordErrorCode, message: string): never {
  throw new RecordError(kafkaError, message)
}
