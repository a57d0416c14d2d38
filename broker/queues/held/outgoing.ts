// Builds the batch for a target partition from due records of a hold log (held-topics.ts). A
// delivered record has the time of its delivery as its timestamp, and no header that would delay it
// again, here or in a mirror. Also builds the batches that carry records forward (carried.ts).

import {
  baseOffset,
  baseTimestamp,
  batchHeaderBytes,
  compressionId,
  isCarried,
  lastOffset,
  maxTimestamp,
} from '@samsa/proto/record/batch'
import { BatchBuilder, type RecordInput } from '@samsa/proto/record/batch-builder'
import { batchPositions } from '@samsa/proto/record/batches'
import {
  type CompressionType,
  compressionIds,
  compressionType,
} from '@samsa/proto/record/compression/codecs'
import { delayHeaders, deliveredHeaders, textHeader } from '@samsa/proto/record/delay'
import type { RecordCursor, RecordHeader } from '@samsa/proto/record/record-cursor'
import { RecordError } from '@samsa/proto/record/record-error'
import { recordCursor } from '@samsa/proto/record/records'
import { addToTimestamp } from '@samsa/proto/record/timestamp'
import { carriedHeader, carriedIn } from './carried.ts'
import { yieldProcessor } from './give-way.ts'
import type { SentPart } from './index-entries.ts'
import { runsOf } from './job-repeats.ts'
import { checksummer, isIntact, type Location } from './locations.ts'
import type { StoredRecord } from './stored-offsets.ts'

/** Approximate size of the headers that a delivery adds to a record. */
const addedHeaderBytes = 48

interface Found {
  readonly record: RecordInput
  readonly compression: CompressionType
}

/** Its offsets are those at which the records are stored. */
type OutgoingPart = Pick<SentPart, 'offsets' | 'producerId' | 'isQuestion'>

interface Origin {
  /** The partition that the records wait in. */
  readonly topic: string
  readonly index: number
  readonly nowMs: number
  /** The records go to that partition again. */
  readonly isToItself?: boolean
  readonly toCarry?: readonly StoredRecord[] | undefined
}

/** Collects the records of one such batch (a `Part` of journal.ts) from reads of the log. */
export class Outgoing {
  readonly #part: OutgoingPart
  readonly #from: Origin
  readonly #located: ReadonlyMap<number, Location>
  readonly #missing: Set<number>
  /** By stored offset; null for a delivery. */
  readonly #toCarry: ReadonlyMap<number, StoredRecord> | null
  /** Copies of the records that were read before their turn in the batch. */
  readonly #early = new Map<number, Found>()
  /** Index in the part's offsets of the next record for the batch. */
  #next = 0
  #builder: BatchBuilder | null = null

  constructor(part: OutgoingPart, from: Origin, located: ReadonlyMap<number, Location>) {
    this.#part = part
    this.#from = from
    this.#located = located
    this.#missing = new Set(part.offsets)
    this.#toCarry = from.toCarry ? new Map(from.toCarry.map((one) => [one.storedAt, one])) : null
  }

  get missingCount(): number {
    return this.#missing.size
  }

