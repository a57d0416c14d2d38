// Finds selected headers of a record by name, without allocating an object for each header. The
// cursor has validated the record, so the lengths in it can be trusted.

import type { RecordCursor } from '@samsa/proto/record/record-cursor'

/** Work between two checks of the clock: about ten microseconds. */
export const stepRecords = 64
export const stepHeaderBytes = 4096

export class RecordHeaders {
  /** Index of each name, keyed by its bytes as Latin-1: one look-up for any number of names. */
  readonly #indexes: ReadonlyMap<string, number>
  readonly #nameSizes: ReadonlySet<number>
  /** For each name, the index of its first occurrence in the list. */
  readonly #firsts: readonly number[]
  readonly #starts: number[]
  /** -1: absent, or null. */
  readonly #sizes: number[]
  #payload: Buffer = Buffer.alloc(0)
  #at = 0

  constructor(names: readonly string[]) {
    const indexes = new Map<string, number>()
    this.#firsts = names.map((name, index) => {
      const text = Buffer.from(name).toString('latin1')
      const first = indexes.get(text) ?? index
      indexes.set(text, first)
      return first
    })
    this.#indexes = indexes
    this.#nameSizes = new Set(Array.from(indexes.keys(), ({ length }) => length))
    this.#starts = names.map(() => 0)
    this.#sizes = names.map(() => -1)
  }

  /** Moves to the cursor's record. Of several headers with the same name the last one counts. */
  read({ payload, headersStart, headerCount }: RecordCursor): void {
    this.#payload = payload
    this.#sizes.fill(-1)
    this.#at = headersStart
    for (let index = 0; index < headerCount; index++) {
      const keySize = this.#varint()
      const name = this.#nameAt(this.#at, keySize)
      this.#at += keySize
      const valueSize = this.#varint()
      if (name >= 0) {
        this.#starts[name] = this.#at
        this.#sizes[name] = valueSize
      }
      this.#at += Math.max(0, valueSize)
    }
  }

  /**
   * Returns up to `bytesMax` bytes of the value of the header whose name has this index; null if
   * the header is missing or its value is null.
   */
  text(index: number, bytesMax = Number.POSITIVE_INFINITY): string | null {
    const slot = this.#firsts[index] ?? index
    const [start = 0, size = -1] = [this.#starts[slot], this.#sizes[slot]]
    return size < 0 ? null : this.#payload.toString('utf8', start, start + Math.min(size, bytesMax))
  }

  #nameAt(at: number, size: number): number {
    if (!this.#nameSizes.has(size)) return -1
    return this.#indexes.get(this.#payload.toString('latin1', at, at + size)) ?? -1
  }

  #varint(): number {
    let raw = 0
    for (let shift = 0; ; shift += 7) {
      const byte = this.#payload[this.#at++] ?? 0
      raw |= (byte & 0x7f) << shift
      if (byte < 0x80) return (raw >>> 1) ^ -(raw & 1)
    }
  }
}
