// Decides whether a read is made on the event loop or by the thread pool. A start needs some 25
// small reads for each log, and waking a thread costs several times as much as a cached read. Only
// for a node that does not serve yet: a read that misses the cache blocks the event loop.

/** Then the event loop gets an iteration, for leases, probes and signals. */
const sliceMs = 10
/** A read that takes this long came from the device, which is faster with several at a time. */
const slowMs = 0.3
/** After a slow read, the pool is used for this many times as long. */
const restFactor = 4

export class ImmediateReads {
  readonly #monotonicMs: () => number
  #users = 0
  /** Null before the first read of an event-loop iteration. */
  #sliceEndMs: number | null = null
  #restsUntilMs = Number.NEGATIVE_INFINITY

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs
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

  /** The outcome of `read`; null if it was not called, and is left to the pool. */
  run<T>(read: () => T): Promise<T> | null {
    if (this.#users === 0) return null
    const beganMs = this.#monotonicMs()
    if (beganMs < this.#restsUntilMs) return null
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
    if (tookMs >= slowMs) this.#restsUntilMs = endedMs + tookMs * restFactor
    return outcome
  }
}
