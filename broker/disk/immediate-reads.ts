// Decides whether a read is made on the event loop or by the thread pool. Waking a thread costs
// several times as much as a small read from the page cache.

export interface ReadLimits {
  /** After reading for this long, the event loop gets an iteration. */
  readonly sliceMs: number
  /** After a read that took this long, the pool is used for `restFactor` times as long. */
  readonly slowMs: number
  readonly restFactor: number
}

/**
 * For the start, when the node does not serve yet and makes some 25 small reads for each log. These
 * reads may block. A slow read means that the device was accessed, which is faster with the pool's
 * parallel reads.
 */
const startLimits: ReadLimits = { sliceMs: 10, slowMs: 0.3, restFactor: 4 }

/** For reads that only copy from the page cache, while clients wait for the event loop. */
export const cachedLimits: ReadLimits = { sliceMs: 0.5, slowMs: 10, restFactor: 100 }

export class ImmediateReads {
  readonly #monotonicMs: () => number
  readonly #limits: ReadLimits
  /** Null before the first read of an event-loop iteration. */
  #sliceEndMs: number | null = null
  #pausedUntilMs = Number.NEGATIVE_INFINITY

  constructor(monotonicMs: () => number, limits: ReadLimits) {
    this.#monotonicMs = monotonicMs
    this.#limits = limits
  }

  /** The outcome of `read`; null if it was not called, and is left to the pool. */
  run<T>(read: () => T): Promise<T> | null {
    const { sliceMs, slowMs, restFactor } = this.#limits
    const beganMs = this.#monotonicMs()
    if (beganMs < this.#pausedUntilMs) return null
    if (this.#sliceEndMs === null) {
      this.#sliceEndMs = beganMs + sliceMs
      setImmediate(() => {
        this.#sliceEndMs = null
      })
    }
    if (beganMs >= this.#sliceEndMs) return null
    const outcome = new Promise<T>((resolve) => resolve(read()))
    const endedMs = this.#monotonicMs()
    const tookMs = endedMs - beganMs
    if (tookMs >= slowMs) this.#pausedUntilMs = endedMs + tookMs * restFactor
    return outcome
  }
}

/** Allows reads that may block only while logs are opened at a start. */
export class StartReads extends ImmediateReads {
  #users = 0

  constructor(monotonicMs: () => number) {
    super(monotonicMs, startLimits)
  }

  /** Allows them until `work` has settled. */
  async during<T>(work: () => Promise<T>): Promise<T> {
    this.#users++
    try {
      return await work()
    } finally {
      this.#users--
    }
  }

  get areAllowed(): boolean {
    return this.#users > 0
  }

  override run<T>(read: () => T): Promise<T> | null {
    return this.areAllowed ? super.run(read) : null
  }
}
