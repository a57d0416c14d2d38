// Carries out the annotation samsa.io/recover: replaces the first controller's pod by one that
// founds a new quorum, reports the outcome, and removes the annotation, so that it cannot start
// another recovery later.

import { annotationKeys } from '../desired/names.ts'
import { founderId, recoveryContainerName, requestedRecovery } from '../desired/recovery.ts'
import { kinds } from '../kube/objects.ts'
import { whyPodIsProtected } from './lost-volumes.ts'
import type { Pass } from './step.ts'

/** The limit of an event's note. */
const noteCharsMax = 1_000

export function hasLeader({ live }: Pass): boolean {
  return live !== null && live.quorum.leaderId >= 0
}

export async function recoverIfRequested(pass: Pass): Promise<void> {
  const { cluster, client, reached, signal } = pass
  if (cluster.metadata.annotations?.[annotationKeys.recover] === undefined) return
  const request = requestedRecovery(cluster)
  if (request === null) {
    return finish(pass, `refused: ${annotationKeys.recover} must be true, force or ignore-bucket`)
  }
  const id = founderId(reached)
  const pod = pass.pods.get(id)
  const isRequested = pod?.metadata.annotations?.[annotationKeys.recover] === request
  const run = pod?.status?.initContainerStatuses?.find(({ name }) => name === recoveryContainerName)
  const { exitCode, message = '' } = (isRequested && run?.state?.terminated) || {}
  if (exitCode === 0) return finish(pass, message.trim().replaceAll('\n', '; '))
  // A recovered quorum may answer before the pod's status has the report.
  if (hasLeader(pass) && !isRequested)
    return finish(pass, 'nothing to recover: the quorum has a leader')
  if (pod === undefined || isRequested || pod.metadata.deletionTimestamp !== undefined) return

  const stays = whyPodIsProtected(pass, id)
  if (stays !== null) return recordEvent(pass, 'RecoveryWaits', stays)
  await client.delete(kinds.pod, pod, {}, signal)
  await recordEvent(pass, 'Recovering', `${pod.metadata.name} starts again, to found a new quorum`)
}

async function finish(pass: Pass, report: string): Promise<void> {
  await recordEvent(pass, 'RecoveryEnded', report.slice(0, noteCharsMax))
  const annotations = { [annotationKeys.recover]: null, [annotationKeys.lastRecovery]: report }
  await pass.client.merge(
    kinds.kafkaCluster,
    pass.cluster,
    { metadata: { annotations } },
    pass.signal,
  )
}

function recordEvent({ events, cluster }: Pass, reason: string, note: string): Promise<void> {
  return events.record(cluster, { type: 'Warning', reason, action: 'Recover', note })
}
