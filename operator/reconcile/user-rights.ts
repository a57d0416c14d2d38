// The ACLs and quotas that the spec of a KafkaUser requires.

import { type AclWords, aclProblem } from '@samsa/kafka-client/access/acl-problems'
import type { Acl, AclResourceType } from '@samsa/kafka-client/access/acls'
import { mqttResourcePrefix } from '@samsa/proto/mqtt/acl-filters'
import type { ClusterAdmin } from '../cluster/admin.ts'
import { type DesiredRights, otherRights, reconcileRights } from '../cluster/reconcile-rights.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'
import { bad, type Finding } from '../status/conditions.ts'

type Spec = KafkaUser['spec']

const resourceTypes = {
  topic: 'topic',
  group: 'group',
  cluster: 'cluster',
  transactionalId: 'transactional-id',
  mqtt: 'topic',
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

/** The name that only one KafkaUser of a cluster may have. */
export const claimedName = ({ metadata, spec }: KafkaUser) => spec.username ?? metadata.name

/** The name of the user's principal, without the type. */
export function usernameOf(user: KafkaUser): string {
  return user.spec.authentication?.type === 'tls' ? `CN=${user.metadata.name}` : claimedName(user)
}

export function requestsRights({ spec }: KafkaUser): boolean {
  return spec.superUser || (spec.acls ?? []).length > 0
}

export function requestsAny(user: KafkaUser): boolean {
  return requestsRights(user) || user.spec.quotas !== undefined
}

function resourceNameOf({ type, name = '' }: NonNullable<Spec['acls']>[number]['resource']) {
  if (type === 'cluster') return clusterResource
  return type === 'mqtt' ? mqttResourcePrefix + name : name
}

export function desiredAcls(user: KafkaUser): Acl[] {
  const principal = `User:${usernameOf(user)}`
  const acls = (user.spec.acls ?? []).flatMap(({ resource, operations, type, host }) =>
    operations.map(
      (operation): Acl => ({
        resourceType: resourceTypes[resource.type],
        resourceName: resourceNameOf(resource),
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

export function desiredQuotas({ spec }: KafkaUser): Record<string, number> {
  const desired: Record<string, number> = {}
  for (const name of Object.keys(quotaKeys) as (keyof typeof quotaKeys)[]) {
    const value = spec.quotas?.[name]
    if (value !== undefined) desired[quotaKeys[name]] = value
  }
  return desired
}

interface RightsContext {
  readonly admin: ClusterAdmin
  readonly cluster: KafkaCluster
  readonly signal: AbortSignal
}

/** What the user has in the cluster and its spec does not name. */
export function unnamedRights({ admin, cluster, signal }: RightsContext, user: KafkaUser) {
  const desired = rightsIn(cluster, desiredAcls(user), desiredQuotas(user))
  return otherRights(admin, usernameOf(user), desired, signal)
}

/** Applies the spec, and returns what remains adopted. */
export function applyRights(
  { admin, cluster, signal }: RightsContext,
  user: KafkaUser,
  adopted: ReadonlySet<string>,
): Promise<string[]> {
  const desired = rightsIn(cluster, desiredAcls(user), desiredQuotas(user))
  return reconcileRights(admin, usernameOf(user), { ...desired, adopted }, signal)
}

/** Removes all ACLs and quotas of the user, also adopted ones. */
export async function dropRights(
  { admin, cluster, signal }: RightsContext,
  username: string,
): Promise<void> {
  await reconcileRights(admin, username, rightsIn(cluster, [], {}), signal)
}

function rightsIn(
  { spec }: KafkaCluster,
  acls: readonly Acl[],
  quotas: DesiredRights['quotas'],
): DesiredRights {
  return { acls: spec.authorization === undefined ? null : acls, quotas }
}

/** Why the requested rights have no effect; null if they have. */
export function withoutAuthorization(user: KafkaUser, cluster: KafkaCluster): Finding | null {
  if (!requestsRights(user) || cluster.spec.authorization !== undefined) return null
  const { name } = cluster.metadata
  const message = `KafkaCluster ${name} has no spec.authorization: everybody may do everything`
  return bad('NoAuthorization', message)
}

const words: AclWords = {
  prefix: ({ resourceName }) => `write name: ${resourceName} with patternType: prefix`,
  mqtt: 'write type: mqtt',
}

/** The first rule of the spec that can never match, denials first; null if there is none. */
export function invalidAcl(user: KafkaUser): Finding | null {
  const invalid = desiredAcls(user).filter((acl) => aclProblem(acl) !== null)
  const acl = invalid.find(({ permission }) => permission === 'deny') ?? invalid[0]
  if (acl === undefined) return null
  const result =
    acl.permission === 'deny' ? 'until then the user gets no further access' : 'it is left out'
  return bad('InvalidAcl', `a rule can never match: ${aclProblem(acl, words)}; ${result}`)
}
