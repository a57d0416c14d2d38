// The share coordinator on a node: authorized clients can find it, and its state topic is created
// as in Kafka.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const sharePartition = 'orders:eu:AAAAAAAAAAAAAAAAAAAAAQ:0'
let node: TestNode
let client: KafkaClient

beforeAll(async () => {
  node = await startTestNode()
  client = await node.connect()
})
afterAll(() => node.close())

async function find(version: number, coordinatorKeys: readonly string[]) {
  const { coordinators } = await client.send('findCoordinator', version, {
    keyType: 2,
    coordinatorKeys: [...coordinatorKeys],
  })
  return coordinators.map(({ errorCode, port }) => ({ errorCode, port }))
}

it('FindCoordinator finds a share coordinator from version 6, for valid keys only', async () => {
  const refused = { errorCode: errorCodes.INVALID_REQUEST, port: -1 }
  expect(await find(5, [sharePartition])).toEqual([refused])
  expect(await find(6, ['orders'])).toEqual([refused])
  expect(await find(6, [sharePartition, 'orders:0'])).toEqual([
    { errorCode: errorCodes.NONE, port: node.port },
    refused,
  ])
})

it('creates __share_group_state with cleanup.policy=delete and retention.ms=-1', async () => {
  await find(6, [sharePartition])
  const { results } = await client.send('describeConfigs', 4, {
    resources: [{ resourceType: 2, resourceName: '__share_group_state', configurationKeys: null }],
  })
  const own = new Map(results[0]?.configs.map(({ name, value }) => [name, value]))
  expect(own.get('cleanup.policy')).toBe('delete')
  expect(own.get('retention.ms')).toBe('-1')
  expect(own.get('segment.bytes')).toBe('104857600')
})
