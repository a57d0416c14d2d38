// Deletes the volume claims that users have given up, and their pods, so that a node whose machine
// is gone is rebuilt on another. Never gives up a vote that the quorum needs; the last copy of
// records only if the annotation accepts that. The annotation goes with its claim, so it acts once.

import { annotationKeys } from '../desired/names.ts'
import { kinds, type VolumeClaim } from '../kube/objects.ts'
import { viewOf } from '../observe/pods.ts'
import { clusterIdsOf, nodeIdOf } from '../observe/volumes.ts'
import { lastRecords, whyNeeded } from '../rollout/last-copies.ts'
import { isAlive } from './lost-pods.ts'
import { nodesLosingVolumes, ownFacts } from './lost-volumes.ts'
import { brokersOf, type Pass } from './step.ts'

const { giveUp } = annotationKeys
const acceptsLoss = 'accept-data-loss'

const responseOf = ({ metadata }: VolumeClaim) => metadata.annotations?.[giveUp]
const isAnnotated = (claim: VolumeClaim) => responseOf(claim) !== undefined
const namesOf = (claims: readonly VolumeClaim[]) => claims.map(({ metadata }) => metadata.name)
const claimsOf = ({ claims }: Pass, id: number) => claims.filter((one) => nodeIdOf(one) === id)
const annotatedNodes = ({ claims }: Pass) =>
  new Set(claims.filter(isAnnotated).flatMap((claim) => nodeIdOf(claim) ?? []))

export async function giveUpClaims(pass: Pass): Promise<void> {
  const { client, signal } = pass
  for (const id of annotatedNodes(pass)) {
    const claims = claimsOf(pass, id).filter(isAnnotated)
    const names = namesOf(claims).join(', ')
    const mistake = whyNotMeant(pass, id)
    if (mistake !== null) {
      // Left in place, it would act at the node's next restart.
      const patch = { metadata: { annotations: { [giveUp]: null } } }
      for (const claim of claims) await client.merge(kinds.volumeClaim, claim, patch, signal)
      await warn(pass, 'ClaimKept', `${giveUp} is removed from ${names}: ${mistake}`)
      continue
    }
    const refusal = whyKept(pass, id)
    if (refusal === null) await execute(pass, id, claims)
    else await warn(pass, 'ClaimKept', refusal)
  }
}

function whyNotMeant(pass: Pass, id: number): string | null {
  const { nodes, pods } = pass
  if (nodes.every((node) => node.id !== id)) return `node ${id} is being removed, not rebuilt`
  if (isAlive(pass, id)) return `node ${id} is running`
  return viewOf(pods.get(id)).state === 'ready' ? `the pod of node ${id} is ready` : null
}

/** Brokers that are down do not count as copies: they may have been on the same machine. */
function unreliable(pass: Pass): Set<number> {
  const fenced = pass.live?.brokers.filter(({ isFenced }) => isFenced).map(({ id }) => id) ?? []
  return new Set([
    ...brokersOf(pass, [...annotatedNodes(pass), ...nodesLosingVolumes(pass)]),
    ...fenced,
  ])
}

/** Why the node's annotated claims are not given up; null if they are. */
function whyKept(pass: Pass, id: number): string | null {
  const claims = claimsOf(pass, id).filter(isAnnotated)
  const kept = `${namesOf(claims).join(', ')} is not given up`
  const responses = claims.map(responseOf)
  if (responses.some((response) => response !== 'true' && response !== acceptsLoss)) {
    return `${kept}: ${giveUp} must be true or ${acceptsLoss}`
  }
  const live = ownFacts(pass)
  const away = unreliable(pass)
  const ids = brokersOf(pass, [id])
  const needed = whyNeeded(ids, away, live === null ? null : { ...live, partitions: [] })
  if (needed !== null) return `${kept}: ${needed}`
  const loss = lastRecords(ids, away, live?.partitions ?? [])
  if (loss === null || responses.every((response) => response === acceptsLoss)) return null
  return `${kept}: ${loss}. To lose them, set ${giveUp}=${acceptsLoss}`
}

/** Claims first: if the operator stops in between, a claim that the pod holds tells what is left. */
async function execute(pass: Pass, id: number, claims: readonly VolumeClaim[]): Promise<void> {
  const { client, pods, live, signal } = pass
  const loss = lastRecords(brokersOf(pass, [id]), unreliable(pass), live?.partitions ?? [])
  const effect = loss ?? 'other nodes have all its data'
  await warn(pass, 'ClaimGivenUp', `${namesOf(claims).join(', ')} is given up: ${effect}`)
  for (const claim of claims) await client.delete(kinds.volumeClaim, claim, {}, signal)
  const pod = pods.get(id)
  if (pod === undefined) return
  // A dead machine confirms no deletion. Force is safe if the next pod shares no volume with this.
  const sharesNone = claims.length === claimsOf(pass, id).length
  await client.delete(kinds.pod, pod, sharesNone ? { gracePeriodSeconds: 0 } : {}, signal)
}

function warn({ events, cluster }: Pass, reason: string, note: string): Promise<void> {
  return events.record(cluster, { type: 'Warning', reason, action: 'GiveUp', note })
}

/** What the scheduler says, in its various versions, when a volume's machine is gone. */
const machineGone = /volume|nodeinfo not found|unreachable/i

/** For the status of a pod that may be held by a dead machine: the way out, or why it is refused. */
export function giveUpAdvice(pass: Pass, id: number): string | null {
  if (annotatedNodes(pass).has(id)) return whyKept(pass, id)
  const pod = pass.pods.get(id)
  const scheduled = pod?.status?.conditions?.find(({ type }) => type === 'PodScheduled')
  const isHeld =
    (scheduled?.status === 'False' && machineGone.test(scheduled.message ?? '')) ||
    pass.nowMs > Date.parse(pod?.metadata.deletionTimestamp ?? '')
  const used = claimsOf(pass, id).filter((claim) => clusterIdsOf([claim]).length > 0)
  if (!isHeld || used.length === 0) return null
  const { namespace } = pass.cluster.metadata
  const command = `kubectl -n ${namespace} annotate pvc ${namesOf(used).join(' ')} ${giveUp}=true`
  return `if its volumes are lost with their machine, rebuild it on another: ${command}`
}
