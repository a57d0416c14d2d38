// Removes the records from a batch that compaction does not keep. Offsets, sequence numbers and
// epochs stay; the remaining records are copied, and compressed again if they were. Sets the delete
// horizon of tombstones and markers: the time after which they may be removed (KIP-534).

import {
  attributes,
  baseOffset,
  baseTimestamp,
  batchAttribute,
  batchField,
  batchHeaderBytes,
  batchLengthOverheadBytes,
  batchSize,
  compressionId,
  hasDeleteHorizon,
  hasLogAppendTime,
  isControl,
  maxTimestamp,
  noTimestamp,
  recordCount,
  updateCrc,
  writeTimestamp,
} from '@samsa/proto/record/batch'
import {
  type CompressionType,
  compress,
  compressionIds,
  compressionType,
} from '@samsa/proto/record/compression/codecs'
import type { RecordCursor } from '@samsa/proto/record/record-cursor'
import { recordCursor } from '@samsa/proto/record/records'
import { addToTimestamp, type Timestamp, timestampDelta } from '@samsa/proto/record/timestamp'
import { varlongSize, writeVarint, writeVarlong } from '@samsa/proto/record/varint'

/** The rules by which records are kept. */
export interface CleanRules {
  /** The last known offset of a key; -1 for none. */
  readonly lastOffsetOf: (bytes: Buffer, start: number, size: number) => number
  /** Records above this offset are kept: the key map does not cover them. */
  readonly knownTo: number
  readonly nowMs: number
  readonly deleteRetentionMs: number
  /** Compression of the written batches; `producer` keeps each batch's own. */
  readonly compression: CompressionType | 'producer'
  readonly compressionLevel: number | undefined
  readonly decompressedBytesLimit: number
}

/** Facts that apply to a batch as a whole. */
export interface BatchFacts {
  /** All of its records are aborted. */
  readonly isAborted: boolean
  /** A marker whose transaction has no batches left. */
  readonly isNeedlessMarker: boolean
  /** The batch must stay, even without records. */
  readonly mustStay: boolean
}

const keptFields = 2
/** Some 71,000 years. Record times are stored relative to the horizon, in 64 bits. */
const horizonMsMax = 2 ** 51

export class BatchCleaner {
  readonly #rules: CleanRules
  /** Start, end and time delta of each record to keep; reused for each batch. */
  readonly #kept: number[] = []
  readonly #deltas: Timestamp[] = []
  #keptCount = 0
  #keptBytes = 0
  #hasTombstone = false
  /** The earliest time at which something that was kept may be removed; null if there is none. */
  nextHorizonMs: number | null = null
  recordsRead = 0
  recordsKept = 0

  constructor(rules: CleanRules) {
    this.#rules = rules
  }

  /** Returns the batch unchanged (a view), a new batch, or null if it is removed. */
  clean(buffer: Buffer, at: number, facts: BatchFacts): Buffer | null {
    const isMarker = isControl(buffer, at)
    const horizonMs = hasDeleteHorizon(buffer, at) ? Number(baseTimestamp(buffer, at)) : null
    const isDue = horizonMs !== null && horizonMs <= this.#rules.nowMs
    // A producer's last marker keeps its record: its epoch fences earlier producers.
    const isGone = isMarker ? facts.isNeedlessMarker && isDue && !facts.mustStay : facts.isAborted
    this.recordsRead += recordCount(buffer, at)
    if (isGone) return facts.mustStay ? emptied(buffer, at) : null
    const cursor = recordCursor(buffer, at, this.#rules.decompressedBytesLimit)
    this.#decide(cursor, buffer, at, isMarker, isDue)
    if (this.#keptCount === 0) return facts.mustStay ? emptied(buffer, at) : null
    this.recordsKept += this.#keptCount
    const waits = this.#hasTombstone || (isMarker && facts.isNeedlessMarker)
    const newHorizonMs = waits && horizonMs === null ? this.#newHorizonMs() : null
    // If the horizon has passed, the record was kept for another reason.
    if (waits && !isDue) this.#noteHorizon(newHorizonMs ?? horizonMs)
    const isWhole = this.#keptCount === recordCount(buffer, at)
    if (isWhole && newHorizonMs === null && this.#hasItsCodec(buffer, at)) {
      return buffer.subarray(at, at + batchSize(buffer, at))
    }
    return this.#rebuilt(buffer, at, cursor.payload, newHorizonMs)
  }

  /** The delete horizon for a batch that gets one now; null if it would never be reached. */
  #newHorizonMs(): number | null {
    const horizonMs = this.#rules.nowMs + this.#rules.deleteRetentionMs
    return horizonMs <= horizonMsMax ? horizonMs : null
  }

  #decide(
    cursor: RecordCursor,
    buffer: Buffer,
    at: number,
    isMarker: boolean,
    isDue: boolean,
  ): void {
    this.#keptCount = 0
    this.#keptBytes = 0
    this.#hasTombstone = false
    const first = baseOffset(buffer, at)
    while (cursor.next()) {
      const isRetained = isMarker || this.#isRetained(cursor, first + cursor.offsetDelta, isDue)
      if (!isRetained) continue
      const slot = this.#keptCount * keptFields
      this.#kept[slot] = cursor.recordStart
      this.#kept[slot + 1] = cursor.recordEnd
      this.#deltas[this.#keptCount] = cursor.timestampDelta
      this.#keptCount++
      this.#keptBytes += cursor.recordEnd - cursor.recordStart
      if (cursor.valueSize < 0) this.#hasTombstone = true
    }
  }

