// An index of the access control entries in a metadata image, by resource. Pure; rebuilt when the
// entries change.

import type { AccessControlEntry } from '@samsa/controller/image'
import { plainAddress } from '../../runtime/address.ts'
import { patternTypes, wildcard } from './acl.ts'

/** The entries of one resource type. */
interface OfType {
  readonly all: AccessControlEntry[]
  /** By name. */
  readonly literal: Map<string, AccessControlEntry[]>
  readonly prefixed: Map<string, AccessControlEntry[]>
  /** The distinct lengths of the prefixes. */
  readonly prefixLengths: number[]
}

type Entries = readonly AccessControlEntry[]

const none: Entries = []

export class AclIndex {
  readonly #byType = new Map<number, OfType>()
  /** Made at its first use. */
  #byPrincipal: ReadonlyMap<string, Entries> | null = null

  constructor(entries: Iterable<AccessControlEntry>) {
    for (const entry of entries) this.#add({ ...entry, host: plainAddress(entry.host) })
  }

  #add(entry: AccessControlEntry): void {
    const { resourceType, resourceName: name, patternType } = entry
    let ofType = this.#byType.get(resourceType)
    if (ofType === undefined) {
      ofType = { all: [], literal: new Map(), prefixed: new Map(), prefixLengths: [] }
      this.#byType.set(resourceType, ofType)
    }
    const { all, literal, prefixed, prefixLengths } = ofType
    const isPrefix = patternType === patternTypes.PREFIXED
    all.push(entry)
    add(isPrefix ? prefixed : literal, name, entry)
    if (isPrefix && !prefixLengths.includes(name.length)) prefixLengths.push(name.length)
  }

  /**
   * All entries that match a resource: by name, by wildcard, and by prefix. Runs for each Produce
   * and Fetch, so it makes a new list only if several patterns match.
   */
  about(resourceType: number, name: string): Entries {
    const ofType = this.#byType.get(resourceType)
    if (ofType === undefined) return none
    const { literal, prefixed, prefixLengths } = ofType
    let found = literal.get(name) ?? none
    if (name !== wildcard) found = joined(found, literal.get(wildcard))
    for (const length of prefixLengths) {
      if (length <= name.length) found = joined(found, prefixed.get(name.slice(0, length)))
    }
    return found
  }

  ofPrincipal(principal: string): Entries {
    this.#byPrincipal ??= Map.groupBy(
      [...this.#byType.values()].flatMap(({ all }) => all),
      (entry) => entry.principal,
    )
    return this.#byPrincipal.get(principal) ?? none
  }

  ofType(resourceType: number): Entries {
    return this.#byType.get(resourceType)?.all ?? none
  }
}

function joined(found: Entries, more: Entries | undefined): Entries {
  if (more === undefined) return found
  return found.length === 0 ? more : found.concat(more)
}

function add(map: Map<string, AccessControlEntry[]>, key: string, entry: AccessControlEntry): void {
  const known = map.get(key)
  if (known === undefined) map.set(key, [entry])
  else known.push(entry)
}
