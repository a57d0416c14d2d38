// Triggers minor garbage collections for short-lived buffers. Every gRPC message has memory
// outside V8's heap; V8 reacts to that growth with full collections, though a minor one would free
// it all. So code that creates or receives many buffers requests minor ones, by bytes.

import { collectYoung, hasHeapFloor } from './garbage.ts'

const mebibyte = 1024 * 1024

/**
 * Without a heap floor (see `hasHeapFloor`), 8 MB of growth start a full collection, and each byte
 * has several copies.
 */
const shortLivedBytesMax = hasHeapFloor ? 4 * mebibyte : mebibyte

export class YoungMemory {
  readonly #collect: () => void
  readonly #bytesMax: number
  #shortLivedBytes = 0

  constructor(collect: () => void = collectYoung, bytesMax = shortLivedBytesMax) {
    this.#collect = collect
    this.#bytesMax = bytesMax
  }

  /** Call for buffers outside the heap that will be released soon. */
  shortLived(bytes: number): void {
    this.#shortLivedBytes += bytes
    if (this.#shortLivedBytes < this.#bytesMax) return
    this.#shortLivedBytes = 0
    this.#collect()
  }
}
