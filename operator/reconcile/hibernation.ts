// Stops all pods of a cluster that has spec.hibernated. Everything else stays, so the usual pass
// wakes it: that renews what has expired meanwhile, and creates the missing pods.

import { consoleName } from '../desired/console.ts'
import { isOwnedBy, labelKeys } from '../desired/names.ts'
import { kinds, type Pod, type VolumeClaim } from '../kube/objects.ts'
import { isBeingDeleted, nodeIdOf } from '../observe/volumes.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { bad, type Finding, good, unknown } from '../status/conditions.ts'
import type { Pass } from '../steps/step.ts'
import { ownPods } from './restored-pods.ts'

type PassContext = Pick<Pass, 'cluster' | 'client' | 'events' | 'signal'>

export interface Hibernation {
  readonly findings: ReadonlyMap<string, Finding>
  /** Undefined: unchanged. */
  readonly status: KafkaCluster['status']
}

/** Conditions that only running nodes can tell. */
const ofRunning = ['PodsReady', 'QuorumHealthy', 'ConsoleReady', 'Degraded', 'BackupReady']

/** Pods and claims are watched, so it needs no polling. */
export async function hibernate(where: PassContext): Promise<Hibernation> {
  const { cluster, client, events, signal } = where
  const { name, namespace } = cluster.metadata
  const selected = { namespace, labelSelector: `${labelKeys.cluster}=${name}` }
  const pods = await ownPods(where, (await client.list<Pod>(kinds.pod, selected, signal)).items)
  const claims = await client.list<VolumeClaim>(kinds.volumeClaim, selected, signal)
  const toDelete = claims.items.filter(
    (claim) => isBeingDeleted(claim) && pods.some((pod) => nodeIdOf(pod) === nodeIdOf(claim)),
  )
  if (toDelete.length > 0) {
    const names = toDelete.map(({ metadata }) => metadata.name).join(', ')
    const fix = 'take spec.hibernated out, and follow StorageReady'
    const why = `no pod is stopped, because the deleted claims ${names} would go with them: ${fix}`
    return { findings: new Map([['Ready', bad('ClaimDeleted', why)]]), status: undefined }
  }
  await stopConsole(where)
  // Brokers need the controllers to stop in order.
  const brokers = pods.filter(
    ({ metadata }) => metadata.labels?.[labelKeys.isController] !== 'true',
  )
  for (const pod of brokers.length > 0 ? brokers : pods) {
    if (pod.metadata.deletionTimestamp !== undefined) continue
    await client.delete(kinds.pod, pod, {}, signal)
    const note = `stopping ${pod.metadata.name}: spec.hibernated is true`
    await events.record(cluster, { type: 'Normal', reason: 'Hibernating', action: 'Stop', note })
  }
  return { findings: findingsOf(pods.length), status: stoppedStatus(cluster) }
}

async function stopConsole({ cluster, client, signal }: PassContext): Promise<void> {
  if (cluster.status?.console === undefined && cluster.spec.console === undefined) return
  const { namespace } = cluster.metadata
  const present = await client.get(kinds.deployment, namespace, consoleName(cluster), signal)
  if (present === null || !isOwnedBy(cluster, present)) return
  await client.merge(kinds.deployment, present, { spec: { replicas: 0 } }, signal)
}

function findingsOf(podCount: number): Map<string, Finding> {
  const isDone = podCount === 0
  const reason = isDone ? 'Hibernated' : 'Hibernating'
  const message = isDone ? 'spec.hibernated is true' : `${podCount} pods are still to stop`
  return new Map([
    ['Ready', bad(reason, message)],
    ['Progressing', (isDone ? bad : good)(reason, message)],
    ...ofRunning.map((type) => [type, unknown(reason, message)] as const),
  ])
}

function stoppedStatus({ status = {} }: KafkaCluster): Hibernation['status'] {
  const { leader: _leader, rollout: _rollout, nodes, ...rest } = status
  const stopped = nodes?.map((node) => ({ ...node, ready: false }))
  return { ...rest, readyBrokers: 0, ...(stopped && { nodes: stopped }) }
}
