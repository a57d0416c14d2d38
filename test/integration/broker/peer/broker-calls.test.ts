// Unary calls between brokers, over a real connection: requests and responses arrive unchanged,
// failures as their rows say, and partitions go to their leaders.

import type { StateQuestion, StateResult } from '@samsa/broker/coordinator/share/events'
import { BrokerCalls } from '@samsa/broker/peer/broker-calls'
import { BrokerClients } from '@samsa/broker/peer/broker-clients'
import { GrpcServer } from '@samsa/broker/peer/grpc-server'
import { serveQueueReplicas } from '@samsa/broker/queues/share-groups/queue-replicas'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { grpcListenerName } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { plainCredentials } from '@samsa/proto/grpc/credentials'
import { status } from '@samsa/proto/grpc/status-codes'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { registration } from '../../../support/controller/controllers.ts'

const key = { groupId: 'orders:eu', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 3 }
const batches = [
  { firstOffset: 0, lastOffset: 2 ** 40, deliveryState: 2, deliveryCount: 1 },
  { firstOffset: 2 ** 40 + 1, lastOffset: 2 ** 40 + 1, deliveryState: 0, deliveryCount: 4 },
] as const
const state = { stateEpoch: 2, leaderEpoch: 3, startOffset: -1, deliveryCompleteCount: -1, batches }
const questions: readonly StateQuestion[] = [
  { type: 'initialize', key, stateEpoch: 5, startOffset: -1 },
  {
    type: 'initialize',
    key,
    stateEpoch: 5,
    startOffset: 0,
    progress: { batches, deliveryMark: 9 },
  },
  { type: 'read', key, leaderEpoch: 0 },
  { type: 'write', key, write: state },
  { type: 'write', key, write: { ...state, holders: [] } },
  { type: 'delete', key },
  { type: 'readSummary', key },
]
const responses: readonly StateResult[] = [
  { error: null, state: null },
  { error: null, state },
  { error: null, state: { ...state, holders: ['member', ''] } },
  { error: 'FENCED_STATE_EPOCH', state: null },
  { error: 'COORDINATOR_LOAD_IN_PROGRESS', state: null },
  { error: null, state: { ...state, batches: [] } },
]

const server = new GrpcServer()
const asked: unknown[] = []
let clients: BrokerClients
let calls: BrokerCalls

beforeAll(async () => {
  const far = new BrokerCalls({ nodeId: 2, server } as never)
  far.serve('askShareCoordinator', async (all) => {
    asked.push(...all)
    return [...responses]
  })
  const refuse = () => Promise.reject(new BrokerError('NOT_LEADER_OR_FOLLOWER', 'moved'))
  for (const name of ['appendOnce', 'appendAudit', 'createShareState'] as const)
    far.serve(name, refuse)
  far.serve('countNamedRecords', async ({ partitions }) => 200 + partitions.length)
  far.serve('syncReplica', async () => 'NONE')
  const port = await server.start({ host: '127.0.0.1', port: 0 })
  const endpoint = { listener: grpcListenerName, host: '127.0.0.1', port }
  const broker = { ...registration(), id: 2, endpoints: [endpoint] } as never
  clients = new BrokerClients(
    () => ({ ...emptyImage, brokers: new Map([[2, broker]]) }),
    plainCredentials,
  )
  calls = new BrokerCalls({ nodeId: 1, image: () => emptyImage, clients, server: { add() {} } })
  calls.serve('countNamedRecords', async ({ partitions }) => 100 + partitions.length)
})
afterAll(async () => {
  clients.close()
  await server.close(0)
})

it('share state requests and responses arrive unchanged', async () => {
  expect(await calls.call(2, 'askShareCoordinator', questions)).toEqual(responses)
  expect(asked).toEqual(questions)
})

it('a failed handler gives the status or the response of its row', async () => {
  const batch = { ...key, records: Buffer.from('x'), afterOffset: -1 }
  await expect(calls.call(2, 'appendOnce', batch)).rejects.toMatchObject({
    kafkaError: 'NOT_LEADER_OR_FOLLOWER',
  })
  await expect(calls.call(2, 'appendAudit', [])).rejects.toMatchObject({ code: status.UNAVAILABLE })
  expect(await calls.call(2, 'createShareState', key)).toBe('COORDINATOR_NOT_AVAILABLE')
})

it('calls each leader once, here or there, and fails only for those that are missing', async () => {
  const topic = { partitions: [2, 1, -1, 2, 3].map((leader) => ({ leader })) } as never
  const requestFor = (partitions: number[]) => ({ topicId: key.topicId, partitions })
  const leaders = calls.callLeaders(
    'countNamedRecords',
    { topic, partitions: [0, 1, 2, 3, 4, 5] },
    requestFor,
  )
  const results = leaders.map(async ({ partitions, response }) => [
    partitions,
    await response.catch((error: BrokerError) => error.kafkaError),
  ])
  expect(await Promise.all(results)).toEqual([
    [[0, 3], 202],
    [[1], 101],
    [[2, 5], 'LEADER_NOT_AVAILABLE'],
    [[4], 'BROKER_NOT_AVAILABLE'],
  ])
})

it('a sync waits for every in-sync replica', async () => {
  const partitions = [{ leader: 1, isr: [1, 2] }]
  const topicsByName = new Map([['__share_group_state', { id: key.topicId, partitions }]])
  const flush = vi.fn(async () => {}).mockRejectedValueOnce(new Error('the log is closed'))
  const replicas = serveQueueReplicas({
    calls,
    image: () => ({ ...emptyImage, topicsByName }),
    replicas: { find: () => ({ log: { flush } }) },
    statePartitionOf: () => 0,
    timers: {
      schedule(_: number, action: () => void) {
        queueMicrotask(action)
        return { cancel() {} }
      },
    },
  } as never)
  expect(await replicas.syncState(key)).toBeNull()
  expect(flush).toHaveBeenCalledTimes(2)
  // Nobody can reach broker 3.
  partitions[0]?.isr.push(3)
  expect(await replicas.syncState(key)).toBe('COORDINATOR_NOT_AVAILABLE')
})
