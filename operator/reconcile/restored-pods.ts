// Adopts the pods of a cluster that have lost their owner: backup tools restore them so, and
// `kubectl delete --cascade=orphan` leaves them so. They keep running, and are then replaced like
// any other pod if they are outdated.

import { annotationKeys, isOwnedBy, ownerOf, podName } from '../desired/names.ts'
import { isUnavailable, KubeError } from '../kube/errors.ts'
import { kinds, type Pod } from '../kube/objects.ts'
import { nodeIdOf, poolOf } from '../observe/volumes.ts'
import type { Pass } from '../steps/step.ts'

type PassContext = Pick<Pass, 'cluster' | 'client' | 'events' | 'signal'>

/** Those of the pods with the cluster's label that belong to it. */
export async function ownPods(where: PassContext, labelled: readonly Pod[]): Promise<Pod[]> {
  const own: Pod[] = []
  for (const pod of labelled) {
    const now = isOrphan(where, pod) ? await adopt(where, pod) : pod
    if (isOwnedBy(where.cluster, now)) own.push(now)
  }
  return own
}

/** A copy, as by `kubectl debug`, has another name; a pod of someone else has no restart hash. */
function isOrphan({ cluster }: PassContext, pod: Pod): boolean {
  const { name, annotations = {}, ownerReferences = [] } = pod.metadata
  const [id, pool] = [nodeIdOf(pod), poolOf(pod)]
  if (id === null || pool === null || ownerReferences.length > 0) return false
  const isNamed = name === podName(cluster.metadata.name, { id, pool: { name: pool } })
  return isNamed && annotationKeys.restartHash in annotations
}

async function adopt({ cluster, client, events, signal }: PassContext, pod: Pod): Promise<Pod> {
  const { name, resourceVersion } = pod.metadata
  const patch = { metadata: { resourceVersion, ownerReferences: [ownerOf(cluster)] } }
  try {
    const adopted = await client.merge<Pod>(kinds.pod, pod, patch, signal)
    const note = `took up pod ${name}, which had no owner`
    await events.record(cluster, { type: 'Normal', reason: 'PodAdopted', action: 'Adopt', note })
    return adopted
  } catch (error) {
    // A change of the pod starts another pass. A refusal leaves its name taken, which is reported.
    if (error instanceof KubeError && !isUnavailable(error)) return pod
    throw error
  }
}
