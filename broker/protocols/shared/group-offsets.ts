// Fetches and commits the offsets of a group that this broker coordinates, for the protocols and
// features that have flat lists of partitions. Checks no rights.

import { zeroUuid } from '@samsa/proto/wire/types'
import type { GroupCaller } from '../../coordinator/group/group-coordinator.ts'
import type { BrokerServices } from './services.ts'

interface Place {
  readonly topic: string
  readonly partition: number
}

export interface NewOffset extends Place {
  readonly offset: number
  readonly metadata?: string | null | undefined
}

/** `partitions` null: all offsets. `errorCode` is the first of the group and its partitions. */
export async function fetchOffsets(
  { groups }: Pick<BrokerServices, 'groups'>,
  {
    groupId,
    partitions,
    requireStable = false,
  }: { groupId: string; partitions: readonly Place[] | null; requireStable?: boolean },
  caller: GroupCaller,
) {
  const topics =
    partitions &&
    byTopic(partitions).map(([name, own]) => ({
      name,
      topicId: zeroUuid,
      partitionIndexes: own.map(({ partition }) => partition),
    }))
  const request = { groupId, memberId: null, memberEpoch: -1, topics }
  const response = await groups.fetchOffsets(request, { requireStable }, caller)
  const rows = response.topics.flatMap(({ name: topic = '', partitions: found }) =>
    found.map((one) => ({ topic, ...one })),
  )
  return { errorCode: [response, ...rows].find((row) => row.errorCode)?.errorCode ?? 0, rows }
}

/** Without a member and its epoch, it commits as an admin tool does. */
export interface Committer {
  readonly groupId: string
  readonly memberId?: string
  readonly generationIdOrMemberEpoch?: number
  readonly groupInstanceId?: string | null
  readonly retentionTimeMs?: number
}

const outsider = { memberId: '', generationIdOrMemberEpoch: -1, groupInstanceId: null }

/** Leaves out topics that do not exist. Returns the error codes of the other partitions. */
export async function commitOffsets(
  { groups, metadata }: Pick<BrokerServices, 'groups' | 'metadata'>,
  committer: Committer,
  offsets: readonly NewOffset[],
  caller: GroupCaller,
): Promise<number[]> {
  const topics = byTopic(offsets).flatMap(([name, own]) => {
    const topicId = metadata().topicsByName.get(name)?.id
    const partitions = own.map((one) => ({
      partitionIndex: one.partition,
      committedOffset: one.offset,
      // A consumer would wait for the epoch of a mirror's source, or take ours for a truncation.
      committedLeaderEpoch: -1,
      committedMetadata: one.metadata ?? null,
    }))
    return topicId === undefined ? [] : [{ name, topicId, partitions }]
  })
  if (topics.length === 0) return []
  const request = { ...outsider, retentionTimeMs: -1, ...committer, topics }
  const response = await groups.commitOffsets(request, caller)
  return response.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
}

function byTopic<T extends Place>(places: readonly T[]): [string, T[]][] {
  return [...Map.groupBy(places, ({ topic }) => topic)]
}
