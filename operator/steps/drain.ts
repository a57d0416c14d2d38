// Step: removes nodes that the spec no longer has. Moves a broker's replicas to others and waits
// until a controller is no longer a voter; then deletes the pod and unregisters the broker. Keeps
// or deletes the volumes by the cluster's deletion policy. Also empties the brokers beyond a
// lowered `brokersPerPod`, whose pods steps/pods.ts then replaces.

import { hasRole, isOwnedBy, labelKeys } from '../desired/names.ts'
import { brokerCountIn } from '../desired/node-brokers.ts'
import { isNotFound } from '../kube/errors.ts'
import { kinds } from '../kube/objects.ts'
import { viewOf } from '../observe/pods.ts'
import { clusterIdsOf, nodeIdOf } from '../observe/volumes.ts'
import { planDrain } from '../rollout/replica-moves.ts'
import { bad, good } from '../status/conditions.ts'
import { ownFacts, whyNothingMoves } from './lost-volumes.ts'
import { withMachines } from './machines.ts'
import { isRebalancing, leavingBrokers, startsMoves } from './rebalance.ts'
import { brokersOf, type Pass, type Step, type StepResult } from './step.ts'

const requeueAfterMs = 2_000
/** Checked less often: the user has to act first. */
const notEmptyRequeueMs = 30_000

export const drain: Step = {
  condition: 'ScaleSettled',
  async run(pass) {
    const traceless = tracelessBrokers(pass)
    const leaving = [...leavingBrokers(pass), ...traceless]
    if (leaving.length === 0) return { finding: good('ScaleSettled'), requeueAfterMs: null }
    if (pass.live === null) {
      return { finding: bad('ClusterUnreachable', pass.adminProblem ?? ''), requeueAfterMs }
    }
    const { clusterId } = pass.live
    const others = clusterIdsOf(pass.claims.filter((one) => leaving.includes(nodeIdOf(one) ?? -1)))
    if (others.some((id) => id !== clusterId)) {
      // The volumes belong to another cluster than the one that answers: keep their data.
      const nodes = `nodes ${leaving.join(', ')} are of cluster ${others.join(', ')}`
      const message = `${nodes}, and cluster ${clusterId} answers: they are kept`
      return { finding: bad('AnotherCluster', message), requeueAfterMs: notEmptyRequeueMs }
    }
    const holding = await drained(pass, leaving)
    if (holding !== null) return holding
    const nodeIds = [...pass.surplus.map(({ id }) => id), ...traceless]
    for (const id of nodeIds) {
      if (pass.live.quorum.voters.includes(id)) {
        return { finding: bad('Draining', `node ${id} still votes`), requeueAfterMs }
      }
      await remove(pass, id)
    }
    if (nodeIds.length === 0) return removeFurther(pass, leaving)
    return { finding: bad('Removing', `nodes ${nodeIds.join(', ')} are going`), requeueAfterMs }
  },
}

/** Unregisters the empty brokers that their pods no longer run, unless the controller has. */
async function removeFurther(pass: Pass, leaving: readonly number[]): Promise<StepResult> {
  const { nodes, pods, admin, signal } = pass
  const gone = nodes.flatMap(({ id, brokerIds, brokerCount }) => {
    const pod = pods.get(id)
    const isLowered = viewOf(pod).state === 'ready' && brokerCountIn(pod) === brokerCount
    return isLowered ? brokerIds.slice(brokerCount) : []
  })
  for (const id of gone) await admin.unregisterBroker(id, signal)
  const message = `brokers ${leaving.join(', ')} are empty, and go when their pods are replaced`
  // That may wait for days, and pods are watched.
  return {
    finding: bad('Removing', message),
    requeueAfterMs: gone.length > 0 ? requeueAfterMs : null,
  }
}

/** Removed brokers that only the cluster still knows, because users deleted their claims. */
function tracelessBrokers(pass: Pass): number[] {
  const known = new Set([...pass.nodes, ...pass.surplus].flatMap(({ brokerIds }) => brokerIds))
  const brokers = ownFacts(pass)?.brokers ?? []
  return brokers.filter(({ id, isFenced }) => isFenced && !known.has(id)).map(({ id }) => id)
}

