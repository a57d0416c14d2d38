// The prefix in names of a cluster's Services, ServiceAccount, policies and PodMonitor:
// `shop-kafka`, because an application `shop` may have objects named `shop`. A name too long for
// the suffix gets none. Clusters of format 1 have none either, and their Services keep
// these names because clients use them; the other objects can move (steps/own-objects.ts,
// steps/service-account.ts). Pure.

import type { KubeObject } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'

/** On volume claims: a cluster restored from them gets the same addresses. */
export const prefixAnnotation = 'samsa.io/prefix'

/** Leaves room for `-`, a listener's name and `-bootstrap` in a label of 63 characters. */
const prefixLengthMax = 63 - 22

/** The prefix in the status, set when the cluster was created. */
export function prefixOf({ metadata, status }: KafkaCluster): string {
  return status?.prefix ?? metadata.name
}

export const suffixedName = ({ metadata }: KafkaCluster) => `${metadata.name}-kafka`

/** The prefix of an existing cluster without one in its status; null for a new cluster. */
export function formerPrefix(
  cluster: KafkaCluster,
  claims: readonly KubeObject[],
  services: readonly KubeObject[],
): string | null {
  const { name, uid } = cluster.metadata
  const marked = claims.flatMap(({ metadata }) => metadata.annotations?.[prefixAnnotation] ?? [])
  if (marked[0] !== undefined) return marked[0]
  const isServed = services.some(
    ({ metadata }) =>
      metadata.name === `${name}-nodes` && metadata.ownerReferences?.some((one) => one.uid === uid),
  )
  const isFormer = claims.length > 0 || isServed || cluster.status?.clusterId !== undefined
  return isFormer ? name : null
}

export function newPrefix(cluster: KafkaCluster): string {
  const suffixed = suffixedName(cluster)
  return suffixed.length > prefixLengthMax ? cluster.metadata.name : suffixed
}
