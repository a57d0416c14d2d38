// Records that wait do not keep retention from deleting the others, and wait on as before.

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
  node = await startTestNode(['log.retention.check.interval.ms=100', 'log.initial.task.delay.ms=0'])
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
  const answer = await client.send('listOffsets', 1, { replicaId: -1, topics })
  return answer.topics[0]?.partitions[0]?.offset ?? -1
}

/** The headers of the small records that a consumer gets. */
async function consumed(topic: string) {
  const pieces: Buffer[] = []
  for (let offset = await startOf(topic); ; ) {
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
  for (const file of readdirSync(node.dataDir, { recursive: true, encoding: 'utf8' })) {
    if (/(?:held|delayed)\.index/.test(file)) rmSync(join(node.dataDir, file))
  }
  await node.restart()
  client = await node.connect()
  const rest = waiting.filter(({ name }: { name: string }) => name !== 'b')
  await vi.waitFor(async () => expect(await held(topic)).toEqual(rest), until)

  await produce(topic, { headers: { 'x-half-commit': 'a' } })
  const delivered = [['half', ['own=kept', `x-created-at=${startMs}`]]]
  await vi.waitFor(async () => expect(await consumed(to)).toEqual(delivered), until)
})
