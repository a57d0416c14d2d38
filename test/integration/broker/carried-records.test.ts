// Records that wait do not keep retention from deleting the others, and wait on as before. Those
// that have ended do not return, whatever retention has deleted.

import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { isControl, nextOffset } from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import { batchRecords } from '@samsa/proto/record/records'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { produceRow } from '../../support/conformance/raw-produce.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { type QueueRecord, queueBatch, startMs } from '../../support/queue-records.ts'
import { askForTopic } from '../../support/topics.ts'

let node: TestNode
let client: KafkaClient

beforeAll(async () => {
  node = await startTestNode([
    'log.retention.check.interval.ms=100',
    'log.initial.task.delay.ms=0',
    'transaction.state.log.num.partitions=1',
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
  ])
  client = await node.connect()
})
afterAll(() => node.close())

const until = { timeout: 30_000, interval: 20 }
const samsa = (...args: string[]) =>
  runSamsa(args, { env: { SAMSA_BOOTSTRAP_SERVER: `127.0.0.1:${node.port}` } })
const held = async (topic: string) =>
  JSON.parse((await samsa('topic', 'held', topic, '--json')).stdout).records

async function produce(topic: string, ...records: QueueRecord[]): Promise<number> {
  const row = await produceRow(client, { topic, records: queueBatch(records), timeoutMs: 30_000 })
  expect(row.errorCode).toBe(0)
  return row.baseOffset
}

async function fetch(topic: string, fetchOffset: number) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 24 }]
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 24, sessionEpoch: -1 }
  const { responses } = await client.send('fetch', 12, {
    ...limits,
    topics: [{ topic, partitions }],
  })
  return responses[0]?.partitions[0]
}

async function startOf(topic: string): Promise<number> {
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: -2 }] }]
  const response = await client.send('listOffsets', 1, { replicaId: -1, topics })
  return response.topics[0]?.partitions[0]?.offset ?? -1
}

/** The headers of the small records that a consumer gets. */
async function consumed(topic: string) {
  const pieces: Buffer[] = []
  for (let offset = await startOf(topic); ;) {
    const piece = (await fetch(topic, offset))?.records ?? Buffer.alloc(0)
    if (piece.length === 0) break
    pieces.push(piece)
    for (const at of batchPositions(piece)) offset = nextOffset(piece, at)
  }
  const records = Buffer.concat(pieces)
  return [...batchPositions(records)]
    .filter((at) => !isControl(records, at))
    .flatMap((at) => [...batchRecords(records, at)])
    .filter(({ value }) => (value?.length ?? 0) < 100)
    .map(({ value, headers }) => [
      String(value),
      headers.map((one) => `${one.key}=${String(one.value)}`),
    ])
}

function removeIndexes(): void {
  for (const file of readdirSync(node.dataDir, { recursive: true, encoding: 'utf8' })) {
    if (/(?:held|delayed)\.index/.test(file)) rmSync(join(node.dataDir, file))
  }
}

/** Writes three segments, and waits until retention has deleted the first. */
async function outlive(topic: string): Promise<void> {
  const large = { value: Buffer.alloc(700_000) }
  const first = await produce(topic, large)
  for (const _ of [0, 1]) await produce(topic, large)
  await vi.waitFor(async () => expect(await startOf(topic)).toBeGreaterThan(first), until)
}

it.each([
  ['own', 'own', { 'queue.enable': 'true' }],
  ['later', 'target', { 'delivery.target': 'target' }],
])('carries the waiting records of %s forward', { timeout: 120_000 }, async (topic, to, how) => {
  const small = { 'retention.ms': '-1', 'retention.bytes': '800000', 'segment.bytes': '1048576' }
  if (to !== topic) await askForTopic(client, to, {})
  await askForTopic(client, topic, { configs: { ...how, ...small } })
  await produce(
    topic,
    { value: 'half', headers: { 'x-half-id': 'a', own: 'kept' } },
    { value: 'cancelled', headers: { 'x-delay-id': 'b', 'x-delay-ms': '3600000' } },
    { value: 'delayed', headers: { 'x-delay-id': 'c', 'x-delay-ms': '3600000' } },
  )
  const waiting = await held(topic)
  await outlive(topic)
  await vi.waitFor(async () => expect(await held(topic)).toEqual(waiting), until)
  expect(await consumed(topic)).toEqual([])

  await samsa('topic', 'held', topic, '--cancel', 'b')
  await outlive(topic)
  removeIndexes()
  await node.restart()
  client = await node.connect()
  const rest = waiting.filter(({ name }: { name: string }) => name !== 'b')
  await vi.waitFor(async () => expect(await held(topic)).toEqual(rest), until)

  await produce(topic, { headers: { 'x-half-commit': 'a' } })
  const delivered = [['half', ['own=kept', `x-created-at=${startMs}`]]]
  await vi.waitFor(async () => expect(await consumed(to)).toEqual(delivered), until)
})

const cancel = { 'x-delay-id': 'a', 'x-delay-cancel': 'yes' }
const delayed = { 'x-delay-id': 'a', 'x-delay-ms': '3600000' }

it('a new index knows what a transaction did to a later record', { timeout: 120_000 }, async () => {
  const small = { 'retention.ms': '-1', 'retention.bytes': '600000', 'segment.bytes': '1048576' }
  const cases = Object.entries({
    cancelled: [cancel, delayed],
    'rolled-back': [{ 'x-half-rollback': 'a' }, { 'x-half-id': 'a' }],
    committed: [{ 'x-half-commit': 'a' }, { 'x-half-id': 'a' }],
  } as const)
  for (const [topic, [first, second]] of cases) {
    await askForTopic(client, topic, { configs: { 'queue.enable': 'true', ...small } })
    const commit = await begin(topic, { headers: first })
    for (const _ of [0, 1]) await produce(topic, { value: Buffer.alloc(700_000) })
    const offset = await produce(topic, { value: 'later', headers: second })
    await commit()
    await vi.waitFor(async () => expect(await startOf(topic)).toBeGreaterThan(0), until)
    expect(await startOf(topic)).toBeLessThan(offset)
  }
  await node.restart(removeIndexes)
  client = await node.connect()
  for (const [topic] of cases) {
    await vi.waitFor(async () => expect(await held(topic), topic).toEqual([]), { timeout: 10_000 })
    expect(await consumed(topic)).toHaveLength(topic === 'committed' ? 1 : 0)
  }
})

/** Sends the record in a transaction, and returns its commit. */
async function begin(topic: string, record: QueueRecord) {
  const transactionalId = topic
  const { producerId, producerEpoch } = await vi.waitFor(async () => {
    await client.send('findCoordinator', 4, { keyType: 1, coordinatorKeys: [transactionalId] })
    const asked = { transactionalId, transactionTimeoutMs: 120_000 }
    const response = await client.send('initProducerId', 4, asked)
    expect(response.errorCode).toBe(0)
    return response
  }, until)
  const producer = { producerId, producerEpoch }
  const records = queueBatch([record], { ...producer, baseSequence: 0, isTransactional: true })
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }]
  const request = { transactionalId, acks: -1, timeoutMs: 30_000, topicData }
  const { responses } = await client.send('produce', 12, request)
  expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(0)
  return async () => {
    const ended = await client.send('endTxn', 5, { transactionalId, ...producer, committed: true })
    expect(ended.errorCode).toBe(0)
  }
}
