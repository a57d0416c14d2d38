// A pool of buffers for stored bytes while they are encrypted or decrypted, shared by all files of
// a disk. Allocating for each read and write would cost more processor time.

/** Maximum size of one read; also enough for the frames of a write on the event loop. */
export const scratchBytes = 512 * 1024
const keptMax = 4

export class ScratchMemory {
  readonly #free: Buffer[] = []

  take(): Buffer {
    return this.#free.pop() ?? Buffer.allocUnsafeSlow(scratchBytes)
  }

  /** Optional: a buffer that is not returned is garbage-collected. */
  release(memory: Buffer): void {
    if (this.#free.length < keptMax) this.#free.push(memory)
  }
}
