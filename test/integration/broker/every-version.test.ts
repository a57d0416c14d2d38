// Every version of every advertised API gets a response that decodes. Fields that a version cannot
// express must be omitted and never close the connection.

import { handlers } from '@samsa/broker/protocols/kafka/handlers/registry'
import { apis } from '@samsa/proto/kafka/apis'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { plainRequests, type Requests } from '../../support/plain-requests.ts'

const topic = 'every-version'
const group = 'every-group'
let requests: Requests
let node: TestNode
let client: KafkaClient

beforeAll(async () => {
  node = await startTestNode()
  client = await node.connect()
  const made = await client.send('createTopics', 7, {
    topics: [{ name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 5_000,
  })
  requests = plainRequests({ topic, topicId: made.topics[0]?.topicId ?? '', group })
  await client.send('findCoordinator', 4, { coordinatorKeys: [group] })
})
afterAll(() => node.close())

describe('every version of', () => {
  for (const { api } of handlers) {
    const { min, max } = apis[api].request.versions
    const versions = Array.from({ length: max - min + 1 }, (_, index) => min + index)
    it.each(versions)(`${apis[api].name} %i is answered`, async (version) => {
      const make = requests[api]
      expect(make, `this test needs a request for ${api}`).toBeDefined()
      const response = await client.send(api, version, make?.(version) as never)
      expect(response).toBeTypeOf('object')
      expect(JSON.stringify(response, jsonable)).not.toMatch(/"errorCode":-1[,}]/)
    })
  }
})

function jsonable(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value
}
