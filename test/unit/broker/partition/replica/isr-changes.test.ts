// Sending ISR changes to the controller: many per request, one request at a time.

import { IsrChanges } from '@samsa/broker/partition/replica/isr-changes'
import { ControllerError } from '@samsa/controller/errors'
import type { AlterPartition, AlterPartitionResult } from '@samsa/controller/requests'
import { expect, it } from 'vitest'
import { RecordingLogger, topicId } from '../../../../support/disk/log-fixture.ts'

const proposal = {
  leaderEpoch: 3,
  partitionEpoch: 7,
  newIsr: [{ brokerId: 1, brokerEpoch: 101 }],
}

function changes() {
  const requests: AlterPartition[] = []
  const responses: PromiseWithResolvers<AlterPartitionResult[]>[] = []
  const told: string[] = []
  const logger = new RecordingLogger()
  const isr = new IsrChanges({
    nodeId: 1,
    brokerEpoch: () => 101,
    alterPartition: (request) => {
      requests.push(request)
      const response = Promise.withResolvers<AlterPartitionResult[]>()
      responses.push(response)
      return response.promise
    },
    logger,
  })
  const ask = (partitionIndex: number) => {
    const onResponse = (error: string) => told.push(`${partitionIndex} ${error}`)
    isr.request({ topicId, partitionIndex, proposal, onResponse })
  }
  const turn = () => new Promise(setImmediate)
  return { requests, responses, told, logger, request: ask, turn }
}

const result = (partitionIndex: number, error: AlterPartitionResult['error']) => {
  return { topicId, partitionIndex, error, message: null }
}

it('sends the changes of one iteration together; later ones await the response', async () => {
  const { requests, responses, told, request, turn } = changes()
  request(0)
  request(1)
  await turn()
  request(2)
  await turn()
  expect(requests).toHaveLength(1)
  expect(requests[0]?.partitions).toEqual([
    { topicId, partitionIndex: 0, ...proposal, recovering: false },
    { topicId, partitionIndex: 1, ...proposal, recovering: false },
  ])
  responses[0]?.resolve([result(0, 'NONE'), result(1, 'INELIGIBLE_REPLICA')])
  await turn()
  expect(told).toEqual(['0 NONE', '1 INELIGIBLE_REPLICA'])
  expect(requests[1]?.partitions.map(({ partitionIndex }) => partitionIndex)).toEqual([2])
})

it('reports a failed request as UNKNOWN_SERVER_ERROR, and sends later changes', async () => {
  const { requests, responses, told, request, turn } = changes()
  request(0)
  await turn()
  responses[0]?.reject(new Error('the controller is gone'))
  await turn()
  expect(told).toEqual(['0 UNKNOWN_SERVER_ERROR'])
  request(1)
  await turn()
  responses[1]?.resolve([])
  await turn()
  expect(requests).toHaveLength(2)
  expect(told).toEqual(['0 UNKNOWN_SERVER_ERROR', '1 UNKNOWN_SERVER_ERROR'])
})

it.each([
  ['NOT_CONTROLLER', 'info'],
  ['NETWORK_EXCEPTION', 'info'],
  ['REQUEST_TIMED_OUT', 'warn'],
] as const)('logs a request that failed with %s at the level %s', async (kafkaError, level) => {
  const { responses, told, logger, request, turn } = changes()
  request(0)
  await turn()
  responses[0]?.reject(new ControllerError(kafkaError, 'No answer.'))
  await turn()
  expect(logger.all).toMatchObject([{ level }])
  expect(told).toEqual(['0 UNKNOWN_SERVER_ERROR'])
})

it('warns when twenty requests in a row were interrupted', async () => {
  const { responses, logger, request, turn } = changes()
  for (let index = 0; index < 40; index++) {
    request(0)
    await turn()
    if (index === 19) responses[index]?.resolve([])
    else responses[index]?.reject(new ControllerError('NETWORK_EXCEPTION', 'No response.'))
    await turn()
    expect(logger.messages('warn')).toHaveLength(index === 39 ? 1 : 0)
  }
})
