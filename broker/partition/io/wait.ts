// Waits for records (`fetch.min.bytes`, `fetch.max.wait.ms`). Woken by the high watermark, not by
// the log end, so that no fetch wakes up for records that it may not read yet.

import type { Timers } from '../../runtime/clock.ts'
import type { AdvanceListener, Partition } from '../replica/partition.ts'

type Watched = Pick<Partition, 'listen' | 'unlisten'>

export interface WaitOptions {
  /** Bytes still missing. */
  readonly bytesMin: number
  readonly waitMaxMs: number
  readonly timers: Timers
}

/** Counts the bytes that become readable in each partition after `watch` is called for it. */
export class RecordsWait implements AdvanceListener {
  readonly #partitions: Watched[] = []
  #newBytes = 0
  #bytesMin = Number.POSITIVE_INFINITY
  #timer: { cancel(): void } | null = null
  #onEnd: (() => void) | null = null

  get watchesNone(): boolean {
    return this.#partitions.length === 0
  }

  /** Whether a watched partition has advanced or become unavailable. */
  get hasReceived(): boolean {
    return this.#newBytes > 0
  }

  watch(partition: Watched): void {
    this.#partitions.push(partition)
    partition.listen(this)
  }

  /** Calls `onEnd` once enough bytes have come, a partition went away, or time is up. */
  begin({ bytesMin, waitMaxMs, timers }: WaitOptions, onEnd: () => void): void {
    this.#bytesMin = bytesMin
    this.#onEnd = onEnd
    if (this.#newBytes >= bytesMin) this.#finish()
    else this.#timer = timers.schedule(waitMaxMs, () => this.#finish())
  }

  onAdvance(bytes: number): void {
    this.#newBytes += bytes
    if (this.#newBytes >= this.#bytesMin) this.#finish()
  }

  onUnavailable(): void {
    this.onAdvance(Number.POSITIVE_INFINITY)
  }

  /**
   * Calls `onEnd` in a microtask, after the operation that ended the wait (such as an append). The
   * callback may add a listener, which must not happen while the partition calls its listeners.
   */
  #finish(): void {
    const onEnd = this.#onEnd
    this.end()
    // `queueMicrotask` would create an AsyncResource.
    if (onEnd !== null) void Promise.resolve().then(onEnd)
  }

  /** Cancels the wait without calling `onEnd`. */
  end(): void {
    this.#onEnd = null
    this.#timer?.cancel()
    this.#timer = null
    for (const partition of this.#partitions.splice(0)) partition.unlisten(this)
  }
}

/** Begins the wait, and resolves when it ends or `signal` aborts. */
export function ended(wait: RecordsWait, signal: AbortSignal, options: WaitOptions): Promise<void> {
  return new Promise((resolve) => {
    const finish = () => {
      signal.removeEventListener('abort', finish)
      wait.end()
      resolve()
    }
    if (signal.aborted) return finish()
    signal.addEventListener('abort', finish, { once: true })
    wait.begin(options, finish)
  })
}
