// Checks for members that join or stay in a consumer (KIP-848), share or streams group: limits of
// groups and members, and the member epoch.

import { BrokerError } from '../../runtime/errors.ts'
import { restoreGroup } from './apply-record.ts'
import type { Changes } from './changes.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import type { Group, GroupType } from './group.ts'
import { groupsPerPartitionMax, membersPerGroupMax } from './limits.ts'
import { joinEpoch } from './member-epochs.ts'
import { groupBytes } from './offsets/offset-sizes.ts'
import { groupTombstone } from './records.ts'
import type { Step } from './step.ts'

/** A new group replaces an empty classic one with the same id, and keeps its committed offsets. */
export function admitGroup(
  step: Step,
  changes: Changes,
  { created, replaced }: { readonly created: Group; readonly replaced: ClassicGroup | undefined },
): void {
  const { groups } = step.state
  if (replaced === undefined && groups.size >= groupsPerPartitionMax) {
    throw new BrokerError(
      'POLICY_VIOLATION',
      'This coordinator has reached its maximum number of groups.',
    )
  }
  const { groupId } = created
  if (replaced === undefined) step.offsetMemory.require(groupBytes(groupId), step.now, 'groups')
  groups.set(groupId, created)
  changes.add(replaced?.persisted === true ? [groupTombstone(groupId)] : [], () =>
    restoreGroup(step.state, groupId, replaced),
  )
}

interface Joining {
  readonly kind: GroupType
  readonly memberId: string
  /** Maximum of members, from the configuration of this kind of group. */
  readonly maxSize: number
}

export function checkSize(
  { members }: { readonly members: ReadonlyMap<string, unknown> },
  { kind, memberId, maxSize }: Joining,
): void {
  const sizeMax = Math.min(maxSize, membersPerGroupMax)
  if (members.size < sizeMax || members.has(memberId)) return
  throw new BrokerError(
    'GROUP_MAX_SIZE_REACHED',
    `The ${kind} group has reached its maximum capacity of ${sizeMax} members.`,
  )
}

interface Claim {
  readonly kind: GroupType
  readonly epoch: number
  /** Whether the heartbeat lists the member's partitions, and all of them are assigned to it. */
  readonly ownsOnlyItsOwn: () => boolean
}

/**
 * A member that missed the response to its last heartbeat sends the previous epoch. It may continue
 * if all partitions that it reports are assigned to it.
 */
export function checkEpoch(
  member: { readonly memberEpoch: number; readonly previousMemberEpoch: number },
  { kind, epoch, ownsOnlyItsOwn }: Claim,
): void {
  // A fenced member rejoins without partitions.
  if (epoch === member.memberEpoch || epoch === joinEpoch) return
  const isGreater = epoch > member.memberEpoch
  const missedOne = !isGreater && epoch === member.previousMemberEpoch
  if (missedOne && ownsOnlyItsOwn()) return
  throw new BrokerError(
    'FENCED_MEMBER_EPOCH',
    `The ${kind} group member has a ${isGreater ? 'greater' : 'smaller'} member epoch (${epoch}) ` +
      `than the one known by the group coordinator (${member.memberEpoch}). The member must ` +
      'abandon all its partitions and rejoin.',
  )
}
