// OffsetFetch for one group: returns durable offsets. With require_stable (KIP-447) the response
// waits for commits in progress, and marks offsets of open transactions as unstable.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { FetchOffsetsEvent } from '../events.ts'
import type { Group } from '../group.ts'
import { kindOf } from '../kinds.ts'
import type { FetchedOffsetsTopic, OffsetFetchGroup } from '../messages.ts'
import type { Step } from '../step.ts'
import type { CommittedOffset, GroupOffsets, OffsetKey } from './offset-store.ts'

type FetchedPartition = FetchedOffsetsTopic['partitions'][number]

export function fetchOffsets(step: Step, event: FetchOffsetsEvent): void {
  const { groupId, request, token } = event
  const error = validateFetch(step.state.groups.get(groupId), request)
  if (error !== null) {
    step.respond(token, { groupId, topics: [], errorCode: errorCodes[error] })
    return
  }
  const offsets = step.state.offsets.get(groupId)
  const mustWait = event.requireStable && event.hasWaited !== true
  if (mustWait && offsets !== undefined && waitsForCommits(step, offsets, event)) return
  const { pendingOffsets } = step.state
  const fetchedOf = (topic: string, partition: number, committed: CommittedOffset | undefined) => {
    const isUnstable = event.requireStable && pendingOffsets.has(groupId, { topic, partition })
    return isUnstable ? unstable(partition) : fetched(partition, committed)
  }
  const topics =
    request.topics === null
      ? allTopics(offsets, event.requireStable ? pendingOffsets.keys(groupId) : [])
      : request.topics.map(({ name, topicId, partitionIndexes }) => ({
          name,
          topicId,
          partitions: partitionIndexes.map((partitionIndex) =>
            fetchedOf(name, partitionIndex, current(offsets?.get(name, partitionIndex), topicId)),
          ),
        }))
  step.respond(token, { groupId, topics, errorCode: errorCodes.NONE })
}

function validateFetch(group: Group | undefined, request: OffsetFetchGroup): KafkaErrorName | null {
  if (group !== undefined) {
    const { offsets } = kindOf(group)
    return offsets === null ? 'GROUP_ID_NOT_FOUND' : offsets.validateFetch(group, request)
  }
  return request.memberId !== null && request.memberEpoch >= 0 ? 'GROUP_ID_NOT_FOUND' : null
}

/** Repeats the event when the last commit in progress has ended. */
function waitsForCommits(step: Step, offsets: GroupOffsets, event: FetchOffsetsEvent): boolean {
  let lastWriteId: number | undefined
  for (const writeId of offsets.inFlight.keys()) lastWriteId = writeId
  if (lastWriteId === undefined) return false
  // Wait only once: later commits came after this request.
  step.state.writes.get(lastWriteId)?.next.push({ ...event, hasWaited: true })
  return true
}

/** Offsets of a deleted topic are not valid for a new topic with the same name (KIP-848, v10). */
function current(
  committed: CommittedOffset | undefined,
  topicId: string,
): CommittedOffset | undefined {
  if (committed === undefined) return undefined
  const isOther =
    committed.topicId !== zeroUuid && topicId !== zeroUuid && committed.topicId !== topicId
  return isOther ? undefined : committed
}

function unstable(partitionIndex: number): FetchedPartition {
  return {
    partitionIndex,
    committedOffset: -1,
    committedLeaderEpoch: -1,
    metadata: '',
    errorCode: errorCodes.UNSTABLE_OFFSET_COMMIT,
  }
}

/** All committed offsets of the group; those in `pending` are marked as unstable. */
function allTopics(
  offsets: GroupOffsets | undefined,
  pending: readonly OffsetKey[],
): FetchedOffsetsTopic[] {
  const rows = new Map<string, Map<number, FetchedPartition>>()
  const put = (name: string, row: FetchedPartition) => {
    const partitions = rows.get(name) ?? new Map<number, FetchedPartition>()
    rows.set(name, partitions.set(row.partitionIndex, row))
  }
  for (const [name, partitions] of offsets?.topics() ?? []) {
    for (const [index, committed] of partitions) put(name, fetched(index, committed))
  }
  for (const { topic, partition } of pending) put(topic, unstable(partition))
  return Array.from(rows, ([name, partitions]) => ({
    name,
    topicId: zeroUuid,
    partitions: [...partitions.values()],
  }))
}

function fetched(partitionIndex: number, committed: CommittedOffset | undefined): FetchedPartition {
  return {
    partitionIndex,
    committedOffset: committed?.offset ?? -1,
    committedLeaderEpoch: committed?.leaderEpoch ?? -1,
    metadata: committed?.metadata ?? '',
    errorCode: errorCodes.NONE,
  }
}
