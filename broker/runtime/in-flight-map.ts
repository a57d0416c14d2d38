// A map for entries that come and go all the time, such as unacknowledged messages.
//
// V8 replaces the table of such a map every few hundred changes. Once a table is in the old
// generation, so are all that follow, and each discarded one keeps its entries alive until a full
// collection, with the buffers that they refer to. A copy begins in the young generation again.

/** A copy costs less than the changes since the last one. */
const setsPerCopyMin = 256

export class InFlightMap<Key, Value> {
  #map: Map<Key, Value>
  #setsLeft = setsPerCopyMin

  constructor(entries?: Iterable<readonly [Key, Value]>) {
    this.#map = new Map(entries)
  }

  get size(): number {
    return this.#map.size
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key)
  }

  has(key: Key): boolean {
    return this.#map.has(key)
  }

  set(key: Key, value: Value): void {
    if (--this.#setsLeft === 0) {
      this.#map = new Map(this.#map)
      this.#setsLeft = setsPerCopyMin + 8 * this.#map.size
    }
    this.#map.set(key, value)
  }

  delete(key: Key): boolean {
    return this.#map.delete(key)
  }

  /** In the order of their arrival. After a `set`, a running iteration may miss all changes. */
  values(): MapIterator<Value> {
    return this.#map.values()
  }

  entries(): MapIterator<[Key, Value]> {
    return this.#map.entries()
  }
}

/** The same for a set. */
export class InFlightSet<Value> {
  readonly #map = new InFlightMap<Value, Value>()

  get size(): number {
    return this.#map.size
  }

  has(value: Value): boolean {
    return this.#map.has(value)
  }

  add(value: Value): void {
    this.#map.set(value, value)
  }

  delete(value: Value): boolean {
    return this.#map.delete(value)
  }

  [Symbol.iterator](): MapIterator<Value> {
    return this.#map.values()
  }
}
