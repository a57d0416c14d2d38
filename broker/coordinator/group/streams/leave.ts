// Removes members of a streams group that leave or time out.

import { BrokerError } from '../../../runtime/errors.ts'
import type { Changes } from '../changes.ts'
import { unknownMember } from '../consumer/identify.ts'
import type { StreamsHeartbeatRequest } from '../messages.ts'
import type { Step } from '../step.ts'
import { changeStreams } from './apply.ts'
import type { StreamsHeartbeatResult } from './heartbeat-result.ts'
import { streamsHeartbeatError } from './request-check.ts'
import type { StreamsGroup } from './streams-group.ts'

export function leaveStreamsGroup(
  step: Step,
  changes: Changes,
  request: StreamsHeartbeatRequest,
): StreamsHeartbeatResult {
  const { groupId, memberId, memberEpoch } = request
  const group = step.state.groups.get(groupId)
  if (group?.type !== 'streams') {
    const what = group === undefined ? 'not found' : 'is not a streams group'
    throw new BrokerError('GROUP_ID_NOT_FOUND', `Group ${groupId} ${what}.`)
  }
  if (!group.members.has(memberId)) throw unknownMember(groupId, memberId)
  if (request.shutdownApplication) group.shutdownRequestedBy ??= memberId
  removeStreamsMembers(changes, group, [memberId])
  const { response } = streamsHeartbeatError('NONE')
  return { response: { ...response, memberId, memberEpoch }, missingTopics: [] }
}

/** The group's epoch increases, so that the others take over their tasks. */
export function removeStreamsMembers(
  changes: Changes,
  group: StreamsGroup,
  memberIds: readonly string[],
): void {
  if (memberIds.length === 0) return
  const { groupId } = group
  for (const memberId of memberIds) {
    changeStreams(changes, { type: 'current', groupId, memberId, value: null })
    changeStreams(changes, { type: 'target', groupId, memberId, value: null })
    changeStreams(changes, { type: 'member', groupId, memberId, value: null })
  }
  const { groupEpoch, metadataHash, validatedTopologyEpoch, assignmentConfigs } = group
  const value = {
    epoch: groupEpoch + 1,
    metadataHash,
    validatedTopologyEpoch,
    assignmentConfigs,
  }
  changeStreams(changes, { type: 'metadata', groupId, value })
  changes.afterwards(() => {
    for (const memberId of memberIds) group.deadlines.delete(memberId)
    if (group.members.size === 0) group.shutdownRequestedBy = null
  })
}
