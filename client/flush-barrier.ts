// Lets a flush wait for all records sent before it: counts those sent since the previous flush, and
// waits for the earlier barrier, too.

export class FlushBarrier {
  readonly #before: Promise<void>
  #unsettled = 0
  #onSettled: (() => void) | null = null

  constructor(before: Promise<void> = Promise.resolve()) {
    this.#before = before
  }

  add(): void {
    this.#unsettled++
  }

  settle(): void {
    if (--this.#unsettled === 0) this.#onSettled?.()
  }

  /**
   * Call after the last add(). Resolves when all records of this barrier and the earlier ones are
   * settled.
   */
  close(): Promise<void> {
    if (this.#unsettled === 0) return this.#before
    const own = new Promise<void>((resolve) => {
      this.#onSettled = resolve
    })
    return this.#before.then(() => own)
  }
}
