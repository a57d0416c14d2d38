// The size limit of a fetch from many partitions of a real node.

import { expect, it, onTestFinished } from 'vitest'
import { keylessBatch } from '../../../../../support/batches.ts'
import { produceRaw } from '../../../../../support/conformance/raw-produce.ts'
import { startTestNode } from '../../../../../support/node.ts'

const topic = 'wide'
const partitionMaxBytes = 100_000
const maxBytes = 3 * partitionMaxBytes

const batchOf = (bytes: number) => keylessBatch([Buffer.alloc(bytes)])

it('counts the bytes that were read, not the limits of the partitions', async () => {
  const node = await startTestNode([])
  onTestFinished(() => node.close())
  const client = await node.connect()
  const indexes = Array.from({ length: 20 }, (_, index) => index)
  const shape = { numPartitions: indexes.length, replicationFactor: 1 }
  await client.send('createTopics', 7, {
    topics: [{ name: topic, ...shape, assignments: [], configs: [] }],
    timeoutMs: 10_000,
  })
  for (const partition of indexes) {
    for (const records of [batchOf(99_900), batchOf(10)]) {
      expect((await produceRaw(client, { topic, partition, records })).error).toBe('NONE')
    }
  }
  const withRecords = async (fetchOffset: number, count: number) => {
    const partitions = indexes.map((partition) => ({ partition, fetchOffset, partitionMaxBytes }))
    const topics = [{ topic, partitions: partitions.slice(0, count) }]
    const asked = { maxWaitMs: 0, minBytes: 1, maxBytes, topics }
    const { responses } = await client.send('fetch', 12, asked)
    return responses[0]?.partitions.filter(({ records }) => (records?.length ?? 0) > 0).length
  }
  // Few partitions take the fast path, many the general one.
  for (const count of [10, 20]) {
    expect(await withRecords(1, count)).toBe(count)
    expect(await withRecords(0, count)).toBe(3)
  }
}, 60_000)
