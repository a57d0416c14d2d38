// Handles changes of subscriptions and topics: increases the group's epoch and creates a new target
// assignment.

import { javaStringHash } from '../../key-partition.ts'
import type { AssignmentMember } from '../assignors/assignor.ts'
import { assignors } from '../assignors/assignors.ts'
import { inJavaOrder } from '../assignors/java-order.ts'
import { uniformAssignor } from '../assignors/uniform.ts'
import type { Changes } from '../changes.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, regexOf } from './consumer-member.ts'
import { metadataHash } from './metadata-hash.ts'
import { Claims, noPartitions, type Partitions, samePartitions } from './partitions.ts'

/** Increases the group's epoch if `must` is set or a subscribed topic has changed. */
export function refreshEpoch(
  step: Step,
  changes: Changes,
  { group, must }: { group: ConsumerGroup; must: boolean },
): void {
  if (!must && group.topicsVersion === step.topics.version) return
  const hash = metadataHash(group.subscribedTopics, step.topics)
  group.topicsVersion = step.topics.version
  if (!must && hash === group.metadataHash) return
  const { groupId } = group
  const value = { epoch: group.groupEpoch + 1, metadataHash: hash }
  changeConsumer(changes, { type: 'epoch', groupId, value })
  // If the write fails, the topics must be checked again.
  changes.add([], () => {
    group.topicsVersion = -1
  })
  if (group.hasPartitionMetadata)
    changeConsumer(changes, { type: 'partitionMetadata', groupId, value: null })
}

/** The ids of the existing topics that the member subscribes to. */
export function subscribedTopicIds(
  step: Step,
  group: ConsumerGroup,
  member: ConsumerMember,
): ReadonlySet<string> {
  const regex = regexOf(member)
  const matching = regex === null ? undefined : group.regexes.get(regex)?.topics
  const ids = new Set<string>()
  for (const names of [member.subscribedTopics, matching ?? []]) {
    for (const name of names) {
      const topic = step.topics.byName(name)
      if (topic !== undefined) ids.add(topic.id)
    }
  }
  return ids
}

/** Name of the assignor for the next target assignment. */
export function assignorOf({ config }: Step, { preferredAssignor }: ConsumerGroup): string {
  return preferredAssignor ?? config.consumer.assignors[0] ?? 'uniform'
}

/**
 * Creates a target assignment if the group's epoch requires a new one and the minimum interval
 * since the last one has passed (KIP-1263).
 */
export function refreshTarget(step: Step, changes: Changes, group: ConsumerGroup): void {
  const { groupId, groupEpoch } = group
  if (group.assignmentEpoch >= groupEpoch) return
  const { assignmentIntervalMs } = step.config.consumer.settings(groupId)
  const notBeforeMs = group.assignmentTimestampMs + assignmentIntervalMs
  const nowMs = step.now.wallMs
  if (group.assignmentTimestampMs !== 0 && assignmentIntervalMs !== 0 && nowMs < notBeforeMs) return
  // The requested assignor may have been removed from the configuration.
  const assign = assignors.get(assignorOf(step, group)) ?? uniformAssignor
  const targets = assign({
    members: assignmentMembers(step, group),
    homogeneous: group.isHomogeneous,
    partitionCount: partitionCounts(step),
  })
  for (const memberId of group.members.keys()) {
    const value: Partitions = targets.get(memberId) ?? noPartitions
    const before = group.target(memberId)
    if (before !== undefined && samePartitions(before, value)) continue
    changeConsumer(changes, { type: 'target', groupId, memberId, value })
  }
  changeConsumer(changes, {
    type: 'targetEpoch',
    groupId,
    value: { epoch: groupEpoch, timestampMs: nowMs },
  })
}

export function partitionCounts({ topics }: Step): (topicId: string) => number {
  return (topicId) => topics.byId(topicId)?.partitionCount ?? 0
}

function assignmentMembers(step: Step, group: ConsumerGroup): AssignmentMember[] {
  // Assignors rely on targets that exist and do not overlap. Stored ones may come from a client's
  // assignor, or from a broker with newer metadata.
  const claims = new Claims(partitionCounts(step))
  // Look up the topics once for all members with the same subscription.
  const idsBySubscription = new Map<string, ReadonlySet<string>>()
  const topicIds = (member: ConsumerMember) => {
    const key = JSON.stringify([member.subscribedTopics, member.subscribedRegex])
    const known = idsBySubscription.get(key) ?? subscribedTopicIds(step, group, member)
    idsBySubscription.set(key, known)
    return known
  }
  return inJavaOrder(group.members.values(), ({ memberId }) => javaStringHash(memberId)).map(
    (member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      topics: topicIds(member),
      target: claims.claim(group.target(member.memberId) ?? noPartitions),
    }),
  )
}
