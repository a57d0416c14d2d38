// Step: creates missing pods and replaces outdated ones, as decided by rollout/decide.ts. Deletes
// by uid, so that a new pod of the same name is never hit.

import { withPortsOf } from '../desired/listener-ports.ts'
import { annotationKeys, hasRole, isOwnedBy, podName } from '../desired/names.ts'
import { brokerCountIn } from '../desired/node-brokers.ts'
import { prefixOf } from '../desired/object-prefix.ts'
import { liveMetadata } from '../desired/pod-metadata.ts'
import { configSecret, type PodFacts } from '../desired/pods.ts'
import { requestedRecovery } from '../desired/recovery.ts'
import { isUnavailable, KubeError } from '../kube/errors.ts'
import { kinds, type Pod } from '../kube/objects.ts'
import { isOverdue, viewOf } from '../observe/pods.ts'
import { decideRollout } from '../rollout/decide.ts'
import type { RolloutDecision, RolloutNode } from '../rollout/facts.ts'
import { bad, type Finding, good } from '../status/conditions.ts'
import { acceptedFile, isOfSpec, noteReplacement, whyReturnedPodStays } from './accepted-pods.ts'
import { announceFixedLoss } from './announce-loss.ts'
import { createMissingPod, type Problems, recordRoll } from './create-pods.ts'
import { closeBudget } from './disruption.ts'
import { giveUpAdvice, giveUpClaims } from './give-up-claims.ts'
import { deleteAbandonedPods, deleteEndedPods, forceDeleteLostPods } from './lost-pods.ts'
import { nodesLosingVolumes, whyPodIsProtected } from './lost-volumes.ts'
import { isToMove } from './machines.ts'
import { checkConfig, nodeProperties } from './node-config.ts'
import { applyOwn, conflictRequeueMs, nameTaken } from './own-objects.ts'
import { leavingNodes, podFacts, unaddressedNodes, unknownAddresses } from './pod-facts.ts'
import { recoverIfRequested } from './recovery.ts'
import { reconcileServiceAccount } from './service-account.ts'
import type { Pass, Step, StepResult } from './step.ts'
import { followTemplate } from './template-metadata.ts'
import { replaceable, unknownFields } from './try-pods.ts'
import { type HeldBack, heldBack } from './update-policy.ts'

/** Polling interval of a rolling update: no watch reports replicas and voters catching up. */
const rollingRequeueMs = 1_000
const parallelMax = 3
/** Retry interval for a refused pod: no watch reports free capacity in a ResourceQuota. */
const refusedRequeueMs = 5_000

