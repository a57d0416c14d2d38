// An index of the access control entries in a metadata image, by resource and by principal. Pure.

import type { AccessControlEntry } from '@samsa/controller/image'
import { changedValues } from '@samsa/controller/image/persistent-map'
import { patternTypes, wildcard } from './acl.ts'
import { EntryLists, type ParsedEntry, parsedEntry } from './entry-lists.ts'

type Entries = readonly ParsedEntry[]

const none: Entries = []
const nameOf = ({ resourceName }: AccessControlEntry) => resourceName
const isPrefixed = ({ patternType }: AccessControlEntry) => patternType === patternTypes.PREFIXED
const isLiteral = (entry: AccessControlEntry) => !isPrefixed(entry)

/** The entries of one resource type, by name. */
class NamedEntries {
  readonly literal = new EntryLists(nameOf)
  readonly prefixed = new EntryLists(nameOf)
  /** The distinct lengths of the prefixes. */
  prefixLengths: readonly number[] = []

  update(removed: readonly AccessControlEntry[], added: Entries): void {
    this.literal.update(removed.filter(isLiteral), added.filter(isLiteral))
    this.prefixed.update(removed.filter(isPrefixed), added.filter(isPrefixed))
    const hasLostPrefix = removed.some(isPrefixed)
    const prefixes = hasLostPrefix
      ? [...this.prefixed.keys()]
      : added.filter(isPrefixed).map(nameOf)
    const lengths = prefixes.map(({ length }) => length)
    this.prefixLengths = [...new Set([...(hasLostPrefix ? [] : this.prefixLengths), ...lengths])]
  }
}

export class AclIndex {
  #source: ReadonlyMap<string, AccessControlEntry> = new Map()
  readonly #named = new Map<number, NamedEntries>()
  readonly #byType = new EntryLists(({ resourceType }) => String(resourceType))
  readonly #byPrincipal = new EntryLists(({ principal }) => principal)

  /** Takes time only for the entries that differ from those of the last call. */
  update(source: ReadonlyMap<string, AccessControlEntry>): void {
    if (source === this.#source) return
    const { removed, added: stored } = changedValues(this.#source, source)
    const added = stored.map(parsedEntry)
    this.#source = source
    this.#byType.update(removed, added)
    this.#byPrincipal.update(removed, added)
    for (const type of new Set([...removed, ...added].map(({ resourceType }) => resourceType))) {
      const named = this.#named.get(type) ?? new NamedEntries()
      const isOfType = ({ resourceType }: AccessControlEntry) => resourceType === type
      named.update(removed.filter(isOfType), added.filter(isOfType))
      this.#named.set(type, named)
    }
  }

  /**
   * All entries that match a resource: by name, by wildcard, and by prefix. Runs for each Produce
   * and Fetch, so it makes a new list only if several patterns match.
   */
  about(resourceType: number, name: string): Entries {
    const named = this.#named.get(resourceType)
    if (named === undefined) return none
    const { literal, prefixed, prefixLengths } = named
    let found = literal.get(name)
    if (name !== wildcard) found = joined(found, literal.get(wildcard))
    for (const length of prefixLengths) {
      if (length <= name.length) found = joined(found, prefixed.get(name.slice(0, length)))
    }
    return found
  }

  ofPrincipal(principal: string): Entries {
    return this.#byPrincipal.get(principal)
  }

  ofType(resourceType: number): Entries {
    return this.#byType.get(String(resourceType))
  }
}

function joined(found: Entries, more: Entries): Entries {
  if (more.length === 0) return found
  return found.length === 0 ? more : found.concat(more)
}
