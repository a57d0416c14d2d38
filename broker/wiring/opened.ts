// What a node or its broker has opened, to be closed in reverse order, also during the start.

import type { Logger } from '@samsa/base/logger'

export class Opened {
  readonly #owner: string
  readonly #logger: Logger
  readonly #closers: (() => Promise<void> | void)[] = []
  #isSealed = false

  constructor(owner: 'node' | 'broker', logger: Logger) {
    this.#owner = owner
    this.#logger = logger
  }

  /** Registers a function to call at close. After `seal` it calls it at once, and rejects. */
  async add(close: () => Promise<void> | void): Promise<void> {
    if (!this.#isSealed) {
      this.#closers.push(close)
      return
    }
    await close()
    throw new Error(`the ${this.#owner} was closed while it started`)
  }

  /** Ends a start that is under way, at its next `add`. */
  seal(): void {
    this.#isSealed = true
  }

  async close(): Promise<void> {
    this.seal()
    for (const close of this.#closers.splice(0).toReversed()) {
      try {
        await close()
      } catch (error) {
        this.#logger.error({ error }, `a part of the ${this.#owner} did not close cleanly`)
      }
    }
  }
}
