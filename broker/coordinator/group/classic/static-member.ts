// Handles a static member that rejoins with a new member id (KIP-345). In a stable group this needs
// no rebalance if its topics and the selected protocol are unchanged: the new id is stored, and the
// member keeps its assignment (KIP-814, v9).

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { assert } from '../../../runtime/assert.ts'
import type { AfterWrite } from '../after-write.ts'
import type { JoinGroupEvent } from '../events.ts'
import { groupRecord } from '../records.ts'
import type { Step } from '../step.ts'
import { responseErrorOf } from '../write-errors.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import { extendSession, updateMember } from './membership.ts'
import { completeJoinIfReady, prepareRebalance } from './rebalance.ts'
import {
  joinError,
  joinResponse,
  respondToJoin,
  respondToSync,
  syncError,
  unknownMemberId,
} from './responses.ts'
import { subscribedTopics } from './subscription.ts'

/** From this version on a leader can be told to keep the existing assignment. */
const skipAssignmentSince = 9

export function replaceStaticMember(
  step: Step,
  group: ClassicGroup,
  { old, event, memberId }: { old: ClassicMember; event: JoinGroupEvent; memberId: string },
): void {
  assert(group.state !== 'Empty', 'an empty group has no static member')
  const leaderBefore = group.leaderId
  // Requests that still wait with the old id belong to the previous process.
  respondToJoin(step, group, old, joinError(old.memberId, 'FENCED_INSTANCE_ID'))
  respondToSync(step, old, syncError('FENCED_INSTANCE_ID'))
  const before: ClassicMember = { ...old }
  const member: ClassicMember = {
    ...old,
    memberId,
    clientId: event.clientId,
    clientHost: event.clientHost,
    isNew: false,
    knowsItsId: false,
  }
  group.replace(old, member)
  extendSession(step, group, member)
  updateMember(step, group, member, event)
  switch (group.state) {
    case 'Stable':
      if (group.selectProtocol() === group.protocolName && sameTopics(group, before, member)) {
        storeMemberId(step, group, { member, before, leaderBefore, apiVersion: event.apiVersion })
      } else {
        prepareRebalance(step, group)
      }
      return
    case 'CompletingRebalance':
      // The leader may be creating an assignment for the old id, which the new one would not get.
      prepareRebalance(step, group)
      return
    case 'PreparingRebalance':
      completeJoinIfReady(step, group)
      return
  }
}

/** Whether the member subscribes to the same topics as before. */
function sameTopics(
  { protocolName, usesConsumerProtocol }: ClassicGroup,
  before: ClassicMember,
  member: ClassicMember,
): boolean {
  if (!usesConsumerProtocol) return true
  const topics = subscribedTopics([before], protocolName)
  const now = subscribedTopics([member], protocolName)
  if (topics === null || now === null) return true
  return topics.size === now.size && [...now].every((topic) => topics.has(topic))
}

function storeMemberId(
  step: Step,
  group: ClassicGroup,
  {
    member,
    before,
    leaderBefore,
    apiVersion,
  }: {
    member: ClassicMember
    before: ClassicMember
    leaderBefore: string | null
    apiVersion: number
  },
): void {
  step.write([groupRecord(group, ({ assignment }) => assignment)], {
    type: 'staticMemberStored',
    groupId: group.groupId,
    memberId: member.memberId,
    before,
    leaderBefore,
    apiVersion,
  })
}

export function onStaticMemberStored(
  step: Step,
  group: ClassicGroup,
  stored: AfterWrite & { type: 'staticMemberStored' },
  error: KafkaErrorName | null,
): void {
  const member = group.members.get(stored.memberId)
  // The member was removed, replaced or answered meanwhile.
  if (member === undefined || member.awaitingJoin === null) return
  // A rebalance that began meanwhile answers the member and stores its id. Other members may have
  // joined with protocols that only the new process supports.
  if (group.state !== 'Stable') return
  if (error !== null) {
    const refused = joinResponse(group, member, {
      ...joinError(unknownMemberId, responseErrorOf(error)),
      leader: stored.leaderBefore ?? '',
    })
    respondToJoin(step, group, member, refused)
    const restored: ClassicMember = { ...stored.before }
    group.replace(member, restored)
    extendSession(step, group, restored)
    correctLaterRecords(step, group)
    return
  }
  // Its subscription may have changed; the record has the new one.
  group.updateSubscribedTopics()
  respondToJoin(step, group, member, respondAfterReplacement(group, member, stored))
}

/** Later records already contain the id that was undone, so write a corrected one after them. */
function correctLaterRecords(step: Step, group: ClassicGroup): void {
  for (const { after } of step.state.writes.values()) {
    if (after.type !== 'staticMemberStored' || after.groupId !== group.groupId) continue
    step.write([groupRecord(group, ({ assignment }) => assignment)], {
      type: 'groupStored',
      groupId: group.groupId,
    })
    return
  }
}

function respondAfterReplacement(
  group: ClassicGroup,
  member: ClassicMember,
  { apiVersion, leaderBefore }: AfterWrite & { type: 'staticMemberStored' },
): ReturnType<typeof joinResponse> {
  if (apiVersion >= skipAssignmentSince) {
    return joinResponse(group, member, { skipAssignment: group.leaderId === member.memberId })
  }
  // Report the previous leader id, so that an older client that was the leader acts as a follower.
  // Otherwise it would send a new assignment, which the other members would not fetch.
  return joinResponse(group, member, { members: [], leader: leaderBefore ?? '' })
}
