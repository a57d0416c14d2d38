// AlterShareGroupOffsets and DeleteShareGroupOffsets: set or delete the start offsets of an empty
// share group. They change the state of share partitions; state-done.ts handles the share
// coordinator's response.

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { admitGroup } from '../admission.ts'
import type { Refusal } from '../after-write.ts'
import { attempt } from '../attempt.ts'
import { Changes } from '../changes.ts'
import { commitChanges } from '../commit-changes.ts'
import type {
  AlterShareOffsetsEvent,
  DeleteShareOffsetsEvent,
  DescribeShareStateEvent,
} from '../events.ts'
import type { Group } from '../group.ts'
import type {
  AlterShareOffsetsResponse,
  DeletedGroup,
  DeleteShareOffsetsResponse,
} from '../messages.ts'
import type { Step } from '../step.ts'
import type { Token } from '../token.ts'
import { changeShare } from './apply.ts'
import { ShareGroup, type StateTopic } from './share-group.ts'
import { alterOffsetsError, deleteOffsetsError, errorFields } from './state-done.ts'
import type { StateJob, StateJobReason } from './state-job.ts'
import {
  allTopics,
  beginDeleting,
  beginInitializing,
  rememberRequested,
  type StateTopics,
  withoutTopics,
} from './state-partitions.ts'
import { refreshEpoch } from './target.ts'

function problemOf(group: Group | undefined): KafkaErrorName | null {
  if (group?.type !== 'share') return 'GROUP_ID_NOT_FOUND'
  if (group.isBeingDeleted) return 'COORDINATOR_LOAD_IN_PROGRESS'
  return group.members.size > 0 ? 'NON_EMPTY_GROUP' : null
}

export function alterShareOffsets(step: Step, event: AlterShareOffsetsEvent): void {
  const { groupId, token, request } = event
  const known = step.state.groups.get(groupId)
  const error = known === undefined ? null : problemOf(known)
  const isAllowed = error === 'NON_EMPTY_GROUP' && event.isFirstState === true
  if (error !== null && !isAllowed) return step.respond(token, alterOffsetsError(error))
  const requested = new Map<string, { name: string; offsets: Map<number, number> }>()
  const responses = request.topics.map(({ topicName, partitions }) => {
    const topic = step.topics.byName(topicName)
    const rows = partitions.map(({ partitionIndex, startOffset }) => {
      const exists = partitionIndex >= 0 && partitionIndex < (topic?.partitionCount ?? 0)
      if (topic === undefined || !exists) {
        return { partitionIndex, ...errorFields('UNKNOWN_TOPIC_OR_PARTITION') }
      }
      const of = requested.get(topic.id) ?? { name: topicName, offsets: new Map<number, number>() }
      requested.set(topic.id, of)
      of.offsets.set(partitionIndex, startOffset)
      return { partitionIndex, errorCode: errorCodes.NONE }
    })
    return { topicName, topicId: topic?.id ?? zeroUuid, partitions: rows }
  })
  const response: AlterShareOffsetsResponse = { errorCode: errorCodes.NONE, responses }
  if (requested.size === 0) return step.respond(token, response)
  beginAltering(step, event, { known, requested, response })
}

interface Altering {
  readonly known: Group | undefined
  readonly requested: ReadonlyMap<string, { name: string; offsets: ReadonlyMap<number, number> }>
  readonly response: AlterShareOffsetsResponse
}

function beginAltering(
  step: Step,
  { groupId, token, isFirstState, progress }: AlterShareOffsetsEvent,
  { known, requested, response }: Altering,
): void {
  const topics: StateTopics = new Map(
    Array.from(requested, ([topicId, { name, offsets }]): [string, StateTopic] => [
      topicId,
      { name, partitions: new Set(offsets.keys()) },
    ]),
  )
  attempt(step, { groupId, token }, alterOffsetsError, (changes) => {
    const group = known?.type === 'share' ? known : new ShareGroup(groupId)
    if (group !== known) admitGroup(step, changes, { created: group, replaced: undefined })
    // A higher state epoch fences a request that a member's heartbeat has begun, and a leader that
    // serves the group to receives, which need no member.
    if (isFirstState === true || group === known) refreshEpoch(step, changes, { group, must: true })
    const value = beginInitializing(group, topics, step.topics)
    changeShare(changes, { type: 'statePartitions', groupId, value })
    const stateEpoch = group.groupEpoch
    rememberRequested(group, topics, { atMs: step.now.monotonicMs, stateEpoch })
    const job: StateJob = {
      what: 'initialize',
      groupId,
      topics,
      stateEpoch,
      startOffsets: new Map(Array.from(requested, ([topicId, { offsets }]) => [topicId, offsets])),
      progress,
      reason: { type: 'altered', token, response },
    }
    changes.whenWritten({ type: 'changeState', job }, { token, refused: alterOffsetsError })
    return null
  })
}

