// The security context of all pods of a cluster, as the restricted Pod Security Standard requires.
// A change here replaces the pods of all nodes.

import type { NodeImage } from './image.ts'

const userId = 1000

/** OpenShift refuses ids outside the namespace's range, and fills in those that are left out. */
export function restrictedPod({ hasAssignedUser }: NodeImage) {
  return {
    runAsNonRoot: true,
    ...(hasAssignedUser !== true && { runAsUser: userId, runAsGroup: userId, fsGroup: userId }),
    fsGroupChangePolicy: 'OnRootMismatch',
    seccompProfile: { type: 'RuntimeDefault' },
  }
}

export const restrictedContainer = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
} as const
