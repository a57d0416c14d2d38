// StreamsGroupDescribe for groups of Kafka Streams.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { undescribed } from '../kind.ts'
import type { DescribedStreamsGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import type { InternalTopic } from './heartbeat-result.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'
import { type OwnedTasks, type TargetTasks, toTaskIds } from './tasks.ts'
import type { Topology } from './topology.ts'

export function describeStreamsGroup(step: Step, groupId: string): DescribedStreamsGroup {
  const group = step.state.groups.get(groupId)
  if (group?.type !== 'streams') {
    const what = group === undefined ? 'not found' : 'is not a streams group'
    return undescribed(groupId, 'GROUP_ID_NOT_FOUND', `Group ${groupId} ${what}.`)
  }
  return {
    errorCode: errorCodes.NONE,
    groupId,
    groupState: group.state,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    topology: group.topology === null ? null : describedTopology(group, group.topology),
    members: Array.from(group.members.values(), (member) =>
      describedMember(member, group.target(member.memberId)),
    ),
  }
}

type DescribedTopology = NonNullable<DescribedStreamsGroup['topology']>

/** Includes partition counts if the topology was already compared with the topics. */
function describedTopology({ configured }: StreamsGroup, topology: Topology): DescribedTopology {
  const { epoch } = topology
  if (configured === null) return { epoch, subtopologies: asReported(topology) }
  const subtopologies = (configured.subtopologies ?? []).map((one) => ({
    subtopologyId: one.subtopologyId,
    sourceTopics: [...one.subtopology.sourceTopics].sort(),
    repartitionSinkTopics: [...one.subtopology.repartitionSinkTopics].sort(),
    stateChangelogTopics: one.changelogs.map(topicInfo).sort(byName),
    repartitionSourceTopics: one.repartitionSources.map(topicInfo).sort(byName),
  }))
  return { epoch, subtopologies }
}

function asReported({ subtopologies }: Topology): DescribedTopology['subtopologies'] {
  return subtopologies.map((one) => ({
    subtopologyId: one.subtopologyId,
    sourceTopics: one.sourceTopics,
    repartitionSinkTopics: one.repartitionSinkTopics,
    stateChangelogTopics: one.stateChangelogTopics,
    repartitionSourceTopics: one.repartitionSourceTopics,
  }))
}

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1
}

function topicInfo({ name, partitionCount, replicationFactor, configs }: InternalTopic) {
  return {
    name,
    partitions: partitionCount,
    replicationFactor: Math.max(replicationFactor, 0),
    topicConfigs: configs.map(({ name: key, value }) => ({ key, value })),
  }
}

function describedMember(
  member: StreamsMember,
  target: TargetTasks,
): DescribedStreamsGroup['members'][number] {
  return {
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topologyEpoch: member.topologyEpoch,
    processId: member.processId,
    userEndpoint: member.userEndpoint,
    clientTags: Array.from(member.clientTags, ([key, value]) => ({ key, value })),
    taskOffsets: [],
    taskEndOffsets: [],
    assignment: describedTasks(member.assigned),
    targetAssignment: describedTasks(target),
    isClassic: false,
  }
}

function describedTasks({ active, standby, warmup }: OwnedTasks | TargetTasks) {
  return {
    activeTasks: toTaskIds(active),
    standbyTasks: toTaskIds(standby),
    warmupTasks: toTaskIds(warmup),
  }
}
