// Sequence gaps: the errors for batches in flight behind one that was refused before its append.

import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const name = 'growing'
const timeoutMs = 5_000
let node: TestNode
let client: KafkaClient

beforeAll(async () => {
  node = await startTestNode()
  client = await node.connect()
})
afterAll(() => node.close())

async function produce(baseSequence: number): Promise<string> {
  const record = { key: null, value: Buffer.from('a'), timestampMs: Date.now() }
  const records = encodeBatch([record], { producerId: 1_000, producerEpoch: 0, baseSequence })
  return (await produceRaw(client, { topic: name, partition: 1, records })).error
}

it('a sequence gap gets a retriable error, then OUT_OF_ORDER_SEQUENCE_NUMBER', async () => {
  const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  await client.send('createTopics', 7, { topics: [topic], timeoutMs })
  expect(await produce(1)).toBe('UNKNOWN_TOPIC_OR_PARTITION')
  const topics = [{ name, count: 2, assignments: null }]
  await client.send('createPartitions', 3, { topics, timeoutMs, validateOnly: false })
  await waitFor(async () => (await produce(0)) === 'NONE', { what: 'the new partition', timeoutMs })
  expect(await produce(2)).toBe('NOT_ENOUGH_REPLICAS')
  expect(await produce(2)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  expect([await produce(1), await produce(2)]).toEqual(['NONE', 'NONE'])
})
