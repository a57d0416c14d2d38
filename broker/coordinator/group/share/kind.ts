// Implements GroupKind for share groups (KIP-932). They have no committed offsets, so the APIs for
// consumers' offsets do not find them.

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { joinError } from '../classic/responses.ts'
import { commitChanges } from '../commit-changes.ts'
import { restartSessions } from '../deadlines.ts'
import { type GroupKind, listedByType } from '../kind.ts'
import type { DescribedShareGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import { armForMembers, overdueMembers } from '../timer.ts'
import { applyShareRecord } from './apply.ts'
import { describeShareError, describeShareGroup } from './describe.ts'
import { removeShareMembers } from './leave.ts'
import { shareMemory } from './memory.ts'
import { deleteStateFirst, forgetTopics } from './offsets.ts'
import type { ShareGroup } from './share-group.ts'
import {
  decodeShareRecord,
  encodeShareRecord,
  isShareKey,
  type ShareGroupRecord,
} from './share-records.ts'

declare module '../group.ts' {
  interface GroupsByType {
    readonly share: ShareGroup
  }
}

export const shareKind: GroupKind<ShareGroup, DescribedShareGroup> = {
  listed: listedByType,
  describe: {
    respond: (step, { groupId }) => describeShareGroup(step, groupId),
    refuse: describeShareError,
    waitsForWrite: true,
  },
  memory: shareMemory,
  onLoaded: restartSessions,
  onRestored: restartSessions,
  onTimeout: onShareTimeout,
  onRequest(step, _, event) {
    if (event.type !== 'joinGroup') return false
    const { token, request } = event
    step.respond(token, joinError(request.memberId, 'INCONSISTENT_GROUP_PROTOCOL'))
    return true
  },
  onDelete: deleteStateFirst,
  onTopicsDeleted: (step, group, topics) =>
    forgetTopics(
      step,
      group,
      topics.map(({ id }) => id),
    ),
  tombstones: (group) => shareTombstones(group).map(encodeShareRecord),
  readRecord(key, value) {
    if (!isShareKey(key)) return null
    const record = decodeShareRecord(key, value)
    return { type: 'change', record, apply: (state) => applyShareRecord(state, record) }
  },
  offsets: null,
}

/** The records that remove the group, in Kafka's order. */
function shareTombstones(group: ShareGroup): ShareGroupRecord[] {
  const { groupId } = group
  const memberIds = [...new Set([...group.members.keys(), ...group.targets.keys()])]
  const ofMembers = (type: 'current' | 'target' | 'member') =>
    memberIds.map((memberId) => ({ type, groupId, memberId, value: null }))
  return [
    ...ofMembers('current'),
    ...ofMembers('target'),
    { type: 'targetEpoch', groupId, value: null },
    ...ofMembers('member'),
    { type: 'statePartitions', groupId, value: null },
    { type: 'epoch', groupId, value: null },
  ]
}

/** Removes members of a share group that did not send a heartbeat in time. */
function onShareTimeout(step: Step, group: ShareGroup): void {
  group.timerAtMs = noDeadline
  const overdue = overdueMembers(step, group)
  const changes = new Changes(step.state, group.groupId)
  removeShareMembers(step, changes, { group, memberIds: overdue })
  commitChanges(step, changes, null)
  armForMembers(step, group)
}
