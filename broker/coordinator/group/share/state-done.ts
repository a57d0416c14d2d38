// Handles the result of a request to the store of share partitions' state. The group and its topics
// may have been deleted or changed since the request.

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { assertNever } from '../../../runtime/assert.ts'
import { Changes } from '../changes.ts'
import { commitChanges } from '../commit-changes.ts'
import type { Effect } from '../effect.ts'
import type { StateChangedEvent } from '../events.ts'
import type {
  AlterShareOffsetsResponse,
  DeletedGroup,
  DeleteShareOffsetsResponse,
} from '../messages.ts'
import type { Step } from '../step.ts'
import type { Token } from '../token.ts'
import { changeShare } from './apply.ts'
import type { ShareGroup, StateTopic } from './share-group.ts'
import type { StateFailures, StateJob } from './state-job.ts'
import {
  endInitializing,
  type StateTopics,
  stillInitializing,
  withoutTopics,
} from './state-partitions.ts'

/** `deleteGroup` is called to delete a group once its share partitions' state is deleted. */
export function onStateChanged(
  step: Step,
  { job, failures }: StateChangedEvent,
  deleteGroup: (group: ShareGroup, token: Token<DeletedGroup>) => void,
): void {
  const known = step.state.groups.get(job.groupId)
  const group = known?.type === 'share' ? known : undefined
  const { reason } = job
  switch (reason.type) {
    case 'orphaned':
      return
    case 'subscribed':
      if (group === undefined) return dropOrphans(step, job)
      group.hasFailedState = failures.size > 0
      commitChanges(step, initialized(step, group, { job, failures }), null)
      return
    case 'altered': {
      const { token } = reason
      if (group === undefined) {
        dropOrphans(step, job)
        return step.respond(token, alterOffsetsError('GROUP_ID_NOT_FOUND'))
      }
      const response = withFailures(reason.response, failures)
      const changes = initialized(step, group, { job, failures })
      commitChanges(step, changes, { token, response, refused: alterOffsetsError })
      return
    }
    case 'forgotten': {
      const response = withoutFailed(reason.response, failures)
      const changes = new Changes(step.state, job.groupId)
      // A topic that was initialized again meanwhile has a new state.
      const gone = [...job.topics.keys()].filter(
        (topicId) =>
          !failures.has(topicId) && group?.statePartitions.deleting.has(topicId) === true,
      )
      // A record written after the group's tombstones would recreate the group.
      if (group?.deletionWriteId === null && gone.length > 0) {
        const value = withoutTopics(group.statePartitions, gone)
        changeShare(changes, { type: 'statePartitions', groupId: job.groupId, value })
      }
      const { token } = reason
      commitChanges(step, changes, { token, response, refused: deleteOffsetsError })
      return
    }
    case 'groupDeleted': {
      const { token } = reason
      const { groupId } = job
      // The group may have been loaded again since, with new members.
      const isBeingDeleted = group?.isBeingDeleted === true
      if (isBeingDeleted) group.isBeingDeleted = false
      const [first] = [...failures.values()].flatMap((partitions) => [...partitions.values()])
      const error = isBeingDeleted ? first : 'COORDINATOR_LOAD_IN_PROGRESS'
      if (isBeingDeleted && error === undefined) return deleteGroup(group, token)
      return step.respond(token, { groupId, errorCode: errorCodes[error ?? 'NONE'] })
    }
    default:
      return assertNever(reason)
  }
}

/** The group was deleted while its partitions were being initialized: delete their states, too. */
function dropOrphans(step: Step, job: StateJob): void {
  step.effects.push(orphaned(job))
}

function orphaned(job: StateJob): Effect {
  return { type: 'changeState', job: { ...job, what: 'delete', reason: { type: 'orphaned' } } }
}

function initialized(
  step: Step,
  group: ShareGroup,
  { job, failures }: { readonly job: StateJob; readonly failures: StateFailures },
): Changes {
  const { groupId } = group
  const changes = new Changes(step.state, groupId)
  const requested = stillInitializing(group, job)
  if (requested.size === 0) return changes
  const failed = split(requested, (topicId, index) => failures.get(topicId)?.has(index) === true)
  const created = split(requested, (topicId, index) => failures.get(topicId)?.has(index) !== true)
  const value = endInitializing(
    endInitializing(group.statePartitions, failed, false),
    created,
    true,
  )
  changeShare(changes, { type: 'statePartitions', groupId, value })
  // A fenced state was left by an earlier group of the same name. Delete it only after this write
  // succeeds: a coordinator that has been replaced would delete the state that its successor
  // created.
  const foreign = split(failed, (topicId, index) => {
    return failures.get(topicId)?.get(index) === 'FENCED_STATE_EPOCH'
  })
  if (foreign.size > 0) changes.whenWritten(orphaned({ ...job, topics: foreign }))
  return changes
}

function split(
  topics: StateTopics,
  belongs: (topicId: string, partition: number) => boolean,
): StateTopics {
  const part = new Map<string, StateTopic>()
  for (const [topicId, { name, partitions }] of topics) {
    const within = [...partitions].filter((index) => belongs(topicId, index))
    if (within.length > 0) part.set(topicId, { name, partitions: new Set(within) })
  }
  return part
}

function withFailures(
  response: AlterShareOffsetsResponse,
  failures: StateFailures,
): AlterShareOffsetsResponse {
  const responses = response.responses.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => {
      const error = failures.get(topic.topicId)?.get(partition.partitionIndex)
      return error === undefined ? partition : { ...partition, ...errorFields(error) }
    }),
  }))
  return { ...response, responses }
}

function withoutFailed(
  response: DeleteShareOffsetsResponse,
  failures: StateFailures,
): DeleteShareOffsetsResponse {
  const responses = response.responses.map((topic) => {
    const [error] = failures.get(topic.topicId)?.values() ?? []
    return error === undefined ? topic : { ...topic, ...errorFields(error) }
  })
  return { ...response, responses }
}

export function errorFields(error: KafkaErrorName) {
  return { errorCode: errorCodes[error], errorMessage: errorByName(error).text }
}

export function alterOffsetsError(error: KafkaErrorName): AlterShareOffsetsResponse {
  return { ...errorFields(error), responses: [] }
}

export function deleteOffsetsError(error: KafkaErrorName): DeleteShareOffsetsResponse {
  return { ...errorFields(error), responses: [] }
}
