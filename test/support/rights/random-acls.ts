// Random ACLs for the topics `events` and `users`, and a broker's authorizer and audit log on them,
// for property tests that compare a fast path with the general one.

import type { AuditEvent } from '@samsa/broker/access/audit/event'
import {
  clusterResource,
  operations,
  patternTypes,
  permissionTypes,
  resourceTypes,
} from '@samsa/broker/access/authorization/acl'
import { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { catalog } from '@samsa/broker/features/table'
import type { AccessControlEntry } from '@samsa/controller/image'
import * as fc from 'fast-check'

export type Acl = Omit<AccessControlEntry, 'id'>

/** The client that most entries are about, with the fields of its connection. */
export const ada = { principal: 'User:ada', remoteHost: '10.0.0.1', listener: 'PLAINTEXT' }

const { ALL, READ, WRITE, DESCRIBE, CLUSTER_ACTION } = operations
const { ALLOW, DENY } = permissionTypes

const onTopic = (resourceName: string, patternType: number = patternTypes.LITERAL) => ({
  resourceType: resourceTypes.TOPIC,
  resourceName,
  patternType,
})
const acl: fc.Arbitrary<Acl> = fc
  .record({
    resource: fc.constantFrom<Pick<Acl, 'resourceType' | 'resourceName' | 'patternType'>>(
      onTopic('events'),
      onTopic('users'),
      onTopic('*'),
      onTopic('ev', patternTypes.PREFIXED),
      { ...onTopic(clusterResource), resourceType: resourceTypes.CLUSTER },
    ),
    principal: fc.constantFrom(ada.principal, ada.principal, 'User:*', 'User:bob'),
    host: fc.constantFrom('*', '*', ada.remoteHost, '10.0.0.2'),
    operation: fc.constantFrom(ALL, ALL, READ, WRITE, DESCRIBE, CLUSTER_ACTION),
    permissionType: fc.constantFrom(ALLOW, DENY),
  })
  .map(({ resource, ...rest }) => ({ ...resource, ...rest }))

function own(topic: string, operation: number, permissionType: number): Acl {
  return { ...onTopic(topic), principal: ada.principal, host: '*', operation, permissionType }
}

const allTopics = own('*', ALL, ALLOW)
/** Random entries alone would rarely allow anything, or one topic but not the other. */
const usual = fc.constantFrom<readonly Acl[]>(
  [],
  [allTopics],
  [allTopics],
  [own('*', READ, ALLOW)],
  [own('*', WRITE, ALLOW)],
  [allTopics, own('events', ALL, DENY)],
  [allTopics, own('users', ALL, DENY)],
)

export const acls: fc.Arbitrary<readonly Acl[]> = fc
  .tuple(usual, fc.array(acl, { maxLength: 2 }))
  .map((lists) => lists.flat())

export const accessSetup = fc.record({
  hasAuthorizer: fc.constantFrom(true, true, true, false),
  isSuperUser: fc.nat({ max: 9 }).map((drawn) => drawn === 5),
  allowIfNoneFound: fc.boolean(),
  watched: fc.constantFrom('denied', 'denied', 'denied', 'none', 'none', 'all'),
  acls,
})
export type AccessSetup = typeof accessSetup extends fc.Arbitrary<infer T> ? T : never

export class Access {
  readonly authorizer: Authorizer | null
  readonly audited: AuditEvent[] = []
  /** The part of a broker's services that decides and records. */
  readonly services: object
  #entries = new Map<string, AccessControlEntry>()

  constructor({ hasAuthorizer, isSuperUser, allowIfNoneFound, watched, acls: first }: AccessSetup) {
    const superUsers = new Set(isSuperUser ? [ada.principal] : [])
    const options = { entries: () => this.#entries, superUsers, allowIfNoneFound }
    this.authorizer = hasAuthorizer
      ? new Authorizer({ ...options, internalTopics: catalog.internalTopics })
      : null
    const record = (event: AuditEvent) => void this.audited.push(event)
    const isEnabledFor = (kind: string) => watched === 'all' || watched === kind
    this.services = { authorizer: () => this.authorizer, audit: { isEnabledFor, record } }
    this.replace(first)
  }

  replace(all: readonly Acl[]): void {
    this.#entries = new Map(all.map((one, id) => [String(id), { ...one, id: String(id) }]))
  }
}