export const pods: Step = {
  condition: 'PodsReady',
  async run(pass) {
    const waitsFor = unknownAddresses(pass)
    if (waitsFor.length > 0 && isNew(pass)) {
      // The pods would have to be replaced once the addresses are known. Services are watched.
      const finding = bad('WaitingForAddresses', waitsFor.join('; '))
      return { finding, requeueAfterMs: null, status: countsOf(pass, []) }
    }
    const nameConflicts: string[] = []
    const refused: string[] = []
    const account = await reconcileServiceAccount(pass, { nameConflicts, refused })
    const facts = [...pass.nodes, ...leavingNodes(pass)].map((node) =>
      podFacts(pass, node, account ?? { name: prefixOf(pass.cluster), pullSecrets: [] }),
    )
    const { problem } = checkConfig(pass)
    // A node needs its ServiceAccount and configuration to start.
    const { unconfigured, outdated } = await reconcileConfigs(pass, facts, {
      isValid: problem === null,
      nameConflicts,
      refused,
    })
    if (account === null) for (const { node } of facts) unconfigured.add(node.id)
    refused.push(...(await unknownFields(pass, facts)), ...(await reconcileMetadata(pass)))
    const desired = new Set(pass.nodes.map(({ id }) => id))
    const nodes = facts
      .filter(({ node }) => desired.has(node.id))
      .map((one) => rolloutNode(pass, facts, one))
    await giveUpClaims(pass)
    await forceDeleteLostPods(pass)
    if (unconfigured.size === 0 && problem === null) {
      await deleteAbandonedPods(pass)
      await recoverIfRequested(pass)
    }
    const endedRequeueMs = await deleteEndedPods(pass)
    const [unknownAddress] = waitsFor
    const held =
      unknownAddress === undefined ? heldBack(pass) : { why: unknownAddress, forMs: null }
    const decision = decideRollout({
      nodes,
      live: pass.live,
      heldBack: held?.why ?? null,
      parallelMax,
    })
    // Nodes being removed still have replicas: recreate their missing pods, but do not update them.
    const leaving = facts.filter(({ node }) => !desired.has(node.id) && !pass.pods.has(node.id))
    const unaddressed = unaddressedNodes(pass)
    // A new pod cannot use a deleted claim; the storage step replaces it once it is gone.
    const losingVolumes = nodesLosingVolumes(pass)
    const create = [...decision.create, ...leaving.map(({ node }) => node.id)].filter(
      (id) => !unaddressed.has(id) && !unconfigured.has(id) && !losingVolumes.has(id),
    )
    const due = decision.restart.filter((id) => !unconfigured.has(id))
    const dueFacts = due.flatMap((id) => facts.filter(({ node }) => node.id === id))
    const isValid = problem === null && refused.length === 0
    const restart = isValid ? await replaceable(pass, dueFacts, refused) : []
    const isAlone = create.length + restart.length === 0 || (await closeBudget(pass))
    for (const one of facts.filter(({ node }) => create.includes(node.id))) {
      await createMissingPod(pass, facts, one, {
        isValid: problem === null && !outdated.has(one.node.id),
        nameConflicts,
        refused,
      })
    }
    if (decision.blockedBy.length > 0) await reportBlocked(pass, decision)
    const replaced = dueFacts.filter(({ node }) => isAlone && restart.includes(node.id))
    for (const one of replaced) await replacePod(pass, nodes, one)
    const heldMs = isHeld(decision, held) ? held.forMs : pollMs(decision)
    const requeueAfterMs = sooner(heldMs, endedRequeueMs)
    const outcome = result(pass, nodes, decision)
    if (problem !== null) {
      return { ...outcome, finding: bad('InvalidConfig', problem), requeueAfterMs: endedRequeueMs }
    }
    if (nameConflicts.length + refused.length === 0) return { ...outcome, requeueAfterMs }
    const finding = bad(
      nameConflicts.length > 0 ? nameTaken : 'Refused',
      [...nameConflicts, ...refused].join('; '),
    )
    const laterMs =
      refused.length > 0 ? refusedRequeueMs : sooner(requeueAfterMs, conflictRequeueMs)
    return { ...outcome, finding, requeueAfterMs: laterMs }
  },
}

/**
 * Returns the nodes without a configuration, and those whose Secret Kubernetes refuses to change.
 * An invalid configuration is not written: a container that restarts would read it.
 */
async function reconcileConfigs(
  pass: Pass,
  facts: readonly PodFacts[],
  { isValid, nameConflicts, refused }: Problems,
) {
  const { cluster, client, signal } = pass
  if (isValid) await announceFixedLoss(pass)
  const [unconfigured, outdated] = [new Set<number>(), new Set<number>()]
  for (const one of facts) {
    const present = pass.pods.get(one.node.id)
    const running = viewOf(present).state === 'terminating' ? undefined : present
    const properties = nodeProperties({ ...pass, cluster: withPortsOf(cluster, running) }, one.node)
    const desired = configSecret(
      { ...one, properties },
      isValid ? await acceptedFile(pass, one) : {},
    )
    const { namespace, name } = desired.metadata
    const stored = () => client.get(kinds.secret, namespace, name, signal)
    const onRefused = (error: unknown) => {
      if (!(error instanceof KubeError) || isUnavailable(error)) throw error
      refused.push(`Secret ${name} is refused: ${error.message}`)
      outdated.add(one.node.id)
      return stored()
    }
    const secret = await (isValid
      ? applyOwn(pass, kinds.secret, desired, nameConflicts).catch(onRefused)
      : stored())
    if (secret === null || !isOwnedBy(cluster, secret)) unconfigured.add(one.node.id)
  }
  return { unconfigured, outdated }
}

