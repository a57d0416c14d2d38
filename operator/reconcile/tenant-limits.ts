// What the topics and users of a tenant's namespace may have. Pure. The operator acts with all
// rights, so every name that it passes on for a tenant is checked here, or in definitions/.

import { isPlainVhost } from '@samsa/broker/features/rabbitmq/topology/names'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { configTexts } from '../config-texts.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'
import { bad, type Finding } from '../status/conditions.ts'

export type Tenant = NonNullable<KafkaCluster['spec']['tenants']>[number] & {
  /** How other tenants' names begin, where that is within its own. The longer beginning wins. */
  readonly excluded: readonly string[]
}
type Right = NonNullable<KafkaUser['spec']['acls']>[number]
type Quotas = NonNullable<Tenant['quotas']>

export function tenantOf({ spec }: KafkaCluster, namespace: string): Tenant | undefined {
  const { tenants = [] } = spec
  const tenant = tenants.find((one) => one.namespace === namespace)
  if (tenant === undefined) return undefined
  const own = beginningsOf(tenant)
  const excluded = tenants
    .filter((other) => other !== tenant)
    .flatMap(beginningsOf)
    .filter((theirs) => own.some((ours) => theirs !== ours && theirs.startsWith(ours)))
  return { ...tenant, excluded }
}

/** Dead-letter topics must begin with `dlq.` unless the cluster says otherwise. */
function beginningsOf({ prefix }: Pick<Tenant, 'prefix'>): string[] {
  return [prefix, `dlq.${prefix}`]
}

function beginsWith({ excluded }: Tenant, name: string, beginning: string): boolean {
  const isTheirs = (theirs: string) => theirs.length > beginning.length && name.startsWith(theirs)
  return name.startsWith(beginning) && !excluded.some(isTheirs)
}

export function isOwnName(tenant: Tenant, name: string): boolean {
  return beginsWith(tenant, name, tenant.prefix)
}

export function outsideTenant(
  { namespace, prefix, excluded }: Tenant,
  what: readonly string[],
): Finding {
  const theirs = excluded.filter((one) => one.startsWith(prefix))
  const own = theirs.length === 0 ? prefix : `${prefix} without ${theirs.join(' and ')}`
  const limits = `spec.tenants of the cluster limits namespace ${namespace} to the prefix ${own}`
  return bad('OutsideTenant', `${limits}, and does not allow ${what.join('; ')}`)
}

export function isOwnTopic(tenant: Tenant, name: string): boolean {
  return beginningsOf(tenant).some((beginning) => beginsWith(tenant, name, beginning))
}

/** Other names do not show their owner in ACLs: there `billing.eu` begins with `billing-`. */
export function isOwnVhost(tenant: Tenant, vhost: string): boolean {
  return isOwnName(tenant, vhost) && isPlainVhost(vhost)
}

export const vhostRule = 'the name of a vhost may have 64 letters, digits, _ and single dashes'

/** The name must have the whole vhost, or as a prefix it could cover that of another. */
function isInOwnVhost(tenant: Tenant, name: string): boolean {
  return isOwnVhost(tenant, /^_vhost\.([^.]+)\./.exec(name)?.[1] ?? '')
}

/** Also the topics of queues in its virtual hosts. */
export function isTopicForQueues(tenant: Tenant, name: string): boolean {
  return isOwnTopic(tenant, name) || isInOwnVhost(tenant, name)
}

/** Configs by which brokers write to another topic. */
const writingConfigs = [
  'delivery.target',
  'delivery.questions.topic',
  'errors.deadletterqueue.topic.name',
]

/** All topics share that topic, and brokers pass each question only to a writer of its topic. */
const checksOfRocketMq = `delivery.questions.topic=${rocketMqChecksTopic}`

