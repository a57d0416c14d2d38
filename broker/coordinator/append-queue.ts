// Appends the writes of one partition to its log, in order. One append is in progress at a time;
// writes that arrive meanwhile are combined into the next one (group commit). Reports the result of
// each write once, in order.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../runtime/errors.ts'

import { appendBytesMax } from './limits.ts'
import type { BatchKind, KeyValueRecord } from './partition-writer.ts'

export interface QueuedWrite {
  readonly writeId: number
  /** The records of a divisible write are read batch by batch, so they can be encoded lazily. */
  readonly records: Iterable<KeyValueRecord>
  /**
   * Whether the records may be split into several batches, as with removals. All others must be
   * written together or not at all.
   */
  readonly divisible: boolean
  /** If set, the write is a batch of its own: part or end of a transaction. */
  readonly kind?: BatchKind | undefined
}

export interface AppendQueueOptions {
  readonly append: (records: readonly KeyValueRecord[], kind?: BatchKind) => Promise<unknown>
  /** `hasEarlierParts`: earlier batches of the write are in the log, whatever the error is. */
  readonly onWritten: (
    writeId: number,
    error: KafkaErrorName | null,
    hasEarlierParts: boolean,
  ) => void
  /**
   * Called for an error that does not come from the log, which is a bug; before the affected writes
   * are reported.
   */
  readonly onFault: (error: unknown) => void
}

/** A write, or a part of a divisible one. */
interface Part {
  readonly writeId: number
  readonly records: readonly KeyValueRecord[]
  readonly bytes: number
  readonly isFirst: boolean
  readonly isLast: boolean
  readonly kind?: BatchKind | undefined
}

/** The parts of a divisible write that have not been taken yet. */
interface Rest {
  readonly writeId: number
  readonly parts: Iterator<Part, Part>
}

/** Approximate size of a record's length fields and offsets. */
const recordOverheadBytes = 16

export class AppendQueue {
  readonly #options: AppendQueueOptions
  #parts: (Part | Rest)[] = []
  /** The current run of #drain(), if there is one. */
  #drained: Promise<void> | undefined
  #closed = false

  constructor(options: AppendQueueOptions) {
    this.#options = options
  }

  get length(): number {
    return this.#parts.length
  }

  push(write: QueuedWrite): void {
    if (write.divisible) this.#parts.push({ writeId: write.writeId, parts: divided(write) })
    else this.#parts.push(wholePart(write))
    this.#drained ??= this.#drain()
  }

  /**
   * Cancels indivisible writes that are still queued. Those in progress are reported when their
   * append ends.
   */
  retract(writeIds: readonly number[], error: KafkaErrorName): void {
    const retracted = new Set(writeIds)
    const parts = this.#parts.filter(({ writeId }) => retracted.has(writeId))
    this.#parts = this.#parts.filter(({ writeId }) => !retracted.has(writeId))
    for (const { writeId } of parts) {
      if (!this.#closed) this.#options.onWritten(writeId, error, false)
    }
  }

  /** Drops the queue without reporting anything. Resolves when the append in progress has ended. */
  async close(): Promise<void> {
    this.#closed = true
    this.#parts = []
    await this.#drained
  }

  async #drain(): Promise<void> {
    // Wait until the other sockets have been read, so that their commits share the batch.
    await new Promise((resolve) => setImmediate(resolve))
    while (!this.#closed && this.#parts.length > 0) {
      const batch = this.#takeBatch()
      const error = await this.#append(batch)
      if (this.#closed) return
      this.#complete(batch, error)
    }
    this.#drained = undefined
  }

  #takeBatch(): Part[] {
    let bytes = 0
    const batch: Part[] = []
    for (let part = this.#partAt(0); part !== undefined; part = this.#partAt(batch.length)) {
      bytes += part.bytes
      const isAlone = part.kind !== undefined
      if (batch.length > 0 && (isAlone || bytes > appendBytesMax)) break
      batch.push(part)
      if (isAlone || !part.isLast) break
    }
    this.#parts.splice(0, batch.length)
    return batch
  }

  /** Returns the part at this index, splitting the next one off a divisible write if necessary. */
  #partAt(index: number): Part | undefined {
    const queued = this.#parts[index]
    if (queued === undefined || !('parts' in queued)) return queued
    const { value: part } = queued.parts.next()
    this.#parts.splice(index, part.isLast ? 1 : 0, part)
    return part
  }

  async #append(batch: readonly Part[]): Promise<KafkaErrorName | null> {
    try {
      await this.#options.append(
        batch.flatMap((part) => part.records),
        batch[0]?.kind,
      )
      return null
    } catch (error) {
      if (error instanceof BrokerError) return error.kafkaError
      if (!this.#closed) this.#options.onFault(error)
      return 'UNKNOWN_SERVER_ERROR'
    }
  }

  #complete(batch: readonly Part[], error: KafkaErrorName | null): void {
    for (const { writeId, isFirst, isLast } of batch) {
      if (error !== null && !isLast) {
        // Drop the other parts of the failed write.
        this.#parts = this.#parts.filter((part) => part.writeId !== writeId)
      }
      const isOver = isLast || error !== null
      if (isOver && !this.#closed) this.#options.onWritten(writeId, error, !isFirst)
    }
  }
}

function bytesOf({ key, value }: KeyValueRecord): number {
  return key.length + (value?.length ?? 0) + recordOverheadBytes
}

function wholePart({ writeId, records: provided, kind }: QueuedWrite): Part {
  const records = [...provided]
  const bytes = records.reduce((sum, record) => sum + bytesOf(record), 0)
  return { writeId, records, bytes, isFirst: true, isLast: true, kind }
}

function* divided({ writeId, records }: QueuedWrite): Generator<Part, Part> {
  let isFirst = true
  let part: KeyValueRecord[] = []
  let bytes = 0
  for (const record of records) {
    const size = bytesOf(record)
    if (part.length > 0 && bytes + size > appendBytesMax) {
      yield { writeId, records: part, bytes, isFirst, isLast: false }
      isFirst = false
      part = []
      bytes = 0
    }
    part.push(record)
    bytes += size
  }
  return { writeId, records: part, bytes, isFirst, isLast: true }
}
