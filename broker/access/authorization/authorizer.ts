// Authorizes requests like Kafka's StandardAuthorizer, by the ACLs in the metadata. DENY takes
// precedence over ALLOW; super users may do everything. Pure, except for the cached index of the
// last image.

import type { AccessControlEntry } from '@samsa/controller/image'
import type { InternalTopics } from '../../config/internal-topics.ts'
import {
  type Operation,
  operations,
  patternTypes,
  permissionTypes,
  type ResourceType,
  resourceTypes,
  wildcard,
  wildcardPrincipal,
} from './acl.ts'
import { AclIndex } from './acl-index.ts'
import type { ParsedEntry } from './entry-lists.ts'

export interface User {
  /** In Kafka's form, `User:alice`. */
  readonly principal: string
  readonly host: string
}

export interface AuthorizerOptions {
  readonly entries: () => ReadonlyMap<string, AccessControlEntry>
  readonly internalTopics: Pick<InternalTopics, 'get'>
  /** Another resource whose ACLs also count for reading and writing a topic that begins with _. */
  readonly aliasOf?: (topic: string) => string | undefined
  readonly superUsers: ReadonlySet<string>
  /** `allow.everyone.if.no.acl.found`. */
  readonly allowIfNoneFound: boolean
}

/** Operations that imply another: a principal that may read a topic may also describe it. */
const implied: Readonly<Partial<Record<Operation, readonly Operation[]>>> = {
  DESCRIBE: ['DESCRIBE', 'READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
}

export class Authorizer {
  readonly #options: AuthorizerOptions
  readonly #index = new AclIndex()

  constructor(options: AuthorizerOptions) {
    this.#options = options
  }

  allows(caller: User, operation: Operation, type: ResourceType, name: string): boolean {
    if (this.#options.superUsers.has(caller.principal)) return true
    let found = false
    let allowed = false
    for (const entry of this.#entries().about(resourceTypes[type], name)) {
      found = true
      if (!concerns(entry, caller)) continue
      if (entry.permissionType === permissionTypes.DENY) {
        if (isOf(entry, operation)) return false
      } else if (permits(entry, operation)) allowed = true
    }
    if (!allowed && (found || !this.#options.allowIfNoneFound)) return false
    if (type !== 'TOPIC' || name[0] !== '_') return true
    const readRight = this.#options.internalTopics.get(name)?.readRight ?? 'ordinary'
    if (!allowed && readRight !== 'ordinary') return false
    if (operation === 'READ' && readRight === 'explicit, or no denial')
      return this.#readsCopies(caller, name)
    const hasMessages = operation === 'READ' || operation === 'WRITE'
    const alias = hasMessages ? this.#options.aliasOf?.(name) : undefined
    if (alias === undefined) return true
    if (!allowed) return this.allows(caller, operation, type, alias)
    return !this.#entries()
      .about(resourceTypes.TOPIC, alias)
      .some((entry) => denies(entry, caller, operation))
  }

  /** A wildcard or prefix must not open copies of what a denial protects. */
  #readsCopies(caller: User, topic: string): boolean {
    const entries = [caller.principal, wildcardPrincipal]
      .flatMap((principal) => this.#entries().ofPrincipal(principal))
      .filter((entry) => entry.resourceType === resourceTypes.TOPIC && concerns(entry, caller))
    const isNamed = entries.some((entry) => entry.resourceName === topic && isOf(entry, 'READ'))
    return isNamed || !entries.some((entry) => denies(entry, caller, 'READ'))
  }

  /** Whether a DENY forbids the operation, and not only the lack of an ALLOW. */
  denies(caller: User, operation: Operation, type: ResourceType, name: string): boolean {
    if (this.#options.superUsers.has(caller.principal)) return false
    for (const entry of this.#entries().about(resourceTypes[type], name)) {
      const isDenial = entry.permissionType === permissionTypes.DENY
      if (isDenial && concerns(entry, caller) && isOf(entry, operation)) return true
    }
    return false
  }

  /** Whether any ACL, of whatever principal, matches the resource. */
  hasEntries(type: ResourceType, name: string): boolean {
    return this.#entries().about(resourceTypes[type], name).length > 0
  }

  /** Whether there may be a resource of this type for which the operation is allowed. */
  allowsAny(caller: User, operation: Operation, type: ResourceType): boolean {
    // As in Kafka: a name that has no entries of its own, so that only wildcards match.
    if (this.allows(caller, operation, type, 'hardcode')) return true
    const entries = this.#entries()
      .ofType(resourceTypes[type])
      .filter((entry) => concerns(entry, caller) && isOf(entry, operation))
    const denied = entries.filter(({ permissionType }) => permissionType === permissionTypes.DENY)
    if (denied.some(isOfAll)) return false
    return entries.some(
      (entry) =>
        entry.permissionType === permissionTypes.ALLOW &&
        !denied.some((denial) => covers(denial, entry)),
    )
  }

  /**
   * Whether the caller has a right on the cluster, or on a topic whose name begins with `prefix`.
   * For deciding what to keep for a client before its request is known, so it errs towards yes.
   */
  allowsSomething(caller: User, prefix = ''): boolean {
    if (this.#options.superUsers.has(caller.principal)) return true
    const entries = this.#entries()
    let isAllowed = this.#options.allowIfNoneFound
    let isShutOut = false
    for (const principal of [caller.principal, wildcardPrincipal]) {
      for (const entry of entries.ofPrincipal(principal)) {
        if (!concerns(entry, caller)) continue
        const isAllowing = entry.permissionType === permissionTypes.ALLOW
        if (entry.resourceType === resourceTypes.CLUSTER && isAllowing) return true
        if (entry.resourceType !== resourceTypes.TOPIC) continue
        if (isAllowing) isAllowed ||= reaches(entry, prefix)
        else isShutOut ||= isOfAll(entry) && entry.operation === operations.ALL
      }
    }
    return isAllowed && !isShutOut
  }

  /**
   * Has bit n set if the operation with code n is allowed, as in the fields of authorized
   * operations.
   */
  allowedBits(caller: User, required: number, type: ResourceType, name: string): number {
    let bits = 0
    for (const operation of names) {
      const bit = 1 << operations[operation]
      if ((required & bit) !== 0 && this.allows(caller, operation, type, name)) bits |= bit
    }
    return bits
  }

  #entries(): AclIndex {
    this.#index.update(this.#options.entries())
    return this.#index
  }
}

const names = (Object.keys(operations) as (keyof typeof operations)[]).filter(
  (name): name is Operation => name !== 'ANY' && name !== 'ALL',
)

function concerns({ principal, hasHost }: ParsedEntry, caller: User): boolean {
  const isCaller = principal === caller.principal || principal === wildcardPrincipal
  return isCaller && hasHost(caller.host)
}

function isOf(entry: AccessControlEntry, operation: Operation): boolean {
  return entry.operation === operations.ALL || entry.operation === operations[operation]
}

function denies(entry: ParsedEntry, caller: User, operation: Operation): boolean {
  const isDenial = entry.permissionType === permissionTypes.DENY
  return isDenial && concerns(entry, caller) && isOf(entry, operation)
}

function permits(entry: AccessControlEntry, operation: Operation): boolean {
  return (implied[operation] ?? [operation]).some((one) => isOf(entry, one))
}

function isOfAll({ patternType, resourceName }: AccessControlEntry): boolean {
  return patternType === patternTypes.LITERAL && resourceName === wildcard
}

/** Whether the entry matches a name that begins with `prefix`. */
function reaches(entry: AccessControlEntry, prefix: string): boolean {
  if (isOfAll(entry) || entry.resourceName.startsWith(prefix)) return true
  return entry.patternType === patternTypes.PREFIXED && prefix.startsWith(entry.resourceName)
}

/** Whether `denial` matches all resources that `entry` matches. */
function covers(denial: AccessControlEntry, entry: AccessControlEntry): boolean {
  if (isOfAll(entry)) return isOfAll(denial)
  if (denial.patternType === patternTypes.PREFIXED) {
    return entry.resourceName.startsWith(denial.resourceName)
  }
  const isSame = denial.resourceName === entry.resourceName
  return isSame && entry.patternType === patternTypes.LITERAL
}
