// The state of the controller quorum, from DescribeQuorum. Pure. A voter counts as caught up if the
// leader has recently seen that it has all committed records. Both times are the leader's own, so
// no clocks are compared.

import type { Quorum } from '@samsa/kafka-client/nodes/quorum'
import type { ClusterFacts } from './admin.ts'

/** Followers report every few hundred milliseconds. */
const caughtUpWithinMs = 3_000

export function quorumFacts({ leaderId, highWatermark, members }: Quorum): ClusterFacts['quorum'] {
  const voters = members.filter(({ isVoter }) => isVoter)
  const observers = members.filter(({ isVoter }) => !isVoter)
  const nowMs = voters.find(({ id }) => id === leaderId)?.lastCaughtUpMs ?? 0
  const caughtUp = voters.filter(
    ({ id, logEndOffset, lastCaughtUpMs }) =>
      id === leaderId ||
      (logEndOffset >= highWatermark && nowMs - lastCaughtUpMs <= caughtUpWithinMs),
  )
  return {
    voters: voters.map(({ id }) => id),
    leaderId,
    caughtUp: leaderId < 0 ? [] : caughtUp.map(({ id }) => id),
    voterDirectories: directories(voters),
    observerDirectories: directories(observers),
  }
}

function directories(members: Quorum['members']): Map<number, string> {
  return new Map(members.map(({ id, directoryId }) => [id, directoryId]))
}
