// Builds the batches of one partition from the records that are due, and keeps them until they are
// acknowledged.

import { BatchBuilder } from '@samsa/proto/record/batch-builder'
import type { Meter } from './meter.ts'
import type { Payload } from './payload.ts'
import type { Schedule } from './schedule.ts'
import type { BenchSettings } from './types.ts'

/** Requests in progress at one broker, and batches of one partition: as Kafka's Java producer. */
export const inFlightMax = 5

export interface BatchContext {
  readonly settings: BenchSettings
  /** Null at the highest possible rate. */
  readonly schedule: Schedule | null
  readonly payload: Payload
  /** -1 for a producer that is not idempotent. */
  readonly producerId: number
  readonly producerEpoch: number
}

export interface Batch {
  readonly records: Buffer
  readonly position: number
  readonly count: number
  readonly builtMs: number
  isSent: boolean
}

/** At most this much is added to a value by a record's fields, and to records by a batch's. */
const recordOverheadBytes = 16
const batchOverheadBytes = 64
const sequenceCount = 0x8000_0000

export class PartitionBatches {
  readonly index: number
  /** Set after a failure, until the metadata has been refreshed. */
  isPaused = false
  readonly #context: BatchContext
  readonly #recordsMax: number
  /** Not acknowledged, in order. */
  #batches: Batch[] = []
  #position = 0
  /**
   * Before the first acknowledgement and after a failure, one batch is sent at a time: a broker
   * that does not know the producer accepts any sequence number, and then no earlier one.
   */
  #isCautious = true

  constructor(index: number, context: BatchContext) {
    this.index = index
    this.#context = context
    const { batchBytes, recordBytes } = context.settings
    const fitting = (batchBytes - batchOverheadBytes) / (recordBytes + recordOverheadBytes)
    this.#recordsMax = Math.max(1, Math.floor(fitting))
  }

  /** Whether nothing waits for an acknowledgement, and, if `mayBuild`, no record is due. */
  isIdle(nowMs: number, mayBuild: boolean): boolean {
    return this.#batches.length === 0 && (!mayBuild || this.#dueCount(nowMs) === 0)
  }

  /** The batch to send now, if any: one that has failed, or else a new one. */
  take(nowMs: number, mayBuild: boolean): Batch | undefined {
    if (this.isPaused) return undefined
    const sentCount = this.#batches.filter(({ isSent }) => isSent).length
    if (sentCount >= (this.#isCautious ? 1 : inFlightMax)) return undefined
    const batch =
      this.#batches.find(({ isSent }) => !isSent) ?? (mayBuild ? this.#build(nowMs) : undefined)
    if (batch !== undefined) batch.isSent = true
    return batch
  }

  acknowledged(batch: Batch, nowMs: number, meter: Meter): void {
    this.#batches = this.#batches.filter((one) => one !== batch)
    if (this.#batches.length === 0) this.#isCautious = false
    for (let at = 0; at < batch.count; at++) {
      meter.record(this.#stampOf(batch.position + at, batch.builtMs), nowMs)
    }
  }

  failed(batch: Batch): void {
    batch.isSent = false
    this.#isCautious = true
    this.isPaused = true
  }

  /** Whether an earlier batch has failed, so that the broker had to refuse this one. */
  followsFailure(batch: Batch): boolean {
    return this.#batches[0] !== batch
  }

  #dueCount(nowMs: number): number {
    const { schedule } = this.#context
    return schedule === null ? Infinity : schedule.dueIn(this.index, nowMs) - this.#position
  }

  /** At a fixed rate, latency counts from the planned time, however late the record is sent. */
  #stampOf(position: number, builtMs: number): number {
    return this.#context.schedule?.plannedMs(this.index, position) ?? builtMs
  }

  #build(builtMs: number): Batch | undefined {
    const count = Math.min(this.#dueCount(builtMs), this.#recordsMax)
    if (count <= 0) return undefined
    const { settings, payload, producerId, producerEpoch } = this.#context
    const position = this.#position
    const baseSequence = producerId < 0 ? -1 : position % sequenceCount
    const builder = new BatchBuilder(
      { compression: settings.compression, producerId, producerEpoch, baseSequence },
      batchOverheadBytes + count * (settings.recordBytes + recordOverheadBytes),
    )
    const timestampMs = Date.now()
    for (let at = 0; at < count; at++) {
      const value = payload.next(this.#stampOf(position + at, builtMs))
      builder.append({ key: null, value, timestampMs })
    }
    const batch = { records: builder.build(), position, count, builtMs, isSent: false }
    this.#position += count
    this.#batches.push(batch)
    return batch
  }
}