  /** Throws if a missing record may be damaged: the new batch's checksum would hide that. */
  takeBatches(batches: Buffer): void {
    for (const at of batchPositions(batches)) {
      const [first, last] = [baseOffset(batches, at), lastOffset(batches, at)]
      if (isIntact(batches, at)) this.#take(batches, at, () => true)
      else if (last < first || [...this.#missing].some((one) => one >= first && one <= last)) {
        throw new Error(`the batch at offset ${first} is damaged`)
      }
    }
  }

  /** Records that cannot be verified stay missing. */
  takeExcerpt(excerpt: Buffer): void {
    if (isIntact(excerpt, 0)) return this.#take(excerpt, 0, () => true)
    if (compressionId(excerpt, 0) !== compressionIds.none) return
    const checksumOf = checksummer(excerpt, 0)
    try {
      this.#take(excerpt, 0, (offset, at) => this.#located.get(offset)?.checksum === checksumOf(at))
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
    }
  }

  #take(batches: Buffer, at: number, isValid: (offset: number, at: RecordCursor) => boolean): void {
    const [firstOffset, base] = [baseOffset(batches, at), baseTimestamp(batches, at)]
    const ofBatch = {
      appendedMs: Number(maxTimestamp(batches, at)),
      compression: compressionType(compressionId(batches, at)) ?? 'none',
    }
    const hasCopies = isCarried(batches, at)
    const cursor = recordCursor(batches, at)
    while (cursor.next()) {
      const offset = firstOffset + cursor.offsetDelta
      if (!this.#missing.has(offset) || !isValid(offset, cursor)) continue
      const original = cursor.headers()
      const carried = hasCopies ? carriedIn(original) : null
      if (carried !== null) original.pop()
      const { appendedMs, compression } = carried ?? ofBatch
      const createdMs = addToTimestamp(base, cursor.timestampDelta)
      const [key, value] = [cursor.key(), cursor.value()]
      if (this.#toCarry === null) {
        const headers = this.#part.isQuestion
          ? questionHeaders(original, this.#from)
          : deliveredHeaders(original, { appendedMs, createdMs, nowMs: this.#from.nowMs })
        this.#add(offset, { key, value, headers, timestampMs: this.#from.nowMs }, compression)
        continue
      }
      const waiting = this.#toCarry.get(offset)
      if (waiting === undefined) continue
      const headers = [...original, carriedHeader({ ...waiting, appendedMs, compression })]
      this.#add(offset, { key, value, headers, timestampMs: createdMs }, 'none')
    }
  }

  /** Most records come in order. They are not kept as objects, which would outlive minor GCs. */
  #add(offset: number, record: RecordInput, compression: CompressionType): void {
    yieldProcessor()
    const { offsets } = this.#part
    this.#missing.delete(offset)
    if (offset !== offsets[this.#next]) {
      this.#early.set(offset, { record: copyOfRecord(record), compression })
      return
    }
    this.#append({ record, compression })
    for (this.#next++; this.#next < offsets.length; this.#next++) {
      const early = this.#early.get(offsets[this.#next] as number)
      if (early === undefined) break
      this.#append(early)
    }
  }

  /** The batch is compressed like its first record was. */
  #append({ record, compression }: Found): void {
    const { producerId } = this.#part
    const producer = this.#toCarry === null && { producerId, producerEpoch: 0, baseSequence: 0 }
    this.#builder ??= new BatchBuilder(
      { ...producer, compression },
      compression === 'none' ? this.#locatedBytes() : undefined,
    )
    const { isToItself = false, nowMs } = this.#from
    const runs = isToItself && this.#toCarry === null ? runsOf(record, nowMs) : null
    if (runs === null) this.#builder.append(record)
    else for (const run of runs) this.#builder.append(run)
  }

  /** An estimate of the batch's size. In a compressed batch, a record's own size is not known. */
  #locatedBytes(): number {
    let bytes = batchHeaderBytes
    for (const { start, end, checksum } of this.#located.values()) {
      if (checksum !== 0) bytes += end - start + addedHeaderBytes
    }
    return bytes
  }

  /**
   * Returns null if no record was found; missing records were deleted from the log by its users.
   * The target's leader sets the sequence number.
   */
  build(): Buffer | null {
    for (const offset of this.#part.offsets.slice(this.#next)) {
      const early = this.#early.get(offset)
      if (early !== undefined) this.#append(early)
    }
    return this.#builder?.build() ?? null
  }
}

function copyOfRecord(record: RecordInput): RecordInput {
  const headers = (record.headers ?? []).map(({ key, value }) => ({ key, value: copyOf(value) }))
  return { ...record, key: copyOf(record.key), value: copyOf(record.value), headers }
}

function copyOf(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes)
}

/**
 * A question asks a producer to commit or roll back its half message
 * (docs/guides/delayed-messages.md). It is a copy of the message, so that the producer can identify
 * it.
 */
function questionHeaders(
  original: readonly RecordHeader[],
  { topic, index }: Origin,
): RecordHeader[] {
  const headers = original.map(({ key, value }) => {
    return { key: key === delayHeaders.half ? delayHeaders.question : key, value }
  })
  const topicHeader = { key: delayHeaders.questionTopic, value: Buffer.from(topic) }
  return [...headers, topicHeader, textHeader(delayHeaders.questionPartition, index)]
}