/** Returns why Kubernetes refuses the labels and annotations that need no restart. */
async function reconcileMetadata(pass: Pass): Promise<string[]> {
  for (const { id, pool } of pass.nodes) {
    const present = pass.pods.get(id)
    if (present === undefined) continue
    try {
      const problem = await followTemplate(
        pass,
        kinds.pod,
        present,
        liveMetadata(pass.cluster, pool),
      )
      if (problem !== null) return [problem]
    } catch (error) {
      // Lost pods are made again all the same.
      if (!(error instanceof KubeError) || isUnavailable(error)) throw error
      return [`Pod ${present.metadata.name} cannot follow its template: ${error.message}`]
    }
  }
  return []
}

/**
 * Whether only the update policy or a missing address delays the update. That needs no polling: a
 * watch or the timer of the window starts the next pass.
 */
function isHeld({ create, blockedBy }: RolloutDecision, held: HeldBack | null): held is HeldBack {
  return held !== null && create.length === 0 && blockedBy[0] === held.why
}

function pollMs({ remaining, create }: RolloutDecision): number | null {
  return remaining > 0 || create.length > 0 ? rollingRequeueMs : null
}

function sooner(a: number | null, b: number | null): number | null {
  return a === null || b === null ? (a ?? b) : Math.min(a, b)
}

function rolloutNode(pass: Pass, all: readonly PodFacts[], facts: PodFacts): RolloutNode {
  const { node, cluster } = facts
  const present = pass.pods.get(node.id)
  const { state } = viewOf(present)
  const serves = (id: number) => pass.live?.brokers.some((one) => one.id === id && !one.isFenced)
  const restoreReason = present === undefined ? null : whyRestoreRestarts(pass, present, facts)
  return {
    id: node.id,
    brokerIds: node.brokerIds,
    servingIds: brokerCountIn(present) > 1 ? node.brokerIds.filter(serves) : [],
    pod: podName(cluster.metadata.name, node),
    isBroker: hasRole(node.pool, 'broker'),
    isController: hasRole(node.pool, 'controller'),
    // Restoring brokers serve nobody, and wait for each other: they cannot go one at a time.
    state: restoreReason !== null && state === 'starting' ? 'pending' : state,
    isOverdue: isOverdue(present, pass.nowMs),
    restartReason:
      present === undefined
        ? null
        : (restoreReason ?? whyOutdated(present, facts) ?? whyRecovered(pass, present)),
    protectionReason: whyPodIsProtected(pass, node.id) ?? whyReturnedPodStays(pass, all, facts),
  }
}

function whyRestoreRestarts({ bucket }: Pass, present: Pod, facts: PodFacts): string | null {
  if (!bucket.isFounding) return null
  const begun = present.metadata.annotations?.[annotationKeys.restore]
  if (begun !== facts.properties.restoreKey) return 'the restore has changed'
  return begun === undefined ? null : whyOutdated(present, facts)
}

/** Its first container would run again when its machine restarts. */
function whyRecovered(pass: Pass, present: Pod): string | null {
  const hasRecovered = present.metadata.annotations?.[annotationKeys.recover] !== undefined
  if (!hasRecovered || requestedRecovery(pass.cluster) !== null) return null
  // A request that was withdrawn leaves the pod stuck. Otherwise the new quorum needs it at first.
  const controllers = pass.nodes.filter(({ pool }) => hasRole(pool, 'controller'))
  const isSpare = controllers.every(({ id }) => pass.live?.quorum.caughtUp.includes(id))
  return isSpare || viewOf(present).state === 'stuck' ? 'its recovery has ended' : null
}

