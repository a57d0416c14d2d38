// Applies objects of a cluster. An object of the same name that does not belong to the cluster
// stays unchanged, and is reported so that the user can rename one of them.

import { clusterLabels, isOwnedBy, isRestored } from '../desired/names.ts'
import { prefixOf, suffixedName } from '../desired/object-prefix.ts'
import { withKindMetadata } from '../desired/template-metadata.ts'
import type { Kind, KubeObject } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { Pass } from './step.ts'

/** Reason of conditions that report such objects. */
export const nameTaken = 'NameTaken'
/** Polling interval: foreign objects are not watched. */
export const conflictRequeueMs = 60_000

/** Owned by the cluster, or without owner but labelled for it (deleted owner, or a backup). */
export function isOwn(cluster: KafkaCluster, present: KubeObject): boolean {
  return isOwnedBy(cluster, present) || isRestored(clusterLabels(cluster), present)
}

/** Owned by a deleted cluster of the same name: Kubernetes will delete it. */
export function belongsToFormerCluster({ metadata }: KafkaCluster, present: KubeObject): boolean {
  const { ownerReferences = [] } = present.metadata
  return ownerReferences.some(({ kind, name }) => kind === 'KafkaCluster' && name === metadata.name)
}

export function conflictText(cluster: KafkaCluster, { kind }: Kind, present: KubeObject): string {
  const { name } = present.metadata
  if (belongsToFormerCluster(cluster, present)) {
    return `${kind} ${name} is still going with a deleted cluster of this name`
  }
  return (
    `${kind} ${name} belongs to somebody else and is left alone: ` +
    'delete or rename it, or give the cluster another name'
  )
}

/** Returns the applied object; null if its name is taken, with the reason added to `taken`. */
export async function applyOwn<T extends KubeObject>(
  { cluster, client, signal }: Pick<Pass, 'cluster' | 'client' | 'signal'>,
  kind: Kind,
  object: KubeObject,
  nameConflicts: string[],
): Promise<T | null> {
  const { namespace, name } = object.metadata
  const present = await client.get(kind, namespace, name, signal)
  if (present !== null && !isOwn(cluster, present)) {
    nameConflicts.push(conflictText(cluster, kind, present))
    return null
  }
  return client.apply<T>(kind, withKindMetadata(cluster, object), signal)
}

/**
 * Name of the cluster's one object of a kind that clients do not address, such as its disruption
 * budget. A cluster of format 1 keeps the object without the suffix while it has one; once
 * that is deleted or given back to its application, the cluster moves to the name with the suffix.
 */
export async function currentName(
  { cluster, client, signal }: Pick<Pass, 'cluster' | 'client' | 'signal'>,
  kind: Kind,
): Promise<string> {
  const [former, suffixed] = [prefixOf(cluster), suffixedName(cluster)]
  if (former === suffixed) return suffixed
  const present = await client.get(kind, cluster.metadata.namespace, former, signal)
  return present !== null && isOwn(cluster, present) ? former : suffixed
}