/** Deletes the offsets of whole topics. */
export function deleteShareOffsets(step: Step, event: DeleteShareOffsetsEvent): void {
  const { groupId, token, request } = event
  const group = step.state.groups.get(groupId)
  const error = problemOf(group)
  if (error !== null || group?.type !== 'share') {
    return step.respond(token, deleteOffsetsError(error ?? 'GROUP_ID_NOT_FOUND'))
  }
  const stored = allTopics(group.statePartitions, step.topics)
  const requested = new Map<string, StateTopic>()
  const responses = [...new Set(request.topics.map(({ topicName }) => topicName))].map((name) => {
    const topicId = step.topics.byName(name)?.id
    const topic = topicId === undefined ? undefined : stored.get(topicId)
    if (topicId === undefined || topic === undefined) {
      const errorMessage =
        topicId === undefined
          ? errorByName('UNKNOWN_TOPIC_OR_PARTITION').text
          : 'There is no offset information to delete.'
      const errorCode = errorCodes.UNKNOWN_TOPIC_OR_PARTITION
      return { topicName: name, topicId: topicId ?? zeroUuid, errorCode, errorMessage }
    }
    requested.set(topicId, topic)
    return { topicName: name, topicId, errorCode: errorCodes.NONE }
  })
  const response: DeleteShareOffsetsResponse = { errorCode: errorCodes.NONE, responses }
  if (requested.size === 0) return step.respond(token, response)
  const refused = { token, refused: deleteOffsetsError }
  beginDeletion(step, group, {
    topics: requested,
    reason: { type: 'forgotten', token, response },
    refused,
  })
}

interface Deletion {
  readonly topics: StateTopics
  readonly reason: StateJobReason
  readonly refused: Refusal
}

function beginDeletion(step: Step, group: ShareGroup, { topics, reason, refused }: Deletion): void {
  const { groupId } = group
  const changes = new Changes(step.state, groupId)
  const value = beginDeleting(group.statePartitions, [...topics.keys()])
  changeShare(changes, { type: 'statePartitions', groupId, value })
  const job: StateJob = {
    what: 'delete',
    groupId,
    topics,
    stateEpoch: group.groupEpoch,
    startOffsets: new Map(),
    reason,
  }
  if (reason.type === 'groupDeleted') {
    group.isBeingDeleted = true
    changes.add([], () => {
      group.isBeingDeleted = false
    })
  }
  changes.whenWritten({ type: 'changeState', job }, refused)
  commitChanges(step, changes, null)
}

/**
 * Deletes the state of an empty group's share partitions, then the group. Returns false if there is
 * no state, and the group can be deleted at once.
 */
export function deleteStateFirst(
  step: Step,
  group: ShareGroup,
  token: Token<DeletedGroup>,
): boolean {
  const { groupId } = group
  const topics = allTopics(group.statePartitions, step.topics)
  if (topics.size === 0 && !group.isBeingDeleted) return false
  const refused = (error: KafkaErrorName) => ({ groupId, errorCode: errorCodes[error] })
  if (group.isBeingDeleted) step.respond(token, refused('COORDINATOR_LOAD_IN_PROGRESS'))
  else {
    const reason = { type: 'groupDeleted', token } as const
    beginDeletion(step, group, { topics, reason, refused: { token, refused } })
  }
  return true
}

/** The state is deleted together with its topic; this only removes the group's reference to it. */
export function forgetTopics(step: Step, group: ShareGroup, topicIds: readonly string[]): void {
  const { groupId, statePartitions } = group
  const gone = topicIds.filter((id) => Object.values(statePartitions).some((of) => of.has(id)))
  if (gone.length === 0) return
  for (const topicId of gone) {
    const name = statePartitions.initialized.get(topicId)?.name
    // It may be created again before the next heartbeat.
    if (name !== undefined && group.isSubscribedTo(name)) group.awaitedTopics.add(name)
  }
  const changes = new Changes(step.state, groupId)
  const value = withoutTopics(statePartitions, gone)
  changeShare(changes, { type: 'statePartitions', groupId, value })
  commitChanges(step, changes, null)
  for (const topicId of gone) group.requested.delete(topicId)
}

/** Returns the share partitions with stored state, so that the caller can read it. */
export function describeShareState(step: Step, { groupId, token }: DescribeShareStateEvent): void {
  const group = step.state.groups.get(groupId)
  if (group?.type !== 'share') return step.respond(token, 'GROUP_ID_NOT_FOUND')
  step.respond(token, group.statePartitions.initialized)
}
