// A pool of buffers for stored bytes while they are decrypted, shared by all files of a disk.
// Allocating for each read costs 0.25 CPU-s more per GB (2-core VM).

/** Maximum size of one read. */
export const scratchBytes = 512 * 1024
const keptMax = 4

export class ScratchMemory {
  readonly #free: Buffer[] = []

  take(): Buffer {
    return this.#free.pop() ?? Buffer.allocUnsafeSlow(scratchBytes)
  }

  /** Optional: a buffer that is not returned is garbage-collected. */
  giveBack(memory: Buffer): void {
    if (this.#free.length < keptMax) this.#free.push(memory)
  }
}
