// The buffers of one write, consumed piece by piece.

import { assert } from '../../runtime/assert.ts'

export class PlainBytes {
  readonly #buffers: readonly Buffer[]
  #index = 0
  /** Bytes of the buffer at #index that are taken already. */
  #taken = 0
  leftBytes = 0

  constructor(buffers: readonly Buffer[]) {
    this.#buffers = buffers
    for (const buffer of buffers) this.leftBytes += buffer.length
  }

  /** Consumes as many bytes as fill `target`. */
  copyTo(target: Buffer): void {
    const size = target.length
    assert(size <= this.leftBytes, () => `${size} bytes of ${this.leftBytes} are taken`)
    for (let filled = 0; filled < size;) {
      const buffer = this.#buffers[this.#index]
      assert(buffer !== undefined, 'the buffers hold the remaining bytes')
      const count = buffer.copy(target, filled, this.#taken)
      filled += count
      this.#taken += count
      if (this.#taken < buffer.length) continue
      this.#index++
      this.#taken = 0
    }
    this.leftBytes -= size
  }
}
