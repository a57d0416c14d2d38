// The unacknowledged batches of one partition, in order. Collects records into batches, assigns
// sequence numbers, and splits batches that the broker finds too large.

import type { Timestamp } from '@samsa/proto/record/timestamp'
import { batchBytesMax, batchRecordsMax } from '../limits.ts'
import type { NewRecord } from './records.ts'

export interface StampedRecord extends NewRecord {
  readonly timestampMs: Timestamp
}

export interface PendingBatch {
  readonly records: StampedRecord[]
  /** Uncompressed size. */
  bytes: number
  /** On the monotonic clock. */
  readonly openedMs: number
  isFull: boolean
  /** Encoded for the first attempt and reused for retries. */
  encoded: Buffer | undefined
  /** -1 until the batch is first sent. */
  baseSequence: number
}

/** Approximate encoded size of a record besides its key, value and headers. */
const recordOverheadBytes = 12
const sequenceCount = 0x8000_0000

export class PartitionQueue {
  readonly index: number
  /** Whether no batch of this partition is being sent. */
  isIdle = true
  /** Time of the first of the current failures; undefined after a success. */
  failingSinceMs: number | undefined
  readonly #batches: PendingBatch[] = []
  #nextSequence = 0

  constructor(index: number) {
    this.index = index
  }

  get first(): PendingBatch | undefined {
    return this.#batches[0]
  }

  /** Adds a record to the open batch; `filled` when a batch became ready to send. */
  add(record: NewRecord, nowMs: number): { bytes: number; filled: boolean } {
    const bytes = sizeOf(record)
    let filled = false
    let batch = this.#batches.at(-1)
    // A batch that was encoded or has sequence numbers must not change.
    const isOpen = batch !== undefined && !batch.isFull && batch.baseSequence < 0
    if (batch !== undefined && isOpen && batch.bytes + bytes > batchBytesMax) {
      batch.isFull = true
      filled = true
    }
    if (batch === undefined || batch.isFull || !isOpen) {
      batch = newBatch(nowMs)
      this.#batches.push(batch)
    }
    batch.records.push({ ...record, timestampMs: record.timestampMs ?? Date.now() })
    batch.bytes += bytes
    if (batch.records.length >= batchRecordsMax || batch.bytes >= batchBytesMax) {
      batch.isFull = true
      filled = true
    }
    return { bytes, filled }
  }

  /**
   * The batch to send now, if any: the first one, if it is full, was sent before, or was opened
   * before `openedBeforeMs`. None while a batch is being sent.
   */
  due(openedBeforeMs: number): PendingBatch | undefined {
    const first = this.#batches[0]
    if (!this.isIdle || first === undefined) return undefined
    const isDue = first.isFull || first.baseSequence >= 0 || first.openedMs <= openedBeforeMs
    return isDue ? first : undefined
  }

  /** Assigns sequence numbers to a batch that has none. */
  number(batch: PendingBatch): void {
    if (batch.baseSequence >= 0) return
    batch.baseSequence = this.#nextSequence
    this.#nextSequence = (this.#nextSequence + batch.records.length) % sequenceCount
  }

  finish(batch: PendingBatch): void {
    this.failingSinceMs = undefined
    if (this.#batches[0] === batch) this.#batches.shift()
  }

  /** Splits the first batch in two, keeping the sequence numbers; false for a single record. */
  split(batch: PendingBatch): boolean {
    if (batch.records.length < 2) return false
    const half = Math.ceil(batch.records.length / 2)
    const left = part(batch, 0, half)
    const right = part(batch, half, batch.records.length)
    this.#batches.splice(0, 1, left, right)
    return true
  }
}

function newBatch(openedMs: number): PendingBatch {
  return { records: [], bytes: 0, openedMs, isFull: false, encoded: undefined, baseSequence: -1 }
}

function part(batch: PendingBatch, start: number, end: number): PendingBatch {
  const records = batch.records.slice(start, end)
  return {
    records,
    bytes: records.reduce((sum, record) => sum + sizeOf(record), 0),
    openedMs: batch.openedMs,
    isFull: true,
    encoded: undefined,
    baseSequence: (batch.baseSequence + start) % sequenceCount,
  }
}

function sizeOf({ key, value, headers }: NewRecord): number {
  let bytes = recordOverheadBytes + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0) + 4
  return bytes
}
