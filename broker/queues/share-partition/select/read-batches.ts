// Decompresses the batches of a queue topic and passes them to a BatchReader. Never blocks the
// event loop: it works in time slices, and large compressed batches are decompressed in another
// thread.

import { batchHeaderBytes, batchSize, compressionId } from '@samsa/proto/record/batch'
import { compressionIds, decompress } from '@samsa/proto/record/compression/codecs'
import { DecompressionLimitError, RecordError } from '@samsa/proto/record/record-error'
import type { DecompressBatch } from '../../../log/partition-log.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { inlineCompressedBytesMax, inlineDecompressedBytesMax } from '../limits.ts'
import type { FoundBatch } from '../types.ts'

export interface BatchReader {
  /** Called first for each batch; returns true if its records need not be read. */
  isKnown(batch: FoundBatch): boolean
  /** `payload` has its records, decompressed. */
  read(batch: FoundBatch, payload: Buffer): Generator<void, void, void>
  /** Called for an unreadable batch, possibly after `read` has processed a part of it. */
  leave(batch: FoundBatch): void
}

/** `batches` have their byte positions in `records`. */
export async function readBatches(
  batches: readonly FoundBatch[],
  records: Buffer,
  reader: BatchReader,
  decompressBatch: DecompressBatch,
): Promise<void> {
  const reading = new Reading(batches, records, reader)
  for (;;) {
    const packed = await inTimeSlices(reading.steps())
    if (packed === null) return
    reading.setDecompressed(await decompressed(packed, decompressBatch))
  }
}

/** Returns null if the batch cannot be decompressed; that error is left to its consumers. */
export async function decompressed(
  batch: Buffer,
  decompressBatch: DecompressBatch,
): Promise<Buffer | null> {
  try {
    return (await decompressBatch(batch)).subarray(batchHeaderBytes)
  } catch (error) {
    if (error instanceof BrokerError && damage.has(error.kafkaError)) return null
    throw error
  }
}

const damage: ReadonlySet<string> = new Set([
  'CORRUPT_MESSAGE',
  'INVALID_RECORD',
  'MESSAGE_TOO_LARGE',
  'UNSUPPORTED_COMPRESSION_TYPE',
])

class Reading {
  readonly #batches: readonly FoundBatch[]
  readonly #records: Buffer
  readonly #reader: BatchReader
  #next = 0
  /** Payload of the next batch, if another thread has decompressed it; null if that failed. */
  #decompressed: Buffer | null | undefined

  constructor(batches: readonly FoundBatch[], records: Buffer, reader: BatchReader) {
    this.#batches = batches
    this.#records = records
    this.#reader = reader
  }

  setDecompressed(payload: Buffer | null): void {
    this.#decompressed = payload
  }

  /** Returns a batch that another thread must decompress first; null at the end. */
  *steps(): Generator<void, Buffer | null, void> {
    for (; this.#next < this.#batches.length; this.#next++) {
      const batch = this.#batches[this.#next]
      if (batch === undefined) break
      if (this.#reader.isKnown(batch)) continue
      const payload = this.#decompressed === undefined ? this.#payloadOf(batch) : this.#decompressed
      if (payload === undefined) return this.#bytesOf(batch)
      this.#decompressed = undefined
      if (payload === null) this.#reader.leave(batch)
      else yield* this.#read(batch, payload)
      yield
    }
    return null
  }

  *#read(batch: FoundBatch, payload: Buffer): Generator<void, void, void> {
    try {
      yield* this.#reader.read(batch, payload)
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      this.#reader.leave(batch)
    }
  }

  #bytesOf({ at }: FoundBatch): Buffer {
    return this.#records.subarray(at, at + batchSize(this.#records, at))
  }

  /** Undefined if the batch is too large to be decompressed here, null if it is damaged. */
  #payloadOf(batch: FoundBatch): Buffer | null | undefined {
    const codec = compressionId(this.#records, batch.at)
    const content = this.#bytesOf(batch).subarray(batchHeaderBytes)
    if (codec === compressionIds.none) return content
    if (content.length > inlineCompressedBytesMax) return undefined
    try {
      return decompress(codec, content, inlineDecompressedBytesMax)
    } catch (error) {
      if (error instanceof DecompressionLimitError) return undefined
      if (error instanceof RecordError) return null
      throw error
    }
  }
}
