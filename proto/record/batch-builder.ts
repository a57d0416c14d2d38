// Builds a record batch: for coordinators, markers, compaction, tools and tests. Owns one growing
// buffer that becomes the batch itself, so that an uncompressed batch needs no final copy.

import {
  batchAttribute,
  batchField,
  batchHeaderBytes,
  batchLengthOverheadBytes,
  batchMagic,
  noLeaderEpoch,
  noProducerEpoch,
  noProducerId,
  noSequence,
  noTimestamp,
  updateCrc,
  writeInt64,
  writeTimestamp,
} from './batch.ts'
import { type CompressionType, compress, compressionIds } from './compression/codecs.ts'
import { checkedTimestamp, type Timestamp, timestampDelta } from './timestamp.ts'
import { varintSize, varlongSize, writeVarint, writeVarlong } from './varint.ts'

export interface RecordInput {
  key: Buffer | null
  value: Buffer | null
  timestampMs?: Timestamp
  headers?: readonly { key: string; value: Buffer | null }[]
  /** Defaults to the next offset; compaction sets it to leave gaps. Must rise within a batch. */
  offset?: number
}

export interface BatchOptions {
  baseOffset?: number
  leaderEpoch?: number
  compression?: CompressionType
  compressionLevel?: number
  /** If set, all records get this LogAppendTime instead of their own timestamps. */
  logAppendTimeMs?: number
  /** If set, compaction may drop the batch's tombstones or markers after this time (KIP-534). */
  deleteHorizonMs?: number
  producerId?: number
  producerEpoch?: number
  baseSequence?: number
  isTransactional?: boolean
  isControl?: boolean
  /**
   * Set when compaction has removed the batch's last record. Defaults to the offset of the last
   * record appended.
   */
  lastOffset?: number
}

const initialBytes = 512
/** A record's length, attributes, timestamp and offset. */
const recordFramingBytesMax = 5 + 1 + 10 + 5

export class BatchBuilder {
  readonly #options: BatchOptions
  readonly #baseOffset: number
  #buffer: Buffer
  #position = batchHeaderBytes
  #count = 0
  #nextOffset: number
  #baseTimestamp: Timestamp | undefined
  #maxTimestamp: Timestamp = noTimestamp

  /** `memory` is the buffer to begin with, or its size. */
  constructor(options: BatchOptions = {}, memory: Buffer | number = initialBytes) {
    this.#options = options
    this.#baseOffset = options.baseOffset ?? 0
    this.#nextOffset = this.#baseOffset
    this.#baseTimestamp = options.deleteHorizonMs
    this.#buffer =
      typeof memory === 'number' ? Buffer.allocUnsafe(Math.max(memory, batchHeaderBytes)) : memory
  }

  get count(): number {
    return this.#count
  }

  /** The batch's bytes so far, before compression. */
  get sizeBytes(): number {
    return this.#position
  }

