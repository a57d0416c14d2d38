// Moves a classic group from one generation to the next. PreparingRebalance collects the members'
// JoinGroups; then all are answered, and CompletingRebalance waits for SyncGroup.
// PreparingRebalance ends at a deadline, unless only static members remain and none has rejoined:
// then it waits again.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { assert } from '../../../runtime/assert.ts'
import { groupRecord } from '../records.ts'
import type { Step } from '../step.ts'
import { armTimer } from '../timer.ts'
import type { ClassicGroup } from './classic-group.ts'
import { noAssignment, noDeadline } from './classic-member.ts'
import { extendSession, removeMember } from './membership.ts'
import { joinResponse, respondToJoin, respondToSync, syncError } from './responses.ts'

/** Minimum delay before the group waits again for static members that missed a whole rebalance. */
const rejoinRetryMsMin = 1_000
const generationMax = 0x7fff_ffff

/** Starts a rebalance. If one is in progress, checks whether all members have joined. */
export function rebalance(step: Step, group: ClassicGroup): void {
  if (group.state === 'PreparingRebalance') completeJoinIfReady(step, group)
  else prepareRebalance(step, group)
}

export function prepareRebalance(step: Step, group: ClassicGroup): void {
  if (group.state === 'CompletingRebalance') refuseSyncs(step, group, 'REBALANCE_IN_PROGRESS')
  group.pendingSync.clear()
  group.syncDeadlineMs = noDeadline
  const isInitial = group.state === 'Empty'
  group.transitionTo('PreparingRebalance', step.now.wallMs)
  group.needsRebalance = false
  group.newMemberAdded = false
  if (isInitial) {
    const delayMs = step.config.initialRebalanceDelayMs
    setJoinPhase(step, group, {
      type: 'initial',
      deadlineMs: step.now.monotonicMs + delayMs,
      delayMs,
      remainingMs: Math.max(group.rebalanceTimeoutMs - delayMs, 0),
    })
  } else if (group.allMembersJoined) {
    completeJoin(step, group)
  } else {
    const deadlineMs = step.now.monotonicMs + group.rebalanceTimeoutMs
    setJoinPhase(step, group, { type: 'rejoin', deadlineMs })
  }
}

function setJoinPhase(
  step: Step,
  group: ClassicGroup,
  phase: NonNullable<ClassicGroup['joinPhase']>,
): void {
  group.joinPhase = phase
  armTimer(step, group, phase.deadlineMs)
}

/**
 * Answers all waiting SyncGroups with an error, because their generation has ended. The members
 * keep their earlier assignments: cooperative ones still read these partitions.
 */
export function refuseSyncs(step: Step, group: ClassicGroup, error: KafkaErrorName): void {
  assert(group.state === 'CompletingRebalance', 'SyncGroups wait only for an assignment')
  for (const member of group.members.values()) {
    if (respondToSync(step, member, syncError(error))) extendSession(step, group, member)
  }
}

/**
 * Ends the join phase when all members have joined. The rebalance of a group that was empty always
 * waits for its initial delay.
 */
export function completeJoinIfReady(step: Step, group: ClassicGroup): void {
  if (group.state !== 'PreparingRebalance') return
  if (group.joinPhase?.type === 'initial') return
  if (group.allMembersJoined) completeJoin(step, group)
}

/** The deadline of the join phase has passed. */
export function onJoinDeadline(step: Step, group: ClassicGroup): void {
  const phase = group.joinPhase
  assert(phase !== null, 'a join deadline belongs to a join phase')
  if (phase.type === 'rejoin' || !group.newMemberAdded || phase.remainingMs === 0) {
    completeJoin(step, group)
    return
  }
  // More members joined: wait again, so that a group that starts together rebalances only once.
  group.newMemberAdded = false
  const delayMs = Math.min(step.config.initialRebalanceDelayMs, phase.remainingMs)
  setJoinPhase(step, group, {
    type: 'initial',
    deadlineMs: step.now.monotonicMs + delayMs,
    delayMs,
    remainingMs: Math.max(phase.remainingMs - phase.delayMs, 0),
  })
}

export function skipInitialDelay(step: Step, group: ClassicGroup): void {
  if (group.joinPhase?.type === 'initial') completeJoin(step, group)
}

function completeJoin(step: Step, group: ClassicGroup): void {
  assert(group.state === 'PreparingRebalance', 'a join completes once')
  group.joinPhase = null
  for (const member of group.members.values()) {
    // A static member keeps its place until its session ends or it misses the SyncGroup deadline.
    if (member.awaitingJoin === null && member.groupInstanceId === null) {
      removeMember(step, group, member)
    }
  }
  if (group.members.size === 0) {
    beginEmptyGeneration(step, group)
  } else if (group.electJoinedLeader()) {
    beginGeneration(step, group)
  } else {
    const delayMs = Math.max(group.rebalanceTimeoutMs, rejoinRetryMsMin)
    const deadlineMs = step.now.monotonicMs + delayMs
    setJoinPhase(step, group, { type: 'rejoin', deadlineMs })
  }
}

function nextGenerationId(group: ClassicGroup): number {
  return group.generationId === generationMax ? 1 : group.generationId + 1
}

function beginGeneration(step: Step, group: ClassicGroup): void {
  group.generationId = nextGenerationId(group)
  group.protocolName = group.selectProtocol()
  group.updateSubscribedTopics()
  group.transitionTo('CompletingRebalance', step.now.wallMs)
  for (const member of group.members.values()) {
    respondToJoin(step, group, member, joinResponse(group, member))
    member.isNew = false
    group.pendingSync.add(member.memberId)
    extendSession(step, group, member)
  }
  group.syncDeadlineMs = step.now.monotonicMs + group.rebalanceTimeoutMs
  armTimer(step, group, group.syncDeadlineMs)
}

/** No budget counts the name that an empty group keeps. */
const keptNameLength = 64

function beginEmptyGeneration(step: Step, group: ClassicGroup): void {
  group.generationId = nextGenerationId(group)
  group.lastProtocolName = group.protocolName?.slice(0, keptNameLength) ?? group.lastProtocolName
  group.protocolName = null
  group.updateSubscribedTopics()
  group.transitionTo('Empty', step.now.wallMs)
  group.persisted = true
  // Stores when the group became empty: the retention of offsets starts then (KIP-211).
  step.write([groupRecord(group, () => noAssignment)], {
    type: 'groupStored',
    groupId: group.groupId,
  })
}
