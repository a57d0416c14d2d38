// Record batches with false fields, sent to three nodes. Each is rejected whole: the log end does
// not move, a valid record follows, and all replicas hold the same bytes.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import * as batch from '@samsa/proto/record/batch'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { createTopic, endOffsets } from '../../support/conformance/kafkajs-client.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { targetKind } from '../../support/conformance/target.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const topic = 'lies'
const { batchField: field, batchAttribute: attribute } = batch
const records = [1, 2, 3].map((n) => ({
  key: null,
  value: Buffer.alloc(n),
  timestampMs: 1_000 + n,
}))
const producer = { producerId: 4_711, producerEpoch: 3, baseSequence: 0 }

type Lie = (bytes: Buffer) => void
const attributes =
  (bits: number): Lie =>
  (bytes) =>
    bytes.writeInt16BE(bits, field.attributes)
const int32 =
  (value: number, at: number): Lie =>
  (bytes) =>
    bytes.writeInt32BE(value, at)

/** Corruptions of a valid batch, and their errors; the checksum is recomputed afterwards. */
const lies: readonly (readonly [string, KafkaErrorName, Lie, BatchOptions?])[] = [
  ['one record too many', 'INVALID_RECORD', int32(4, field.recordCount)],
  ['2^31 - 1 records', 'INVALID_RECORD', int32(0x7fff_ffff, field.recordCount)],
  ['no records', 'INVALID_RECORD', int32(0, field.recordCount)],
  ['a last offset of 2^31 - 1', 'INVALID_RECORD', int32(0x7fff_ffff, field.lastOffsetDelta)],
  ['a negative last offset', 'INVALID_RECORD', int32(-1, field.lastOffsetDelta)],
  ['a base offset of 2^52', 'INVALID_RECORD', (bytes) => batch.setBaseOffset(bytes, 0, 2 ** 52)],
  ['a length beyond their end', 'CORRUPT_MESSAGE', int32(0x7fff_ffff, field.batchLength)],
  ['a length of 0', 'CORRUPT_MESSAGE', int32(0, field.batchLength)],
  [
    'a timestamp of -2^63',
    'INVALID_TIMESTAMP',
    (bytes) => bytes.writeBigInt64BE(-(2n ** 63n), field.baseTimestamp),
  ],
  [
    'a far-future timestamp',
    'INVALID_TIMESTAMP',
    (bytes) => batch.writeInt64(bytes, 2 ** 52, field.baseTimestamp),
  ],
  ['to be control batches', 'INVALID_RECORD', attributes(attribute.control)],
  ['an unknown codec', 'UNSUPPORTED_COMPRESSION_TYPE', attributes(7)],
  ['gzip for uncompressed records', 'CORRUPT_MESSAGE', attributes(1)],
  ['LogAppendTime', 'INVALID_TIMESTAMP', attributes(attribute.logAppendTime)],
  [
    'a transaction without a producer',
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    attributes(attribute.transactional),
  ],
  ['the legacy format (magic 1)', 'INVALID_RECORD', (bytes) => bytes.writeInt8(1, field.magic)],
  [
    'a stale producer epoch',
    'INVALID_PRODUCER_EPOCH',
    (bytes) => bytes.writeInt16BE(2, field.producerEpoch),
    producer,
  ],
  [
    'an out-of-order sequence',
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    int32(7, field.baseSequence),
    producer,
  ],
  [
    'fewer records than they hold compressed',
    'INVALID_RECORD',
    (bytes) => {
      // The header agrees with itself, so only decompressing the records shows the lie.
      bytes.writeInt32BE(2, field.recordCount)
      bytes.writeInt32BE(1, field.lastOffsetDelta)
    },
    { compression: 'gzip' },
  ],
]

conformanceSuite('16. record batches', [], () => {
  let cluster: Cluster
  let client: KafkaClient

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3 })
    await createTopic(cluster.bootstrap, topic, 1)
    client = await KafkaClient.connect({ port: await leaderPort(cluster) })
    const first = encodeBatch(records, producer)
    expect(await produceRaw(client, { topic, records: first })).toMatchObject({ error: 'NONE' })
  })
  afterAll(async () => {
    await client?.close()
    await cluster?.close()
  })

  const end = async () => (await endOffsets(cluster.bootstrap, topic)).get(0)

  for (const [claim, error, lie, options = {}] of lies) {
    it(`that claim ${claim} are refused whole`, async () => {
      const before = await end()
      const bytes = Buffer.from(encodeBatch(records, options))
      const size = bytes.readInt32BE(field.batchLength)
      lie(bytes)
      const claimed = bytes.readInt32BE(field.batchLength)
      bytes.writeInt32BE(size, field.batchLength)
      batch.updateCrc(bytes, 0)
      bytes.writeInt32BE(claimed, field.batchLength)
      const response = await produceRaw(client, { topic, records: bytes })
      // The errors are Samsa's; Apache Kafka only has to refuse.
      if (targetKind() === 'samsa') expect(response.error).toBe(error)
      else expect(response.error).not.toBe('NONE')
      expect(await end()).toBe(before)
    })
  }

  it('with a wrong checksum get CORRUPT_MESSAGE', async () => {
    const bytes = Buffer.from(encodeBatch(records))
    bytes[bytes.length - 1] = 0xff
    expect(await produceRaw(client, { topic, records: bytes })).toMatchObject({
      error: 'CORRUPT_MESSAGE',
    })
  })

  it('leave all replicas with the same bytes, and in sync', async () => {
    const before = await end()
    const honest = { topic, records: encodeBatch(records) }
    expect(await produceRaw(client, honest)).toEqual({ error: 'NONE', baseOffset: before })
    await waitFor(
      () => {
        const [first, ...others] = cluster.nodes.map(({ dataDir }) => logOf(dataDir))
        return others.every((other) => first?.equals(other) === true)
      },
      { what: 'the three logs to be the same', timeoutMs: 30_000 },
    )
    const { topics } = await client.send('metadata', 9, { topics: [{ name: topic }] })
    expect(topics[0]?.partitions[0]?.isrNodes).toHaveLength(3)
  })
})

function logOf(dataDir: string): Buffer {
  const dir = join(dataDir, `${topic}-0`)
  const segments = readdirSync(dir).filter((name) => name.endsWith('.log'))
  return Buffer.concat(segments.sort().map((name) => readFileSync(join(dir, name))))
}

async function leaderPort(cluster: Cluster): Promise<number> {
  const client = await KafkaClient.connect({ port: cluster.port })
  const { topics } = await client.send('metadata', 9, { topics: [{ name: topic }] })
  await client.close()
  return cluster.node(topics[0]?.partitions[0]?.leaderId ?? -1).port
}
