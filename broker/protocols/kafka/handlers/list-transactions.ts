// ListTransactions (key 66), versions 0-2: the transactional ids of this coordinator (KIP-664),
// filtered by state, producer id, duration (KIP-994, v1), or an RE2 pattern that matches the
// complete id (KIP-1152, v2).
// Differs from Kafka: a pattern is refused if matching 500 ids takes more than 2 s.

import { transactionTopic } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler } from './handler.ts'
import { untilOpened } from './shared/until-served.ts'

const states = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'PrepareEpochFence',
]

export const listTransactions: Handler<'listTransactions'> = async (request, services) => {
  const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request
  const refused = (error: 'INVALID_REGULAR_EXPRESSION' | 'COORDINATOR_LOAD_IN_PROGRESS') => {
    return { errorCode: errorCodes[error], unknownStateFilters: [], transactionStates: [] }
  }
  const isOpen = await untilOpened(transactionTopic, services)
  if (!isOpen) return refused('COORDINATOR_LOAD_IN_PROGRESS')
  const all = services.transactions.list()
  if (typeof all === 'string') return refused('COORDINATOR_LOAD_IN_PROGRESS')
  let matching: ReadonlySet<string> | null = null
  if (transactionalIdPattern !== null && transactionalIdPattern !== '') {
    const ids = all.map(({ transactionalId }) => transactionalId)
    const { problem, texts } = await services.matchPattern(transactionalIdPattern, ids)
    if (problem !== null) return refused('INVALID_REGULAR_EXPRESSION')
    matching = new Set(texts)
  }
  const nowMs = services.clock.nowMs()
  const requestedStates = new Set(stateFilters)
  const requestedProducers = new Set(producerIdFilters)
  const found = all.filter(
    ({ transactionalId, state, producerId, startMs }) =>
      (requestedStates.size === 0 || requestedStates.has(state)) &&
      (requestedProducers.size === 0 || requestedProducers.has(producerId)) &&
      (durationFilter < 0 || (startMs >= 0 && nowMs - startMs > durationFilter)) &&
      (matching === null || matching.has(transactionalId)),
  )
  return {
    errorCode: errorCodes.NONE,
    unknownStateFilters: stateFilters.filter((name) => !states.includes(name)),
    transactionStates: found.map(({ transactionalId, producerId, state }) => ({
      transactionalId,
      producerId,
      transactionState: state,
    })),
  }
}
