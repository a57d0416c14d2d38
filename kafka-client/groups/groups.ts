// Lists and describes groups, deletes them, and reads and changes their committed offsets. Requests
// about one group go to its coordinator; the list is collected from all brokers.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { DecodeError } from '@samsa/proto/wire/errors'
import { saturated } from '@samsa/proto/wire/int64'
import type { Cluster } from '../cluster.ts'
import type { ResponseOf } from '../connection.ts'
import { counted } from '../counted.ts'
import { ConnectionError, KafkaError, TimeoutError, throwIfError } from '../errors.ts'
import { groupByTopic, type TopicPartition } from '../records/offsets.ts'
import { decodeAssignment } from './group-protocol.ts'

const groupKeyType = 0
/** Versions from 10 on use topic ids; names are enough here. */
export const offsetVersionMax = 9

export interface ListedGroup {
  readonly groupId: string
  readonly protocolType: string
  /** Empty when the broker's version does not have it. */
  readonly state: string
  readonly type: string
  readonly coordinator: number
}

/** `skipped`: brokers that are known not to answer; their groups are left out. */
export async function listGroups(
  cluster: Cluster,
  skipped: ReadonlySet<number> = new Set(),
): Promise<ListedGroup[]> {
  return await cluster.retrying(async () => {
    await cluster.refresh([])
    const requested = cluster.brokers.filter(({ id }) => !skipped.has(id))
    return sortedById(await Promise.all(requested.map(({ id }) => groupsOfBroker(cluster, id))))
  })
}

/** Without a quorum, a dead broker stays in the metadata, and nobody takes over its groups. */
export async function listReachableGroups(
  cluster: Cluster,
): Promise<{ readonly groups: ListedGroup[]; readonly unreachable: number[] }> {
  return await cluster.retrying(async () => {
    await cluster.refresh([])
    const unreachable: number[] = []
    const lists = cluster.brokers.map(({ id }) =>
      groupsOfBroker(cluster, id).catch((error: unknown) => {
        if (!(error instanceof ConnectionError || error instanceof TimeoutError)) throw error
        unreachable.push(id)
        return []
      }),
    )
    const groups = sortedById(await Promise.all(lists))
    return { groups, unreachable: unreachable.sort((a, b) => a - b) }
  })
}

async function groupsOfBroker(cluster: Cluster, id: number): Promise<ListedGroup[]> {
  const { response } = await cluster.toBroker(id, 'listGroups', {})
  throwIfError(response.errorCode, `groups of broker ${id}`)
  return response.groups.map(({ groupId, protocolType, groupState, groupType }) => ({
    groupId,
    protocolType,
    state: groupState,
    type: groupType,
    coordinator: id,
  }))
}

function sortedById(lists: readonly ListedGroup[][]): ListedGroup[] {
  return lists.flat().sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
}

/** Null if `listGroups` lacks none. Nobody coordinates the groups of an offline partition. */
export async function whyGroupsMayLack(cluster: Cluster): Promise<string | null> {
  const topic = '__consumer_offsets'
  const [offsets] = await cluster.listTopics([topic])
  const leaderless = offsets?.partitions.filter(({ leader }) => leader < 0).length ?? 0
  if (leaderless === 0) return null
  return `groups may be missing: ${topic} has ${counted(leaderless, 'partition')} without a leader`
}

/** Id of the broker that coordinates a group. */
export async function findCoordinator(cluster: Cluster, groupId: string): Promise<number> {
  const { response, version } = await cluster.toAny('findCoordinator', (agreed) =>
    agreed >= 4
      ? { keyType: groupKeyType, coordinatorKeys: [groupId] }
      : agreed >= 1
        ? { key: groupId, keyType: groupKeyType }
        : { key: groupId },
  )
  const found = version >= 4 ? response.coordinators[0] : response
  if (found === undefined) {
    throw new KafkaError(errorCodes.COORDINATOR_NOT_AVAILABLE, `group ${groupId}`)
  }
  throwIfError(found.errorCode, `group ${groupId}`, found.errorMessage)
  // The coordinator may have joined since the last metadata refresh.
  if (cluster.brokers.every(({ id }) => id !== found.nodeId)) await cluster.refresh([])
  return found.nodeId
}

export interface GroupMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly host: string
  readonly partitions: readonly TopicPartition[]
}

export interface GroupDescription {
  readonly groupId: string
  /** The group's type, as ListGroups names it. */
  readonly type: string
  readonly state: string
  readonly protocol: string
  readonly coordinator: number
  readonly members: readonly GroupMember[]
}

