// The machines (nodes of Kubernetes) that pods run on, for plans and for the condition
// ReplicasApart. Pure. That condition is no part of Ready: a cluster may have only one machine.

import { sharedMachines } from '@samsa/kafka-client/plan/shared-machines'
import { brokerIdStep } from '@samsa/proto/node-brokers'
import type { ClusterFacts } from '../cluster/admin.ts'
import { annotationKeys } from '../desired/names.ts'
import type { Pod } from '../kube/objects.ts'
import { bad, type Finding, good, unknown } from '../status/conditions.ts'
import type { Pass } from './step.ts'
import { heldBack } from './update-policy.ts'

const podOf = (pods: Pass['pods'], brokerId: number) =>
  pods.get(brokerId) ?? pods.get(brokerId % brokerIdStep)

/** The brokers have the machines of their pods. */
export function withMachines({ pods }: Pick<Pass, 'pods'>, live: ClusterFacts) {
  const brokers = live.brokers.map((one) => ({
    ...one,
    machine: podOf(pods, one.id)?.spec?.nodeName,
  }))
  return { ...live, brokers }
}

/** What the scheduler last said of a free machine for a pod (move-apart.ts). */
export interface Answer {
  readonly atMs: number
  readonly kind: 'free' | 'none' | 'unknown'
  /** The machine, or why there is none. */
  readonly text: string
}

export function answerOf({ metadata }: Pod): Answer | null {
  try {
    const found: Answer = JSON.parse(metadata.annotations?.[annotationKeys.freeMachine] ?? '')
    return Number.isFinite(found.atMs) ? found : null
  } catch {
    // The scheduler was not asked yet, or someone has edited its answer.
    return null
  }
}

const has = (key: string) => (pod: Pod) => pod.metadata.annotations?.[key] !== undefined
export const isToMove = has(annotationKeys.move)
export const hasMoved = has(annotationKeys.moved)

function sharing({ pods }: Pass, ids: readonly number[]): number[] {
  const placed = ids.map((id) => podOf(pods, id))
  return ids.filter((_, at) => {
    const machine = placed[at]?.spec?.nodeName
    return machine && placed.some((one) => one !== placed[at] && one?.spec?.nodeName === machine)
  })
}

/** Pods that share a machine and also a partition or the quorum. The newest was displaced last. */
export function crowdedPods(pass: Pass): Pod[] {
  if (pass.live === null) return []
  const { partitions, quorum } = pass.live
  const holders = [quorum.voters, ...partitions.map(({ replicas }) => replicas)]
  const createdMs = ({ metadata }: Pod) => Date.parse(metadata.creationTimestamp ?? '')
  const ids = holders.flatMap((one) => sharing(pass, one))
  return [...new Set(ids.flatMap((id) => podOf(pass.pods, id) ?? []))].sort(
    (a, b) => createdMs(b) - createdMs(a),
  )
}

export function machinesFinding(pass: Pass): Finding {
  if (pass.live === null) return unknown('ClusterUnreachable', 'the cluster cannot be asked')
  const { brokers, partitions, reassigning, quorum } = withMachines(pass, pass.live)
  const machines = new Map<number, string>()
  for (const { id, machine } of brokers) if (machine !== undefined) machines.set(id, machine)
  const shared = sharedMachines(partitions, machines)
  const voters = sharing(pass, quorum.voters)
  if (shared === null && voters.length === 0) {
    const holders = partitions.flatMap(({ replicas }) => (replicas.length > 1 ? replicas : []))
    const nowhere = [...new Set(holders)].filter((id) => !machines.has(id))
    if (nowhere.length === 0) return good('ReplicasApart')
    return unknown('NotScheduled', `brokers ${nowhere.join(', ')} are on no machine`)
  }
  // A moving partition has its old and its new replicas.
  if (reassigning > 0) return unknown('Moving', `${reassigning} partitions are moving`)
  const what = [
    ...(shared === null ? [] : [shared.text]),
    ...(voters.length === 0 ? [] : [`controllers ${voters.join(', ')} share a machine`]),
  ].join('; ')
  const [reason, why] = whyTogether(pass, shared?.isAvoidable === true)
  return bad(reason, `${what}; ${why}`)
}

function whyTogether(pass: Pass, helpsRebalance: boolean): [reason: string, why: string] {
  const pods = crowdedPods(pass)
  const moving = pods.find(isToMove)
  if (moving) return ['PodMoves', `${moving.metadata.name} moves to a free machine`]
  const answers = pods.flatMap((pod) =>
    hasMoved(pod) ? [] : [{ name: pod.metadata.name, ...answerOf(pod) }],
  )
  const answered = (kind?: Answer['kind']) => answers.find((one) => one.kind === kind)
  const [free, failed, none] = [answered('free'), answered('unknown'), answered('none')]
  if (free) {
    const until = heldBack(pass)?.why ?? 'waiting until the cluster is Ready and in sync'
    return ['MoveWaits', `${free.name} can move to ${free.text}, and is ${until}`]
  }
  if (helpsRebalance) {
    const fix = `give the KafkaCluster's annotation ${annotationKeys.rebalance} a new value`
    return ['MachinesShared', `to move the replicas apart, ${fix}`]
  }
  if (failed) return ['MachinesUnknown', `no free machine can be looked for: ${failed.text}`]
  if (answered(undefined)) {
    return ['MachinesUnknown', 'a free machine is looked for when the cluster is Ready and in sync']
  }
  if (none === undefined) {
    const fix = "check the pods' affinity and spread, and delete one of them to try again"
    return ['PodsPutBack', `the pods were restarted to move, and are together again: ${fix}`]
  }
  const said = `the scheduler says of ${none.name}: ${none.text}`
  return /volume/i.test(none.text ?? '')
    ? ['VolumesBound', `no free machine can reach the pods' volumes; ${said}`]
    : ['TooFewMachines', `add a machine, and a pod moves there; ${said}`]
}
