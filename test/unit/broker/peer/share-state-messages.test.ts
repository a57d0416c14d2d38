// The content of responses to other brokers' requests for share group state.

import { respondToAll, stateResponses } from '@samsa/broker/peer/share-state-messages'
import { expect, it } from 'vitest'

const batches = [{ firstOffset: 5, lastOffset: 6, deliveryState: 2, deliveryCount: 1 }] as const
const summary = { stateEpoch: 1, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: 2 }

it('returns the state for a read, a summary for readSummary, and none for a write', async () => {
  const key = { groupId: 'g', topicId: 't', partition: 0 }
  const state = { ...summary, batches }
  const questions = [
    { type: 'write', key, write: state },
    { type: 'read', key, leaderEpoch: 0 },
    { type: 'readSummary', key },
  ] as const
  const { answers: responses } = stateResponses.write(
    await respondToAll(questions, async () => ({ error: null, state })),
  )
  expect(responses?.map((response) => response.state?.batches?.length ?? null)).toEqual([
    null,
    1,
    0,
  ])
})

it('refuses a type of request that it does not know', async () => {
  const responses = await respondToAll([null], () => Promise.reject(new Error('not asked')))
  expect(responses).toEqual([{ error: 'INVALID_REQUEST', state: null }])
})
