// TxnOffsetCommit, and the end of transactions in a partition of `__consumer_offsets`: offsets
// become valid together with the records of the transaction (KIP-98, KIP-447). The end marker is
// written in order with the shard's other writes, so that no commit can follow it.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { noRoomError } from '../../../runtime/memory-budget.ts'
import type { AfterWrite } from '../after-write.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import type { CommitTransactionalEvent, EndTransactionEvent } from '../events.ts'
import type { Group } from '../group.ts'
import { kindOf } from '../kinds.ts'
import { groupsPerPartitionMax } from '../limits.ts'
import type { TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '../messages.ts'
import { offsetRecord } from '../records.ts'
import type { ShardState } from '../shard-state.ts'
import type { Step } from '../step.ts'
import { responseCodeOf, responseErrorOf } from '../write-errors.ts'
import { isTooLarge, offsetChanges } from './commit.ts'
import { admitNewGroup, admitPendingOffset } from './offset-memory.ts'

export function commitTransactional(step: Step, event: CommitTransactionalEvent): void {
  const { groupId, request, token } = event
  const refuse = (error: KafkaErrorName) => {
    step.respond(token, respondToAllTransactional(request, errorCodes[error]))
  }
  const group = step.state.groups.get(groupId)
  const error = validate(step, group, request)
  if (error !== null) return refuse(error)
  if (group === undefined) makeSimpleGroup(step.state, groupId, step.now.wallMs)
  const { changes, response } = offsetChanges(step, request.topics, {
    expireTimestampMs: -1,
    topicIdOf: ({ name }) => event.topicIds.get(name) ?? zeroUuid,
    admit: (change) => admitPendingOffset(step, groupId, change),
  })
  if (changes.length === 0) return step.respond(token, response)
  const { producerId, producerEpoch } = request
  const records = changes.map((change) => offsetRecord(groupId, change, change.value))
  const kind = { type: 'transactional', producerId, producerEpoch, guard: event.guard } as const
  const after = { groupId, token, response, producerId, changes }
  step.state.pendingOffsets.begin(groupId, changes)
  step.write(records, { type: 'transactionalCommitted', ...after }, { kind })
}

function validate(
  step: Step,
  group: Group | undefined,
  request: TxnOffsetCommitRequest,
): KafkaErrorName | null {
  const { generationId, memberId, groupInstanceId } = request
  if (isTooLarge(request.groupId, request.topics)) return responseErrorOf('MESSAGE_TOO_LARGE')
  if (group === undefined) {
    if (generationId >= 0) return 'ILLEGAL_GENERATION'
    if (step.state.groups.size >= groupsPerPartitionMax) return 'POLICY_VIOLATION'
    return admitNewGroup(step, request.groupId) ? null : noRoomError
  }
  const { offsets } = kindOf(group)
  if (offsets === null) return 'GROUP_ID_NOT_FOUND'
  // Producers from before KIP-447 send no member; they are only fenced by their epoch.
  if (generationId < 0 && memberId === '' && groupInstanceId === null) return null
  return offsets.validateTransactional(step, group, request)
}

export function onTransactionalCommitted(
  step: Step,
  committed: AfterWrite & { type: 'transactionalCommitted' },
  error: KafkaErrorName | null,
): void {
  const { groupId, token, response, producerId, changes } = committed
  step.state.pendingOffsets.end(groupId, changes)
  if (error === null) {
    step.state.pendingOffsets.add(producerId, groupId, changes)
    return step.respond(token, response)
  }
  step.respond(token, respondToAllTransactional(response, responseCodeOf(error)))
}

export function endTransaction(step: Step, { token, marker }: EndTransactionEvent): void {
  step.write([], { type: 'transactionEnded', groupId: '', token, marker }, { kind: marker })
}

/** Returns the groups with offsets in the transaction. */
export function onTransactionEnded(
  step: Step,
  { token, marker }: AfterWrite & { type: 'transactionEnded' },
  error: KafkaErrorName | null,
): readonly string[] {
  // Return the log's error: the transaction coordinator handles each one.
  step.respond(token, error ?? 'NONE')
  if (error !== null) return []
  const { state } = step
  const groupIds = settleTransaction(state, marker.producerId, marker.isCommit)
  // Not while loading: tombstones of the offsets may follow, and would leave an empty group.
  for (const groupId of groupIds) {
    const lacksGroup = state.offsets.has(groupId) && !state.groups.has(groupId)
    if (lacksGroup) makeSimpleGroup(state, groupId, null)
  }
  return groupIds
}

/** Also used while loading. Returns the groups with offsets in the transaction. */
export function settleTransaction(
  state: ShardState,
  producerId: number,
  isCommit: boolean,
): readonly string[] {
  const taken = state.pendingOffsets.take(producerId, isCommit)
  for (const [groupId, changes] of taken) {
    if (!isCommit || changes.length === 0) continue
    for (const change of changes) state.offsetsOf(groupId).put(change, change.value)
  }
  return taken.map(([groupId]) => groupId)
}

function makeSimpleGroup(state: ShardState, groupId: string, sinceMs: number | null): void {
  state.groups.set(groupId, new ClassicGroup(groupId, sinceMs))
}

/** Returns the same error for all partitions of the request. */
export function respondToAllTransactional(
  request: Pick<TxnOffsetCommitRequest, 'topics'> | TxnOffsetCommitResponse,
  errorCode: number,
): TxnOffsetCommitResponse {
  return {
    topics: request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }
}
