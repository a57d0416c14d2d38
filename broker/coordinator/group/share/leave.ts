// Removes members of a share group that leave or time out.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import type { Changes } from '../changes.ts'
import { unknownMember } from '../consumer/identify.ts'
import { leaveEpoch } from '../member-epochs.ts'
import type { ShareHeartbeatRequest, ShareHeartbeatResponse } from '../messages.ts'
import type { Step } from '../step.ts'
import { changeShare } from './apply.ts'
import type { ShareGroup } from './share-group.ts'
import { refreshEpoch } from './target.ts'

export function leaveShareGroup(
  step: Step,
  changes: Changes,
  { groupId, memberId }: ShareHeartbeatRequest,
): ShareHeartbeatResponse {
  const group = step.state.groups.get(groupId)
  if (group?.type !== 'share') throw notAShareGroup(groupId, group !== undefined)
  if (!group.members.has(memberId)) throw unknownMember(groupId, memberId)
  removeShareMembers(step, changes, { group, memberIds: [memberId] })
  return { errorCode: errorCodes.NONE, memberId, memberEpoch: leaveEpoch, heartbeatIntervalMs: 0 }
}

export function notAShareGroup(groupId: string, isOther: boolean): BrokerError {
  const message = isOther
    ? `Group ${groupId} is not a share group.`
    : `Share group ${groupId} not found.`
  return new BrokerError('GROUP_ID_NOT_FOUND', message)
}

/** The group's epoch increases, so that the others take over their partitions. */
export function removeShareMembers(
  step: Step,
  changes: Changes,
  { group, memberIds }: { group: ShareGroup; memberIds: readonly string[] },
): void {
  if (memberIds.length === 0) return
  const { groupId } = group
  for (const memberId of memberIds) {
    changeShare(changes, { type: 'current', groupId, memberId, value: null })
    changeShare(changes, { type: 'target', groupId, memberId, value: null })
    changeShare(changes, { type: 'member', groupId, memberId, value: null })
  }
  refreshEpoch(step, changes, { group, must: true })
  changes.afterwards(() => {
    for (const memberId of memberIds) group.deadlines.delete(memberId)
  })
}
