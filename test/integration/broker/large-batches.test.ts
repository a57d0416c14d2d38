// Batches with large contents are validated on another thread; the only visible effect is that the
// event loop stays free.

import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { decodeRecords } from '@samsa/proto/record/records'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { createTopic } from '../../support/topics.ts'

const MiB = 1024 * 1024
let node: TestNode
let client: KafkaClient

beforeAll(async () => {
  node = await startTestNode()
  client = await node.connect()
})
afterAll(() => node.close())

const create = (name: string, configs: Readonly<Record<string, string>>) =>
  createTopic(client, name, { configs })

async function sizesOf(name: string): Promise<(number | undefined)[]> {
  const partition = { partition: 0, fetchOffset: 0, partitionMaxBytes: 10 * MiB }
  const { responses } = await client.send('fetch', 12, {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 10 * MiB,
    topics: [{ topic: name, partitions: [partition] }],
    forgottenTopicsData: [],
  })
  const records = responses[0]?.partitions[0]?.records ?? null
  return records === null ? [] : [...decodeRecords(records)].map(({ value }) => value?.length)
}

/** Sizes of the batches that a producer has in flight at once; every third is large. */
const sizes = [4 * MiB, 1, 2, 3 * MiB, 3, 4, 5 * MiB, 5]

function batchOf(size: number, sequence: number): Buffer {
  const record = { key: Buffer.from('key'), value: Buffer.alloc(size), timestampMs: Date.now() }
  const options = { producerId: 1_000, producerEpoch: 0, baseSequence: sequence }
  return encodeBatch([record], { ...options, compression: 'gzip' })
}

it.each([
  { 'cleanup.policy': 'delete' },
  { 'cleanup.policy': 'compact' },
  { 'compression.type': 'zstd' },
  { 'cleanup.policy': 'compact', 'message.timestamp.type': 'LogAppendTime' },
])('large and small batches of a producer stay in order with %j', async (configs) => {
  const name = `of-${Object.values(configs).join('-')}`
  await create(name, configs)
  const responses = await Promise.all(
    sizes.map((size, at) => produceRaw(client, { topic: name, records: batchOf(size, at) })),
  )
  expect(responses).toEqual(sizes.map((_, baseOffset) => ({ error: 'NONE', baseOffset })))
  expect(await sizesOf(name)).toEqual(sizes)
})

it('invalid large batches get the usual errors, and a valid one is accepted', async () => {
  await create('strict', { 'cleanup.policy': 'compact' })
  const value = Buffer.alloc(2 * MiB)
  const keyless = encodeBatch([{ key: null, value }], { compression: 'gzip' })
  const huge = encodeBatch([{ key: value, value: Buffer.alloc(40 * MiB) }], { compression: 'gzip' })
  const sound = encodeBatch([{ key: value, value }], { compression: 'gzip' })
  const responses = await Promise.all(
    [keyless, huge, sound].map((records) => produceRaw(client, { topic: 'strict', records })),
  )
  expect(responses.map(({ error }) => error)).toEqual([
    'INVALID_RECORD',
    'MESSAGE_TOO_LARGE',
    'NONE',
  ])
})
