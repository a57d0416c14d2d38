// Summarises the state of a pod for the decisions of the operator. Pure.

import type { V1ContainerStateTerminated } from '@kubernetes/client-node'
import type { Json, Pod } from '../kube/objects.ts'
import type { PodState } from '../rollout/facts.ts'

/**
 * Waiting reasons of a container that make its pod count as stuck, though the kubelet keeps trying.
 */
const hopeless: ReadonlySet<string> = new Set([
  'CrashLoopBackOff',
  'ImagePullBackOff',
  'ErrImagePull',
  'InvalidImageName',
  'ErrImageNeverPull',
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
])

export interface PodView {
  readonly state: PodState
  /** The reason for people, if the pod is stuck, has ended or has failed before. */
  readonly detail: string | null
  /** The pod was ready when its machine last reported. */
  readonly silentMachine?: string
}

/** Evicted, or shut down with its Kubernetes node: such a pod never starts again. */
export function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Failed' || status?.phase === 'Succeeded'
}

/** As long as Strimzi waits for a pod. */
export const readyWithinMs = 300_000

/** Whether it runs, and has not been ready for a long time. */
export function isOverdue(pod: Pod | undefined, nowMs: number): boolean {
  if (viewOf(pod).state !== 'starting') return false
  const ready = pod?.status?.conditions?.find(({ type }) => type === 'Ready')
  return nowMs - Date.parse(ready?.lastTransitionTime ?? '') >= readyWithinMs
}

export function isUnschedulable({ status }: Pod): boolean {
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled')
  return scheduled?.status === 'False' && scheduled.reason === 'Unschedulable'
}

export function viewOf(pod: Pod | undefined): PodView {
  if (pod === undefined) return { state: 'missing', detail: null }
  if (pod.metadata.deletionTimestamp !== undefined) return { state: 'terminating', detail: null }
  const { phase, reason: why, conditions = [], ...rest } = pod.status ?? {}
  const containerStatuses = [rest.initContainerStatuses ?? [], rest.containerStatuses ?? []].flat()
  // steps/lost-pods.ts deletes it.
  if (hasEnded(pod)) return { state: 'terminating', detail: why ?? `it has ${phase}` }
  const condition = (type: string) => conditions.find((one) => one.type === type)
  if (condition('Ready')?.status === 'True') return { state: 'ready', detail: null }
  if (isUnschedulable(pod)) {
    return { state: 'stuck', detail: condition('PodScheduled')?.message ?? 'no place for it' }
  }
  // The kubelet sets both conditions; Kubernetes takes only Ready back when the kubelet is silent.
  const isGated = condition('Ready')?.reason === 'ReadinessGatesNotReady'
  if (
    condition('Ready')?.status === 'False' &&
    condition('ContainersReady')?.status === 'True' &&
    !isGated
  ) {
    return { state: 'starting', detail: null, silentMachine: pod.spec?.nodeName ?? '' }
  }
  const [failure = null] = containerStatuses.flatMap(
    ({ state, lastState }) => failureOf(state?.terminated ?? lastState?.terminated) ?? [],
  )
  for (const { state } of containerStatuses) {
    const { reason = '', message = '' } = state?.waiting ?? {}
    if (!hopeless.has(reason)) continue
    const cause = reason === 'CrashLoopBackOff' ? (failure ?? message) : message
    return { state: 'stuck', detail: `${reason}: ${cause}`.trim() }
  }
  return { state: phase === 'Pending' ? 'pending' : 'starting', detail: failure }
}

const lastWordsMax = 1_500

/** The message is the end of the container's log, where `samsa` says why it gives up. */
function failureOf(ended: Json<V1ContainerStateTerminated> | undefined): string | null {
  const { exitCode = 0, reason, message = '' } = ended ?? {}
  if (exitCode === 0) return null
  if (reason === 'OOMKilled') return 'it ran out of memory: raise resources.limits.memory'
  const lines = message.split('\n').filter((line) => line.trim() !== '')
  const last = lines.findLast((line) => /^(samsa\b|\w*Error\b)/.test(line)) ?? lines.at(-1)
  const words = last === undefined ? '' : `: ${last.slice(0, lastWordsMax)}`
  return `it ended with code ${exitCode}${words}`
}
