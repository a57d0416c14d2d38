// The content of responses to other brokers' requests for share group state.

import type { GrpcServer } from '@samsa/broker/peer/grpc-server'
import { serveShareStatePeers } from '@samsa/broker/peer/share-state-peers'
import type { Answers, QuestionInit, ShareStateHandlers } from '@samsa/proto/grpc/gen/share-state'
import { expect, it } from 'vitest'

const batches = [{ firstOffset: 5, lastOffset: 6, deliveryState: 2, deliveryCount: 1 }] as const
const summary = { stateEpoch: 1, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: 2 }

it('returns the state for a read, a summary for readSummary, and none for a write', async () => {
  let ask: ShareStateHandlers['ask'] | undefined
  const add = (_: unknown, handlers: ShareStateHandlers) => {
    ask = handlers.ask
  }
  serveShareStatePeers({ add } as unknown as GrpcServer, async () => ({
    error: null,
    state: { ...summary, batches },
  }))
  const write = { ...summary, batches }
  const questions: QuestionInit[] = [
    { ask: 'write', write },
    { ask: 'read', read: { leaderEpoch: 0 } },
    { ask: 'readSummary', readSummary: {} },
  ].map((question) => ({ groupId: 'g', topicId: 't', partition: 0, ...question }))
  const { answers } = await new Promise<Answers>((resolve) => {
    ask?.({ request: { questions } } as never, (_, response) => resolve(response as Answers))
  })
  expect(answers.map(({ state }) => state?.batches.length ?? null)).toEqual([null, 1, 0])
})
