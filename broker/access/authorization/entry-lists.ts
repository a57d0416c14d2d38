// Lists of access control entries by a key, which follow changes without being rebuilt.

import type { AccessControlEntry } from '@samsa/controller/image'
import { hostMatcher } from '@samsa/proto/acl-hosts'

/** An entry whose host is parsed. */
export interface ParsedEntry extends AccessControlEntry {
  readonly hasHost: (address: string) => boolean
}

export function parsedEntry(entry: AccessControlEntry): ParsedEntry {
  return { ...entry, hasHost: hostMatcher(entry.host) }
}

const none: readonly never[] = []

export class EntryLists<Entry extends ParsedEntry = ParsedEntry> {
  readonly #keyOf: (entry: AccessControlEntry) => string
  readonly #lists = new Map<string, Entry[]>()

  constructor(keyOf: (entry: AccessControlEntry) => string) {
    this.#keyOf = keyOf
  }

  /** The list changes with the next update. */
  get(key: string): readonly Entry[] {
    return this.#lists.get(key) ?? none
  }

  keys(): Iterable<string> {
    return this.#lists.keys()
  }

  update(removed: readonly AccessControlEntry[], added: readonly Entry[]): void {
    const ids = new Set(removed.map(({ id }) => id))
    for (const key of new Set(removed.map(this.#keyOf))) {
      const left = this.get(key).filter(({ id }) => !ids.has(id))
      if (left.length === 0) this.#lists.delete(key)
      else this.#lists.set(key, left)
    }
    for (const entry of added) {
      const list = this.#lists.get(this.#keyOf(entry))
      if (list === undefined) this.#lists.set(this.#keyOf(entry), [entry])
      else list.push(entry)
    }
  }
}
