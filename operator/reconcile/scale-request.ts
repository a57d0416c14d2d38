// Carries out `kubectl scale`: moves `spec.scaleTo` into the pool of brokers. This is an ordinary
// edit of the spec, under all its rules, and leaves the pool as the only place that has the number.

import { hasRole } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import { isConflict, isUnavailable, KubeError } from '../kube/errors.ts'
import type { EventRecorder } from '../kube/event-recorder.ts'
import { kinds } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'

/** Returns the cluster without a request. Rejects with Conflict if it has changed meanwhile. */
export async function takeScaleRequest(
  { client, events }: { readonly client: KubeClient; readonly events: EventRecorder },
  cluster: KafkaCluster,
  signal: AbortSignal,
): Promise<KafkaCluster> {
  const { scaleTo: replicas, nodePools: before } = cluster.spec
  if (replicas === undefined) return cluster
  const edit = (spec: object) => {
    const metadata = { resourceVersion: cluster.metadata.resourceVersion }
    const patch = { metadata, spec: { ...spec, scaleTo: null } }
    return client.merge<KafkaCluster>(kinds.kafkaCluster, cluster, patch, signal)
  }
  // The definition admits a request only with one such pool.
  const nodePools = before.map((pool) => (hasRole(pool, 'broker') ? { ...pool, replicas } : pool))
  try {
    return await edit({ nodePools })
  } catch (error) {
    if (!(error instanceof KubeError) || isUnavailable(error) || isConflict(error)) throw error
    if (error.status >= 500) throw error
    // A request that stayed would keep users from editing the pool.
    const note = `not scaled to ${replicas}: ${error.message}`
    await events.record(cluster, { type: 'Warning', reason: 'ScaleRefused', action: 'Scale', note })
    return edit({})
  }
}