  /** Appends a record and returns its offset. */
  append(record: RecordInput): number {
    const offset = record.offset ?? this.#nextOffset
    const timestampMs = checkedTimestamp(record.timestampMs ?? noTimestamp)
    this.#baseTimestamp ??= timestampMs
    const offsetDelta = offset - this.#baseOffset
    const delta = timestampDelta(this.#baseTimestamp, timestampMs)
    const headers = record.headers ?? []
    const bodySize =
      1 +
      varlongSize(delta) +
      varintSize(offsetDelta) +
      partSize(record.key) +
      partSize(record.value) +
      headersSize(headers)
    this.#makeRoom(varintSize(bodySize) + bodySize)
    let at = writeVarint(this.#buffer, bodySize, this.#position)
    this.#buffer[at++] = 0
    at = writeVarlong(this.#buffer, delta, at)
    at = writeVarint(this.#buffer, offsetDelta, at)
    at = writePart(this.#buffer, record.key, at)
    at = writePart(this.#buffer, record.value, at)
    at = writeVarint(this.#buffer, headers.length, at)
    for (const { key, value } of headers) {
      const keyBytes = Buffer.byteLength(key)
      at = writeVarint(this.#buffer, keyBytes, at)
      at += this.#buffer.write(key, at, keyBytes, 'utf8')
      at = writePart(this.#buffer, value, at)
    }
    this.#position = at
    this.#count++
    this.#nextOffset = offset + 1
    if (timestampMs > this.#maxTimestamp) this.#maxTimestamp = timestampMs
    return offset
  }

  /** The finished batch. The builder must not be used afterwards. */
  build(): Buffer {
    const { compression = 'none', compressionLevel } = this.#options
    let batch = this.#buffer.subarray(0, this.#position)
    if (compression !== 'none') {
      const content = compress(compression, batch.subarray(batchHeaderBytes), compressionLevel)
      batch = Buffer.concat([batch.subarray(0, batchHeaderBytes), content])
    }
    this.#writeHeader(batch)
    return batch
  }

  #writeHeader(batch: Buffer): void {
    const options = this.#options
    const lastOffset = options.lastOffset ?? this.#nextOffset - 1
    writeInt64(batch, this.#baseOffset, batchField.baseOffset)
    batch.writeInt32BE(batch.length - batchLengthOverheadBytes, batchField.batchLength)
    batch.writeInt32BE(options.leaderEpoch ?? noLeaderEpoch, batchField.leaderEpoch)
    batch.writeInt8(batchMagic, batchField.magic)
    batch.writeInt16BE(this.#attributes(), batchField.attributes)
    batch.writeInt32BE(lastOffset - this.#baseOffset, batchField.lastOffsetDelta)
    writeTimestamp(batch, this.#baseTimestamp ?? noTimestamp, batchField.baseTimestamp)
    const largest = options.logAppendTimeMs ?? this.#maxTimestamp
    writeTimestamp(batch, largest, batchField.maxTimestamp)
    writeInt64(batch, options.producerId ?? noProducerId, batchField.producerId)
    batch.writeInt16BE(options.producerEpoch ?? noProducerEpoch, batchField.producerEpoch)
    batch.writeInt32BE(options.baseSequence ?? noSequence, batchField.baseSequence)
    batch.writeInt32BE(this.#count, batchField.recordCount)
    updateCrc(batch, 0)
  }

  #attributes(): number {
    const options = this.#options
    return (
      compressionIds[options.compression ?? 'none'] |
      (options.logAppendTimeMs === undefined ? 0 : batchAttribute.logAppendTime) |
      (options.isTransactional === true ? batchAttribute.transactional : 0) |
      (options.isControl === true ? batchAttribute.control : 0) |
      (options.deleteHorizonMs === undefined ? 0 : batchAttribute.deleteHorizon)
    )
  }

  #makeRoom(size: number): void {
    const needed = this.#position + size
    if (needed <= this.#buffer.length) return
    const grown = Buffer.allocUnsafe(Math.max(this.#buffer.length * 2, needed))
    this.#buffer.copy(grown, 0, 0, this.#position)
    this.#buffer = grown
  }
}

/** A batch of these records. */
export function encodeBatch(records: readonly RecordInput[], options: BatchOptions = {}): Buffer {
  // Growing by doubling would allocate a large batch about three times over.
  let sizeBytes = batchHeaderBytes
  for (const { key, value, headers = [] } of records) {
    sizeBytes += recordFramingBytesMax + partSize(key) + partSize(value) + headersSize(headers)
  }
  const builder = new BatchBuilder(options, sizeBytes)
  for (const record of records) builder.append(record)
  return builder.build()
}

function partSize(part: Buffer | null): number {
  return part === null ? 1 : varintSize(part.length) + part.length
}

function writePart(buffer: Buffer, part: Buffer | null, position: number): number {
  const at = writeVarint(buffer, part === null ? -1 : part.length, position)
  if (part === null) return at
  buffer.set(part, at)
  return at + part.length
}

function headersSize(headers: readonly { key: string; value: Buffer | null }[]): number {
  let size = varintSize(headers.length)
  for (const { key, value } of headers) {
    const keyBytes = Buffer.byteLength(key)
    size += varintSize(keyBytes) + keyBytes + partSize(value)
  }
  return size
}
