// Finds volumes that are about to be lost or were lost, and words how to save or restore them.
// Pure. A deleted claim lasts as long as its pod, so that pod may be all that keeps the records.

import { annotationKeys, claimName, hasRole } from '../desired/names.ts'
import type { VolumeClaim } from '../kube/objects.ts'
import { clusterIdsOf, isBeingDeleted, nodeIdOf } from '../observe/volumes.ts'
import { whyNeeded } from '../rollout/last-copies.ts'
import { bad, type Finding } from '../status/conditions.ts'
import { brokersOf, type Pass } from './step.ts'

/** Null also if another cluster answers: it knows nothing about the data on these volumes. */
export function ownFacts({ live, clusterId }: Pass): Pass['live'] {
  return live?.clusterId === clusterId ? live : null
}

/** The nodes with a claim that is being deleted. */
export function nodesLosingVolumes({ claims }: Pass): ReadonlySet<number> {
  return new Set(claims.filter(isBeingDeleted).flatMap((claim) => nodeIdOf(claim) ?? []))
}

/** Why the node's pod must be neither deleted nor evicted; null if it may be. */
export function whyPodIsProtected(pass: Pass, id: number): string | null {
  const pod = pass.pods.get(id)
  if (pod === undefined || !pass.claims.some(isDeletedClaimOf(id))) return null
  const losing = new Set(brokersOf(pass, nodesLosingVolumes(pass)))
  const why = whyNeeded(brokersOf(pass, [id]), losing, ownFacts(pass))
  return why === null ? null : `pod ${pod.metadata.name} holds a deleted claim, and ${why}`
}

/** Why no replica or vote may move now: it could end on a volume that is about to be lost. */
export function whyNothingMoves(pass: Pass): Finding | null {
  const losingVolumes = nodesLosingVolumes(pass)
  const node = pass.nodes.find(({ id }) => losingVolumes.has(id))
  if (node === undefined) return null
  return bad('ClaimDeleted', `node ${node.id} has a deleted claim: save or replace it first`)
}

const isDeletedClaimOf = (id: number) => (claim: VolumeClaim) =>
  isBeingDeleted(claim) && nodeIdOf(claim) === id

/** The worst danger to the cluster's data, given the nodes that report an empty volume. */
export function volumeLoss(pass: Pass, empty: ReadonlySet<number>): Finding | null {
  return (
    deletedClaims(pass) ?? anotherCluster(pass) ?? missingPool(pass) ?? lostMajority(pass, empty)
  )
}

/** Why the annotation that abandons the cluster's id has no effect; null if it is not set. */
export function whyNotAbandoned({ cluster, claims, clusterId }: Pass): string | null {
  if (clusterId !== cluster.metadata.annotations?.[annotationKeys.abandon]) return null
  const marked = claims.filter((claim) => clusterIdsOf([claim]).includes(clusterId))
  if (marked.length === 0) return null
  const names = marked.map(({ metadata }) => metadata.name).join(', ')
  return (
    `${annotationKeys.abandon} has no effect while claims of cluster ${clusterId} exist: ` +
    `to give up what they hold, delete ${names} and their pods`
  )
}

/** Without the uid, a volume is reserved for the next claim of the same name. */
function reserveCommand(volumes: readonly string[]): string {
  const spec = { persistentVolumeReclaimPolicy: 'Retain', claimRef: { uid: null } }
  return `kubectl patch pv ${volumes.join(' ')} -p '${JSON.stringify({ spec })}'`
}

function deletedClaims(pass: Pass): Finding | null {
  const held = [...pass.pods].flatMap(([id, pod]) =>
    pass.claims.filter(isDeletedClaimOf(id)).map((claim) => ({ id, pod, claim })),
  )
  if (held.length === 0) return null
  const names = held.map(({ claim }) => claim.metadata.name)
  const volumes = held.flatMap(({ claim }) => claim.spec?.volumeName ?? [])
  const states = new Set(
    held.map(
      ({ id, pod }) =>
        whyPodIsProtected(pass, id) ??
        `other nodes have all data of pod ${pod.metadata.name}: delete it to rebuild it from them`,
    ),
  )
  const save =
    `To keep the data, run ${reserveCommand(volumes)} and only then delete the pods, one at a ` +
    'time: their new claims get the same volumes'
  const danger = `deleted, and lost as soon as their pods stop: claims ${names.join(', ')}`
  return bad('ClaimDeleted', `${danger}. ${save}. Now ${[...states].join('; ')}`)
}