/** Moves replicas off the brokers; null once they have none and no throttle is to be waited for. */
async function drained(pass: Pass, leaving: readonly number[]): Promise<StepResult | null> {
  const { live, cluster, admin, signal } = pass
  if (live === null) return null
  const held = live.partitions.filter(({ replicas }) => replicas.some((id) => leaving.includes(id)))
  if (held.length === 0) return await unthrottled(pass, live.reassigning)
  if (cluster.spec.rebalance?.onScaleDown === false) {
    const message =
      `brokers ${leaving.join(', ')} hold ${held.length} partitions, and ` +
      'rebalance.onScaleDown is false'
    const event = { type: 'Warning', reason: 'BrokersNotEmpty', action: 'Scale' } as const
    await pass.events.record(cluster, { ...event, note: message })
    return { finding: bad('BrokersNotEmpty', message), requeueAfterMs: notEmptyRequeueMs }
  }
  const danger = whyNothingMoves(pass)
  if (live.reassigning === 0 && danger !== null) return { finding: danger, requeueAfterMs }
  // The moves of a rebalance also empty these brokers, and a second plan would replace them.
  if (live.reassigning === 0 && !startsMoves(pass, live)) {
    const coming = pass.nodes
      .filter(({ id, pool }) => hasRole(pool, 'broker') && live.brokers.every((b) => b.id !== id))
      .map(({ id }) => id)
    const plan = planDrain(withMachines(pass, live), leaving, coming)
    if (plan.problem !== null) {
      const fenced = live.brokers.filter(({ id, isFenced }) => isFenced && !leaving.includes(id))
      const down = [...fenced.map(({ id }) => id), ...coming]
      const advice =
        down.length > 0
          ? `broker ${down.join(', ')} is down`
          : 'give it fewer replicas, or keep the brokers'
      return { finding: bad('CannotDrain', `${plan.problem}: ${advice}`), requeueAfterMs }
    }
    const throttle = cluster.spec.rebalance?.throttleBytesPerSecond ?? null
    await admin.reassign(plan.moves, throttle, signal)
  }
  const message = `${held.length} partitions are still on brokers ${leaving.join(', ')}`
  return draining(pass, held.length, message)
}

/** Lifts the drain's throttles; null if there is nothing to wait for. */
async function unthrottled(pass: Pass, reassigning: number): Promise<StepResult | null> {
  if (isRebalancing(pass)) return null
  if (reassigning === 0) {
    await pass.admin.removeThrottles(pass.signal)
    return null
  }
  // Throttles have no owner: lifting them now would also unthrottle unrelated reassignments.
  if (pass.cluster.status?.rebalance?.state !== 'Draining') return null
  const message = `${reassigning} other partitions are moving: the throttle is lifted after them`
  return draining(pass, 0, message)
}

function draining({ cluster }: Pass, movingPartitions: number, message: string): StepResult {
  // Keep which brokers were rebalanced: those added meanwhile get their replicas afterwards.
  const { brokers, request } = cluster.status?.rebalance ?? {}
  const rebalance = {
    state: 'Draining',
    movingPartitions,
    ...(brokers !== undefined && { brokers }),
    ...(request !== undefined && { request }),
  } as const
  return { finding: bad('Draining', message), requeueAfterMs, status: { rebalance } }
}

async function remove(pass: Pass, id: number): Promise<void> {
  const { pods, admin, client, cluster, claims, signal, live } = pass
  const present = pods.get(id)
  if (present !== undefined) {
    await client.delete(kinds.pod, present, {}, signal)
    return
  }
  for (const brokerId of brokersOf(pass, [id])) {
    const isRegistered = live?.brokers.some((broker) => broker.id === brokerId) === true
    if (isRegistered) await admin.unregisterBroker(brokerId, signal)
  }
  await removeConfig(pass, id)
  for (const claim of claims) {
    if (nodeIdOf(claim) !== id) continue
    if (cluster.spec.deletionPolicy === 'Delete') {
      await client.delete(kinds.volumeClaim, claim, {}, signal)
    } else {
      // Keeps the volume; a later node with the same id adopts it (storage.ts).
      await release(pass, claim)
    }
  }
}

async function removeConfig({ client, cluster, signal }: Pass, id: number): Promise<void> {
  const { name, namespace } = cluster.metadata
  const labelSelector = `${labelKeys.cluster}=${name},${labelKeys.nodeId}=${id}`
  const { items } = await client.list(kinds.secret, { namespace, labelSelector }, signal)
  for (const secret of items) {
    if (isOwnedBy(cluster, secret)) await client.delete(kinds.secret, secret, {}, signal)
  }
}

async function release({ client, signal }: Pass, claim: Pass['claims'][number]): Promise<void> {
  const labels = { [labelKeys.released]: 'true', [labelKeys.cluster]: null }
  try {
    await client.merge(kinds.volumeClaim, claim, { metadata: { labels } }, signal)
  } catch (error) {
    if (!isNotFound(error)) throw error
  }
}
