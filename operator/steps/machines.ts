// The machines (nodes of Kubernetes) that pods run on, for plans and for the condition
// ReplicasApart. Pure. That condition is no part of Ready: a cluster may have only one machine.

import { sharedMachines } from '@samsa/kafka-client/plan/shared-machines'
import type { ClusterFacts } from '../cluster/admin.ts'
import { annotationKeys } from '../desired/names.ts'
import { bad, type Finding, good, unknown } from '../status/conditions.ts'
import type { Pass } from './step.ts'

/** The brokers have the machines of their pods. */
export function withMachines({ pods }: Pick<Pass, 'pods'>, live: ClusterFacts) {
  const brokers = live.brokers.map((one) => ({ ...one, machine: pods.get(one.id)?.spec?.nodeName }))
  return { ...live, brokers }
}

export function machinesFinding(pass: Pass): Finding {
  if (pass.live === null) return unknown('ClusterUnreachable', 'the cluster cannot be asked')
  const { brokers, partitions, reassigning } = withMachines(pass, pass.live)
  const machines = new Map<number, string>()
  for (const { id, machine } of brokers) if (machine !== undefined) machines.set(id, machine)
  const shared = sharedMachines(partitions, machines)
  if (shared === null) {
    const holders = partitions.flatMap(({ replicas }) => (replicas.length > 1 ? replicas : []))
    const nowhere = [...new Set(holders)].filter((id) => !machines.has(id))
    if (nowhere.length === 0) return good('ReplicasApart')
    return unknown('NotScheduled', `brokers ${nowhere.join(', ')} are on no machine`)
  }
  // A moving partition has its old and its new replicas.
  if (reassigning > 0) return unknown('Moving', `${reassigning} partitions are moving`)
  if (!shared.isAvoidable) {
    const fix = 'add machines, and delete pods that share one so that they move there'
    return bad('TooFewMachines', `${shared.text}; ${fix}`)
  }
  const fix = `give the KafkaCluster's annotation ${annotationKeys.rebalance} a new value`
  return bad('MachinesShared', `${shared.text}; to move them apart, ${fix}`)
}
