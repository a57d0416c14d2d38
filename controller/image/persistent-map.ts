// An immutable map whose copies share unchanged parts: keys are hashed into a fixed number of small
// maps, and a change copies only the affected ones. Creating one topic among 100,000 copies 400
// entries instead of all of them.

export type MapKey = string | number

/** A power of two. A change copies this many pointers plus size / bucketCount entries. */
const bucketCount = 256

type Bucket<K, V> = Map<K, V> | undefined

/** Returns the secondary keys of a value. Must be a constant: it also identifies its index. */
export type IndexKeys<V> = (value: V) => readonly string[]

/**
 * FNV-1a over the UTF-16 units of a string; the low bits of a number, so that a few broker ids are
 * iterated in order.
 */
function bucketOf(key: MapKey): number {
  if (typeof key === 'number') return key & (bucketCount - 1)
  let hash = 0x811c9dc5
  for (let index = 0; index < key.length; index++) {
    hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193)
  }
  return (hash ^ (hash >>> 16)) & (bucketCount - 1)
}

export class PersistentMap<K extends MapKey, V> implements ReadonlyMap<K, V> {
  readonly size: number
  readonly #buckets: readonly Bucket<K, V>[]
  /**
   * By function, what it has derived from each bucket. Copies of the map keep that for the buckets
   * that they share.
   */
  readonly #derived = new Map<unknown, unknown[]>()

  private constructor(buckets: readonly Bucket<K, V>[], size: number) {
    this.#buckets = buckets
    this.size = size
  }

  static empty<K extends MapKey, V>(): PersistentMap<K, V> {
    return new PersistentMap<K, V>(
      Array.from({ length: bucketCount }, () => undefined),
      0,
    )
  }

  get(key: K): V | undefined {
    return this.#buckets[bucketOf(key)]?.get(key)
  }

  has(key: K): boolean {
    return this.#buckets[bucketOf(key)]?.has(key) ?? false
  }

  /** Size of the largest bucket: the most entries that changing one key copies. */
  get largestBucket(): number {
    return Math.max(...this.#buckets.map((bucket) => bucket?.size ?? 0))
  }

  /** Returns a map with `changes` applied; the value undefined removes the key. */
  with(changes: ReadonlyMap<K, V | undefined>): PersistentMap<K, V> {
    if (changes.size === 0) return this
    const buckets = [...this.#buckets]
    const copied = new Set<number>()
    let size = this.size
    for (const [key, value] of changes) {
      const index = bucketOf(key)
      let bucket = buckets[index]
      if (bucket === undefined || !copied.has(index)) {
        bucket = new Map(bucket)
        buckets[index] = bucket
        copied.add(index)
      }
      const before = bucket.size
      if (value === undefined) bucket.delete(key)
      else bucket.set(key, value)
      size += bucket.size - before
    }
    const changed = new PersistentMap(buckets, size)
    for (const [source, parts] of this.#derived) {
      changed.#derived.set(
        source,
        parts.map((part, at) => (copied.has(at) ? undefined : part)),
      )
    }
    return changed
  }

  /** The values that have this secondary key, in the order of `values`, without a look at all. */
  valuesBy(keysOf: IndexKeys<V>, key: string): V[] {
    const index = this.#partsOf<Map<string, V[]>>(keysOf)
    const found: V[] = []
    for (let at = 0; at < bucketCount; at++) {
      const bucket = this.#buckets[at]
      if (bucket === undefined) continue
      const part = index[at] ?? grouped(bucket.values(), keysOf)
      index[at] = part
      for (const value of part.get(key) ?? none) found.push(value)
    }
    return found
  }

  /** The sum over all values, without a look at all. `amountOf` must be a constant, too. */
  sum(amountOf: (value: V, key: K) => number): number {
    const sums = this.#partsOf<number>(amountOf)
    let total = 0
    for (let at = 0; at < bucketCount; at++) {
      const bucket = this.#buckets[at]
      if (bucket === undefined) continue
      total += sums[at] ??= sumOf(bucket, amountOf)
    }
    return total
  }

  #partsOf<Part>(source: unknown): (Part | undefined)[] {
    const parts = this.#derived.get(source) ?? this.#buckets.map(() => undefined)
    this.#derived.set(source, parts)
    return parts as (Part | undefined)[]
  }

