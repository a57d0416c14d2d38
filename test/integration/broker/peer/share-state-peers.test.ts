// Requests to another node's share coordinator, over a real connection: requests and responses
// arrive unchanged.

import type { StateAnswer, StateQuestion } from '@samsa/broker/coordinator/share/events'
import { BrokerClients } from '@samsa/broker/peer/broker-clients'
import { GrpcServer } from '@samsa/broker/peer/grpc-server'
import { askShareStatePeer, serveShareStatePeers } from '@samsa/broker/peer/share-state-peers'
import { grpcListenerName } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { plainCredentials } from '@samsa/proto/grpc/credentials'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { registration } from '../../../support/controller/controllers.ts'

const key = { groupId: 'orders:eu', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 3 }
const batches = [
  { firstOffset: 0, lastOffset: 2 ** 40, deliveryState: 2, deliveryCount: 1 },
  { firstOffset: 2 ** 40 + 1, lastOffset: 2 ** 40 + 1, deliveryState: 0, deliveryCount: 4 },
] as const
const state = { stateEpoch: 2, leaderEpoch: 3, startOffset: -1, deliveryCompleteCount: -1, batches }
const questions: readonly StateQuestion[] = [
  { type: 'initialize', key, stateEpoch: 5, startOffset: -1 },
  { type: 'read', key, leaderEpoch: 0 },
  { type: 'write', key, write: state },
  { type: 'delete', key },
  { type: 'readSummary', key },
]
const answers: readonly StateAnswer[] = [
  { error: null, state: null },
  { error: null, state },
  { error: 'FENCED_STATE_EPOCH', state: null },
  { error: 'COORDINATOR_LOAD_IN_PROGRESS', state: null },
  { error: null, state: { ...state, batches: [] } },
]

const server = new GrpcServer()
const asked: StateQuestion[] = []
let clients: BrokerClients

beforeAll(async () => {
  serveShareStatePeers(server, async (question) => {
    asked.push(question)
    return answers[asked.length - 1] ?? { error: 'UNKNOWN_SERVER_ERROR', state: null }
  })
  const port = await server.start({ host: '127.0.0.1', port: 0 })
  const endpoint = { listener: grpcListenerName, host: '127.0.0.1', port }
  const broker = { ...registration(), id: 2, endpoints: [endpoint] } as never
  clients = new BrokerClients(
    () => ({ ...emptyImage, brokers: new Map([[2, broker]]) }),
    plainCredentials,
  )
})
afterAll(async () => {
  clients.close()
  await server.close(0)
})

it('share state requests and responses arrive unchanged', async () => {
  expect(await askShareStatePeer(clients, 2, questions)).toEqual(answers)
  expect(asked).toEqual(questions)
})
