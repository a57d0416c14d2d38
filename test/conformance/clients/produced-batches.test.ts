// How the broker handles batches from real clients, including unusual ones: which records it names
// when it rejects a batch (KIP-467), and that it trusts the records over a wrong header.

import * as batch from '@samsa/proto/record/batch'
import { encodeBatch, type RecordInput } from '@samsa/proto/record/batch-builder'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { produceRow } from '../../support/conformance/raw-produce.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
const nowMs = Date.now()
const dayMs = 86_400_000

conformanceSuite('produced batches', [], () => {
  let cluster: Cluster
  let client: KafkaClient

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 1 })
    const port = Number(cluster.bootstrap.split(':').at(-1))
    client = await KafkaClient.connect({ port })
    await createTopic(cluster.bootstrap, 'compacted', 1, { 'cleanup.policy': 'compact' })
    await createTopic(cluster.bootstrap, 'plain', 1)
    const withoutBounds = { 'message.timestamp.after.max.ms': String(2n ** 63n - 1n) }
    await createTopic(cluster.bootstrap, 'nanoseconds', 1, withoutBounds)
  })
  afterAll(async () => {
    await client?.close()
    await cluster?.close()
  })

  const produce = (topic: string, records: Buffer) => produceRow(client, { topic, records })

  async function offsetAt(name: string, timestamp: Timestamp) {
    const partitions = [{ partitionIndex: 0, timestamp }]
    const { topics } = await client.send('listOffsets', 7, {
      replicaId: -1,
      topics: [{ name, partitions }],
    })
    const { offset, timestamp: found } = topics[0]?.partitions[0] ?? {}
    return { offset, timestamp: found }
  }

  const record = (timestampMs: Timestamp, key: string | null = 'key'): RecordInput => ({
    key: key === null ? null : Buffer.from(key),
    value: Buffer.from('value'),
    timestampMs,
  })

  it.each(codecs)('are rejected with the invalid records named (%s)', async (compression) => {
    const keyless = [record(nowMs), record(nowMs, null), record(nowMs), record(nowMs, null)]
    const late = [record(nowMs), record(-1), record(nowMs + 2 * dayMs)]
    for (const [topic, records, errorCode, indexes] of [
      ['compacted', keyless, 87, [1, 3]],
      ['compacted', [...late, record(nowMs, null)], 32, [2, 3]],
      ['plain', late, 32, [2]],
    ] as const) {
      const refused = await produce(topic, encodeBatch(records, { compression }))
      expect(refused.errorCode).toBe(errorCode)
      expect(refused.errorMessage).toEqual(expect.any(String))
      expect(refused.recordErrors.map(({ batchIndex }) => batchIndex)).toEqual(indexes)
      for (const { batchIndexErrorMessage } of refused.recordErrors) {
        expect(batchIndexErrorMessage).toEqual(expect.any(String))
      }
    }
  })

  it.each(codecs)('are found by time despite a wrong maxTimestamp (%s)', async (compression) => {
    for (const claimed of [-1, 200]) {
      const base = nowMs + codecs.indexOf(compression) * 1000 + (claimed > 0 ? 500 : 0)
      const bytes = encodeBatch(
        [100, 300, 200].map((at) => record(base + at)),
        { compression },
      )
      batch.writeInt64(bytes, claimed < 0 ? -1 : base + claimed, batch.batchField.maxTimestamp)
      batch.updateCrc(bytes, 0)
      const { errorCode, baseOffset } = await produce('plain', bytes)
      expect(errorCode).toBe(0)
      const found = { offset: baseOffset + 1, timestamp: base + 300 }
      expect(await offsetAt('plain', base + 250)).toEqual(found)
    }
  })

  it('keep nanosecond timestamps exact', async () => {
    const now = BigInt(nowMs) * 1_000_000n + 123_457n
    const times = [now, now + 3n, now + 1n]
    const { errorCode } = await produce('nanoseconds', encodeBatch(times.map((at) => record(at))))
    expect(errorCode).toBe(0)
    expect(await offsetAt('nanoseconds', now + 2n)).toEqual({ offset: 1, timestamp: now + 3n })
    expect(await offsetAt('nanoseconds', now + 4n)).toEqual({ offset: -1, timestamp: -1 })
  })
})
