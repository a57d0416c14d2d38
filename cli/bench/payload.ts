// The values of a run's records: the run's id, the time from which latency counts, and random
// capital letters, as Kafka's own tool sends.

import { randomBytes } from 'node:crypto'

/** Filler of records: more than a batch holds, so that compression finds no repeats. */
const fillerBytes = 4 * 1024 * 1024
const idBytes = 8
export const stampBytes = idBytes + 8

export class Payload {
  readonly #value: Buffer
  readonly #filler: Buffer
  #at = 0

  constructor(recordBytes: number) {
    this.#value = Buffer.alloc(recordBytes)
    randomBytes(idBytes).copy(this.#value)
    this.#filler = randomBytes(fillerBytes + recordBytes)
    for (let at = 0; at < this.#filler.length; at++) {
      this.#filler[at] = 65 + ((this.#filler[at] ?? 0) % 26)
    }
  }

  /** The next call overwrites the returned buffer. */
  next(stampMs: number): Buffer {
    const value = this.#value
    value.writeDoubleBE(stampMs, idBytes)
    this.#at = (this.#at + this.#filler.copy(value, stampBytes, this.#at)) % fillerBytes
    return value
  }

  /** Null for a record that is not from this run. */
  stampOf(value: Buffer | null): number | null {
    const own = this.#value
    if (value?.length !== own.length) return null
    const isOwn =
      value.readInt32BE(0) === own.readInt32BE(0) && value.readInt32BE(4) === own.readInt32BE(4)
    return isOwn ? value.readDoubleBE(idBytes) : null
  }
}
