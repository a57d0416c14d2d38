// Converts between RabbitMQ's permissions and ACLs. The vhost / shares its names with Kafka's
// topics, also with those that do not exist yet, so it gets resources of queues only. Pure.

import { objectOf, text } from '@samsa/base/json-shape'
import type { AclBinding } from '@samsa/controller/requests'
import { queueGroupSuffix } from '@samsa/proto/record/jobs'
import {
  operations,
  patternTypes,
  permissionTypes,
  resourceTypes,
  wildcard,
} from '../../../access/authorization/acl.ts'
import { queueOnlyPrefix, resourceName, resourcePrefix, vhostPrefix } from '../topology/names.ts'
import type { KeyPatterns, Patterns } from '../topology/user-settings.ts'
import { ApiError } from './errors.ts'
import { covers, isAll, type ParsedPattern, patternOf, type Scope, scopesOf } from './patterns.ts'
import { parsed, shortText } from './shapes.ts'

const operationsOf = {
  configure: [operations.CREATE, operations.DELETE],
  write: [operations.WRITE],
  read: [operations.READ],
} as const
type Permission = keyof typeof operationsOf

export interface Grantee {
  readonly user: string
  readonly vhost: string
  /** The topics that were not created for a queue. */
  readonly kafkaTopics: readonly string[]
}

export function principalOf(user: string): string {
  if (user === '' || user === wildcard || user === 'ANONYMOUS') {
    throw new ApiError(400, `in ACLs the name '${user}' stands for others, too: choose another`)
  }
  return `User:${user}`
}

export function grantsOf(
  grantee: Grantee,
  patterns: Patterns,
  read: (pattern: string) => ParsedPattern = scopesOf,
) {
  const { user, vhost } = grantee
  const acls: AclBinding[] = []
  const remarks = new Set<string>()
  for (const permission of ['configure', 'write', 'read'] as const) {
    const pattern = patterns[permission]
    const reading = read(pattern)
    const scopes = [...reading.scopes, ...(reading.listed ?? [])]
    if (!reading.isExact) remarks.add(narrowing(pattern, reading))
    if (
      permission === 'write' &&
      !scopes.some(isAll) &&
      scopes.some((one) => covers(one, 'amq.default'))
    ) {
      remarks.add('the default exchange leads only to the queues that match the write pattern')
    }
    for (const scope of scopes) {
      const queues = queueResources(grantee, scope)
      if (vhostPrefix(vhost) !== '' && !isAll(scope) && queues[0]?.name.includes(queueOnlyPrefix)) {
        remarks.add(`'${pattern}' may not cover all its queues: allow others by samsa acl add`)
      }
      const exchanges = { ...scope, name: exchangePrefix(vhost) + scope.name }
      acls.push(...[exchanges, ...queues].flatMap((one) => allowing(user, permission, one)))
      for (const { name, isPrefix } of permission === 'read' ? queues : []) {
        const group = { name: isPrefix ? name : name + queueGroupSuffix, isPrefix }
        acls.push(...allowing(user, 'read', group, resourceTypes.GROUP))
      }
    }
  }
  return { acls, remarks: [...remarks] }
}

function narrowing(pattern: string, { scopes, listed }: ParsedPattern): string {
  if (listed === undefined) return `'${pattern}' is narrowed to '${patternOf(scopes)}'`
  const simple = scopes.length > 0 ? `'${patternOf(scopes)}' and ` : ''
  return (
    `'${pattern}' is narrowed to ${simple}the names in the file that it matches ` +
    `(${listed.length}${simple && ' more'}): allow other names by samsa acl add`
  )
}

export const topicPermissionShape = objectOf({ exchange: shortText, write: text, read: text })

/** The rights for which a topic permission does not allow all routing keys. */
export function limitedKeys(patterns: KeyPatterns): Permission[] {
  return (['write', 'read'] as const).filter((one) => !/^\^?\.\*\$?$/.test(patterns[one]))
}

/** A topic permission that cannot be stored closes its exchange, if it limits routing keys. */
export function denialsOf({ user, vhost }: Grantee, json: unknown): AclBinding[] {
  const { exchange, ...patterns } = parsed(topicPermissionShape, json)
  const name = resourceName({ kind: 'exchange', vhost, name: exchange })
  return limitedKeys(patterns)
    .flatMap((permission) => allowing(user, permission, { name, isPrefix: false }))
    .map((acl) => ({ ...acl, permissionType: permissionTypes.DENY }))
}

/** From one user's ACLs for exchanges, which are never narrowed. Null if there are none. */
export function patternsIn(acls: readonly AclBinding[], vhost: string) {
  const prefix = exchangePrefix(vhost)
  const own = acls.filter((acl) => acl.host === wildcard && acl.resourceName.startsWith(prefix))
  if (own.length === 0) return null
  const pattern = (permission: Permission) =>
    patternOf(
      own
        .filter(
          ({ operation }) =>
            operation === operationsOf[permission][0] || operation === operations.ALL,
        )
        .map((acl) => ({ ...scopeOf(acl), name: acl.resourceName.slice(prefix.length) })),
    )
  return { configure: pattern('configure'), write: pattern('write'), read: pattern('read') }
}

export function scopeOf({ resourceName: name, patternType }: AclBinding): Scope {
  return { name, isPrefix: patternType === patternTypes.PREFIXED }
}

function exchangePrefix(vhost: string): string {
  return `${vhostPrefix(vhost)}/exchange/`
}

/** They cover no other queue, and no topic of Kafka's. */
function queueResources({ vhost, kafkaTopics }: Grantee, scope: Scope): Scope[] {
  const queue = { kind: 'queue', vhost, name: scope.name } as const
  const prefix = isAll(scope) ? vhostPrefix(vhost) : resourcePrefix(queue)
  const name = scope.isPrefix ? prefix : resourceName(queue)
  const resource = { ...scope, name: name ?? '' }
  const isApart = vhostPrefix(vhost) !== '' && !kafkaTopics.some((topic) => covers(resource, topic))
  if (name && isApart) return [resource]
  return [{ ...scope, name: vhostPrefix(vhost) + queueOnlyPrefix + scope.name }]
}

function allowing(
  user: string,
  permission: Permission,
  { name, isPrefix }: Scope,
  resourceType: number = resourceTypes.TOPIC,
): AclBinding[] {
  return operationsOf[permission].map((operation) => ({
    principal: principalOf(user),
    host: wildcard,
    permissionType: permissionTypes.ALLOW,
    operation,
    resourceType,
    resourceName: name,
    patternType: isPrefix ? patternTypes.PREFIXED : patternTypes.LITERAL,
  }))
}
