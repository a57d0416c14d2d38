// The messages of the call `askShareCoordinator`: converts them to the coordinator's types and
// back, and leaves out of the responses what the caller does not need.

import type {
  Answer,
  AnswerInit,
  Answers,
  AnswersInit,
  Batch,
  Question,
  QuestionInit,
  Questions,
  QuestionsInit,
  State,
  Write,
} from '@samsa/proto/grpc/gen/share-state'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import type { StateQuestion, StateResult, StoredState } from '../coordinator/share/events.ts'
import type { StateBatch, StoredDeliveryState } from '../coordinator/share/persister.ts'
import { assertNever } from '../runtime/assert.ts'
import type { Conversion } from './unary-call.ts'

/** Null stands for a type of request that this version does not know. */
type AnyQuestions = readonly (StateQuestion | null)[]

export const stateQuestions: Conversion<AnyQuestions, QuestionsInit, Questions> = {
  write: (questions) => ({ questions: questions.map((one) => (one ? questionInit(one) : {})) }),
  read: ({ questions }) => questions.map(questionOf),
}

export const stateResponses: Conversion<StateResult[], AnswersInit, Answers> = {
  write: (responses) => ({ answers: responses.map(responseInit) }),
  read: ({ answers: responses }) => responses.map(responseOf),
}

/** The state can be large, so only a read returns it; a summary omits its batches. */
export function respondToAll(
  questions: AnyQuestions,
  call: (question: StateQuestion) => Promise<StateResult>,
): Promise<StateResult[]> {
  const responses = questions.map(async (question): Promise<StateResult> => {
    if (question === null) return { error: 'INVALID_REQUEST', state: null }
    const { error, state } = await call(question)
    if (question.type === 'readSummary') return { error, state: state && { ...state, batches: [] } }
    return { error, state: question.type === 'read' ? state : null }
  })
  return Promise.all(responses)
}

function questionInit(question: StateQuestion): QuestionInit {
  const { key, type } = question
  switch (type) {
    case 'initialize': {
      const { stateEpoch, startOffset, progress } = question
      return { ...key, initialize: { stateEpoch, startOffset, progress: progress ?? null } }
    }
    case 'read':
      return { ...key, read: { leaderEpoch: question.leaderEpoch } }
    case 'write':
      return { ...key, write: stateInit(question.write) }
    case 'delete':
      return { ...key, delete: {} }
    case 'readSummary':
      return { ...key, readSummary: {} }
    default:
      return assertNever(question)
  }
}

function questionOf(question: Question): StateQuestion | null {
  const { groupId, topicId, partition } = question
  const key = { groupId, topicId, partition }
  switch (question.ask) {
    case 'initialize': {
      const { stateEpoch, startOffset, progress } = question.initialize
      const first = { type: 'initialize', key, stateEpoch, startOffset } as const
      if (progress === null) return first
      const { batches, deliveryMark } = progress
      return { ...first, progress: { batches: batches.map(batchOf), deliveryMark } }
    }
    case 'read':
      return { type: 'read', key, leaderEpoch: question.read.leaderEpoch }
    case 'write':
      return { type: 'write', key, write: stateOf(question.write) }
    case 'delete':
      return { type: 'delete', key }
    case 'readSummary':
      return { type: 'readSummary', key }
    default:
      return null
  }
}

function responseInit({ error, state }: StateResult): AnswerInit {
  return { errorCode: errorCodes[error ?? 'NONE'], state: state && stateInit(state) }
}

function responseOf({ errorCode, state }: Answer): StateResult {
  const { name } = errorByCode(errorCode)
  return {
    error: name === 'NONE' ? null : name,
    state: state === null ? null : stateOf(state),
  }
}

function stateInit({ holders, ...state }: StoredState) {
  return { ...state, holders: holders ? { memberIds: holders } : null }
}

/** Copies field by field: a decoded message has no own properties for default values. */
function stateOf(state: State | Write): StoredState {
  const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, batches } = state
  const recentDeliveries = state.recentDeliveries.map(({ count, endMs }) => ({ count, endMs }))
  return {
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    batches: batches.map(batchOf),
    ...(state.deliveryMark !== null && { deliveryMark: state.deliveryMark }),
    ...(state.holders !== null && { holders: state.holders.memberIds }),
    ...(recentDeliveries.length > 0 && { recentDeliveries }),
  }
}

/** The cast is safe: all nodes of a cluster support the same features, and so the same states. */
function batchOf(batch: Batch): StateBatch {
  const { firstOffset, lastOffset, deliveryCount, reason, dueMs, interruptions } = batch
  const deliveryState = batch.deliveryState as StoredDeliveryState
  const known = { firstOffset, lastOffset, deliveryState, deliveryCount }
  if (interruptions > 0) Object.assign(known, { interruptions })
  if (dueMs > 0) return Object.assign(known, { dueMs })
  return reason === 0 ? known : { ...known, reason }
}
