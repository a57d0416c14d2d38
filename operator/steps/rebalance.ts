// Step: moves replicas and leaders to added brokers, throttled as in the spec. The status records
// the brokers that were rebalanced; while it has no such list, as in a new cluster, none counts as
// added. Until the list is updated the step plans again, and the plan for a balanced cluster is
// empty. Only the first plan considers traffic, which may never stand still; later plans keep its
// moves, because those leave the numbers of replicas and leaders even.

import { coreReplicaTargets } from '@samsa/broker/config/tables/internal-topics'
import { catalog } from '@samsa/broker/features/table'
import type { ClusterFacts } from '../cluster/admin.ts'
import { configTexts } from '../config-texts.ts'
import { annotationKeys } from '../desired/names.ts'
import { brokersPerPod, desiredBrokers } from '../desired/node-brokers.ts'
import { planBalance, type ReplicaMoves } from '../rollout/replica-moves.ts'
import { bad, good } from '../status/conditions.ts'
import { whyNothingMoves } from './lost-volumes.ts'
import { withMachines } from './machines.ts'
import type { Pass, Step, StepResult } from './step.ts'

const requeueAfterMs = 2_000

export const rebalance: Step = {
  condition: 'Balanced',
  async run(pass) {
    const { live, adminProblem } = pass
    if (live === null)
      return { finding: bad('ClusterUnreachable', adminProblem ?? ''), requeueAfterMs }
    const { brokers, request, added, isNeeded } = demandOf(pass)
    const done = { state: 'Done', brokers, ...(request !== undefined && { request }) } as const
    if (added.length === 0) {
      return { finding: good('Balanced'), requeueAfterMs: null, status: { rebalance: done } }
    }
    if (!isNeeded) {
      const message = `brokers ${added.join(', ')} are left empty: rebalance.onScaleUp is false`
      return {
        finding: good('NotWanted', message),
        requeueAfterMs: null,
        status: { rebalance: done },
      }
    }
    return spread(pass, added, done)
  },
}

function demandOf({ cluster, nodes }: Pass) {
  const brokers = desiredBrokers(nodes)
  const before = cluster.status?.rebalance
  const request = cluster.metadata.annotations?.[annotationKeys.rebalance]
  const isRequested = request !== undefined && request !== before?.request
  const known = isRequested ? [] : before?.brokers
  const added = brokers.filter((id) => known?.includes(id) === false)
  const isNeeded = isRequested || cluster.spec.rebalance?.onScaleUp !== false
  return { brokers, request, added, isNeeded }
}

/** Whether added brokers still await replicas. This step removes all throttles afterwards. */
export function isRebalancing(pass: Pass): boolean {
  const { added, isNeeded } = demandOf(pass)
  return added.length > 0 && isNeeded
}

/** Whether this step starts moves in this pass, which `live` does not show yet. */
export function startsMoves(pass: Pass, live: ClusterFacts): boolean {
  if (!isRebalancing(pass) || live.reassigning > 0) return false
  return absentOf(live, demandOf(pass).added).length === 0 && planOf(pass, live).moves.length > 0
}

/** Those of nodes being removed, and those beyond a lowered `brokersPerPod`. */
export function leavingBrokers({ nodes, surplus }: Pass): number[] {
  return [
    ...surplus.flatMap(({ brokerIds }) => brokerIds),
    ...nodes.flatMap(({ brokerIds, pool }) => brokerIds.slice(brokersPerPod(pool))),
  ]
}

function absentOf(live: ClusterFacts, added: readonly number[]): number[] {
  return added.filter((id) => live.brokers.every((one) => one.id !== id || one.isFenced))
}

function planOf(
  pass: Pass,
  live: ClusterFacts,
  traffic: ReadonlyMap<string, number> = new Map(),
  pinned: ReadonlySet<string> = new Set(),
): ReplicaMoves {
  const partitions = live.partitions.map((one) => {
    return { ...one, traffic: traffic.get(`${one.topic}-${one.index}`) }
  })
  const leaving = leavingBrokers(pass)
  const copies = internalReplicationFactors(configTexts(pass.cluster.spec.config))
  const facts = { ...withMachines(pass, live), partitions, pinned }
  return planBalance(facts, demandOf(pass).brokers, leaving, copies)
}

async function spread(
  pass: Pass,
  added: readonly number[],
  done: { readonly state: 'Done'; readonly brokers: readonly number[] },
): Promise<StepResult> {
  const { live, admin, cluster, signal, events } = pass
  if (live === null) return { finding: bad('ClusterUnreachable', ''), requeueAfterMs }
  // The status changes only at the end, so that another operator can continue.
  const { brokers: known = [], request, hasBegun = false } = cluster.status?.rebalance ?? {}
  const before = {
    state: 'Moving',
    brokers: known,
    ...(request !== undefined && { request }),
  } as const
  const waiting = (reason: string, message: string, begins = false): StepResult => ({
    finding: bad(reason, message),
    requeueAfterMs,
    status: {
      rebalance: {
        ...before,
        ...((hasBegun || begins) && { hasBegun: true }),
        movingPartitions: live.reassigning,
        message,
      },
    },
  })
  const absent = absentOf(live, added)
  if (absent.length > 0)
    return waiting('WaitingForBrokers', `brokers ${absent.join(', ')} are not up`)
  if (live.reassigning > 0) return waiting('Moving', `${live.reassigning} partitions are moving`)
  const danger = whyNothingMoves(pass)
  if (danger !== null) return waiting(danger.reason, danger.message)
  const pinned = await admin.pinnedTopics(
    live.partitions.map(({ topic }) => topic),
    signal,
  )
  const plan = planOf(pass, live, hasBegun ? undefined : await admin.traffic(signal), pinned)
  if (plan.problem !== null) return waiting('CannotBalance', plan.problem)
  if (plan.moves.length > 0) {
    const throttle = cluster.spec.rebalance?.throttleBytesPerSecond ?? null
    await admin.reassign(plan.moves, throttle, signal)
    const note = `moving ${plan.moves.length} partitions for brokers ${added.join(', ')}`
    await events.record(cluster, { type: 'Normal', reason: 'Rebalance', action: 'Rebalance', note })
    return waiting('Moving', `${plan.moves.length} partitions are moving`, true)
  }
  await admin.removeThrottles(signal)
  const finding = good('Balanced', `brokers ${added.join(', ')} have taken their share`)
  return { finding, requeueAfterMs: null, status: { rebalance: done } }
}

/** Replication factors of internal topics, as the controller derives them from the config. */
function internalReplicationFactors(
  config: Pass['cluster']['spec']['config'] = {},
): Map<string, number> {
  const number = (name: string) => Number(config[name] ?? catalog.definitionOf(name)?.default)
  const copies = coreReplicaTargets({ number })
  return new Map(copies.map(({ topic, replicationFactor }) => [topic, replicationFactor]))
}
