// Moves a pod off a machine that it shares with another holder of the same data, when the scheduler
// has a free machine for it. It only marks the pod; steps/pods.ts replaces it like any other.
// The successor is never moved again, so a scheduler that puts it back causes no loop.

import { annotationKeys } from '../desired/names.ts'
import { type KubeObject, kinds, type Pod } from '../kube/objects.ts'
import { disruptionOf } from './disruption.ts'
import { type Answer, answerOf, crowdedPods, hasMoved } from './machines.ts'
import { askScheduler } from './scout.ts'
import type { Pass } from './step.ts'
import { heldBack } from './update-policy.ts'

/** Soon after a drain the machine is likely to return; a small Kubernetes may never have one. */
const askAgain = { fractionOfAge: 0.25, minMs: 10_000, maxMs: 1_800_000 }

/** For a cluster that is Ready. Asks about one pod; the watch of its mark starts the next pass. */
export async function moveApart(pass: Pass): Promise<void> {
  const { client, signal, nowMs } = pass
  const crowded = crowdedPods(pass)
  if (crowded.length === 0 || disruptionOf(pass).blockedBy.length > 0) return
  const mayMove = heldBack(pass) === null
  const pod = crowded.find((one) => !hasMoved(one) && isDue(one, mayMove, nowMs))
  if (pod === undefined) return
  const found: Answer = { atMs: nowMs, ...(await askScheduler(pass, pod)) }
  const move = found.kind === 'free' && mayMove && { [annotationKeys.move]: 'true' }
  // The node's Secret has the pod's name, and outlasts the pod.
  if (move) await client.merge(kinds.secret, pod, { metadata: { annotations: move } }, signal)
  const annotations = { [annotationKeys.freeMachine]: JSON.stringify(found), ...move }
  await client.merge(kinds.pod, pod, { metadata: { uid: pod.metadata.uid, annotations } }, signal)
}

/** Call with each new pod of a node. */
export async function noteIfMoved({ client, signal }: Pass, pod: KubeObject): Promise<void> {
  const secret = await client.get(kinds.secret, pod.metadata.namespace, pod.metadata.name, signal)
  if (secret?.metadata.annotations?.[annotationKeys.move] === undefined) return
  const annotated = (key: string, value: string | null) => ({
    metadata: { annotations: { [key]: value } },
  })
  await client.merge(kinds.pod, pod, annotated(annotationKeys.moved, 'true'), signal)
  await client.merge(kinds.secret, secret, annotated(annotationKeys.move, null), signal)
}

function isDue(pod: Pod, mayMove: boolean, nowMs: number): boolean {
  const last = answerOf(pod)
  if (last === null || (last.kind === 'free' && mayMove)) return true
  const { fractionOfAge, minMs, maxMs } = askAgain
  const ageMs = last.atMs - Date.parse(pod.metadata.creationTimestamp ?? '')
  return nowMs - last.atMs >= Math.min(Math.max(ageMs * fractionOfAge, minMs), maxMs)
}
