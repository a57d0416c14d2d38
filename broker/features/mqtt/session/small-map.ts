// A map that keeps a single entry inline, in a quarter of a Map's memory. Most devices have one
// subscription, whose filter has levels of its own.

export class SmallMap<Key, Value extends object> {
  #key: Key | undefined
  #value: Value | undefined
  /** Has all entries, once there has been a second. */
  #map: Map<Key, Value> | undefined

  get size(): number {
    return this.#map?.size ?? Number(this.#value !== undefined)
  }

  get(key: Key): Value | undefined {
    return key === this.#key ? this.#value : this.#map?.get(key)
  }

  set(key: Key, value: Value): void {
    if (this.size === 0 || key === this.#key) return this.#become(key, value)
    const map = this.#map ?? new Map(this.entries())
    this.#become(undefined, undefined, map.set(key, value))
  }

  delete(key: Key): void {
    if (key === this.#key) this.#become()
    else this.#map?.delete(key)
  }

  #become(key?: Key, value?: Value, map?: Map<Key, Value>): void {
    this.#key = key
    this.#value = value
    this.#map = map
  }

  entries(): Iterable<readonly [Key, Value]> {
    return this.#map ?? (this.#value === undefined ? [] : [[this.#key as Key, this.#value]])
  }

  values(): Value[] {
    return Array.from(this.entries(), ([, value]) => value)
  }
}
