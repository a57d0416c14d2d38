// The ACLs and quotas that the spec of a KafkaUser requires.

import type { Acl, AclResourceType } from '@samsa/kafka-client/acls'
import type { ClusterAdmin } from '../cluster/admin.ts'
import { keepRights } from '../cluster/keep-rights.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'
import { bad, type Finding } from '../status/conditions.ts'

type Spec = KafkaUser['spec']

const resourceTypes = {
  topic: 'topic',
  group: 'group',
  cluster: 'cluster',
  transactionalId: 'transactional-id',
} as const satisfies Record<string, AclResourceType>

const quotaKeys = {
  producerByteRate: 'producer_byte_rate',
  consumerByteRate: 'consumer_byte_rate',
  requestPercentage: 'request_percentage',
  controllerMutationRate: 'controller_mutation_rate',
} as const satisfies Record<keyof NonNullable<Spec['quotas']>, string>

const clusterResource = 'kafka-cluster'

/** A super user gets ACLs for all of these: a change of super.users would restart the brokers. */
const everything: readonly (readonly [AclResourceType, string])[] = [
  ['topic', '*'],
  ['group', '*'],
  ['transactional-id', '*'],
  ['delegation-token', '*'],
  ['user', '*'],
  ['cluster', clusterResource],
]

/** The name of the user's principal, without the type. */
export function usernameOf({ metadata, spec }: KafkaUser): string {
  return spec.authentication?.type === 'tls' ? `CN=${metadata.name}` : metadata.name
}

export function asksForRights({ spec }: KafkaUser): boolean {
  return spec.superUser || (spec.acls ?? []).length > 0
}

export function asksForAny(user: KafkaUser): boolean {
  return asksForRights(user) || user.spec.quotas !== undefined
}

export function wantedAcls(user: KafkaUser): Acl[] {
  const principal = `User:${usernameOf(user)}`
  const acls = (user.spec.acls ?? []).flatMap(({ resource, operations, type, host }) =>
    operations.map(
      (operation): Acl => ({
        resourceType: resourceTypes[resource.type],
        resourceName: resource.type === 'cluster' ? clusterResource : (resource.name ?? ''),
        patternType:
          resource.patternType === 'prefix' && resource.type !== 'cluster' ? 'prefixed' : 'literal',
        principal,
        host: host ?? '*',
        operation,
        permission: type ?? 'allow',
      }),
    ),
  )
  if (!user.spec.superUser) return acls
  const all = everything.map(
    ([resourceType, resourceName]): Acl => ({
      resourceType,
      resourceName,
      patternType: 'literal',
      principal,
      host: '*',
      operation: 'All',
      permission: 'allow',
    }),
  )
  return [...acls, ...all]
}

export function wantedQuotas({ spec }: KafkaUser): Record<string, number> {
  const wanted: Record<string, number> = {}
  for (const name of Object.keys(quotaKeys) as (keyof typeof quotaKeys)[]) {
    const value = spec.quotas?.[name]
    if (value !== undefined) wanted[quotaKeys[name]] = value
  }
  return wanted
}

interface Place {
  readonly admin: ClusterAdmin
  readonly cluster: KafkaCluster
  readonly signal: AbortSignal
}

/** Applies the spec. Rejects if the cluster is unreachable or refuses a request. */
export async function applyRights(place: Place, user: KafkaUser): Promise<void> {
  await set(place, usernameOf(user), wantedAcls(user), wantedQuotas(user))
}

/** Removes all ACLs and quotas of the user. */
export async function dropRights(place: Place, username: string): Promise<void> {
  await set(place, username, [], {})
}

async function set(
  { admin, cluster, signal }: Place,
  username: string,
  acls: readonly Acl[],
  quotas: Readonly<Record<string, number>>,
): Promise<void> {
  const hasAuthorizer = cluster.spec.authorization !== undefined
  await keepRights(admin, username, { acls: hasAuthorizer ? acls : null, quotas }, signal)
}

/** Why the requested rights have no effect; null if they have. */
export function withoutAuthorization(user: KafkaUser, cluster: KafkaCluster): Finding | null {
  if (!asksForRights(user) || cluster.spec.authorization !== undefined) return null
  const { name } = cluster.metadata
  const message = `KafkaCluster ${name} has no spec.authorization: everybody may do everything`
  return bad('NoAuthorization', message)
}
