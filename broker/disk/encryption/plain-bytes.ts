// The buffers of one write, consumed piece by piece without copying.

import { assert } from '../../assert.ts'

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

  /** Consumes the next `size` bytes. */
  take(size: number): Buffer[] {
    assert(size <= this.leftBytes, `${size} bytes of ${this.leftBytes} are taken`)
    const pieces: Buffer[] = []
    for (let missing = size; missing > 0; ) {
      const buffer = this.#buffers[this.#index]
      assert(buffer !== undefined, 'the buffers hold the remaining bytes')
      const piece = buffer.subarray(this.#taken, this.#taken + missing)
      pieces.push(piece)
      missing -= piece.length
      this.#taken += piece.length
      if (this.#taken < buffer.length) continue
      this.#index++
      this.#taken = 0
    }
    this.leftBytes -= size
    return pieces
  }
}
