// Implements GroupKind for groups of Kafka Streams (KIP-1071).

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { joinInPlaceOf } from '../classic/make-room.ts'
import { joinError } from '../classic/responses.ts'
import { commitChanges } from '../commit-changes.ts'
import { type GroupKind, listedByType, sinceCommit, undescribed } from '../kind.ts'
import type { DescribedStreamsGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import { armForMembers, overdueMembers } from '../timer.ts'
import { applyStreamsRecord } from './apply.ts'
import { restartDeadlines } from './deadlines.ts'
import { describeStreamsGroup } from './describe.ts'
import { removeStreamsMembers } from './leave.ts'
import { streamsMemory } from './memory.ts'
import {
  validateStreamsCommit,
  validateStreamsFetch,
  validateStreamsTransactional,
} from './offsets.ts'
import type { StreamsGroup } from './streams-group.ts'
import {
  decodeStreamsRecord,
  encodeStreamsRecord,
  isStreamsKey,
  type StreamsGroupRecord,
} from './streams-records.ts'
import { refreshTarget } from './target.ts'

declare module '../group.ts' {
  interface GroupsByType {
    readonly streams: StreamsGroup
  }
}

export const streamsKind: GroupKind<StreamsGroup, DescribedStreamsGroup> = {
  listed: listedByType,
  describe: {
    respond: (step, { groupId }) => describeStreamsGroup(step, groupId),
    refuse: undescribed,
    waitsForWrite: true,
  },
  memory: streamsMemory,
  onLoaded: restartDeadlines,
  onRestored: restartDeadlines,
  onTimeout: onStreamsTimeout,
  onRequest(step, group, event) {
    if (event.type !== 'joinGroup') return false
    const { token, request } = event
    if (group.members.size === 0) joinInPlaceOf(step, { group, tombstones }, event)
    else step.respond(token, joinError(request.memberId, 'INCONSISTENT_GROUP_PROTOCOL'))
    return true
  },
  tombstones,
  readRecord(key, value) {
    if (!isStreamsKey(key)) return null
    const record = decodeStreamsRecord(key, value)
    return { type: 'change', record, apply: (state) => applyStreamsRecord(state, record) }
  },
  offsets: {
    validateCommit: (_, group, event) => validateStreamsCommit(group, event),
    validateTransactional: (_, group, { memberId, generationId: epoch, topics }) =>
      validateStreamsTransactional(group, { memberId, epoch, topics }),
    validateFetch: validateStreamsFetch,
    validateDelete: () => null,
    retentionStart: () => sinceCommit,
    mayExpire: () => true,
  },
}

function tombstones(group: StreamsGroup) {
  return streamsTombstones(group).map(encodeStreamsRecord)
}

/**
 * Handles the deadlines of a streams group: removes members that sent no heartbeat or did not give
 * up tasks in time, and creates the assignment that waited for the initial rebalance delay. Each
 * group has one timer; when it fires, everything that is due is handled.
 */
function onStreamsTimeout(step: Step, group: StreamsGroup): void {
  group.timerAtMs = noDeadline
  const overdue = overdueMembers(step, group)
  const changes = new Changes(step.state, group.groupId)
  if (group.initialDelayUntilMs <= step.now.monotonicMs) {
    group.initialDelayUntilMs = noDeadline
    if (group.members.size > 0) refreshTarget(step, changes, group)
  }
  removeStreamsMembers(changes, group, overdue)
  commitChanges(step, changes, null)
  armForMembers(step, group, group.initialDelayUntilMs)
}

/**
 * The records that remove a streams group, ordered so that none recreates a part of the group that
 * was removed before.
 */
function streamsTombstones(group: StreamsGroup): StreamsGroupRecord[] {
  const { groupId } = group
  const memberIds = new Set([...group.members.keys(), ...group.targets.keys()])
  return [
    ...Array.from(memberIds).flatMap((memberId) =>
      (['current', 'target', 'member'] as const).map((type) => ({
        type,
        groupId,
        memberId,
        value: null,
      })),
    ),
    { type: 'targetEpoch', groupId, value: null },
    { type: 'topology', groupId, value: null },
    { type: 'metadata', groupId, value: null },
  ]
}