/** The groups and other topics that a KafkaTopic names and its tenant does not have. */
export function foreignNames(
  tenant: Tenant,
  { config, groups = [] }: Pick<KafkaTopic['spec'], 'config' | 'groups'>,
): string[] {
  const configs = [config, ...groups.map((group) => group.config)].map((one) => configTexts(one))
  const written = writingConfigs.flatMap((key) =>
    configs
      .map((one) => one[key] ?? '')
      .filter((name) => name !== '' && !isOwnTopic(tenant, name))
      .map((name) => `${key}=${name}`)
      .filter((setting) => setting !== checksOfRocketMq),
  )
  const foreign = groups.filter(({ name }) => !isOwnName(tenant, name))
  return [...foreign.map(({ name }) => `the group ${name}`), ...written]
}

/** What the names of exchanges, queues and subjects begin with in ACLs. */
const aclSpaces = ['/exchange/', '/queue/', '/subject/']

function isWithin(tenant: Tenant, { resource, operations, type }: Right): boolean {
  const { name = '' } = resource
  if (type === 'deny') return true
  // Producers of Kafka before 2.8 ask for it; it opens no topic.
  if (resource.type === 'cluster') return operations.every((one) => one === 'IdempotentWrite')
  if (resource.type === 'mqtt' || resource.type === 'transactionalId') {
    return isOwnName(tenant, name)
  }
  if (isInOwnVhost(tenant, name)) return true
  const space = aclSpaces.find((one) => name.startsWith(one))
  if (space !== undefined) return isOwnName(tenant, name.slice(space.length))
  return resource.type === 'topic' ? isOwnTopic(tenant, name) : isOwnName(tenant, name)
}

/** A right by prefix also reaches the names of other tenants within it, so those are denied. */
function denialsFor({ excluded }: Tenant, rights: readonly Right[]): Right[] {
  const denials = new Map<string, Right>()
  for (const { resource, type } of rights) {
    const { name = '', patternType } = resource
    if (type === 'deny' || patternType !== 'prefix' || resource.type === 'cluster') continue
    const space = aclSpaces.find((one) => name.startsWith(one)) ?? ''
    for (const theirs of excluded.map((one) => space + one)) {
      if (theirs === name || !theirs.startsWith(name)) continue
      const denial = {
        resource: { ...resource, name: theirs },
        host: '*',
        operations: ['All'],
        type: 'deny',
      } as const
      denials.set(`${resource.type} ${theirs}`, denial)
    }
  }
  return [...denials.values()]
}

export interface LimitedUser {
  /** With what its spec may have. */
  readonly user: KafkaUser
  readonly problem: Finding | null
}

/** A user keeps what is allowed, so that one wrong line does not stop its application. */
export function limitedUser(user: KafkaUser, cluster: KafkaCluster): LimitedUser {
  const tenant = tenantOf(cluster, user.metadata.namespace)
  if (tenant === undefined) return { user, problem: null }
  const { superUser, acls = [], quotas: requested } = user.spec
  const refused = acls
    .filter((right) => !isWithin(tenant, right))
    .map(({ resource: { type, name = '' } }) => {
      const hint = name.startsWith('_vhost.') ? ` (write _vhost.NAME. in full: ${vhostRule})` : ''
      return `rights on the ${type} ${name}`.trim() + hint
    })
  if (superUser) refused.unshift('superUser')
  const quotas = { ...tenant.quotas, ...requested }
  for (const [key, most] of Object.entries(tenant.quotas ?? {}) as [keyof Quotas, number][]) {
    if ((quotas[key] ?? most) <= most) continue
    quotas[key] = most
    refused.push(`a ${key} above ${most}`)
  }
  const allowed = acls.filter((right) => isWithin(tenant, right))
  const spec = {
    ...user.spec,
    superUser: false,
    acls: [...allowed, ...denialsFor(tenant, allowed)],
    ...(Object.keys(quotas).length > 0 && { quotas }),
  }
  return {
    user: { ...user, spec },
    problem: refused.length === 0 ? null : outsideTenant(tenant, refused),
  }
}
