// Decides when the writers of a log directory start: at the end of the event-loop iteration in
// which they got batches, or of the next one if small batches keep arriving. Never sleeps for more.

import type { Clock } from '../../runtime/clock.ts'
import { runWithDeferred } from '../../runtime/iteration-end.ts'

/** Above this, the bytes cost more than the number of writes. */
const fewBytesMax = 16 * 1024
/** A start this soon after the last one shows that iterations are short, and that more will come. */
const streamGapMaxMs = 1

interface Writer {
  run(): void
}

export class WriteScheduler {
  /** Bytes pending in all writers. */
  pendingBytes = 0
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #ready: Writer[] = []
  /** Batches queued since the last start. */
  #batches = 0
  /** Time of the last start, if it had several batches. */
  #lastMultiBatchWriteMs = Number.NEGATIVE_INFINITY

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  noteBatch(): void {
    this.#batches++
  }

  add(writer: Writer): void {
    this.#ready.push(writer)
    if (this.#ready.length === 1) setImmediate(this.#startOrGather)
  }

  /**
   * Requests that arrived while these were read can share their writes, and their responses a
   * packet. Under the bench's light load, one more iteration saves a fifth of the system calls that
   * write, and a tenth of the CPU time; further ones save nothing.
   */
  readonly #startOrGather = (): void => {
    const isStream = this.#clock.monotonicMs() - this.#lastMultiBatchWriteMs < streamGapMaxMs
    if (isStream && this.pendingBytes <= fewBytesMax) setImmediate(runWithDeferred, this.#start)
    else runWithDeferred(this.#start)
  }

  readonly #start = (): void => {
    const writers = this.#ready
    this.#ready = []
    this.#lastMultiBatchWriteMs =
      this.#batches > 1 ? this.#clock.monotonicMs() : Number.NEGATIVE_INFINITY
    this.#batches = 0
    for (const writer of writers) writer.run()
  }
}
