// Finds the cluster of a topic or user, checks whether it accepts the resource, and decides between
// two resources for the same topic or user.

import type { EventRecorder, KubeEvent } from '../kube/event-recorder.ts'
import type { KubeObject } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import { bad, type Finding } from '../status/conditions.ts'
import { isOwnName, isOwnTopic, outsideTenant, tenantOf } from './tenant-limits.ts'

export interface Referring {
  readonly metadata: KafkaTopic['metadata']
  readonly spec: Pick<KafkaTopic['spec'], 'clusterRef'>
  readonly status?: Pick<NonNullable<KafkaTopic['status']>, 'conditions' | 'topicId'> & {
    readonly username?: string
    readonly name?: string
  }
}

export function homeOf({ spec, metadata }: Referring): { namespace: string; name: string } {
  const { name, namespace = metadata.namespace } = spec.clusterRef
  return { namespace, name }
}

/** The key of the referenced cluster. */
export function clusterKeyOf(resource: Referring): string {
  const { namespace, name } = homeOf(resource)
  return `${namespace}/${name}`
}

export function isStaying({ metadata }: Referring): boolean {
  return metadata.deletionTimestamp === undefined
}

/** The event is on the cluster, which outlives the resource, and in the resource's namespace. */
export async function recordWithCluster(
  events: EventRecorder,
  resource: KubeObject,
  cluster: KafkaCluster,
  event: KubeEvent,
): Promise<void> {
  await events.record(cluster, event)
  if (resource.metadata.namespace !== cluster.metadata.namespace)
    await events.record(resource, event)
}

/** Null if the cluster lets that namespace have the topic or user. */
export function namespaceRefusal(
  cluster: KafkaCluster,
  namespace: string,
  { kind, name }: { readonly kind: 'topic' | 'user'; readonly name: string },
): Finding | null {
  const { spec } = cluster
  const tenant = tenantOf(cluster, namespace)
  if (tenant !== undefined) {
    const isSuper = [name, `CN=${name}`].some((one) =>
      spec.authorization?.superUsers?.includes(`User:${one}`),
    )
    const isOwn = kind === 'topic' ? isOwnTopic(tenant, name) : isOwnName(tenant, name) && !isSuper
    return isOwn ? null : outsideTenant(tenant, [`the ${kind} ${name}`])
  }
  return nonTenantRefusal(cluster, namespace)
}

/** For a namespace that is no tenant: null if the cluster admits it. */
export function nonTenantRefusal(
  { metadata, spec }: KafkaCluster,
  namespace: string,
): Finding | null {
  const allowed = spec.topicNamespaces ?? []
  if (namespace === metadata.namespace || allowed.includes(namespace) || allowed.includes('*')) {
    return null
  }
  const text = `KafkaCluster ${metadata.name} does not admit the namespace ${namespace}`
  const remedy = 'add it to spec.tenants, or to spec.topicNamespaces, which grants all permissions'
  return bad('NamespaceNotAllowed', `${text}: ${remedy}`)
}

/**
 * A rival older than `one`, if any: of several resources for the same topic or user, the oldest
 * applies.
 */
export function olderRival<T extends Referring>(one: T, rivals: Iterable<T>): T | null {
  for (const other of rivals) {
    if (other.metadata.uid !== one.metadata.uid && isOlder(other, one)) return other
  }
  return null
}

function isOlder(a: Referring, b: Referring): boolean {
  const [x, y] = [a.metadata, b.metadata]
  if (x.creationTimestamp !== y.creationTimestamp) return x.creationTimestamp < y.creationTimestamp
  // Creation times have whole seconds; within one, the resource that applies already wins.
  const lead = standingOf(a) - standingOf(b)
  return lead === 0 ? x.uid < y.uid : lead > 0
}

/** Readiness alone would not do: none is ready while the cluster is paused. */
function standingOf({ status }: Referring): number {
  if (status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True')) return 2
  return (status?.topicId ?? status?.username ?? status?.name) === undefined ? 0 : 1
}
