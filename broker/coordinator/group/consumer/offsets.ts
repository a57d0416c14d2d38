// Checks who may commit and fetch offsets in a consumer group (KIP-848). Members need their current
// epoch; a commit may also have an earlier one, for partitions that the member has had since then
// (KIP-1251). Clients outside the group may fetch, and may commit while it is empty.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { CommitOffsetsEvent } from '../events.ts'
import type { OffsetFetchGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'

/** From this version on commits may contain a member epoch. */
const memberEpochSince = 9

export function validateConsumerCommit(
  step: Step,
  group: ConsumerGroup,
  { request, apiVersion }: CommitOffsetsEvent,
): KafkaErrorName | null {
  const epoch = request.generationIdOrMemberEpoch
  if (epoch < 0 && group.members.size === 0) return null
  const member = group.members.get(request.memberId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  if (member.classic === null && apiVersion < memberEpochSince) return 'UNSUPPORTED_VERSION'
  if (epoch === member.memberEpoch) return null
  return isCurrent(step, member, { epoch, topics: request.topics }) ? null : staleError(member)
}

/** The same for offsets in a transaction; producers only know generations. */
export function validateTransactionalCommit(
  step: Step,
  group: ConsumerGroup,
  {
    memberId,
    epoch,
    topics,
  }: { memberId: string; epoch: number; topics: readonly CommittedTopic[] },
): KafkaErrorName | null {
  if (epoch < 0 && group.members.size === 0) return null
  const member = group.members.get(memberId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  return isCurrent(step, member, { epoch, topics }) ? null : 'ILLEGAL_GENERATION'
}

interface CommittedTopic {
  readonly name: string
  readonly topicId?: string
  readonly partitions: readonly { readonly partitionIndex: number }[]
}

interface Commit {
  readonly epoch: number
  readonly topics: readonly CommittedTopic[]
}

function isCurrent(step: Step, member: ConsumerMember, commit: Commit): boolean {
  if (commit.epoch === member.memberEpoch) return true
  return commit.epoch < member.memberEpoch && ownsSince(step, member, commit)
}

/** Members of the classic protocol expect an error about generations. */
function staleError({ classic }: ConsumerMember): KafkaErrorName {
  return classic === null ? 'STALE_MEMBER_EPOCH' : 'ILLEGAL_GENERATION'
}

function ownsSince(step: Step, member: ConsumerMember, { epoch, topics }: Commit): boolean {
  return topics.every(({ name, topicId = zeroUuid, partitions }) => {
    const id = topicId === zeroUuid ? step.topics.byName(name)?.id : topicId
    if (id === undefined) return false
    return partitions.every(({ partitionIndex }) => {
      const assignedAt =
        member.assigned.get(id)?.get(partitionIndex) ??
        member.pendingRevocation.get(id)?.get(partitionIndex)
      return assignedAt !== undefined && epoch >= assignedAt
    })
  })
}

export function validateConsumerFetch(
  group: ConsumerGroup,
  { memberId, memberEpoch }: OffsetFetchGroup,
): KafkaErrorName | null {
  // An admin client, which has no member id.
  if (memberId === null && memberEpoch < 0) return null
  const member = group.members.get(memberId ?? '')
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  return memberEpoch === member.memberEpoch ? null : staleError(member)
}
