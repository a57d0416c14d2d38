// Takes back nodes that have never run, where the spec no longer has them or their zone. Such a
// node holds nothing, and may be the very reason why there is no cluster that could be asked.

import { podName } from '../desired/names.ts'
import type { NodePlan } from '../desired/node-ids.ts'
import { kinds } from '../kube/objects.ts'
import { isUnbound, nodeIdOf } from '../observe/volumes.ts'
import { isOwn } from '../steps/own-objects.ts'
import type { Pass } from '../steps/step.ts'

type Seen = Pick<Pass, 'cluster' | 'pods' | 'claims' | 'live' | 'clusterId'>

/** Resolves with their ids, which are free again. */
export async function forgetUnstarted(
  seen: Seen & Pick<Pass, 'client' | 'events' | 'signal'>,
  { desired, surplus }: NodePlan,
): Promise<ReadonlySet<number>> {
  const { cluster, pods, claims, client, events, signal } = seen
  const misplaced = desired
    .filter(({ pool, zone }) => zone !== null && pool.zones?.includes(zone) === false)
    .map(({ id, pool }) => ({ id, pool: pool.name }))
  const unstarted = [...surplus, ...misplaced].filter(({ id }) => hasNeverRun(seen, id))
  for (const { id, pool } of unstarted) {
    const name = podName(cluster.metadata.name, { id, pool: { name: pool } })
    const secret = await client.get(kinds.secret, cluster.metadata.namespace, name, signal)
    if (secret !== null && isOwn(cluster, secret))
      await client.delete(kinds.secret, secret, {}, signal)
    const pod = pods.get(id)
    if (pod !== undefined) await client.delete(kinds.pod, pod, {}, signal)
    // Last, because only the claims prove that it has never run.
    for (const claim of claims.filter((one) => nodeIdOf(one) === id)) {
      await client.delete(kinds.volumeClaim, claim, {}, signal)
    }
    const note = `${name} has never had a volume, and gives way to what the spec now says`
    await events.record(cluster, { type: 'Normal', reason: 'NodeTakenBack', action: 'Plan', note })
  }
  return new Set(unstarted.map(({ id }) => id))
}

/** A member whose volumes were lost has new claims, too: only its cluster can tell it apart. */
function hasNeverRun({ claims, live, clusterId }: Seen, id: number): boolean {
  const own = claims.filter((claim) => nodeIdOf(claim) === id)
  if (own.length === 0 || !own.every(isUnbound)) return false
  if (clusterId === null) return true
  if (live?.clusterId !== clusterId) return false
  return !live.quorum.voters.includes(id) && live.brokers.every((broker) => broker.id !== id)
}
