// Clients that advance only on records can read a compacted topic: where compaction has emptied the
// end of a segment, they continue with the next segment.

import { batchSize, lastOffset } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { decodeRecords } from '@samsa/proto/record/records'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { goRun } from '../../support/conformance/go-tests.ts'
import { createTopic, kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const topic = 'compacted'
const segmentMs = 1000
const patience = { timeoutMs: 60_000 }

conformanceSuite('a compacted topic', ['go'], () => {
  let cluster: Cluster
  let client: KafkaClient

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 1, configs: { 'log.cleaner.backoff.ms': '50' } })
    client = await KafkaClient.connect({ port: cluster.nodes[0]?.port ?? 0 })
    await createTopic(cluster.bootstrap, topic, 1, {
      'cleanup.policy': 'compact',
      'min.cleanable.dirty.ratio': '0',
      'segment.ms': `${segmentMs}`,
      'segment.bytes': `${1 << 20}`,
    })
  })
  afterAll(async () => {
    await client?.close()
    await cluster?.close()
  })

  const startMs = Date.now() - 60_000

  /** Spaces timestamps by twice `segmentMs`, so that each `segment` rolls a new segment. */
  async function write(segment: number, key: string, value: string): Promise<void> {
    const timestampMs = startMs + segment * 2 * segmentMs
    const record = { key: Buffer.from(key), value: Buffer.from(value), timestampMs }
    const { error } = await produceRaw(client, { topic, records: encodeBatch([record]) })
    expect(error).toBe('NONE')
  }

  async function storedKeys(): Promise<string[]> {
    const keys: string[] = []
    for (let fetchOffset = 0; ;) {
      const partition = { partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }
      const topics = [{ topic, partitions: [partition] }]
      const { responses } = await client.send('fetch', 11, { maxWaitMs: 0, minBytes: 0, topics })
      const records = responses[0]?.partitions[0]?.records ?? Buffer.alloc(0)
      if (records.length === 0) return keys
      for (let at = 0; at < records.length; at += batchSize(records, at)) {
        fetchOffset = lastOffset(records, at) + 1
      }
      keys.push(...[...decodeRecords(records)].map(({ key }) => String(key)))
    }
  }

  it('is read to its end by kafkajs, Sarama and kafka-go', async () => {
    // Each segment ends with a key that the next one supersedes, and is too large to be merged.
    for (let segment = 0; segment < 4; segment++) {
      await write(segment, `kept-${segment}`, 'x'.repeat(600_000))
      await write(segment, 'changing', `${segment}`)
    }
    await write(4, 'last', '')
    const expected = ['kept-0', 'kept-1', 'kept-2', 'kept-3', 'changing', 'last']
    const isClean = async () => (await storedKeys()).length === expected.length
    await waitFor(isClean, { what: 'the cleaner', ...patience })

    const { stdout } = await goRun('readers', {
      input: JSON.stringify({ Address: cluster.bootstrap, Topic: topic }),
    })
    expect(JSON.parse(stdout.toString())).toEqual({ sarama: expected, 'kafka-go': expected })

    const consumer = kafkaJs(cluster.bootstrap).consumer({ groupId: 'kafkajs' })
    const keys: string[] = []
    await consumer.connect()
    await consumer.subscribe({ topics: [topic], fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ message }) => {
        keys.push(String(message.key))
      },
    })
    await waitFor(() => keys.includes('last'), { what: 'kafkajs', ...patience })
    await consumer.disconnect()
    expect(keys).toEqual(expected)
  })
})
