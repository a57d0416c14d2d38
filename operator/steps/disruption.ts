// Maintains the PodDisruptionBudget of a cluster. It allows no eviction from before a pod is
// created or replaced until all replicas and voters have caught up; rollout/disruption.ts has the
// exceptions (stuck pods, a single pod, samsa.io/allow-drain).

import { annotationKeys } from '../desired/names.ts'
import { disruptionBudget } from '../desired/network.ts'
import { isUnavailable, KubeError } from '../kube/errors.ts'
import { kinds, type Pod } from '../kube/objects.ts'
import { viewOf } from '../observe/pods.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type Disruption, decideDisruption } from '../rollout/disruption.ts'
import { bad, type Finding, good } from '../status/conditions.ts'
import { whyPodIsProtected } from './lost-volumes.ts'
import { applyOwn, currentName } from './own-objects.ts'
import type { Pass } from './step.ts'

/**
 * Polling interval while evictions are refused, since there is no notification when replicas have
 * caught up. It grows with the time: a broker may be down for days, and a failed zone affects many
 * clusters at once.
 */
const closedRequeueMs = 2_000
const closedRequeueFraction = 0.1
/** Polling interval while one eviction is allowed. */
const openRequeueMs = 30_000

export function disruptionOf(pass: Pass): Disruption {
  const { cluster, nodes, surplus, pods, live } = pass
  // Nodes being removed have votes and replicas until their pods are gone.
  const leaving = surplus.filter(({ id }) => pods.has(id))
  const { name } = cluster.metadata
  return decideDisruption({
    pods: [...nodes, ...leaving].map(({ id }) => {
      const pod = pods.get(id)
      return { pod: pod?.metadata.name ?? `${name} ${id}`, state: viewOf(pod).state }
    }),
    live,
    staying: [
      ...[...pods.keys()].flatMap((id) => whyPodIsProtected(pass, id) ?? []),
      ...pass.noReturn,
    ],
    isForced: isForced(cluster),
  })
}

const isForced = ({ metadata }: KafkaCluster) =>
  metadata.annotations?.[annotationKeys.allowDrain] === 'true'

/** For a paused cluster: its budget may refuse evictions since before the pause. */
export async function openIfForced(
  where: Pick<Pass, 'cluster' | 'client' | 'signal'>,
): Promise<void> {
  const { cluster } = where
  if (!isForced(cluster)) return
  const name = await currentName(where, kinds.disruptionBudget)
  await applyOwn(where, kinds.disruptionBudget, disruptionBudget(cluster, name, 0), [])
}

export interface BudgetResult {
  /** When to check again. */
  readonly requeueAfterMs: number
  /** Error of the API server; null if the budget was applied. */
  readonly refusal: string | null
}

export async function reconcileBudget(pass: Pass, nameConflicts: string[]): Promise<BudgetResult> {
  const { minAvailable, blockedBy } = disruptionOf(pass)
  const refusal = await applyBudget(pass, minAvailable, nameConflicts)
  return { requeueAfterMs: blockedBy.length > 0 ? untilOpen(pass) : openRequeueMs, refusal }
}

/** Some clusters have policies against such budgets; the other steps must not fail for that. */
async function applyBudget(
  pass: Pass,
  minAvailable: number,
  nameConflicts: string[],
): Promise<string | null> {
  try {
    const name = await currentName(pass, kinds.disruptionBudget)
    const budget = disruptionBudget(pass.cluster, name, minAvailable)
    await applyOwn(pass, kinds.disruptionBudget, budget, nameConflicts)
    return null
  } catch (error) {
    if (!(error instanceof KubeError) || isUnavailable(error)) throw error
    return `the disruption budget is refused: ${error.message}`
  }
}

function untilOpen({ cluster, nowMs }: Pass): number {
  const before = cluster.status?.conditions?.find(({ type }) => type === 'DisruptionAllowed')
  const sinceMs = before?.status === 'False' ? Date.parse(before.lastTransitionTime) : nowMs
  const laterMs = Math.round((nowMs - sinceMs) * closedRequeueFraction)
  return Math.min(openRequeueMs, Math.max(closedRequeueMs, laterMs))
}

/**
 * Refuses evictions before pods are created or replaced. Returns false if a pod was evicted or
 * replaced since this pass began.
 */
export async function closeBudget(pass: Pass): Promise<boolean> {
  const { client, pods, signal } = pass
  const before = [...pods.values()].filter((pod) => !isTerminating(pod))
  // Drains are always allowed for this cluster (samsa.io/allow-drain, or a single pod).
  const { minAvailable, podCount } = disruptionOf(pass)
  if (minAvailable === 0) return true
  // The step `access` reports errors and name conflicts.
  await applyBudget(pass, podCount, [])
  const now = await Promise.all(
    before.map(({ metadata: { namespace, name } }) =>
      client.get<Pod>(kinds.pod, namespace, name, signal),
    ),
  )
  return now.every((pod, index) => {
    return pod !== null && !isTerminating(pod) && pod.metadata.uid === before[index]?.metadata.uid
  })
}

function isTerminating({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined
}

/** Tells why `kubectl drain` has to wait. */
export function disruptionFinding(pass: Pass): Finding {
  const { blockedBy } = disruptionOf(pass)
  if (blockedBy.length === 0) return good('OnePodMayGo')
  const anyway = `to drain nodes all the same, annotate it ${annotationKeys.allowDrain}=true`
  const reason = pass.noReturn.length > 0 ? 'PodCannotReturn' : 'ClusterNotWhole'
  return bad(reason, `${blockedBy.join('; ')}; ${anyway}`)
}
