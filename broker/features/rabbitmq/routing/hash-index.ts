// The bindings of a consistent-hash exchange. Rendezvous hashing: each destination draws a number
// for the key, scaled by its weight, and the highest wins. Unlike a ring of buckets it does not
// depend on the order of the bindings, which differs between brokers. Publishers rely on the
// result for the order of a key, so it must never change. Pure.

interface Weighted {
  readonly destination: string
  readonly destinationKind: string
}

export class HashIndex<Item extends Weighted> {
  readonly #entries = new Map<Item, { readonly seed: number; readonly weight: number }>()

  add(weight: string, item: Item): void {
    this.#entries.set(item, { seed: hashOf(nameOf(item)), weight: Number(weight) })
  }

  delete(_: string, item: Item): void {
    this.#entries.delete(item)
  }

  /** One item, if there is any. */
  match(key: string): Item[] {
    const hash = hashOf(key)
    let [winner, highest]: [Item | null, number] = [null, 0]
    for (const [item, { seed, weight }] of this.#entries) {
      const score = -weight / Math.log((mixed(hash ^ seed) + 0.5) / 2 ** 32)
      if (winner === null || score > highest) [winner, highest] = [item, score]
      else if (score === highest && nameOf(item) < nameOf(winner)) winner = item
    }
    return winner === null ? [] : [winner]
  }
}

function nameOf({ destinationKind, destination }: Weighted): string {
  return `${destinationKind} ${destination}`
}

/** FNV-1a, mixed. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193)
  return mixed(hash)
}

/** The last step of MurmurHash3. */
function mixed(provided: number): number {
  const first = Math.imul(provided ^ (provided >>> 16), 0x85ebca6b)
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
  return (second ^ (second >>> 16)) >>> 0
}
