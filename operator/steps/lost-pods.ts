// Deletes pods that have ended, those on Kubernetes nodes that do not answer and those of an
// abandoned cluster, so that new pods can take their names. Leaves those that keep a deleted claim.

import { annotationKeys } from '../desired/names.ts'
import { kinds } from '../kube/objects.ts'
import { hasEnded } from '../observe/pods.ts'
import { whyPodIsProtected } from './lost-volumes.ts'
import { brokersOf, type Pass } from './step.ts'

/** A frozen node's leases on its volumes (broker/disk/lease) expire within this time. */
const leaseMs = 15_000

/**
 * Kubernetes never deletes a pod whose node does not answer, unless that node is deleted or has the
 * taint node.kubernetes.io/out-of-service. The pod's process may still run and write. So the pod is
 * force-deleted only if it uses leases on its volumes, which keep the next pod from writing while
 * the old one renews them, and once the cluster has fenced the node.
 */
export async function forceDeleteLostPods(pass: Pass): Promise<void> {
  const { cluster, pods: present, live, client, events, nowMs, signal } = pass
  const { lostNodeTimeoutSeconds } = cluster.spec
  if (live === null || lostNodeTimeoutSeconds === 0) return
  for (const [id, one] of present) {
    const { deletionTimestamp, name } = one.metadata
    if (deletionTimestamp === undefined || whyPodIsProtected(pass, id) !== null) continue
    const overMs = nowMs - Date.parse(deletionTimestamp)
    if (isAlive(pass, id) || overMs < Math.max(leaseMs, lostNodeTimeoutSeconds * 1_000)) continue
    if (one.metadata.annotations?.[annotationKeys.leases] !== 'true') {
      const fix = `taint ${one.spec?.nodeName} node.kubernetes.io/out-of-service once it is off`
      const note = `${name} may still write to its volumes: ${fix}`
      await events.record(cluster, { type: 'Warning', reason: 'PodLost', action: 'Wait', note })
      continue
    }
    await client.delete(kinds.pod, one, { gracePeriodSeconds: 0 }, signal)
    const seconds = Math.round(overMs / 1_000)
    const note = `${name} has not gone in ${seconds} s: its node is taken for lost`
    await events.record(cluster, { type: 'Warning', reason: 'PodLost', action: 'Replace', note })
  }
}

/** Whether the cluster hears from any broker or the controller of the node. */
export function isAlive(pass: Pass, id: number): boolean {
  if (pass.live === null) return false
  const { brokers, quorum } = pass.live
  const ids = brokersOf(pass, [id])
  return (
    brokers.some((one) => ids.includes(one.id) && !one.isFenced) || quorum.caughtUp.includes(id)
  )
}

/** Minimum age before deletion, so that a pod that its node keeps rejecting causes no busy loop. */
const ageMinMs = 30_000

/**
 * Deletes ended pods: Kubernetes keeps them, and with them their names. Returns when to check
 * again; null if there are none left.
 */
export async function deleteEndedPods(pass: Pass): Promise<number | null> {
  const { cluster, pods: present, client, events, nowMs, signal } = pass
  let requeueAfterMs: number | null = null
  for (const [id, one] of present) {
    const { creationTimestamp = '', deletionTimestamp, name } = one.metadata
    if (!hasEnded(one) || deletionTimestamp !== undefined) continue
    if (whyPodIsProtected(pass, id) !== null) continue
    if (nowMs - Date.parse(creationTimestamp) < ageMinMs) {
      requeueAfterMs = ageMinMs
      continue
    }
    await client.delete(kinds.pod, one, {}, signal)
    const note = `${name} has ended: ${one.status?.reason ?? one.status?.phase}`
    await events.record(cluster, { type: 'Warning', reason: 'PodEnded', action: 'Replace', note })
  }
  return requeueAfterMs
}

/** Pods that wait for an abandoned cluster must start again, with a config that founds one. */
export async function deleteAbandonedPods(pass: Pass): Promise<void> {
  const { cluster, clusterId, pods: present, client, events, signal } = pass
  if (clusterId !== null) return
  for (const one of present.values()) {
    const { annotations, deletionTimestamp } = one.metadata
    const former = annotations?.[annotationKeys.clusterId]
    if (former === undefined || deletionTimestamp !== undefined) continue
    await client.delete(kinds.pod, one, {}, signal)
    const next = cluster.spec.restore ? 'a new one is restored' : 'a new, empty one is founded'
    const note = `cluster ${former} is given up: ${next}`
    await events.record(cluster, { type: 'Warning', reason: 'Abandoned', action: 'Replace', note })
  }
}
