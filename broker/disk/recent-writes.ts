// Which bytes of a file were just written. The page cache almost certainly has them, and reading
// them starts no read-ahead, so consumers that keep up need no check of either. Only a hint: a read
// still stops at a missing page.

/** Both are small, because a container with little memory drops written pages within seconds. */
const ageMaxMs = 1_000
const bytesMax = 1024 * 1024

export class RecentWrites {
  readonly #monotonicMs: () => number
  /** The range of consecutive writes since `#sinceMs`. */
  #from = 0
  #to = 0
  #sinceMs = Number.NEGATIVE_INFINITY

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs
  }

  add(position: number, length: number): void {
    const nowMs = this.#monotonicMs()
    if (position !== this.#to || nowMs - this.#sinceMs >= ageMaxMs) {
      this.#from = position
      this.#sinceMs = nowMs
    }
    this.#to = position + length
    this.#from = Math.max(this.#from, this.#to - bytesMax)
  }

  has(position: number, length: number): boolean {
    if (position < this.#from || position + length > this.#to) return false
    return this.#monotonicMs() - this.#sinceMs < ageMaxMs
  }
}
