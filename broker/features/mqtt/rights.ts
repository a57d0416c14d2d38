// Who may publish and receive which names. ACLs on filters count together with those on the Kafka
// topic that stores the message: a denial of either wins, and else a permission of either suffices.
// Keeps nothing for a client, so a changed ACL applies to the next message.

import type { AccessControlEntry } from '@samsa/controller/image'
import { changedValues } from '@samsa/controller/image/persistent-map'
import {
  aclFilterProblem,
  clientIdLevel,
  filterOfResource,
  mqttResourcePrefix,
  userLevel,
} from '@samsa/proto/mqtt/acl-filters'
import {
  operations,
  patternTypes,
  permissionTypes,
  resourceTypes,
  wildcard,
  wildcardPrincipal,
} from '../../access/authorization/acl.ts'
import {
  EntryLists,
  type ParsedEntry,
  parsedEntry,
} from '../../access/authorization/entry-lists.ts'
import type { BrokerConfig } from '../../config/broker-config.ts'
import {
  Caller,
  type CallerServices,
  hasAuthorizer,
  type Identity,
} from '../../protocols/shared/rules/caller.ts'

export interface Actor extends Identity {
  readonly clientId: string
  /** Its password is in the metadata, so its removal can be seen. Absent up to format 8. */
  readonly isStoredUser?: boolean
}

export interface RightsServices extends CallerServices {
  config(): Pick<BrokerConfig, 'superUsers' | 'allowEveryoneIfNoAclFound'>
  metadata(): { readonly accessControlEntries: ReadonlyMap<string, AccessControlEntry> }
}

type Access = 'READ' | 'WRITE'
type Levels = readonly string[]

interface Entry extends ParsedEntry {
  /** Null for an entry about Kafka's topics. */
  readonly levels: Levels | null
}

/** The entries about topics, with their filters parsed. */
class TopicEntries {
  /** Not by resource, as in the authorizer: a fleet has many users on one topic. */
  readonly byPrincipal = new EntryLists<Entry>(({ principal }) => principal)
  /** The distinct filters of all principals, with + for user names and client ids. */
  readonly guarded = new Map<string, { readonly levels: Levels; count: number }>()
  #source: ReadonlyMap<string, AccessControlEntry> = new Map()

  update(source: ReadonlyMap<string, AccessControlEntry>): void {
    if (source === this.#source) return
    const changed = changedValues(this.#source, source)
    const [removed, added] = [topicEntries(changed.removed), topicEntries(changed.added)]
    this.#source = source
    this.byPrincipal.update(removed, added)
    for (const { levels } of removed) this.#count(levels, -1)
    for (const { levels } of added) this.#count(levels, 1)
  }

  #count(levels: Levels | null, change: number): void {
    if (levels === null) return
    const filter = levels.join('/').replace(/%[uc]/g, '+')
    const known = this.guarded.get(filter) ?? { levels: filter.split('/'), count: 0 }
    known.count += change
    if (known.count === 0) this.guarded.delete(filter)
    else this.guarded.set(filter, known)
  }
}

/** The highest one counts. */
const verdicts = { none: 0, allowed: 1, denied: 2 } as const

export class Rights {
  readonly #services: RightsServices
  readonly #index = new TopicEntries()

  constructor(services: RightsServices) {
    this.#services = services
  }

