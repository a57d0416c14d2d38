// Sets by key, of which none is kept empty.

const none: ReadonlySet<never> = new Set()

export class SetMap<T> {
  readonly #sets = new Map<string, Set<T>>()

  get(key: string): ReadonlySet<T> {
    return this.#sets.get(key) ?? none
  }

  keys(): Iterable<string> {
    return this.#sets.keys()
  }

  add(key: string, value: T): void {
    this.#sets.set(key, (this.#sets.get(key) ?? new Set<T>()).add(value))
  }

  delete(key: string, value: T): void {
    const set = this.#sets.get(key)
    if (set?.delete(value) && set.size === 0) this.#sets.delete(key)
  }
}