  /** The keys whose values are not identical in both maps. Skips the parts that they share. */
  *keysChangedSince(before: PersistentMap<K, V>): Generator<K, undefined> {
    for (const [index, bucket] of this.#buckets.entries()) {
      const old = before.#buckets[index]
      if (old === bucket) continue
      for (const [key, value] of bucket ?? []) if (old?.get(key) !== value) yield key
      for (const key of old?.keys() ?? []) if (!bucket?.has(key)) yield key
    }
  }

  *entries(): Generator<[K, V], undefined> {
    for (const bucket of this.#buckets) if (bucket !== undefined) yield* bucket
  }

  *keys(): Generator<K, undefined> {
    for (const bucket of this.#buckets) if (bucket !== undefined) yield* bucket.keys()
  }

  *values(): Generator<V, undefined> {
    for (const bucket of this.#buckets) if (bucket !== undefined) yield* bucket.values()
  }

  [Symbol.iterator](): Generator<[K, V], undefined> {
    return this.entries()
  }

  forEach(callback: (value: V, key: K, map: ReadonlyMap<K, V>) => void, thisArg?: unknown): void {
    for (const [key, value] of this.entries()) callback.call(thisArg, value, key, this)
  }
}

const none: readonly never[] = []

function grouped<V>(values: Iterable<V>, keysOf: IndexKeys<V>): Map<string, V[]> {
  const groups = new Map<string, V[]>()
  for (const value of values) {
    for (const key of new Set(keysOf(value))) {
      const group = groups.get(key)
      if (group === undefined) groups.set(key, [value])
      else group.push(value)
    }
  }
  return groups
}

/** For a persistent map this looks only at what has changed since an earlier sum. */
export function sumOf<K extends MapKey, V>(
  map: ReadonlyMap<K, V>,
  amountOf: (value: V, key: K) => number,
): number {
  if (map instanceof PersistentMap) return (map as PersistentMap<K, V>).sum(amountOf)
  let total = 0
  for (const [key, value] of map) total += amountOf(value, key)
  return total
}

/** A replaced value is in both lists. Between persistent maps this skips the shared parts. */
export function changedValues<V>(before: ReadonlyMap<string, V>, after: ReadonlyMap<string, V>) {
  const keys: readonly string[] =
    before instanceof PersistentMap && after instanceof PersistentMap
      ? [...after.keysChangedSince(before)]
      : [...new Set([...before.keys(), ...after.keys()])].filter(
          (key) => before.get(key) !== after.get(key),
        )
  const valuesIn = (map: ReadonlyMap<string, V>) =>
    keys.map((key) => map.get(key)).filter((value) => value !== undefined)
  return { removed: valuesIn(before), added: valuesIn(after) }
}

/** Pending changes to a PersistentMap; reads through the draft already include them. */
export class MapDraft<K extends MapKey, V> {
  readonly base: PersistentMap<K, V>
  readonly #changes = new Map<K, V | undefined>()

  constructor(base: PersistentMap<K, V>) {
    this.base = base
  }

  get(key: K): V | undefined {
    return this.#changes.has(key) ? this.#changes.get(key) : this.base.get(key)
  }

  set(key: K, value: V): void {
    this.#changes.set(key, value)
  }

  delete(key: K): void {
    this.#changes.set(key, undefined)
  }

  get changed(): boolean {
    return this.#changes.size > 0
  }

  changedKeys(): IterableIterator<K> {
    return this.#changes.keys()
  }

  finish(): PersistentMap<K, V> {
    return this.base.with(this.#changes)
  }
}
