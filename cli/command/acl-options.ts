// The options of `samsa acl` that select principals, resources and operations.

import {
  type AclFilter,
  type AclOperation,
  type AclResourceType,
  aclOperations,
  clusterResource,
} from '@samsa/kafka-client/access/acls'
import { mqttResourcePrefix } from '@samsa/proto/mqtt/acl-filters'
import { UsageError } from '../errors.ts'
import { flag, type OptionTable, repeated, text, type Values } from './options.ts'

export const aclOptions = {
  principal: text('PRINCIPAL', 'The principal, as User:alice, or User:* for everyone.'),
  topic: text('NAME', 'A topic; * stands for all.'),
  group: text('NAME', 'A consumer group; * stands for all.'),
  transactionalId: text('NAME', 'A transactional id; * stands for all.'),
  mqtt: text('FILTER', 'MQTT names; a level %u is the user name, and %c the client id.'),
  onCluster: flag('The cluster itself.'),
  prefixed: flag('Match all names that begin with the given one.'),
  operation: repeated('NAME', 'Read, Write, Describe, ..., or All; may be given several times.'),
  host: text('ADDRESS', 'The IP address or subnet of clients, such as 10.0.0.0/24.'),
  deny: flag('Deny the operation; this overrides any permission.'),
} satisfies OptionTable

export type AclOptions = Values<typeof aclOptions>

const types: readonly [keyof AclOptions, AclResourceType][] = [
  ['topic', 'topic'],
  ['group', 'group'],
  ['transactionalId', 'transactional-id'],
]

/** The resource that the options select; null when they select none. */
export function resourceOf(options: AclOptions): AclFilter | null {
  const named: AclFilter[] = types.flatMap(([option, resourceType]) => {
    const resourceName = options[option]
    return typeof resourceName === 'string' ? [{ resourceType, resourceName }] : []
  })
  if (options.mqtt !== undefined) {
    named.push({ resourceType: 'topic', resourceName: mqttResourcePrefix + options.mqtt })
  }
  if (options.onCluster) named.push({ resourceType: 'cluster', resourceName: clusterResource })
  if (named.length > 1) {
    throw new UsageError(
      'give one of --topic, --group, --transactional-id, --mqtt and --on-cluster',
    )
  }
  const [resource] = named
  if (options.prefixed && (resource === undefined || options.onCluster)) {
    throw new UsageError('--prefixed is for the name of a topic, a group or a transactional id')
  }
  return resource ?? null
}

export function operationsOf({ operation }: AclOptions): AclOperation[] {
  const known = Object.keys(aclOperations) as AclOperation[]
  return operation.map((input) => {
    const requested = input.replaceAll(/[-_]/g, '').toLowerCase()
    const found = known.find((one) => one.toLowerCase() === requested)
    if (found !== undefined) return found
    throw new UsageError(`--operation '${input}' is none of ${known.join(', ')}`)
  })
}

/** One filter for each operation; omitted options match everything. */
export function filtersOf(options: AclOptions): AclFilter[] {
  const { principal, host, deny, prefixed } = options
  const resource = resourceOf(options)
  const filter: AclFilter = {
    ...resource,
    ...(prefixed && { patternType: 'prefixed' }),
    ...(principal !== undefined && { principal }),
    ...(host !== undefined && { host }),
    ...(deny && { permission: 'deny' }),
  }
  const operations = operationsOf(options)
  return operations.length === 0
    ? [filter]
    : operations.map((operation) => ({ ...filter, operation }))
}
