// Carries out `kubectl scale`: moves `spec.scaleTo` into the pool of brokers. This is an ordinary
// edit of the spec, under all its rules, and leaves the pool as the only place that has the number.
// An autoscaled cluster keeps `scaleTo` instead, and its pool stays as Git has it: a sync would
// undo any edit of the pool.

import { hasRole, labelKeys } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import { isConflict, isUnavailable, KubeError } from '../kube/errors.ts'
import type { EventRecorder } from '../kube/event-recorder.ts'
import { kinds } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'

/** Returns the cluster with the size that counts. Rejects with Conflict if it has changed. */
export async function takeScaleRequest(
  { client, events }: { readonly client: KubeClient; readonly events: EventRecorder },
  cluster: KafkaCluster,
  signal: AbortSignal,
): Promise<KafkaCluster> {
  const { scaleTo, autoscaled, nodePools } = cluster.spec
  const [pool, ...others] = nodePools.filter((one) => hasRole(one, 'broker'))
  const sized = (replicas: number) =>
    nodePools.map((one) => (one === pool ? { ...one, replicas } : one))
  const edit = (spec: object) => {
    const metadata = { resourceVersion: cluster.metadata.resourceVersion }
    const patch = { metadata, spec: { scaleTo: null, ...spec } }
    return client.merge<KafkaCluster>(kinds.kafkaCluster, cluster, patch, signal)
  }
  if (autoscaled === true && pool !== undefined) {
    if (scaleTo === undefined) return edit({ scaleTo: pool.replicas })
    const replicas = Math.max(scaleTo, pool.replicas)
    return { ...cluster, spec: { ...cluster.spec, nodePools: sized(replicas) } }
  }
  if (scaleTo === undefined) return cluster
  // Only an autoscaler's last number can be there beside several such pools.
  if (others.length > 0) return edit({})
  try {
    return await edit({ nodePools: sized(scaleTo) })
  } catch (error) {
    if (!(error instanceof KubeError) || isUnavailable(error) || isConflict(error)) throw error
    if (error.status >= 500) throw error
    // A request that stayed would keep users from editing the pool.
    const note = `not scaled to ${scaleTo}: ${error.message}`
    await events.record(cluster, { type: 'Warning', reason: 'ScaleRefused', action: 'Scale', note })
    return edit({})
  }
}

export function selectorField({ metadata, spec }: KafkaCluster) {
  const selector = `${labelKeys.cluster}=${metadata.name},${labelKeys.isBroker}=true`
  return spec.autoscaled === true ? { selector } : {}
}