export async function describeGroup(cluster: Cluster, groupId: string): Promise<GroupDescription> {
  return await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const body = { groups: [groupId] }
    const { response } = await cluster.toBroker(coordinator, 'describeGroups', body)
    const [group] = response.groups
    const isOther =
      group?.errorCode === errorCodes.GROUP_ID_NOT_FOUND || group?.groupState === 'Dead'
    if (group === undefined || isOther) {
      const other =
        (await describeNewGroup(cluster, groupId, coordinator)) ??
        (await describeShareGroup(cluster, groupId, coordinator)) ??
        (await describeStreamsGroup(cluster, groupId, coordinator))
      if (other !== undefined) return other
    }
    if (group === undefined || group.groupState === 'Dead') {
      throw new KafkaError(errorCodes.GROUP_ID_NOT_FOUND, `group ${groupId}`)
    }
    throwIfError(group.errorCode, `group ${groupId}`, group.errorMessage)
    return {
      groupId,
      type: 'classic',
      state: group.groupState,
      protocol: group.protocolData,
      coordinator,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        instanceId: member.groupInstanceId,
        clientId: member.clientId,
        host: member.clientHost,
        partitions: assignedTo(member.memberAssignment),
      })),
    }
  })
}

/**
 * Describes a group of the newer protocol (KIP-848), which has its own request; undefined for other
 * groups.
 */
async function describeNewGroup(
  cluster: Cluster,
  groupId: string,
  coordinator: number,
): Promise<GroupDescription | undefined> {
  if (!(await cluster.serves('consumerGroupDescribe'))) return undefined
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const { response } = await cluster.toBroker(coordinator, 'consumerGroupDescribe', body)
  const [group] = response.groups
  if (group === undefined || group.errorCode === errorCodes.GROUP_ID_NOT_FOUND) return undefined
  throwIfError(group.errorCode, `group ${groupId}`, group.errorMessage)
  return {
    groupId,
    type: 'consumer',
    state: group.groupState,
    protocol: group.assignorName,
    coordinator,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      clientId: member.clientId,
      host: member.clientHost,
      partitions: member.assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
        partitions.map((partition) => ({ topic: topicName, partition })),
      ),
    })),
  }
}

/** Describes a share group (KIP-932); undefined for other groups. */
export async function describeShareGroup(
  cluster: Cluster,
  groupId: string,
  coordinator: number,
): Promise<GroupDescription | undefined> {
  if (!(await cluster.serves('shareGroupDescribe'))) return undefined
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const { response } = await cluster.toBroker(coordinator, 'shareGroupDescribe', body)
  const [group] = response.groups
  if (group === undefined || group.errorCode === errorCodes.GROUP_ID_NOT_FOUND) return undefined
  // Share groups are turned off by the feature share.version.
  if (group.errorCode === errorCodes.UNSUPPORTED_VERSION) return undefined
  throwIfError(group.errorCode, `group ${groupId}`, group.errorMessage)
  return {
    groupId,
    type: 'share',
    state: group.groupState,
    protocol: group.assignorName,
    coordinator,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      instanceId: null,
      clientId: member.clientId,
      host: member.clientHost,
      partitions: member.assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
        partitions.map((partition) => ({ topic: topicName, partition })),
      ),
    })),
  }
}

/**
 * Describes a group of Kafka Streams (KIP-1071); undefined for other groups. A member reads the
 * partition of each active task's number in all input topics of the task's subtopology.
 */
async function describeStreamsGroup(
  cluster: Cluster,
  groupId: string,
  coordinator: number,
): Promise<GroupDescription | undefined> {
  if (!(await cluster.serves('streamsGroupDescribe'))) return undefined
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const { response } = await cluster.toBroker(coordinator, 'streamsGroupDescribe', body)
  const [group] = response.groups
  if (group === undefined || group.errorCode === errorCodes.GROUP_ID_NOT_FOUND) return undefined
  // Streams groups are turned off by the feature streams.version.
  if (group.errorCode === errorCodes.UNSUPPORTED_VERSION) return undefined
  throwIfError(group.errorCode, `group ${groupId}`, group.errorMessage)
  const inputs = new Map(
    group.topology?.subtopologies?.map(
      ({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
        subtopologyId,
        [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
      ],
    ),
  )
  // A subtopology has as many tasks as its largest input has partitions; others may have fewer.
  const topics = await cluster.listTopics([...new Set([...inputs.values()].flat())])
  const counts = new Map(topics.map(({ name, partitions }) => [name, partitions.length]))
  return {
    groupId,
    type: 'streams',
    state: group.groupState,
    protocol: '',
    coordinator,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      clientId: member.clientId,
      host: member.clientHost,
      partitions: member.assignment.activeTasks.flatMap(({ subtopologyId, partitions }) =>
        (inputs.get(subtopologyId) ?? []).flatMap((topic) =>
          partitions
            .filter((partition) => partition < (counts.get(topic) ?? 0))
            .map((partition) => ({ topic, partition })),
        ),
      ),
    })),
  }
}

