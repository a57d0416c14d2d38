// Combines calls made at about the same time, so that thousands of topics do not need thousands of
// requests. If the combined call fails, all of them fail.

import { setTimeout } from '@samsa/base/timers'

export interface BatchOptions<Item, Result> {
  readonly run: (items: readonly Item[]) => Promise<readonly Result[]>
  /** How long the first call waits for others. */
  readonly lingerMs: number
  readonly sizeMax: number
}

interface Waiting<Item, Result> {
  readonly item: Item
  resolve(result: Result): void
  reject(error: unknown): void
}

export class Batch<Item, Result> {
  readonly #options: BatchOptions<Item, Result>
  #waiting: Waiting<Item, Result>[] = []
  #timer: NodeJS.Timeout | null = null

  constructor(options: BatchOptions<Item, Result>) {
    this.#options = options
  }

  /** `run` must return the results in the order of the items. */
  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ item, resolve, reject })
      const { lingerMs, sizeMax } = this.#options
      if (this.#waiting.length >= sizeMax) this.#flush()
      else this.#timer ??= setTimeout(() => this.#flush(), lingerMs)
    })
  }

  #flush(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
    const calls = this.#waiting
    this.#waiting = []
    if (calls.length > 0) void this.#execute(calls)
  }

  /** Never rejects. */
  async #execute(calls: readonly Waiting<Item, Result>[]): Promise<void> {
    try {
      const results = await this.#options.run(calls.map(({ item }) => item))
      for (const [index, call] of calls.entries()) call.resolve(results[index] as Result)
    } catch (error) {
      for (const call of calls) call.reject(error)
    }
  }
}
