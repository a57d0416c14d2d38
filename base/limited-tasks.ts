// Runs a limited number of tasks at a time and queues the rest in order, so that other work waits
// behind a few of them, not behind thousands, and their memory does not add up.

/** If a slot is free, the task starts synchronously, inside `run`. */
export class LimitedTasks {
  readonly #concurrencyMax: number
  #running = 0
  readonly #waiting: (() => void)[] = []

  constructor(concurrencyMax: number) {
    this.#concurrencyMax = concurrencyMax
  }

  /** Tasks that have not started yet. */
  get waiting(): number {
    return this.#waiting.length
  }

  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.#running < this.#concurrencyMax) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      return await task()
    } finally {
      // The next task inherits the slot.
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next()
    }
  }
}

/** Like LimitedTasks, but only tasks of one key are queued in order: the keys take turns. */
export class FairTasks {
  readonly #concurrencyMax: number
  #running = 0
  /** In the order of their turns. No queue is empty. */
  readonly #waiting = new Map<string, (() => void)[]>()

  constructor(concurrencyMax: number) {
    this.#concurrencyMax = concurrencyMax
  }

  /** Tasks of that key that have not started yet. */
  waitingOf(key: string): number {
    return this.#waiting.get(key)?.length ?? 0
  }

  async run<T>(key: string, task: () => Promise<T>): Promise<T> {
    if (this.#running < this.#concurrencyMax) this.#running++
    else await this.#turnOf(key)
    try {
      return await task()
    } finally {
      this.#passSlot()
    }
  }

  #turnOf(key: string): Promise<void> {
    const queue = this.#waiting.get(key) ?? []
    this.#waiting.set(key, queue)
    return new Promise((resolve) => queue.push(resolve))
  }

  #passSlot(): void {
    const [next] = this.#waiting
    if (next === undefined) {
      this.#running--
      return
    }
    const [key, queue] = next
    queue.shift()?.()
    this.#waiting.delete(key)
    if (queue.length > 0) this.#waiting.set(key, queue)
  }
}

/**
 * Runs `task` for each item, in order, and keeps nothing for the items that wait. After a failure
 * it starts no more, and rejects with the first error once the running tasks have ended.
 */
export async function forEachLimited<T>(
  items: readonly T[],
  concurrencyMax: number,
  task: (item: T) => Promise<void>,
): Promise<void> {
  const waiting = items.values()
  const errors: unknown[] = []
  const work = async () => {
    try {
      for (const item of waiting) if (errors.length === 0) await task(item)
    } catch (error) {
      errors.push(error)
    }
  }
  await Promise.all(Array.from({ length: concurrencyMax }, work))
  if (errors.length > 0) throw errors[0]
}

/** Shared, because each log has several of these queues. */
const settled = Promise.resolve()

/**
 * Runs tasks one after the other, such as the changes of a log's files, which must not overlap.
 * Unlike LimitedTasks(1), it never starts a task before `run` has returned. Callers rely on that:
 * LogDirectory stores the returned promise in a field that the task clears when it starts.
 */
export class SerialTasks {
  #last: Promise<unknown> = settled
  #count = 0

  /** Starts `task` when the earlier tasks have settled, whatever their outcome. */
  run<T>(task: () => Promise<T>): Promise<T> {
    this.#count++
    const done = this.#last.then(task).finally(() => {
      this.#count--
    })
    this.#last = done.catch(() => undefined)
    return done
  }

  get isIdle(): boolean {
    return this.#count === 0
  }
}