/**
 * Returns an empty list for groups that are not consumers, such as Kafka Connect's, whose
 * assignments have another format.
 */
export function assignedTo(memberAssignment: Buffer): TopicPartition[] {
  try {
    return decodeAssignment(memberAssignment)
  } catch (error) {
    if (error instanceof DecodeError) return []
    throw error
  }
}

export interface CommittedOffset extends TopicPartition {
  readonly offset: number
  readonly metadata: string | null
  /** The records from the offset on, if `withLag` asked for them, and the broker is Samsa. */
  readonly lag?: number
}

/** The committed offsets of a group: for these partitions, or for all. */
export async function fetchOffsets(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
  { withLag = false } = {},
): Promise<CommittedOffset[]> {
  return await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const topics =
      partitions === null
        ? null
        : groupByTopic(partitions).map(([name, list]) => ({
            name,
            partitionIndexes: list.map(({ partition }) => partition),
          }))
    const { response, version } = await cluster.toBroker(
      coordinator,
      'offsetFetch',
      (agreed) =>
        agreed >= 8
          ? { groups: [{ groupId, topics }], requireStable: true, samsaLag: withLag }
          : { groupId, topics, ...(agreed >= 7 ? { requireStable: true } : {}) },
      { versionMax: offsetVersionMax },
    )
    return committedOf(groupId, response, version)
  })
}

function committedOf(
  groupId: string,
  response: ResponseOf<'offsetFetch'>,
  version: number,
): CommittedOffset[] {
  const found = version >= 8 ? response.groups[0] : response
  if (found === undefined) return []
  throwIfError(found.errorCode, `group ${groupId}`)
  return found.topics.flatMap(({ name, partitions }) =>
    partitions.flatMap((row) => {
      const { partitionIndex, committedOffset, metadata, errorCode } = row
      const counted = 'samsaLag' in row && row.samsaLag >= 0 && { lag: row.samsaLag }
      throwIfError(errorCode, `group ${groupId}, partition ${name}-${partitionIndex}`)
      const offset = saturated(committedOffset)
      return offset >= 0
        ? [{ topic: name, partition: partitionIndex, offset, metadata, ...counted }]
        : []
    }),
  )
}

export interface NewOffset extends TopicPartition {
  readonly offset: number
}

/** Commits offsets without being a member, so the group must have none. */
export async function resetOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly NewOffset[],
): Promise<void> {
  await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const body = {
      groupId,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: groupByTopic(offsets).map(([name, list]) => ({
        name,
        partitions: list.map(({ partition, offset }) => ({
          partitionIndex: partition,
          committedOffset: offset,
          committedMetadata: '',
        })),
      })),
    }
    const options = { versionMax: offsetVersionMax }
    const { response } = await cluster.toBroker(coordinator, 'offsetCommit', body, options)
    for (const { name, partitions } of response.topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        throwIfError(errorCode, `group ${groupId}, partition ${name}-${partitionIndex}`)
      }
    }
  })
}

export async function deleteGroup(cluster: Cluster, groupId: string): Promise<void> {
  await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const { response } = await cluster.toBroker(coordinator, 'deleteGroups', {
      groupsNames: [groupId],
    })
    for (const { errorCode } of response.results) throwIfError(errorCode, `group ${groupId}`)
  })
}

/** Deletes committed offsets of topics that no member subscribes to (KIP-496). */
export async function deleteOffsets(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<void> {
  await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const { response } = await cluster.toBroker(coordinator, 'offsetDelete', {
      groupId,
      topics: groupByTopic(partitions).map(([name, list]) => ({
        name,
        partitions: list.map(({ partition }) => ({ partitionIndex: partition })),
      })),
    })
    throwIfError(response.errorCode, `group ${groupId}`)
    for (const { name, partitions: answered } of response.topics) {
      for (const { partitionIndex, errorCode } of answered) {
        throwIfError(errorCode, `group ${groupId}, partition ${name}-${partitionIndex}`)
      }
    }
  })
}
