// The queue of lines for the audit topic, in order. Lines that arrive during a write go into the
// next batch. Failed writes are retried; when the queue is full, the newest lines are dropped and
// counted.

import type { Timers } from '../../runtime/clock.ts'

/** Lines queued for the topic while it cannot be written. */
export const queuedBytesMax = 4 * 1024 * 1024
const batchRecordsMax = 1_000
export const retryMs = 1_000

export interface AuditRecord {
  readonly key: Buffer
  readonly value: Buffer
}

export interface TopicQueueOptions {
  /** Resolves once the records are committed. */
  readonly append: (records: readonly AuditRecord[]) => Promise<unknown>
  readonly timers: Timers
  readonly onDropped: () => void
  /** Called for the first of several consecutive failures. */
  readonly onFailing: (error: unknown) => void
}

export class TopicQueue {
  readonly #options: TopicQueueOptions
  readonly #waiting: AuditRecord[] = []
  #waitingBytes = 0
  #writing: Promise<void> | null = null
  #retry: { cancel(): void } | null = null
  #isFailing = false
  #closed = false

  constructor(options: TopicQueueOptions) {
    this.#options = options
  }

  push(record: AuditRecord): void {
    const bytes = sizeOf(record)
    if (this.#closed || this.#waitingBytes + bytes > queuedBytesMax) {
      return this.#options.onDropped()
    }
    this.#waiting.push(record)
    this.#waitingBytes += bytes
    if (this.#retry === null) this.#writing ??= this.#writeAll()
  }

  async #writeAll(): Promise<void> {
    // Waits one microtask, so that lines pushed in the same synchronous run share a batch.
    await Promise.resolve()
    while (this.#waiting.length > 0) {
      const records = this.#waiting.slice(0, batchRecordsMax)
      try {
        await this.#options.append(records)
      } catch (error) {
        if (!this.#isFailing) this.#options.onFailing(error)
        this.#isFailing = true
        break
      }
      this.#isFailing = false
      for (const record of this.#waiting.splice(0, records.length)) {
        this.#waitingBytes -= sizeOf(record)
      }
    }
    this.#writing = null
    if (this.#waiting.length > 0 && !this.#closed) this.#retryLater()
  }

  #retryLater(): void {
    this.#retry = this.#options.timers.schedule(retryMs, () => {
      this.#retry = null
      this.#writing ??= this.#writeAll()
    })
  }

  /** Finishes writing the queue, unless the last write failed; the remaining lines are dropped. */
  async close(): Promise<void> {
    this.#closed = true
    this.#retry?.cancel()
    await this.#writing
    if (this.#waiting.length > 0 && !this.#isFailing) await this.#writeAll()
    for (const _ of this.#waiting.splice(0)) this.#options.onDropped()
  }
}

function sizeOf({ key, value }: AuditRecord): number {
  return key.length + value.length
}
