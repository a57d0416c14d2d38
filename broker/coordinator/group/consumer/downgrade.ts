// Converts a consumer group to a classic one when all remaining members use the classic protocol,
// if the migration policy and group.max.size allow it (KIP-848). The members keep the
// partitions that they have until the following rebalance.

import type { Changes } from '../changes.ts'
import { ClassicGroup, consumerProtocolType } from '../classic/classic-group.ts'
import { type ClassicMember, metadataFor, noDeadline } from '../classic/classic-member.ts'
import { extendSession as extendClassicSession } from '../classic/membership.ts'
import { prepareRebalance } from '../classic/rebalance.ts'
import { groupRecord } from '../records.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'
import { writeAssignment } from './consumer-protocol.ts'
import type { ConsumerGroupRecord } from './consumer-records.ts'
import { restartDeadlines } from './deadlines.ts'
import { noPartitions } from './partitions.ts'

/** Whether the group becomes a classic one when these members leave. */
export function mayDowngrade(
  step: Step,
  group: ConsumerGroup,
  leaving: ReadonlySet<string>,
): boolean {
  let classicCount = group.classicCount
  for (const memberId of leaving) if (isClassic(group, memberId)) classicCount--
  const staying = group.members.size - leaving.size
  return staying > 0 && classicCount === staying && allowsDowngrade(step, staying)
}

function isClassic(group: ConsumerGroup, memberId: string): boolean {
  const member = group.members.get(memberId)
  return member !== undefined && member.classic !== null
}

export function allowsDowngrade(step: Step, memberCount: number): boolean {
  const { migrationPolicy } = step.config.consumer
  const isAllowed = migrationPolicy === 'DOWNGRADE' || migrationPolicy === 'BIDIRECTIONAL'
  return isAllowed && memberCount <= step.config.maxSize
}

export interface Downgrade {
  readonly group: ConsumerGroup
  /** Members that are left out of the classic group. */
  readonly leaving: ReadonlySet<string>
  readonly rebalances: boolean
}

export function downgradeGroup(step: Step, changes: Changes, downgrade: Downgrade): ClassicGroup {
  const { group, rebalances } = downgrade
  const classic = classicGroup(step, downgrade)
  for (const record of groupTombstones(group)) changeConsumer(changes, record)
  step.state.groups.set(group.groupId, classic)
  changes.add([groupRecord(classic, ({ assignment }) => assignment)], () => {
    restartDeadlines(step, group)
    // The result of resolving its patterns may have arrived meanwhile, and been ignored.
    group.resolvingRegexes = false
  })
  changes.convertsGroup = true
  changes.afterwards(() => {
    for (const member of classic.members.values()) extendClassicSession(step, classic, member)
    if (rebalances) prepareRebalance(step, classic)
  })
  return classic
}

function classicGroup(step: Step, { group, leaving, rebalances }: Downgrade): ClassicGroup {
  const classic = new ClassicGroup(group.groupId, step.now.wallMs)
  classic.generationId = group.groupEpoch
  classic.protocolType = consumerProtocolType
  for (const member of group.members.values()) {
    if (!leaving.has(member.memberId)) classic.add(classicMember(member))
  }
  classic.protocolName = classic.selectProtocol()
  for (const member of classic.members.values()) {
    // Not its target, which others may still have: an upgrade takes this for what it owns.
    const assigned = group.members.get(member.memberId)?.assigned ?? noPartitions
    const metadata = metadataFor(member, classic.protocolName)
    member.assignment = writeAssignment(assigned, metadata, step.topics)
  }
  classic.state = 'Stable'
  classic.previousState = 'Stable'
  classic.needsRebalance = rebalances
  classic.persisted = true
  classic.updateSubscribedTopics()
  return classic
}

function classicMember(member: ConsumerMember): ClassicMember {
  return {
    memberId: member.memberId,
    groupInstanceId: member.instanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: Math.max(member.rebalanceTimeoutMs, 0),
    sessionTimeoutMs: member.classic?.sessionTimeoutMs ?? 0,
    protocols: member.classic?.protocols ?? [],
    assignment: Buffer.alloc(0),
    isNew: false,
    knowsItsId: true,
    awaitingJoin: null,
    awaitingSync: null,
    deadlineMs: noDeadline,
  }
}

/** The records that remove a consumer group, in Kafka's order. */
export function groupTombstones(group: ConsumerGroup): ConsumerGroupRecord[] {
  const { groupId } = group
  const value = null
  const memberIds = [...group.members.keys()]
  return [
    ...memberIds.map((memberId) => ({ type: 'current' as const, groupId, memberId, value })),
    ...[...new Set([...memberIds, ...group.targets.keys()])].map((memberId) => ({
      type: 'target' as const,
      groupId,
      memberId,
      value,
    })),
    { type: 'targetEpoch', groupId, value },
    ...memberIds.map((memberId) => ({ type: 'member' as const, groupId, memberId, value })),
    ...[...group.regexes.keys()].map((regex) => ({
      type: 'regex' as const,
      groupId,
      regex,
      value,
    })),
    ...(group.hasPartitionMetadata ? [{ type: 'partitionMetadata' as const, groupId, value }] : []),
    { type: 'epoch', groupId, value },
  ]
}