  mayPublish(actor: Actor, name: string, topic: string): boolean {
    if (!hasAuthorizer(this.#services)) return true
    return this.#audited(actor, 'WRITE', name, this.#allows(actor, 'WRITE', name, topic))
  }

  /** Whether some name under the filter may be received from one of the topics. */
  maySubscribe(actor: Actor, filter: string, topics: Iterable<string>): boolean {
    if (!hasAuthorizer(this.#services)) return true
    const isAllowed = [...topics].some((topic) => this.#allows(actor, 'READ', filter, topic))
    return this.#audited(actor, 'READ', filter, isAllowed)
  }

  /** For a refused filter: whether ACLs deny it, so that no permission would help. */
  isDenied(actor: Actor, filter: string, topics: readonly string[]): boolean {
    return topics.every((topic) => this.#verdict(actor, 'READ', filter, topic) === verdicts.denied)
  }

  /**
   * Not audited: a wildcard that covers a denied name is no attempt to read it. A denial of `key`
   * counts, too: the record may have been meant for a rule that is gone.
   */
  mayReceive(actor: Actor, name: string, topic: string, key?: string): boolean {
    if (!this.#allows(actor, 'READ', name, topic)) return false
    if (key === undefined || !this.isDenied(actor, key, [topic])) return true
    // For super users, and without an authorizer.
    return this.#allows(actor, 'READ', key, topic)
  }

  /** `requested` is a name or a filter. */
  #allows(actor: Actor, access: Access, requested: string, topic: string): boolean {
    if (!hasAuthorizer(this.#services)) return true
    const { superUsers, allowEveryoneIfNoAclFound } = this.#services.config()
    if (superUsers.has(actor.principal)) return true
    const verdict = this.#verdict(actor, access, requested, topic)
    if (verdict !== verdicts.none || !allowEveryoneIfNoAclFound) return verdict === verdicts.allowed
    for (const { levels } of this.#index.guarded.values())
      if (reaches(levels, 'all', requested, actor)) return false
    return new Caller(this.#services, actor).mayQuietly(access, 'TOPIC', topic)
  }

  #verdict(actor: Actor, access: Access, requested: string, topic: string): number {
    this.#index.update(this.#services.metadata().accessControlEntries)
    const { byPrincipal } = this.#index
    return Math.max(
      verdictOf(byPrincipal.get(actor.principal), actor, access, requested, topic),
      verdictOf(byPrincipal.get(wildcardPrincipal), actor, access, requested, topic),
    )
  }

  #audited(actor: Actor, operation: Access, requested: string, isAllowed: boolean): boolean {
    const caller = new Caller(
      this.#services,
      actor,
      operation === 'WRITE' ? 'PUBLISH' : 'SUBSCRIBE',
    )
    return caller.decided(isAllowed, operation, 'TOPIC', mqttResourcePrefix + requested)
  }
}

function topicEntries(entries: readonly AccessControlEntry[]): Entry[] {
  return entries
    .filter(({ resourceType }) => resourceType === resourceTypes.TOPIC)
    .map((entry) => ({ ...parsedEntry(entry), levels: levelsOf(entry) }))
}

function levelsOf(entry: AccessControlEntry): Levels | null {
  const filter = filterOfResource(entry.resourceName)
  if (filter === null) return null
  const isPrefixed = entry.patternType === patternTypes.PREFIXED
  if (aclFilterProblem(filter, isPrefixed) === null) return filter.split('/')
  // Such an entry could be stored up to format 8. In doubt, access is denied.
  return entry.permissionType === permissionTypes.DENY ? ['#'] : null
}

function verdictOf(
  entries: readonly Entry[],
  actor: Actor,
  access: Access,
  requested: string,
  topic: string,
): number {
  let verdict: number = verdicts.none
  for (const entry of entries) {
    const { operation, hasHost, levels } = entry
    if (operation !== operations[access] && operation !== operations.ALL) continue
    if (!hasHost(actor.host)) continue
    const isDenial = entry.permissionType === permissionTypes.DENY
    // As in a subscription. So +/# allows all but $SYS and its like, and # allows everything.
    if (requested[0] === '$' && !isDenial && levels?.[0] === '+') continue
    const extent = isDenial ? 'all' : 'some'
    if (!(levels === null ? isAbout(entry, topic) : reaches(levels, extent, requested, actor)))
      continue
    if (isDenial) return verdicts.denied
    verdict = verdicts.allowed
  }
  return verdict
}

function isAbout({ patternType, resourceName }: Entry, topic: string): boolean {
  if (patternType === patternTypes.PREFIXED) return topic.startsWith(resourceName)
  return resourceName === topic || resourceName === wildcard
}

/**
 * Whether an ACL's filter matches all, or some, of the names that `requested` stands for. Levels
 * are compared one by one, so a user name or client id with a slash or wildcard equals none.
 * Wildcards also match a first level with $, which would otherwise escape a denial.
 */
function reaches(levels: Levels, extent: 'all' | 'some', requested: string, actor: Actor): boolean {
  let at = 0
  for (const level of levels) {
    if (level === '#') return true
    if (at > requested.length) return false
    if (requested[at] === '#') return extent === 'some'
    const slash = requested.indexOf('/', at)
    const end = slash === -1 ? requested.length : slash
    if (requested[at] === '+') {
      if (extent === 'all' && level !== '+') return false
    } else if (level !== '+') {
      const expected = filledIn(level, actor)
      if (expected?.length !== end - at || !requested.startsWith(expected, at)) return false
    }
    at = end + 1
  }
  return at > requested.length || (extent === 'some' && requested[at] === '#')
}

function filledIn(level: string, { principal, clientId }: Actor): string | null {
  if (level === clientIdLevel) return clientId || null
  if (level !== userLevel) return level
  return principal === 'User:ANONYMOUS' ? null : principal.slice('User:'.length)
}
