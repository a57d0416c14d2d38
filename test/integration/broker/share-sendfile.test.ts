// ShareFetch responses whose records go from the page cache to the socket: a member acquires the
// same records, and gets the same bytes, as when they are read.

import { randomBytes } from 'node:crypto'
import { baseOffset, batchSize, lastOffset } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { native } from '@samsa/proto/record/native'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { sendsFromFiles } from '../../support/disk/file-ranges.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const topic = 'jobs'
const [batches, recordsPerBatch, maxRecords] = [100, 30, 200]
/** `maxRecords`, up to the end of a batch. */
const recordsPerFetch = 210
const [accept, release] = [1, 2]
const groupResource = 32
const sendSpans = native.sendSpans === undefined ? null : vi.spyOn(native, 'sendSpans')
const timeout = 60_000
const patience = { timeout: timeout / 2 }
const stored: Buffer[] = []
let node: TestNode
let client: KafkaClient
let topicId: string

beforeAll(async () => {
  node = await startTestNode([
    'share.coordinator.state.topic.replication.factor=1',
    'share.coordinator.state.topic.min.isr=1',
    'share.coordinator.state.topic.num.partitions=1',
  ])
  client = await node.connect()
  const asked = { name: topic, numPartitions: 1, replicationFactor: 1 }
  const topics = [{ ...asked, assignments: [], configs: [] }]
  const created = await client.send('createTopics', 7, { topics, timeoutMs: 30_000 })
  topicId = created.topics[0]?.topicId ?? ''
  for (let count = 0; count < batches; count++) {
    const record = () => ({ key: null, value: randomBytes(900), timestampMs: Date.now() })
    const records = encodeBatch(Array.from({ length: recordsPerBatch }, record))
    expect((await produceRaw(client, { topic, records })).error).toBe('NONE')
  }
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 26 }]
  const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 26, forgottenTopicsData: [] }
  const fetched = await client.send('fetch', 11, { ...limits, topics: [{ topic, partitions }] })
  const log = fetched.responses[0]?.partitions[0]?.records ?? Buffer.alloc(0)
  for (let at = 0; at < log.length; at += batchSize(log, at)) {
    stored.push(log.subarray(at, at + batchSize(log, at)))
  }
  expect(stored).toHaveLength(batches)
}, timeout)
afterAll(() => node.close())

/** Joins a new group. The function acknowledges the previous records and fetches the next. */
async function join(groupId: string) {
  const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
  const resources = [{ resourceType: groupResource, resourceName: groupId, configs }]
  await client.send('incrementalAlterConfigs', 1, { resources, validateOnly: false })
  await client.send('findCoordinator', 4, { keyType: 0, coordinatorKeys: [groupId] })
  const member = { groupId, memberId: 'AAAAAAAAAAAAAAAAAAAAAQ' }
  const heartbeat = { ...member, memberEpoch: 0, subscribedTopicNames: [topic] }
  await vi.waitFor(async () => {
    const { assignment } = await client.send('shareGroupHeartbeat', 1, heartbeat)
    expect(assignment?.topicPartitions).toHaveLength(1)
  }, patience)
  let epoch = 0
  let held: { firstOffset: number; lastOffset: number }[] = []
  const fetchOnce = async (type: number) => {
    const acknowledgementBatches = held.map((range) => ({ ...range, acknowledgeTypes: [type] }))
    const { responses } = await client.send('shareFetch', 2, {
      ...member,
      shareSessionEpoch: epoch++,
      maxWaitMs: 200,
      minBytes: 1,
      maxRecords,
      batchSize: maxRecords,
      topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
      forgottenTopicsData: [],
    })
    const row = responses[0]?.partitions[0]
    expect(row?.acknowledgeErrorCode ?? 0).toBe(0)
    held = row?.acquiredRecords ?? []
    if (row === undefined || held.length === 0) throw new Error('no records yet')
    return row
  }
  return (type = accept) => vi.waitFor(() => fetchOnce(type), patience)
}

function expectRecords(
  { acquiredRecords, records }: { acquiredRecords: unknown; records: Buffer },
  first: number,
  deliveryCount = 1,
): void {
  const last = Math.min(first + recordsPerFetch, batches * recordsPerBatch) - 1
  expect(acquiredRecords).toEqual([{ firstOffset: first, lastOffset: last, deliveryCount }])
  const wanted = stored.filter((one) => baseOffset(one, 0) >= first && lastOffset(one, 0) <= last)
  expect(records.equals(Buffer.concat(wanted))).toBe(true)
}

it('delivers a backlog from its file, each record once', { timeout }, async () => {
  const fetch = await join('in-order')
  sendSpans?.mockClear()
  for (let first = 0; first < batches * recordsPerBatch; first += recordsPerFetch) {
    expectRecords(await fetch(), first)
  }
  const isSent = await sendsFromFiles(node.dataDir)
  expect((sendSpans?.mock.calls.length ?? 0) >= 10).toBe(isSent)
})

it('delivers released records again before new ones', { timeout }, async () => {
  const fetch = await join('releasing')
  expectRecords(await fetch(), 0)
  expectRecords(await fetch(), recordsPerFetch)
  expectRecords(await fetch(release), recordsPerFetch, 2)
  expectRecords(await fetch(), 2 * recordsPerFetch)
})
