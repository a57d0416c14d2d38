// The condition UpgradeFinalized: raises the cluster's feature level to that of this release, which
// ends the way back. It is no part of Ready: a cluster serves all it did before without it.

import { metadataLevel, previousRelease } from '@samsa/controller/features'
import { AdminError } from '../cluster/admin.ts'
import { bad, type Finding, good, unknown } from '../status/conditions.ts'
import type { Pass } from './step.ts'

export const finalizedCondition = 'UpgradeFinalized'

/** Only a cluster that `isReady` has shown that the new release works. */
export async function finalizeUpgrade(pass: Pass, isReady: boolean): Promise<Finding> {
  const { cluster, clusterId, live, admin, events, signal } = pass
  if (live === null || live.clusterId !== clusterId) {
    return unknown('ClusterUnreachable', 'the brokers cannot be asked')
  }
  if (live.level >= metadataLevel) return good('Finalized')
  const wayBack = `the nodes can go back to ${previousRelease}, and newer features are refused`
  if (cluster.spec.finalizeUpgrade === false) {
    return bad('HeldBack', `spec.finalizeUpgrade is false: ${wayBack}`)
  }
  if (!isReady) return bad('NotReady', `the cluster is not ready: ${wayBack}`)
  try {
    if (!(await admin.finalizeUpgrade(metadataLevel, signal))) {
      return bad('EarlierRelease', "the nodes run an earlier release than the operator's")
    }
  } catch (error) {
    if (!(error instanceof AdminError)) throw error
    return bad('Refused', error.message)
  }
  const note = `the upgrade is finalized: the nodes can no longer go back to ${previousRelease}`
  await events.record(cluster, { type: 'Normal', reason: 'Finalized', action: 'Finalize', note })
  return good('Finalized')
}