function anotherCluster({ cluster, live, clusterId }: Pass): Finding | null {
  if (live === null || clusterId === null || live.clusterId === clusterId) return null
  const found = `this is cluster ${clusterId}, but the nodes run cluster ${live.clusterId}`
  return bad(
    'AnotherCluster',
    `${found}: give them their own volumes back. ${startOverAdvice(cluster, clusterId)}`,
  )
}

/** A cluster that was deleted and made again no longer knows how the pods of a former pool were. */
function missingPool({ surplus, reached, claims, live }: Pass): Finding | null {
  if (live !== null) return null
  const hasData = (id: number) =>
    clusterIdsOf(claims.filter((one) => nodeIdOf(one) === id)).length > 0
  const stranded = surplus.filter(({ id }) => hasData(id) && reached.every((one) => one.id !== id))
  if (stranded.length === 0) return null
  const [ids, pools] = [stranded.map(({ id }) => id), new Set(stranded.map(({ pool }) => pool))]
  return bad(
    'PoolMissing',
    `the claims of nodes ${ids.join(', ')} have the cluster's data, and belong to the pool ` +
      `${[...pools].join(' and ')}: add that to spec.nodePools. Once the cluster is ready, take ` +
      'it out again, and its data moves to the other pools',
  )
}

/** A claim without the cluster's id was made after the founding, and its node has not run since. */
function lostMajority(pass: Pass, empty: ReadonlySet<number>): Finding | null {
  const { cluster, reached, claims, live, clusterId } = pass
  if (live !== null || clusterId === null) return null
  // A resource that a backup tool has restored has no status, and its claims prove nothing.
  const known = cluster.status?.voters
  const voters = known ?? reached.flatMap(({ id, pool }) => (hasRole(pool, 'controller') ? id : []))
  const isNew = (name: string) =>
    clusterIdsOf(claims.filter((one) => one.metadata.name === name)).length === 0
  const lost = reached.flatMap(({ id, pool }) => {
    const name = claimName(cluster.metadata.name, id, pool.volumes[0]?.id ?? 0)
    const isLost = empty.has(id) || (known !== undefined && isNew(name))
    return voters.includes(id) && isLost ? [name] : []
  })
  if (lost.length === 0 || 2 * lost.length < voters.length) return null
  const what = lost.every(isNew) ? 'lost their claims' : 'have empty volumes'
  const cause =
    `${lost.length} of ${voters.length} controllers ${what} (${lost.join(', ')}), so ` +
    `cluster ${clusterId} has no majority and waits`
  const restore =
    `If the old volumes still exist, run ${reserveCommand(['VOLUME'])} for each, then delete ` +
    'the new claims and their pods'
  const recover =
    'Otherwise, if a node has kept its volume, go on from its metadata: kubectl samsa recover, or ' +
    `the annotation ${annotationKeys.recover}=true`
  return bad(
    'VolumesLost',
    `${cause}. ${restore}. ${recover}. ${startOverAdvice(cluster, clusterId)}`,
  )
}

function startOverAdvice(
  { spec: { bucket, restore } }: Pass['cluster'],
  clusterId: string,
): string {
  const steps =
    'delete its remaining claims and their pods, and annotate the KafkaCluster ' +
    `${annotationKeys.abandon}=${clusterId}`
  if (bucket === undefined) return `To give up ALL its records for a new cluster, ${steps}`
  const first = restore && restore.clusterId === undefined ? '' : 'set spec.restore to {}, '
  return `To restore the backup in ${bucket.url}, and give up what that lacks, ${first}${steps}`
}
