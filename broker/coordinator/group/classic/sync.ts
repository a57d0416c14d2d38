// SyncGroup for classic groups: the leader sends the assignments, and the other members wait until
// these are stored. From v5 on the protocol type and name are checked (KIP-559).

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { noRoomError } from '../../../runtime/memory-budget.ts'
import type { AfterWrite } from '../after-write.ts'
import type { SyncGroupEvent } from '../events.ts'
import { assignmentsBytesMax } from '../limits.ts'
import type { SyncGroupRequest } from '../messages.ts'
import { groupRecord } from '../records.ts'
import type { Step } from '../step.ts'
import { responseErrorOf } from '../write-errors.ts'
import type { ClassicGroup } from './classic-group.ts'
import { noAssignment, noDeadline } from './classic-member.ts'
import { extendSession, validateMember } from './membership.ts'
import { prepareRebalance, refuseSyncs } from './rebalance.ts'
import { awaitSync, respondToSync, syncError, syncResponse } from './responses.ts'

export function syncGroup(step: Step, { request, token, groupId }: SyncGroupEvent): void {
  const group = step.state.classicGroup(groupId)
  const error = group === undefined ? 'UNKNOWN_MEMBER_ID' : validateSync(group, request)
  if (error !== null || group === undefined) {
    step.respond(token, syncError(error ?? 'UNKNOWN_MEMBER_ID'))
    return
  }
  const member = group.members.get(request.memberId)
  if (member === undefined || group.state === 'Empty') {
    step.respond(token, syncError('UNKNOWN_MEMBER_ID'))
    return
  }
  switch (group.state) {
    case 'PreparingRebalance':
      step.respond(token, syncError('REBALANCE_IN_PROGRESS'))
      return
    case 'CompletingRebalance':
      awaitSync(step, member, token)
      notePresence(group, request.memberId)
      if (group.leaderId === request.memberId) storeAssignments(step, group, request)
      return
    case 'Stable':
      notePresence(group, request.memberId)
      step.respond(token, syncResponse(group, member))
      return
  }
}

function validateSync(group: ClassicGroup, request: SyncGroupRequest): KafkaErrorName | null {
  const error = validateMember(group, request.memberId, request.groupInstanceId)
  if (error !== 'FENCED_INSTANCE_ID' && isOfLostGeneration(group, request)) {
    return 'REBALANCE_IN_PROGRESS'
  }
  if (error !== null) return error
  if (request.generationId !== group.generationId) return 'ILLEGAL_GENERATION'
  if (
    differs(request.protocolType, group.protocolType) ||
    differs(request.protocolName, group.protocolName)
  ) {
    return 'INCONSISTENT_GROUP_PROTOCOL'
  }
  return null
}

/**
 * A generation is stored only with its assignment, so a load of the shard loses one that is between
 * JoinGroup and SyncGroup. No member has its assignment, so all can rejoin and keep what they own.
 */
function isOfLostGeneration(group: ClassicGroup, { generationId }: SyncGroupRequest): boolean {
  return group.generationId === group.loadedGenerationId && generationId > group.generationId
}

function differs(requested: string | null, actual: string | null): boolean {
  return requested !== null && actual !== null && requested !== actual
}

function notePresence(group: ClassicGroup, memberId: string): void {
  group.pendingSync.delete(memberId)
  if (group.pendingSync.size === 0) group.syncDeadlineMs = noDeadline
}

function storeAssignments(step: Step, group: ClassicGroup, request: SyncGroupRequest): void {
  // The leader repeated its request over another connection; its first assignment is being written.
  if (group.assignmentInFlight === group.generationId) return
  if (assignmentsBytes(request) > assignmentsBytesMax) {
    refuseAssignments(step, group, 'MESSAGE_TOO_LARGE')
    return
  }
  let growth = assignmentsBytes(request)
  for (const { assignment } of group.members.values()) growth -= assignment.length
  if (!step.memory.admit(growth, step.now)) {
    refuseAssignments(step, group, noRoomError)
    return
  }
  const assignments = new Map<string, Buffer>()
  for (const { memberId, assignment } of request.assignments) {
    // Copy it, because the request's buffer is reused.
    if (group.members.has(memberId)) assignments.set(memberId, Buffer.from(assignment))
  }
  group.persisted = true
  group.assignmentInFlight = group.generationId
  const record = groupRecord(group, ({ memberId }) => assignments.get(memberId) ?? noAssignment)
  step.write([record], {
    type: 'assignmentStored',
    groupId: group.groupId,
    generationId: group.generationId,
    assignments,
  })
}

function assignmentsBytes({ assignments }: SyncGroupRequest): number {
  let bytes = 0
  for (const { assignment } of assignments) bytes += assignment.length
  return bytes
}

/** The assignments could not be stored: all members get an error and retry. */
function refuseAssignments(step: Step, group: ClassicGroup, error: KafkaErrorName): void {
  refuseSyncs(step, group, responseErrorOf(error))
  prepareRebalance(step, group)
}

export function onAssignmentStored(
  step: Step,
  group: ClassicGroup,
  stored: AfterWrite & { type: 'assignmentStored' },
  error: KafkaErrorName | null,
): void {
  if (group.assignmentInFlight === stored.generationId) group.assignmentInFlight = null
  // The assignment is outdated if another rebalance has begun meanwhile.
  if (group.state !== 'CompletingRebalance' || group.generationId !== stored.generationId) return
  if (error !== null) {
    refuseAssignments(step, group, error)
    return
  }
  for (const member of group.members.values()) {
    member.assignment = stored.assignments.get(member.memberId) ?? noAssignment
    if (respondToSync(step, member, syncResponse(group, member))) extendSession(step, group, member)
  }
  group.transitionTo('Stable', step.now.wallMs)
}
