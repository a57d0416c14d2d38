// Finds the group and member of a heartbeat, and checks whether the member may continue: epochs
// fence removed members.

import { BrokerError } from '../../../runtime/errors.ts'
import { admitGroup, checkEpoch, checkSize } from '../admission.ts'
import type { Changes } from '../changes.ts'
import { unknownMember } from '../consumer/identify.ts'
import { joinEpoch } from '../member-epochs.ts'
import type { StreamsHeartbeatRequest } from '../messages.ts'
import type { Step } from '../step.ts'
import { StreamsGroup } from './streams-group.ts'
import { newStreamsMember, type StreamsMember } from './streams-member.ts'
import { areWithin } from './tasks.ts'

export function groupForHeartbeat(
  step: Step,
  changes: Changes,
  { groupId, memberId, memberEpoch }: StreamsHeartbeatRequest,
): StreamsGroup {
  const group = step.state.groups.get(groupId)
  if (group?.type === 'streams') {
    const { maxSize } = step.config.streams
    if (memberEpoch === joinEpoch) checkSize(group, { kind: 'streams', memberId, maxSize })
    return group
  }
  if (memberEpoch !== joinEpoch && group === undefined) {
    throw new BrokerError('GROUP_ID_NOT_FOUND', `Streams group ${groupId} not found.`)
  }
  const classic = step.state.classicGroup(groupId)
  const replaced = classic?.state === 'Empty' ? classic : undefined
  if (memberEpoch !== joinEpoch || group !== replaced) {
    throw new BrokerError('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a streams group.`)
  }
  const created = new StreamsGroup(groupId)
  admitGroup(step, changes, { created, replaced })
  return created
}

/** The current member; a new one if it joins. */
export function memberForHeartbeat(
  group: StreamsGroup,
  request: StreamsHeartbeatRequest,
): StreamsMember {
  const { memberId, memberEpoch, instanceId } = request
  if (instanceId !== null) {
    throw new BrokerError('UNSUPPORTED_VERSION', 'Static members are not supported yet.')
  }
  const member = group.members.get(memberId)
  if (member === undefined) {
    if (memberEpoch !== joinEpoch) throw unknownMember(group.groupId, memberId)
    return newStreamsMember(memberId)
  }
  checkEpoch(member, {
    kind: 'streams',
    epoch: memberEpoch,
    ownsOnlyItsOwn: () => ownsOnlyItsOwn(member, request),
  })
  return member
}

function ownsOnlyItsOwn({ assigned }: StreamsMember, request: StreamsHeartbeatRequest): boolean {
  const { activeTasks, standbyTasks, warmupTasks } = request
  return (
    activeTasks !== null &&
    standbyTasks !== null &&
    warmupTasks !== null &&
    areWithin(activeTasks, assigned.active) &&
    areWithin(standbyTasks, assigned.standby) &&
    areWithin(warmupTasks, assigned.warmup)
  )
}
