// Scans the backlogs of topics with queue.enable for urgent records (urgent-records.ts) in the
// background. The share partitions of a broker take turns, one read at a time, so that they can
// share one buffer.

import { aheadReadBytes } from '../limits.ts'

export type Allocate = (sizeBytes: number) => Buffer

export interface Backlog {
  /** Scans the next part; resolves with true if there may be more. */
  scanNext(allocate: Allocate): Promise<boolean>
}

/** Returns an allocator that reuses one buffer, except for a batch that does not fit into it. */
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

  /** Resolves once all backlogs are scanned. */
  get done(): Promise<void> {
    return this.#running ?? Promise.resolve()
  }

  async #run(): Promise<void> {
    // The loop also visits backlogs that are added meanwhile.
    for (const backlog of this.#waiting) {
      // A read from the page cache may not yield to the event loop.
      await new Promise((resolve) => setImmediate(resolve))
      this.#waiting.delete(backlog)
      if (await backlog.scanNext(this.#allocate)) this.#waiting.add(backlog)
    }
    this.#running = null
  }
}
