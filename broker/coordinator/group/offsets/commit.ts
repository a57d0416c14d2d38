// OffsetCommit: checks who may commit and writes the offsets, which are valid once they are
// durable.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { assert } from '../../../runtime/assert.ts'
import { noRoomError } from '../../../runtime/memory-budget.ts'
import type { AfterWrite } from '../after-write.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import type { CommitOffsetsEvent } from '../events.ts'
import type { Group } from '../group.ts'
import { kindOf } from '../kinds.ts'
import {
  groupIdBytesPerCommitMax,
  groupsPerPartitionMax,
  identifierBytesMax,
  partitionsPerCommitMax,
} from '../limits.ts'
import type { OffsetCommitRequest, OffsetCommitResponse } from '../messages.ts'
import { offsetRecord } from '../records.ts'
import type { Step } from '../step.ts'
import { responseCodeOf } from '../write-errors.ts'
import { admitNewGroup, admitOffset } from './offset-memory.ts'
import type { OffsetChange } from './offset-store.ts'

/**
 * From this version on an unknown group has its own error (KIP-848); earlier ones get
 * ILLEGAL_GENERATION.
 */
const groupIdNotFoundSince = 9
const noRetentionTime = -1

export function commitOffsets(step: Step, event: CommitOffsetsEvent): void {
  const { groupId, request, token } = event
  if (isTooLarge(groupId, request.topics)) {
    step.respond(token, respondToAll(request, responseCodeOf('MESSAGE_TOO_LARGE')))
    return
  }
  const group = step.state.groups.get(groupId)
  const error = validate(step, group, event)
  if (error !== null) {
    step.respond(token, respondToAll(request, errorCodes[error]))
    return
  }
  if (group === undefined) makeSimpleGroup(step, groupId)
  else kindOf(group).offsets?.onCommit?.(step, group, request)
  const { retentionTimeMs } = request
  const { changes, response } = offsetChanges(step, request.topics, {
    expireTimestampMs: retentionTimeMs === noRetentionTime ? -1 : step.now.wallMs + retentionTimeMs,
    topicIdOf: ({ topicId }) => topicId,
    admit: (change) => admitOffset(step, groupId, change),
  })
  if (changes.length === 0) {
    step.respond(token, response)
    return
  }
  const records = changes.map((change) => offsetRecord(groupId, change, change.value))
  const writeId = step.write(records, { type: 'offsetsCommitted', groupId, token, response })
  step.state.offsetsOf(groupId).inFlight.set(writeId, changes)
}

/** Whether a commit is refused before its records are encoded. */
export function isTooLarge(
  groupId: string,
  topics: readonly { readonly partitions: readonly unknown[] }[],
): boolean {
  let count = 0
  for (const { partitions } of topics) count += partitions.length
  return (
    count > partitionsPerCommitMax || count * Buffer.byteLength(groupId) > groupIdBytesPerCommitMax
  )
}

/**
 * A commit without a generation creates the group; it comes from an admin tool, or from a consumer
 * that assigns its partitions itself.
 */
function validateWithoutGroup(
  step: Step,
  { groupId, request, apiVersion }: CommitOffsetsEvent,
): KafkaErrorName | null {
  if (request.generationIdOrMemberEpoch >= 0) {
    return apiVersion >= groupIdNotFoundSince ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION'
  }
  if (step.state.groups.size >= groupsPerPartitionMax) return 'POLICY_VIOLATION'
  return admitNewGroup(step, groupId) ? null : noRoomError
}

function validate(
  step: Step,
  group: Group | undefined,
  event: CommitOffsetsEvent,
): KafkaErrorName | null {
  if (group === undefined) return validateWithoutGroup(step, event)
  const { offsets } = kindOf(group)
  return offsets === null ? 'GROUP_ID_NOT_FOUND' : offsets.validateCommit(step, group, event)
}

function makeSimpleGroup(step: Step, groupId: string): void {
  step.state.groups.set(groupId, new ClassicGroup(groupId, step.now.wallMs))
}

export function onOffsetsCommitted(
  step: Step,
  writeId: number,
  committed: AfterWrite & { type: 'offsetsCommitted' },
  error: KafkaErrorName | null,
): void {
  const { groupId, token, response } = committed
  const offsets = step.state.offsetsOf(groupId)
  const changes = offsets.inFlight.get(writeId)
  assert(changes !== undefined, 'a commit is in flight until its write ends')
  offsets.inFlight.delete(writeId)
  if (error !== null) {
    step.respond(token, respondToAll(response, responseCodeOf(error)))
    return
  }
  for (const change of changes) {
    offsets.put(change, change.value)
    step.state.pendingOffsets.supersede(groupId, change)
  }
  step.respond(token, response)
}

type CommittedTopic = Omit<OffsetCommitRequest['topics'][number], 'topicId'>

interface CommitTerms<Topic> {
  readonly expireTimestampMs: number
  readonly topicIdOf: (topic: Topic) => string
  /** Whether there is memory for it. */
  readonly admit: (change: OffsetChange) => boolean
}

/** The offsets of a commit that can be stored, and its response once they are. */
export function offsetChanges<Topic extends CommittedTopic>(
  step: Step,
  topics: readonly Topic[],
  { expireTimestampMs, topicIdOf, admit }: CommitTerms<Topic>,
) {
  const changes: OffsetChange[] = []
  const metadataMax = Math.min(step.config.offsetMetadataMaxBytes, identifierBytesMax)
  const codeOf = (topic: Topic, partition: Topic['partitions'][number]) => {
    const metadata = partition.committedMetadata ?? ''
    if (metadata.length > metadataMax) return errorCodes.OFFSET_METADATA_TOO_LARGE
    const change: OffsetChange = {
      topic: topic.name,
      partition: partition.partitionIndex,
      value: {
        offset: partition.committedOffset,
        leaderEpoch: partition.committedLeaderEpoch,
        metadata,
        commitTimestampMs: step.now.wallMs,
        expireTimestampMs,
        topicId: topicIdOf(topic),
      },
    }
    if (!admit(change)) return errorCodes[noRoomError]
    changes.push(change)
    return errorCodes.NONE
  }
  const answered = topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => ({
      partitionIndex: partition.partitionIndex,
      errorCode: codeOf(topic, partition),
    })),
  }))
  return { changes, response: { topics: answered } }
}

/** Returns the same error for all partitions of the request. */
export function respondToAll(
  request: Pick<OffsetCommitRequest, 'topics'> | OffsetCommitResponse,
  errorCode: number,
): OffsetCommitResponse {
  return {
    topics: request.topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }
}
