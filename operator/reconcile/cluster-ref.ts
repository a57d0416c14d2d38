// Finds the cluster of a topic or user, checks whether it accepts the resource, and decides between
// two resources for the same topic or user.

import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import { bad, type Finding } from '../status/conditions.ts'

export interface Referring {
  readonly metadata: KafkaTopic['metadata']
  readonly spec: Pick<KafkaTopic['spec'], 'clusterRef'>
  readonly status?: Pick<NonNullable<KafkaTopic['status']>, 'conditions'>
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

/** Null if the cluster accepts resources of that namespace. */
export function namespaceRefusal(
  { metadata, spec }: KafkaCluster,
  namespace: string,
): Finding | null {
  const allowed = spec.topicNamespaces ?? []
  if (namespace === metadata.namespace || allowed.includes(namespace) || allowed.includes('*')) {
    return null
  }
  const text = `KafkaCluster ${metadata.name} does not name ${namespace} in topicNamespaces`
  return bad('NamespaceNotAllowed', text)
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
  // Creation times have whole seconds; within one, the resource that is ready already wins.
  const [aHasIt, bHasIt] = [isReady(a), isReady(b)]
  return aHasIt === bHasIt ? x.uid < y.uid : aHasIt
}

function isReady({ status }: Referring): boolean {
  return status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') ?? false
}
