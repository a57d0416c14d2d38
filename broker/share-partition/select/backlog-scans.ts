// Looks through the backlogs of queues for urgent records while no fetch waits for it. The share
// partitions of a broker take turns, one read at a time, so that all of them need one buffer.

import { aheadReadBytes } from '../limits.ts'

export type Allocate = (sizeBytes: number) => Buffer

export interface Backlog {
  /** Looks through the next part; true if there is more. */
  scanNext(allocate: Allocate): Promise<boolean>
}

/** The same buffer for each read ahead, but for a batch that does not fit. */
export function reusing(allocate: Allocate): Allocate {
  let place: Buffer | undefined
  return (sizeBytes) => {
    if (sizeBytes > aheadReadBytes) return allocate(sizeBytes)
    place ??= allocate(aheadReadBytes)
    return place.subarray(0, sizeBytes)
  }
}

export class BacklogScans {
  readonly #waiting = new Set<Backlog>()
  readonly #allocate = reusing((sizeBytes) => Buffer.allocUnsafeSlow(sizeBytes))
  #running: Promise<void> | null = null

  add(backlog: Backlog): void {
    this.#waiting.add(backlog)
    this.#running ??= this.#run()
  }

  /** Resolves once nothing is left to look through. */
  get done(): Promise<void> {
    return this.#running ?? Promise.resolve()
  }

  async #run(): Promise<void> {
    // The iteration also visits what is added meanwhile.
    for (const backlog of this.#waiting) {
      // A read from the page cache may not yield to the event loop.
      await new Promise((resolve) => setImmediate(resolve))
      this.#waiting.delete(backlog)
      if (await backlog.scanNext(this.#allocate)) this.#waiting.add(backlog)
    }
    this.#running = null
  }
}
