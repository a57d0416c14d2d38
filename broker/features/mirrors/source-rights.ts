// Reads the ACLs, quotas and names of users of a mirror's source. Changes nothing. Rights must not
// follow in a circle: each cluster would bring back what another has just removed.

import type { MetadataImage } from '@samsa/controller/image'
import type { FollowRights } from '@samsa/controller/requests'
import { describeQuotas } from '@samsa/kafka-client/access/quotas'
import { ClientError } from '@samsa/kafka-client/client-error'
import { KafkaError, throwIfError } from '@samsa/kafka-client/errors'
import { reportsOfFirst } from '@samsa/kafka-client/mirror/requests'
import { addressText } from '@samsa/proto/address'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { aclsInScope, type Scope } from './acl-scope.ts'
import type { MirrorContext } from './context.ts'
import { ifServed, type Source } from './source.ts'

export interface SourceRights extends Omit<FollowRights, 'mirror' | 'userMarks'> {
  /** Null if the source has no API for them. */
  readonly users: readonly string[] | null
  readonly leftOut: readonly string[]
}

export interface Upstream {
  /** Of the clusters whose rights the source follows, also through others. */
  readonly clusterIds: string[]
  /** Why this cluster must not take the source's rights; null if it may. */
  readonly circle: string | null
}

export async function readUpstream({ cluster }: Source, image: MetadataImage): Promise<Upstream> {
  const following = (await reportsOfFirst(cluster).catch(withAdvice)).filter(
    ({ followsRights, source, isFinished }) => followsRights && source !== '' && !isFinished,
  )
  const own = [...image.brokers.values()].flatMap(({ endpoints }) => endpoints.map(addressText))
  // The images of containers give every cluster the same id, and an old Kafka tells none.
  const hasDistinctIds = cluster.clusterId !== image.clusterId
  const back = following.find(
    ({ source, rightsFrom }) =>
      (hasDistinctIds && rightsFrom.includes(image.clusterId)) ||
      source.split(',').some((address) => own.includes(address.trim())),
  )
  const circle =
    back &&
    `the source's mirror ${back.name} follows this cluster's ACLs and quotas, so removed ones ` +
      'would come back: create one of the mirrors with --without-rights'
  return { clusterIds: following.flatMap(({ rightsFrom }) => rightsFrom), circle: circle ?? null }
}

/** With the ACLs that may count here. `coming` are the topics that a plan would bring. */
export async function readRights(
  source: Source,
  context: MirrorContext,
  { mirror, coming = [] }: Pick<Scope, 'mirror' | 'coming'>,
): Promise<SourceRights> {
  const all = await rightsOf(source).catch(withAdvice)
  const { isAuthorized, internalTopics } = context.config()
  if (all.acls.length > 0 && !isAuthorized) {
    throw new ClientError(
      'the source has ACLs, which would protect nothing here: set authorizer.class.name, or ' +
        'accept that by --without-rights',
    )
  }
  const resourcesOf = await context.loadResourceNames()
  const image = context.metadata()
  const { acls, leftOut } = aclsInScope(all.acls, {
    mirror,
    image,
    coming,
    internalTopics,
    resourcesOf,
  })
  return { ...all, acls, leftOut: [...all.leftOut, ...leftOut] }
}

function withAdvice(cause: unknown): never {
  if (!(cause instanceof KafkaError) || cause.kafkaError !== 'CLUSTER_AUTHORIZATION_FAILED') {
    throw cause
  }
  throw new ClientError(
    "for ACLs and quotas, the mirror's user needs Describe and DescribeConfigs on that " +
      'cluster: grant them, or mirror without rights',
    { cause },
  )
}

async function rightsOf(source: Source): Promise<SourceRights> {
  const { cluster } = source
  const acls = await ifServed(cluster, 'describeAcls', () => readAcls(source))
  const quotas = await ifServed(cluster, 'describeClientQuotas', () =>
    describeQuotas(cluster, [], { strict: false }),
  )
  const users = await ifServed(cluster, 'describeUserScramCredentials', () => readUsers(source))
  const unavailable = Object.entries({ ACLs: acls, quotas, 'the names of SCRAM users': users })
  return {
    leftOut: unavailable.flatMap(([what, reported]) =>
      reported ? [] : `${what}, for which the source has no API`,
    ),
    acls: acls ?? [],
    quotas: (quotas ?? []).map(({ entity, values }) => ({
      entity,
      values: Object.entries(values).map(([key, value]) => ({ key, value })),
    })),
    users,
  }
}

async function readAcls({ cluster }: Source): Promise<FollowRights['acls']> {
  const any = 1
  const { response } = await cluster.toAny('describeAcls', {
    resourceTypeFilter: any,
    resourceNameFilter: null,
    patternTypeFilter: any,
    principalFilter: null,
    hostFilter: null,
    operation: any,
    permissionType: any,
  })
  if (response.errorCode === errorCodes.SECURITY_DISABLED) return []
  throwIfError(response.errorCode, 'ACLs')
  return response.resources.flatMap(({ acls, ...resource }) =>
    acls.map((acl) => ({ ...resource, ...acl })),
  )
}

async function readUsers({ cluster }: Source): Promise<string[]> {
  const { response } = await cluster.toAny('describeUserScramCredentials', { users: null })
  throwIfError(response.errorCode, 'SCRAM users')
  return response.results.map(({ user }) => user)
}
