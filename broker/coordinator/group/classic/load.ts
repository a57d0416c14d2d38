// Restores a classic group from its last record. Its members count as alive for one session
// timeout.

import type { GroupMetadata } from '../records.ts'
import type { Step } from '../step.ts'
import { ClassicGroup } from './classic-group.ts'
import { type ClassicMember, noDeadline } from './classic-member.ts'
import { extendSession } from './membership.ts'
import { prepareRebalance } from './rebalance.ts'

/** `before` is the group by its previous record, unless compaction has removed that. */
export function loadedGroup(
  groupId: string,
  metadata: GroupMetadata,
  before?: ClassicGroup,
): ClassicGroup {
  const { currentStateTimestamp } = metadata
  const group = new ClassicGroup(
    groupId,
    currentStateTimestamp === -1 ? null : currentStateTimestamp,
  )
  group.generationId = metadata.generation
  group.loadedGenerationId = metadata.generation
  group.protocolType = metadata.protocolType === '' ? null : metadata.protocolType
  if (metadata.members.length > 0) group.protocolName = metadata.protocol
  else
    group.lastProtocolName =
      metadata.protocol ?? before?.protocolName ?? before?.lastProtocolName ?? null
  for (const stored of metadata.members) group.add(loadedMember(stored, metadata.protocol ?? ''))
  group.state = group.members.size === 0 ? 'Empty' : 'Stable'
  group.previousState = group.state
  group.leaderId =
    metadata.leader !== null && group.members.has(metadata.leader)
      ? metadata.leader
      : group.leaderId
  group.needsRebalance = metadata.leader === null && group.members.size > 0
  group.persisted = true
  group.updateSubscribedTopics()
  return group
}

function loadedMember(
  stored: GroupMetadata['members'][number],
  protocolName: string,
): ClassicMember {
  return {
    memberId: stored.memberId,
    groupInstanceId: stored.groupInstanceId,
    clientId: stored.clientId,
    clientHost: stored.clientHost,
    rebalanceTimeoutMs:
      stored.rebalanceTimeout === -1 ? stored.sessionTimeout : stored.rebalanceTimeout,
    sessionTimeoutMs: stored.sessionTimeout,
    protocols: [{ name: protocolName, metadata: Buffer.from(stored.subscription) }],
    assignment: Buffer.from(stored.assignment),
    isNew: false,
    knowsItsId: true,
    awaitingJoin: null,
    awaitingSync: null,
    deadlineMs: noDeadline,
  }
}

/** Called when the shard has been loaded. */
export function onGroupLoaded(step: Step, group: ClassicGroup): void {
  for (const member of group.members.values()) extendSession(step, group, member)
  // The limit may have been lowered. Members can commit their offsets before some are refused.
  const isTooLarge = group.members.size > step.config.maxSize
  if (isTooLarge || group.needsRebalance) prepareRebalance(step, group)
}