  #isRetained(cursor: RecordCursor, offset: number, isDue: boolean): boolean {
    const { lastOffsetOf, knownTo } = this.#rules
    if (offset > knownTo) return true
    // Records without a key, from before the log was compacted, are removed.
    if (cursor.keySize < 0) return false
    if (cursor.valueSize < 0 && isDue) return false
    return offset >= lastOffsetOf(cursor.payload, cursor.keyStart, cursor.keySize)
  }

  #noteHorizon(horizonMs: number | null): void {
    if (horizonMs === null) return
    if (this.nextHorizonMs === null || horizonMs < this.nextHorizonMs) {
      this.nextHorizonMs = horizonMs
    }
  }

  #hasItsCodec(buffer: Buffer, at: number): boolean {
    return compressionId(buffer, at) === compressionIds[this.#codecOf(buffer, at)]
  }

  #codecOf(buffer: Buffer, at: number): CompressionType {
    const { compression } = this.#rules
    if (isControl(buffer, at)) return 'none'
    if (compression !== 'producer') return compression
    return compressionType(compressionId(buffer, at)) ?? 'none'
  }

  #rebuilt(buffer: Buffer, at: number, payload: Buffer, horizonMs: number | null): Buffer {
    const base = baseTimestamp(buffer, at)
    const records =
      horizonMs === null
        ? this.#copied(payload)
        : this.#shifted(payload, timestampDelta(horizonMs, base))
    const codec = this.#codecOf(buffer, at)
    const content =
      codec === 'none' ? records : compress(codec, records, this.#rules.compressionLevel)
    const batch = Buffer.allocUnsafe(batchHeaderBytes + content.length)
    content.copy(batch, batchHeaderBytes)
    const horizonBit = horizonMs === null ? 0 : batchAttribute.deleteHorizon
    return withHeader(batch, buffer, at, {
      attributes:
        (attributes(buffer, at) & ~batchAttribute.compressionMask) |
        compressionIds[codec] |
        horizonBit,
      baseTimestamp: horizonMs ?? base,
      maxTimestamp: this.#largestKept(buffer, at),
      recordCount: this.#keptCount,
    })
  }

  #largestKept(buffer: Buffer, at: number): Timestamp {
    if (hasLogAppendTime(buffer, at)) return maxTimestamp(buffer, at)
    const base = baseTimestamp(buffer, at)
    let largest: Timestamp = noTimestamp
    for (let index = 0; index < this.#keptCount; index++) {
      const timestamp = addToTimestamp(base, this.#deltas[index] ?? 0)
      if (timestamp > largest) largest = timestamp
    }
    return largest
  }

  /** Copies the records to keep. */
  #copied(payload: Buffer): Buffer {
    if (this.#keptBytes === payload.length) return payload
    const records = Buffer.allocUnsafe(this.#keptBytes)
    let to = 0
    for (let index = 0; index < this.#keptCount; index++) {
      const slot = index * keptFields
      to += payload.copy(records, to, this.#kept[slot], this.#kept[slot + 1])
    }
    return records
  }

  /** Copies the records to keep, for a batch whose base timestamp is lower by `shift`. */
  #shifted(payload: Buffer, shift: Timestamp): Buffer {
    // A time delta takes at most ten bytes, and the record's length grows by at most four.
    const records = Buffer.allocUnsafe(this.#keptBytes + this.#keptCount * 14)
    let to = 0
    for (let index = 0; index < this.#keptCount; index++) {
      const slot = index * keptFields
      const end = this.#kept[slot + 1] ?? 0
      const delta = addToTimestamp(this.#deltas[index] ?? 0, shift)
      const body = afterVarint(payload, this.#kept[slot] ?? 0)
      const rest = afterVarint(payload, body + 1)
      to = writeVarint(records, 1 + varlongSize(delta) + end - rest, to)
      records[to++] = payload[body] ?? 0
      to = writeVarlong(records, delta, to)
      to += payload.copy(records, to, rest, end)
    }
    return records.subarray(0, to)
  }
}

/** A record begins with varint length, int8 attributes, varlong timestampDelta. */
function afterVarint(payload: Buffer, start: number): number {
  let at = start
  while ((payload[at] ?? 0) >= 0x80) at++
  return at + 1
}

interface ChangedHeader {
  readonly attributes: number
  readonly baseTimestamp: Timestamp
  readonly maxTimestamp: Timestamp
  readonly recordCount: number
}

/** Writes the original batch's header with the changed fields. */
function withHeader(batch: Buffer, from: Buffer, at: number, changed: ChangedHeader): Buffer {
  from.copy(batch, 0, at, at + batchHeaderBytes)
  batch.writeInt32BE(batch.length - batchLengthOverheadBytes, batchField.batchLength)
  batch.writeInt16BE(changed.attributes, batchField.attributes)
  writeTimestamp(batch, changed.baseTimestamp, batchField.baseTimestamp)
  writeTimestamp(batch, changed.maxTimestamp, batchField.maxTimestamp)
  batch.writeInt32BE(changed.recordCount, batchField.recordCount)
  updateCrc(batch, 0)
  return batch
}

/** The batch without its records: offsets and producer fields stay. */
function emptied(buffer: Buffer, at: number): Buffer {
  if (recordCount(buffer, at) === 0) return buffer.subarray(at, at + batchSize(buffer, at))
  const { compressionMask, deleteHorizon } = batchAttribute
  return withHeader(Buffer.allocUnsafe(batchHeaderBytes), buffer, at, {
    attributes: attributes(buffer, at) & ~(compressionMask | deleteHorizon),
    baseTimestamp: noTimestamp,
    maxTimestamp: maxTimestamp(buffer, at),
    recordCount: 0,
  })
}
