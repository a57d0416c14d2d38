// Implements GroupKind for groups of the consumer protocol (KIP-848).

import { Changes } from '../changes.ts'
import { noDeadline } from '../classic/classic-member.ts'
import { joinInPlaceOf } from '../classic/make-room.ts'
import { commitChanges } from '../commit-changes.ts'
import type { RequestEvent } from '../events.ts'
import { type GroupKind, listedByType, sinceCommit, undescribed } from '../kind.ts'
import type { DescribedConsumerGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import { armForMembers, overdueMembers } from '../timer.ts'
import { applyConsumerRecord } from './apply.ts'
import {
  heartbeatClassically,
  joinClassically,
  leaveClassically,
  syncClassically,
} from './classic-members.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { decodeConsumerRecord, encodeConsumerRecord, isConsumerKey } from './consumer-records.ts'
import { onDisconnected, restartDeadlines } from './deadlines.ts'
import { describeConsumerGroup } from './describe.ts'
import { groupTombstones } from './downgrade.ts'
import { removeMembers } from './leave.ts'
import { consumerMemory } from './memory.ts'
import {
  validateConsumerCommit,
  validateConsumerFetch,
  validateTransactionalCommit,
} from './offsets.ts'

declare module '../group.ts' {
  interface GroupsByType {
    readonly consumer: ConsumerGroup
  }
}

export const consumerKind: GroupKind<ConsumerGroup, DescribedConsumerGroup> = {
  listed: listedByType,
  describe: {
    respond: (step, { groupId }) => describeConsumerGroup(step, groupId),
    refuse: undescribed,
    waitsForWrite: true,
  },
  memory: consumerMemory,
  onLoaded: restartDeadlines,
  onRestored: restartDeadlines,
  onTimeout: onConsumerTimeout,
  onDisconnected,
  onRequest: onClassicRequest,
  tombstones,
  readRecord(key, value) {
    if (!isConsumerKey(key)) return null
    const record = decodeConsumerRecord(key, value)
    return { type: 'change', record, apply: (state) => applyConsumerRecord(state, record) }
  },
  offsets: {
    validateCommit: validateConsumerCommit,
    validateTransactional: (step, group, { memberId, generationId: epoch, topics }) =>
      validateTransactionalCommit(step, group, { memberId, epoch, topics }),
    validateFetch: validateConsumerFetch,
    validateDelete: () => null,
    retentionStart: () => sinceCommit,
    mayExpire: () => true,
  },
}

function tombstones(group: ConsumerGroup) {
  return groupTombstones(group).map(encodeConsumerRecord)
}

/** Handles requests of members of the classic protocol. */
function onClassicRequest(step: Step, group: ConsumerGroup, event: RequestEvent): boolean {
  switch (event.type) {
    case 'joinGroup':
      if (group.members.size > 0) joinClassically(step, group, event)
      else joinInPlaceOf(step, { group, tombstones }, event)
      return true
    case 'syncGroup':
      syncClassically(step, group, event)
      return true
    case 'heartbeat':
      heartbeatClassically(step, group, event)
      return true
    case 'leaveGroup':
      leaveClassically(step, group, event)
      return true
    default:
      return false
  }
}

/**
 * Removes members of a consumer group that did not send a heartbeat, give up partitions, or (in the
 * classic protocol) send JoinGroup or SyncGroup in time. Each group has one timer; when it fires,
 * everything that is due is handled.
 */
function onConsumerTimeout(step: Step, group: ConsumerGroup): void {
  group.timerAtMs = noDeadline
  const members = overdueMembers(step, group).flatMap((id) => group.members.get(id) ?? [])
  const changes = new Changes(step.state, group.groupId)
  removeMembers(step, changes, { group, members })
  commitChanges(step, changes, null)
  // If the group was converted meanwhile, the new one has its own timer.
  if (step.state.groups.get(group.groupId) === group) armForMembers(step, group)
}
