// queue.groups and the limits on length, for Kafka's producers and share consumers.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BatchOptions } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { batchOf } from '../../support/disk/log-fixture.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { type Acquired, ShareWorker, shareNodeSettings } from '../../support/share-worker.ts'
import { askForTopic, createTopic } from '../../support/topics.ts'

const bucket = mkdtempSync(join(tmpdir(), 'samsa-bucket-'))
const patience = { timeout: 60_000 }
let node: TestNode
let client: KafkaClient

beforeAll(async () => {
  node = await startTestNode([
    ...shareNodeSettings,
    'log.retention.check.interval.ms=100',
    'remote.log.manager.task.interval.ms=200',
    `samsa.bucket=${bucket}`,
  ])
  client = await node.connect()
}, 180_000)

afterAll(async () => {
  await node.close()
  rmSync(bucket, { recursive: true })
})

const create = (name: string, configs: Record<string, string>) =>
  createTopic(client, name, { configs: { 'queue.groups': name, ...configs } })
const valuesOf = (all: Acquired[]) => all.map(({ record }) => String(record?.value))

/** Retries while the length is unknown, as clients do. */
async function produce(topic: string, values: string[], options?: BatchOptions): Promise<string> {
  let error = ''
  const send = async () => {
    ;({ error } = await produceRaw(client, { topic, records: batchOf(values, options) }))
    return error !== 'NOT_ENOUGH_REPLICAS'
  }
  await waitFor(send, { what: 'an answer', timeoutMs: patience.timeout })
  return error
}

async function startOf(name: string): Promise<number | undefined> {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -2 }] }]
  const response = await client.send('listOffsets', 7, { replicaId: -1, topics })
  return response.topics[0]?.partitions[0]?.offset
}

it('refuses the excess until the group has taken some, but no repetition', async () => {
  await create('short', { 'queue.length.max': '3' })
  const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0 }
  expect(await produce('short', ['a', 'b'], producer)).toBe('NONE')
  expect(await produce('short', ['x', 'y'])).toBe('POLICY_VIOLATION')
  expect(await produce('short', ['c'])).toBe('NONE')
  expect(await produce('short', ['a', 'b'], producer)).toBe('NONE')
  const worker = await new ShareWorker(client, 'short', 'short').join()
  expect(valuesOf(await worker.work(3, 'accept'))).toEqual(['a', 'b', 'c'])
  expect(await produce('short', ['d', 'e', 'f'])).toBe('NONE')
})

it('drops the oldest records that exceed the bytes', async () => {
  await create('newest', { 'queue.length.max.bytes': '5', 'queue.overflow': 'drop-head' })
  await produce('newest', ['aaa', 'b'])
  await produce('newest', ['cc', 'dd', 'e'])
  const worker = await new ShareWorker(client, 'newest', 'newest').join()
  expect(valuesOf(await worker.work(3, 'accept'))).toEqual(['cc', 'dd', 'e'])
})

it.each(['false', 'true'])('deletes only finished records, tiered: %s', async (isTiered) => {
  const name = `kept-${isTiered}`
  await create(name, { 'internal.segment.bytes': '100', 'remote.storage.enable': isTiered })
  // Their timestamps are years old.
  for (const value of 'abc') await produce(name, [value])
  const worker = await new ShareWorker(client, name, name).join()
  const got: Acquired[] = []
  await expect.poll(async () => got.push(...(await worker.fetch())), patience).toBe(3)
  await worker.respond(got.filter(({ offset }) => offset !== 1).map((one) => [one, 'accept']))
  await expect.poll(() => startOf(name), patience).toBe(1)
  await worker.respond(got.filter(({ offset }) => offset === 1).map((one) => [one, 'accept']))
  await expect.poll(() => startOf(name), patience).toBe(3)
})

it('counts the bytes again after a restart', async () => {
  await create('small', { 'queue.length.max.bytes': '5' })
  await produce('small', ['aa', 'bb'])
  await node.restart()
  client = await node.connect()
  expect(await produce('small', ['cc'])).toBe('POLICY_VIOLATION')
  expect(await produce('small', ['c'])).toBe('NONE')
})

it.each([
  [{ 'queue.length.max': '1' }, 'needs queue.groups'],
  [{ 'queue.groups': 'g', 'cleanup.policy': 'compact' }, 'needs cleanup.policy=delete'],
])('refuses the configs %j', async (configs, text) => {
  expect((await askForTopic(client, 'refused', { configs })).errorMessage).toContain(text)
})
