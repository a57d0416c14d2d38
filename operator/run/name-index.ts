// An index of resources by the names of their topics, users or definitions, which several may
// share. Searching thousands of resources for each of them would take minutes.

export class NameIndex<T> {
  readonly #namesOf: (resource: T) => string[]
  readonly #byName = new Map<string, Map<string, T>>()

  constructor(namesOf: (resource: T) => string | string[]) {
    this.#namesOf = (resource) => [namesOf(resource)].flat()
  }

  /** `key` identifies the resource. */
  change(key: string, now: T | null, before: T | null): void {
    if (before !== null) for (const name of this.#namesOf(before)) this.#remove(name, key)
    if (now === null) return
    for (const name of this.#namesOf(now)) {
      this.#byName.set(name, (this.#byName.get(name) ?? new Map<string, T>()).set(key, now))
    }
  }

  of(name: string): Iterable<T> {
    return this.#byName.get(name)?.values() ?? []
  }

  #remove(name: string, key: string): void {
    const known = this.#byName.get(name)
    known?.delete(key)
    if (known?.size === 0) this.#byName.delete(name)
  }
}
