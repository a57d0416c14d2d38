// Limits the bytes that many connections or streams hold together. Those that want more wait, so
// that their sockets fill up and their clients slow down.

export class ByteBudget {
  readonly #bytesMax: number
  #usedBytes = 0
  #waiting: (() => void)[] = []

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  get isSpent(): boolean {
    return this.#usedBytes >= this.#bytesMax
  }

  get isNearlySpent(): boolean {
    return this.#usedBytes >= 0.75 * this.#bytesMax
  }

  /** Takes `bytes` if available; more than the whole budget is available when nothing is used. */
  tryTake(bytes: number): boolean {
    if (this.#usedBytes > 0 && this.#usedBytes + bytes > this.#bytesMax) return false
    this.#usedBytes += bytes
    return true
  }

  /** For bytes that are in memory already: may exceed the budget. */
  take(bytes: number): void {
    this.#usedBytes += bytes
  }

  give(bytes: number): void {
    this.#usedBytes -= bytes
    if (this.#waiting.length === 0 || this.isSpent) return
    const waiting = this.#waiting
    this.#waiting = []
    for (const retry of waiting) retry()
  }

  /** Calls `retry` once, after the next `give` that leaves the used bytes below the limit. */
  wait(retry: () => void): void {
    this.#waiting.push(retry)
  }
}
