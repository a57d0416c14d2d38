// Reads, resets and deletes the offsets of share groups (KIP-932). These are start offsets of share
// partitions, not commits, and have their own APIs.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { ClientError, withHintKey } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { isRetriable, throwIfError } from '../errors.ts'
import { describeShareGroup, findCoordinator, type NewOffset } from '../groups/groups.ts'
import { groupByTopic, type TopicPartition } from '../records/offsets.ts'
import { changeConfigs, describeConfigs } from '../topics/configs.ts'

export async function isShareGroup(cluster: Cluster, groupId: string): Promise<boolean> {
  return await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    return (await describeShareGroup(cluster, groupId, coordinator)) !== undefined
  })
}

export interface ShareOffset extends TopicPartition {
  /** The start offset: all earlier records are done. Null before the group's first record. */
  readonly offset: number | null
  /** Number of records that are not done; null if the broker does not report it. */
  readonly lag: number | null
}

/** The offsets of all share partitions of the group. */
export async function fetchShareOffsets(cluster: Cluster, groupId: string): Promise<ShareOffset[]> {
  return await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const body = { groups: [{ groupId, topics: null }] }
    const { response } = await cluster.toBroker(coordinator, 'describeShareGroupOffsets', body)
    const [group] = response.groups
    if (group === undefined) return []
    throwIfError(group.errorCode, `group ${groupId}`, group.errorMessage)
    return group.topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, startOffset, lag, errorCode }) => {
        throwIfError(errorCode, `group ${groupId}, partition ${topic}-${partition}`)
        return { topic, partition, offset: orNull(startOffset), lag: orNull(lag) }
      }),
    )
  })
}

function orNull(offset: number): number | null {
  return offset < 0 ? null : offset
}

/** The group must have no members. */
export async function resetShareOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly NewOffset[],
): Promise<void> {
  await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const { response } = await cluster.toBroker(coordinator, 'alterShareGroupOffsets', {
      groupId,
      topics: groupByTopic(offsets).map(([topicName, list]) => ({
        topicName,
        partitions: list.map(({ partition, offset }) => ({
          partitionIndex: partition,
          startOffset: offset,
        })),
      })),
    })
    throwIfError(response.errorCode, `group ${groupId}`, response.errorMessage)
    for (const { topicName, partitions } of response.responses) {
      for (const { partitionIndex, errorCode } of partitions) {
        throwIfError(errorCode, `group ${groupId}, partition ${topicName}-${partitionIndex}`)
      }
    }
  })
}

/** Discards the records that no member has, and resolves with their number. Only Samsa can. */
export async function purgeSharePartition(
  cluster: Cluster,
  groupId: string,
  { topic: topicName, partition }: TopicPartition,
): Promise<number> {
  return await cluster.retrying(async () => {
    const leader = await cluster.leaderOf(topicName, partition)
    const body = { groupId, topics: [{ topicName, partitions: [], samsaPurge: partition }] }
    const about = `group ${groupId}, partition ${topicName}-${partition}`
    const sent = cluster.toBroker(leader, 'alterShareGroupOffsets', body)
    const { response } = await sent.catch((cause: Error) => {
      if (!isRetriable(cause)) throw cause
      // A repeated purge would take messages that have arrived since the first.
      const error = new ClientError(`${about} may have been purged: ${cause.message}`, { cause })
      throw withHintKey(error, 'purge-unconfirmed')
    })
    const purged = response.responses[0]?.partitions[0]?.samsaPurged
    // The responses of a broker that takes the request for a reset of no offsets.
    const ofReset: number[] = [
      errorCodes.NONE,
      errorCodes.NOT_COORDINATOR,
      errorCodes.NON_EMPTY_GROUP,
    ]
    if (purged === undefined && ofReset.includes(response.errorCode)) {
      throwIfError(
        errorCodes.UNSUPPORTED_VERSION,
        about,
        'this broker cannot purge: use group reset',
      )
    }
    throwIfError(response.errorCode, about, response.errorMessage)
    return purged ?? 0
  })
}

/** Deletes the offsets of whole topics. The group must have no members. */
export async function deleteShareOffsets(
  cluster: Cluster,
  groupId: string,
  topics: readonly string[],
): Promise<void> {
  await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const { response } = await cluster.toBroker(coordinator, 'deleteShareGroupOffsets', {
      groupId,
      topics: topics.map((topicName) => ({ topicName })),
    })
    throwIfError(response.errorCode, `group ${groupId}`, response.errorMessage)
    for (const { topicName, errorCode, errorMessage } of response.responses) {
      throwIfError(errorCode, `group ${groupId}, topic ${topicName}`, errorMessage)
    }
  })
}

const pauseConfig = 'share.paused'

export async function isGroupPaused(cluster: Cluster, groupId: string): Promise<boolean> {
  const configs = await describeConfigs(cluster, { type: 'group', name: groupId }, [pauseConfig])
  return configs.some(({ value }) => /true/i.test(value ?? ''))
}

export function pauseGroup(cluster: Cluster, groupId: string, isPaused: boolean): Promise<void> {
  const change = { name: pauseConfig, value: isPaused ? 'true' : null }
  return changeConfigs(cluster, { type: 'group', name: groupId }, [change])
}
