// Decides whether a write is made on the event loop or by the thread pool. Waking a thread costs 25
// us, a small write 3 us. But the kernel may block a writer, which would stall the event loop. So
// the pool is used while many pages are dirty or in writeback, during a flush, and for a while
// after a slow write.

/**
 * The largest write that may run on the event loop. CPU time of a write, on the event loop and by
 * the pool. With six files at a time: 23 and 56 us at 16 KiB, 42 and 65 at 32, 44 and 72 at 64, 67
 * and 87 at 128. With one file: 33 and 139 at 32 KiB (busy 2-core VM, Node 24). Most writes of a
 * busy follower are between 64 KiB and this.
 */
export const immediateBytesMax = 256 * 1024
/** Larger writes are limited to `largeBytesPerMs`: at most a quarter of the event loop's time. */
const smallBytesMax = 16 * 1024
const largeBytesPerMs = 384 * 1024
const checkIntervalMs = 100
/** Small compared with the 40 MB between the kernel's thresholds in a container of 512 MB. */
const checkIntervalBytes = 4 * 1024 * 1024
/** Many times the duration of a normal write. */
const slowMs = 4
/** After a slow write the pool is used this many times as long: its cause seldom lasts longer. */
const restFactorMin = 100
/**
 * The factor once slow writes add up to more than `stallsFreeMs`. This limits stalls to 0.1 % of
 * any hour, yet a single one does not make small requests cost twice as much for minutes.
 */
const restFactor = 1200
const stallsFreeMs = 600
/** If writes take this long on average, as on some network disks, the pool is better. */
const meanMaxMs = 0.5
const spentMinMs = 10

export interface ImmediateWritesOptions {
  readonly monotonicMs: () => number
  /** Like `monotonicMs`, but if possible without the time for which the thread was preempted. */
  readonly heldMs: () => number
  /** Whether so many pages are dirty or in writeback that the kernel may soon block writers. */
  readonly isDiskBehind: () => Promise<boolean>
}

export class ImmediateWrites {
  readonly #options: ImmediateWritesOptions
  #isDiskBehind = false
  #lookedMs = Number.NEGATIVE_INFINITY
  #isLooking = false
  #largeSinceMs = Number.NEGATIVE_INFINITY
  #largeBytes = 0
  /** Bytes of all writes, including the pool's, since dirty pages were last checked. */
  #bytes = 0
  #countedSinceMs = Number.NEGATIVE_INFINITY
  #count = 0
  #spentMs = 0
  #pausedUntilMs = Number.NEGATIVE_INFINITY
  /** When all stalls so far are made up for, at `restFactor` times their duration. */
  #repaidMs = Number.NEGATIVE_INFINITY
  #flushes = 0
  /** The last reading of `heldMs`, and its time; forgotten before the event loop can wait. */
  #held: { readonly ms: number; readonly readMs: number } | null = null

  constructor(options: ImmediateWritesOptions) {
    this.#options = options
  }

  /**
   * Calls `write`, which returns the bytes written, if a synchronous write is allowed now. Returns
   * false unless all bytes were written; the caller then uses the pool. Throws the write's error,
   * because the kernel may report it only once.
   */
  run(bytes: number, write: () => number): boolean {
    this.#bytes += bytes
    if (bytes > immediateBytesMax) return false
    const beganMs = this.#options.monotonicMs()
    if (beganMs - this.#lookedMs >= checkIntervalMs || this.#bytes >= checkIntervalBytes) {
      // The check uses the pool, too: if the last one is still pending, the disk may be hanging.
      if (this.#isLooking) return false
      void this.#check(beganMs)
    }
    if (this.#isDiskBehind || this.#flushes > 0 || beganMs < this.#pausedUntilMs) return false
    if (bytes > smallBytesMax && !this.#isLargeDue(bytes, beganMs)) return false
    const heldBeforeMs = this.#heldBeforeMs(beganMs)
    try {
      return write() === bytes
    } finally {
      this.#count++
      this.#noteTime(beganMs, heldBeforeMs)
    }
  }

  #isLargeDue(bytes: number, nowMs: number): boolean {
    if (nowMs - this.#largeSinceMs >= 1) {
      this.#largeSinceMs = nowMs
      this.#largeBytes = 0
    }
    this.#largeBytes += bytes
    return this.#largeBytes <= largeBytesPerMs
  }

  /**
   * Writes in quick succession share one reading, which takes two system calls: more than a small
   * write. Waiting for events would count as held, so a reading does not outlive its callback.
   */
  #heldBeforeMs(nowMs: number): number {
    if (this.#held === null) void Promise.resolve().then(this.#forgetHeld)
    else if (nowMs - this.#held.readMs < meanMaxMs) return this.#held.ms
    this.#held = { ms: this.#options.heldMs(), readMs: nowMs }
    return this.#held.ms
  }

  readonly #forgetHeld = (): void => {
    this.#held = null
  }

  #noteTime(beganMs: number, heldBeforeMs: number): void {
    const endedMs = this.#options.monotonicMs()
    let tookMs = endedMs - beganMs
    // On a busy machine most slow writes were only preempted, which says nothing about the disk.
    if (tookMs >= meanMaxMs) tookMs = Math.min(tookMs, this.#options.heldMs() - heldBeforeMs)
    if (tookMs >= slowMs) return this.#noteStall(tookMs, endedMs)
    this.#spentMs += tookMs
    const isSlow = this.#spentMs >= spentMinMs && this.#spentMs / this.#count >= meanMaxMs
    if (isSlow) this.#pausedUntilMs = endedMs + this.#spentMs * restFactor
  }

  #noteStall(tookMs: number, nowMs: number): void {
    this.#repaidMs = Math.max(this.#repaidMs, nowMs) + tookMs * restFactor
    const withinBudgetMs = this.#repaidMs - stallsFreeMs * restFactor
    this.#pausedUntilMs = Math.max(nowMs + tookMs * restFactorMin, withinBudgetMs)
  }

  /**
   * Disables synchronous writes until `flush` settles: the file system may block them meanwhile.
   */
  async flushing<T>(flush: Promise<T>): Promise<T> {
    this.#flushes++
    try {
      return await flush
    } finally {
      this.#flushes--
    }
  }

  async #check(nowMs: number): Promise<void> {
    this.#lookedMs = nowMs
    this.#bytes = 0
    // Checks may be so frequent that too few writes lie between them for an average.
    if (nowMs - this.#countedSinceMs >= checkIntervalMs) {
      this.#countedSinceMs = nowMs
      this.#count = 0
      this.#spentMs = 0
    }
    this.#isLooking = true
    // Without kernel statistics, only slow writes reveal a busy disk.
    this.#isDiskBehind = await this.#options.isDiskBehind().catch(() => false)
    this.#isLooking = false
  }
}
