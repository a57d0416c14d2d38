// Removes members that leave, leave temporarily (static ones), or time out. If only members of the
// classic protocol remain, the group may be converted to a classic one (downgrade.ts).

import { errorCodes } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import type { Changes } from '../changes.ts'
import { staticLeaveEpoch } from '../member-epochs.ts'
import type { ConsumerHeartbeatRequest, ConsumerHeartbeatResponse } from '../messages.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, regexOf } from './consumer-member.ts'
import { downgradeGroup, mayDowngrade } from './downgrade.ts'
import { removeMember, staticMember, unknownMember } from './identify.ts'
import { noPartitions } from './partitions.ts'
import { dropUnused } from './regex.ts'
import { refreshEpoch } from './subscription.ts'

export function leaveConsumerGroup(
  step: Step,
  changes: Changes,
  { groupId, memberId, instanceId, memberEpoch }: ConsumerHeartbeatRequest,
): ConsumerHeartbeatResponse {
  const group = step.state.groups.get(groupId)
  if (group?.type !== 'consumer') {
    throw new BrokerError('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a consumer group.`)
  }
  const member =
    instanceId === null
      ? group.members.get(memberId)
      : staticMember(group, { instanceId, memberId })
  if (member === undefined) throw unknownMember(groupId, memberId)
  if (memberEpoch === staticLeaveEpoch) {
    // The member will return: its partitions are reserved until its session ends.
    const value = {
      ...member,
      memberEpoch: staticLeaveEpoch,
      pendingRevocation: noPartitions,
    }
    changeConsumer(changes, { type: 'current', groupId, memberId, value })
  } else {
    removeMembers(step, changes, { group, members: [member] })
  }
  return { errorCode: errorCodes.NONE, memberId, memberEpoch, heartbeatIntervalMs: 0 }
}

/**
 * Removes members permanently. The group's epoch increases, or the group is downgraded and
 * rebalances, so that the others take over their partitions.
 */
export function removeMembers(
  step: Step,
  changes: Changes,
  { group, members }: { group: ConsumerGroup; members: readonly ConsumerMember[] },
): void {
  if (members.length === 0) return
  const leaving = new Set(members.map(({ memberId }) => memberId))
  if (mayDowngrade(step, group, leaving)) {
    downgradeGroup(step, changes, { group, leaving, rebalances: true })
    return
  }
  for (const { memberId } of members) removeMember(changes, group, memberId)
  for (const member of members) dropUnused(changes, group, regexOf(member))
  refreshEpoch(step, changes, { group, must: true })
  changes.afterwards(() => {
    for (const memberId of leaving) group.deadlines.delete(memberId)
  })
}