function whyOutdated(present: Pod, facts: PodFacts): string | null {
  const { annotations = {} } = present.metadata
  if (!isOfSpec(present, facts)) return 'the pod is not what the spec says'
  // Without the dynamic value, a node falls back on the one that it has read from its file.
  const started = annotations[annotationKeys.startConfigs]?.split(',') ?? []
  const removed = started.find((name) => !facts.properties.dynamic.includes(name))
  if (removed !== undefined) return `it started with ${removed}, which the spec no longer has`
  if (isToMove(present)) return 'it shares a machine, and another one is free'
  return annotations[annotationKeys.restartAt] === undefined ? null : 'asked for'
}

async function replacePod(
  pass: Pass,
  nodes: readonly RolloutNode[],
  facts: PodFacts,
): Promise<void> {
  const { id } = facts.node
  const present = pass.pods.get(id)
  if (present === undefined) return
  const reason = nodes.find((node) => node.id === id)?.restartReason ?? ''
  await noteReplacement(pass, present, facts)
  await pass.client.delete(kinds.pod, present, {}, pass.signal)
  await recordRoll(pass, 'PodReplaced', `replacing ${present.metadata.name}: ${reason}`)
}

function isNew({ cluster, live, pods: present }: Pass): boolean {
  return live === null && cluster.status?.clusterId === undefined && present.size === 0
}

function reportBlocked({ events, cluster }: Pass, { blockedBy, next }: RolloutDecision) {
  const note = `node ${next} waits: ${blockedBy.join('; ')}`
  return events.record(cluster, { type: 'Normal', reason: 'RollWaits', action: 'Roll', note })
}

function result(
  pass: Pass,
  nodes: readonly RolloutNode[],
  decision: RolloutDecision,
): Omit<StepResult, 'requeueAfterMs'> {
  const { next, reason, remaining, blockedBy } = decision
  const ready = nodes.filter(({ state }) => state === 'ready')
  const before = pass.cluster.status?.rollout
  const name = nodes.find(({ id }) => id === next)?.pod
  const rollout = {
    ...(reason !== null && { reason }),
    ...(name !== undefined && { next: name }),
    remaining,
    blockedBy,
    since: before?.since ?? new Date(pass.nowMs).toISOString().replace(/\.\d+Z$/, 'Z'),
    awaitingApproval: blockedBy.some((text) => text.includes('approval')),
  }
  return {
    finding: finding(pass, nodes, ready, decision),
    status: { ...countsOf(pass, ready), ...(remaining > 0 && { rollout }) },
  }
}

function countsOf({ nodes }: Pass, ready: readonly RolloutNode[]) {
  return {
    brokers: nodes.filter(({ pool }) => hasRole(pool, 'broker')).length,
    readyBrokers: ready.filter(({ isBroker }) => isBroker).length,
    nodes: nodes.map(({ id, pool, zone, brokerCount }) => ({
      id,
      pool: pool.name,
      roles: pool.roles,
      ready: ready.some((node) => node.id === id),
      ...(zone !== null && { zone }),
      ...(brokerCount > 1 && { brokerCount }),
    })),
  }
}

function finding(
  pass: Pass,
  nodes: readonly RolloutNode[],
  ready: readonly RolloutNode[],
  { remaining, blockedBy }: RolloutDecision,
): Finding {
  if (ready.length < nodes.length) {
    const details = nodes.flatMap(({ id, pod: name, state }) => {
      if (state === 'ready') return []
      const { detail, silentMachine } = viewOf(pass.pods.get(id))
      if (silentMachine !== undefined) {
        const fix = 'once it is off, give it the taint node.kubernetes.io/out-of-service'
        return [
          `the machine ${silentMachine} of ${name} does not respond: ${fix}`,
          giveUpAdvice(pass, id) ?? [],
        ].flat()
      }
      const reported = detail === null ? `${name} is ${state}` : `${name} is ${state}: ${detail}`
      return [reported, giveUpAdvice(pass, id) ?? []].flat()
    })
    return bad('PodsNotReady', details.join('; '))
  }
  if (remaining === 0) return good('PodsReady', `${nodes.length} pods are ready`)
  const why = blockedBy.length > 0 ? `; waiting: ${blockedBy.join('; ')}` : ''
  return bad('Rolling', `${remaining} pods are still to be replaced${why}`)
}
