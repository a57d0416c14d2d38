// Queue of the fetches that wait for records of a share partition, in arrival order. The partition
// reads for one fetch at a time, so only one is woken; it wakes the next when it is done.

export interface WaitingFetch {
  /**
   * May be called again by the fetch's other partitions. The fetch resumes asynchronously, after
   * the caller has returned.
   */
  wake(): void
}

export class WaitingFetches {
  readonly #isReady: () => boolean
  readonly #fetches = new Set<WaitingFetch>()

  constructor(isReady: () => boolean) {
    this.#isReady = isReady
  }

  get all(): ReadonlySet<WaitingFetch> {
    return this.#fetches
  }

  add(fetch: WaitingFetch): void {
    this.#fetches.add(fetch)
  }

  remove(fetch: WaitingFetch): void {
    this.#fetches.delete(fetch)
  }

  /** Wakes the fetch that has waited longest, if the share partition is ready. */
  wakeNext(): void {
    if (this.#fetches.size === 0 || !this.#isReady()) return
    const [first] = this.#fetches
    if (first === undefined) return
    this.#fetches.delete(first)
    first.wake()
  }

  wakeAll(): void {
    const fetches = [...this.#fetches]
    this.#fetches.clear()
    for (const fetch of fetches) fetch.wake()
  }
}
