// Entries sorted by their MQTT names, and the search for those that a filter matches. Pure.

import { firstWhere } from '@samsa/base/search'

/** An insertion moves at most this many entries. */
const chunkMax = 512

export class NameIndex<Entry extends { readonly name: string }> {
  /** None is empty. */
  readonly #chunks: Entry[][] = []

  get(name: string): Entry | undefined {
    const { chunk, at } = this.#find(name)
    return chunk[at]?.name === name ? chunk[at] : undefined
  }

  /** Null deletes. Returns the entry that the name had. */
  set(name: string, entry: Entry | null): Entry | undefined {
    const { chunk, chunkAt, at } = this.#find(name)
    const count = chunk[at]?.name === name ? 1 : 0
    const [old] = entry === null ? chunk.splice(at, count) : chunk.splice(at, count, entry)
    if (chunk.length === 0) this.#chunks.splice(chunkAt, 1)
    else this.#chunks[chunkAt] = chunk
    if (chunk.length > chunkMax) this.#chunks.splice(chunkAt + 1, 0, chunk.splice(chunkMax / 2))
    return old
  }

  filter(test: (entry: Entry) => boolean): Entry[] {
    return this.#chunks.flatMap((chunk) => chunk.filter(test))
  }

  /** In order: all matches after a name, and the other entries that had to be looked at. */
  *candidates(filter: string, after: string): Generator<Entry> {
    const levels = filter.split('/')
    for (let from: string | null = `${after}\0`; from !== null;) {
      const { chunk, at } = this.#find(from)
      const entry = chunk[at]
      if (entry === undefined) return
      yield entry
      from = nextPossible(levels, entry.name)
    }
  }

  /** Where the name is, or would be. */
  #find(name: string): { chunk: Entry[]; chunkAt: number; at: number } {
    const reaching = firstWhere(this.#chunks, (chunk) => (chunk.at(-1) as Entry).name >= name)
    const chunkAt = Math.max(0, Math.min(reaching, this.#chunks.length - 1))
    const chunk = this.#chunks[chunkAt] ?? []
    return { chunk, chunkAt, at: firstWhere(chunk, (entry) => entry.name >= name) }
  }
}

/**
 * No match lies between the name and the result; null if none follows. So a fleet that subscribes
 * to `+/ID/config` does not scan all names for each device.
 */
function nextPossible(filter: readonly string[], name: string): string | null {
  let parent = ''
  for (const [index, level] of name.split('/').entries()) {
    const expected = filter[index]
    if (expected === '#') break
    if (expected !== '+' && expected !== level) {
      const starts = expected === undefined ? [] : [parent + expected, `${parent}${expected}/`]
      // '0' follows '/', so that is past all names below the parent.
      return starts.find((one) => one > name) ?? (index === 0 ? null : `${parent.slice(0, -1)}0`)
    }
    parent += `${level}/`
  }
  return `${name}\0`
}
