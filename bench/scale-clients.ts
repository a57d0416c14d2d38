// The clients of scale.ts, light enough to run thousands in one process. Each throws at an
// unexpected error code, so that refusals are never measured in place of work.

import { setTimeout as delay } from 'node:timers/promises'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import { batchSize, lastOffset } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { KafkaClient } from '../test/support/kafka-client.ts'

/** One round of a client's work, which the bench calls in a loop. */
export type Step = () => Promise<void>

const timeoutMs = 120_000
const partitionsPerRequest = 100
/** The defaults of Kafka's consumer. */
const maxWaitMs = 500
const heartbeatMs = 3_000
const sessionTimeoutMs = 45_000
const coordinatorPollMs = 50
/** Batches of 64 KiB, as a busy producer makes them. */
const recordBytes = 1024
const recordsPerBatch = 64
const producesInFlight = 4
const coordinatorStarting: readonly number[] = [
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  errorCodes.NOT_COORDINATOR,
]

export function check(what: string, responses: readonly { errorCode: number }[]): void {
  for (const { errorCode } of responses) {
    if (errorCode !== errorCodes.NONE) throw new Error(`${what}: ${errorByCode(errorCode).name}`)
  }
}

/** Appends one record to each partition. */
export async function fillPartitions(
  client: KafkaClient,
  name: string,
  count: number,
): Promise<void> {
  for (const indexes of inRequests(count)) await appendToEach(client, name, indexes)
}

/** Appends a record to each partition, which must end at `fetchOffset`, and reads it at once. */
export async function writeAndRead(
  client: KafkaClient,
  { name, topicId, count }: { name: string; topicId: string; count: number },
  fetchOffset: number,
): Promise<void> {
  for (const indexes of inRequests(count)) {
    await appendToEach(client, name, indexes)
    await readFromEach(client, { topicId, indexes }, fetchOffset)
  }
}

/** One fetch, which must find a record in each partition. */
export async function readFromEach(
  client: KafkaClient,
  { topicId, indexes }: { topicId: string; indexes: number[] },
  fetchOffset: number,
): Promise<void> {
  const position = { fetchOffset, partitionMaxBytes: 1 << 20 }
  const partitions = indexes.map((partition) => ({ partition, ...position }))
  const request = { maxWaitMs, minBytes: 1, topics: [{ topicId, partitions }] }
  const response = await client.send('fetch', 17, request)
  const rows = response.responses.flatMap((topic) => topic.partitions)
  check('Fetch', [response, ...rows])
  const filled = rows.filter(({ records }) => (records?.length ?? 0) > 0)
  if (filled.length < indexes.length) throw new Error(`Fetch: no record at offset ${fetchOffset}`)
}

/** The indexes of `count` partitions, split into requests. */
function* inRequests(count: number): Generator<number[]> {
  for (let first = 0; first < count; first += partitionsPerRequest) {
    const length = Math.min(partitionsPerRequest, count - first)
    yield Array.from({ length }, (_, at) => first + at)
  }
}

async function appendToEach(client: KafkaClient, name: string, indexes: number[]): Promise<void> {
  const records = encodeBatch([{ key: null, value: Buffer.alloc(100), timestampMs: Date.now() }])
  const partitionData = indexes.map((index) => ({ index, records }))
  const request = { acks: -1, timeoutMs, topicData: [{ name, partitionData }] }
  const { responses } = await client.send('produce', 9, request)
  for (const { partitionResponses } of responses) check('Produce', partitionResponses)
}

/** Appends at least `bytes` to an empty partition; returns its end offset. */
export async function fillBytes(
  client: KafkaClient,
  name: string,
  bytes: number,
  index = 0,
): Promise<number> {
  const record = { key: null, value: Buffer.alloc(recordBytes, 'samsa'), timestampMs: Date.now() }
  const records = encodeBatch(Array.from({ length: recordsPerBatch }, () => record))
  const topicData = [{ name, partitionData: [{ index, records }] }]
  const batchCount = Math.ceil(bytes / records.length)
  let left = batchCount
  const produce = async () => {
    while (left-- > 0) {
      const { responses } = await client.send('produce', 9, { acks: -1, timeoutMs, topicData })
      for (const { partitionResponses } of responses) check('Produce', partitionResponses)
    }
  }
  await Promise.all(Array.from({ length: producesInFlight }, produce))
  return batchCount * recordsPerBatch
}

/** Reads the first partition between two offsets, 1 MiB a fetch like Kafka's consumer. */
export async function catchUp(
  client: KafkaClient,
  topicId: string,
  { from, to }: { from: number; to: number },
): Promise<{ bytes: number; firstRecordMs: number }> {
  const beganMs = performance.now()
  let firstRecordMs = 0
  let bytes = 0
  for (let fetchOffset = from; fetchOffset < to;) {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }]
    const request = { maxWaitMs, minBytes: 1, topics: [{ topicId, partitions }] }
    const response = await client.send('fetch', 17, request)
    const rows = response.responses.flatMap((topic) => topic.partitions)
    check('Fetch', [response, ...rows])
    const records = rows[0]?.records ?? Buffer.alloc(0)
    if (records.length === 0) throw new Error(`Fetch: no records at offset ${fetchOffset}`)
    if (bytes === 0) firstRecordMs = performance.now() - beganMs
    bytes += records.length
    // The node sends only complete batches.
    for (let at = 0; at < records.length; at += batchSize(records, at)) {
      fetchOffset = lastOffset(records, at) + 1
    }
  }
  return { bytes, firstRecordMs }
}

/**
 * A consumer that long-polls at the end of its partitions (one record each), in a fetch session if
 * the node grants one.
 */
export async function consumer(
  client: KafkaClient,
  topicId: string,
  indexes: readonly number[],
): Promise<Step> {
  const position = { fetchOffset: 1, partitionMaxBytes: 1 << 20 }
  const whole = [{ topicId, partitions: indexes.map((partition) => ({ partition, ...position })) }]
  let session = { sessionId: 0, sessionEpoch: 0 }
  const fetch = async (waitMs: number) => {
    const topics = session.sessionEpoch > 0 ? [] : whole
    const request = { maxWaitMs: waitMs, minBytes: 1, ...session, topics }
    const response = await client.send('fetch', 17, request)
    const { errorCode, sessionId, responses } = response
    const isEvicted = errorCode === errorCodes.FETCH_SESSION_ID_NOT_FOUND
    if (!isEvicted) check('Fetch', [response, ...responses.flatMap(({ partitions }) => partitions)])
    session = { sessionId, sessionEpoch: sessionId === 0 ? 0 : session.sessionEpoch + 1 }
  }
  await fetch(0)
  return () => fetch(maxWaitMs)
}

/** The only member of a classic group. */
export async function member(
  client: KafkaClient,
  { groupId, topic }: { groupId: string; topic: string },
): Promise<Step> {
  const { generationId, memberId } = await join(client, groupId)
  const own = { groupId, generationId, memberId }
  check('SyncGroup', [await client.send('syncGroup', 3, { ...own, assignments: [] })])
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }]
  const topics = [{ name: topic, partitions }]
  const commit = { groupId, memberId, generationIdOrMemberEpoch: generationId, topics }
  return async () => {
    await delay(heartbeatMs)
    check('Heartbeat', [await client.send('heartbeat', 4, own)])
    const committed = await client.send('offsetCommit', 8, commit)
    for (const each of committed.topics) check('OffsetCommit', each.partitions)
  }
}

/** The groups commit all partitions of the topic in turn, until `count` offsets are written. */
export async function fillOffsets(
  client: KafkaClient,
  groupIds: readonly string[],
  { topic, partitions, count }: { topic: string; partitions: number; count: number },
): Promise<void> {
  // Creates __consumer_offsets.
  await client.send('findCoordinator', 3, { key: topic })
  await untilServed(client, groupIds)
  const each = Array.from({ length: partitions }, (_, partitionIndex) => {
    return { partitionIndex, committedOffset: 1, committedMetadata: null }
  })
  const topics = [{ name: topic, partitions: each }]
  const commit = async (groupId: string) => {
    const request = { groupId, memberId: '', generationIdOrMemberEpoch: -1, topics }
    const response = await client.send('offsetCommit', 8, request)
    for (const row of response.topics) check('OffsetCommit', row.partitions)
  }
  for (let left = count; left > 0; left -= groupIds.length * partitions) {
    await Promise.all(groupIds.map(commit))
  }
}

/** Resolves once the coordinator serves all of the groups. */
export async function untilServed(client: KafkaClient, groupIds: readonly string[]): Promise<void> {
  const endMs = performance.now() + timeoutMs
  for (let waiting = [...groupIds]; waiting.length > 0; await delay(coordinatorPollMs)) {
    const groups = waiting.map((groupId) => ({ groupId, topics: [] }))
    const response = await client.send('offsetFetch', 8, { groups })
    const isLate = performance.now() > endMs
    const rows = response.groups.filter(({ errorCode }) => errorCode !== errorCodes.NONE)
    check(
      'OffsetFetch',
      rows.filter(({ errorCode }) => isLate || !coordinatorStarting.includes(errorCode)),
    )
    waiting = rows.map(({ groupId }) => groupId)
  }
}

async function join(client: KafkaClient, groupId: string) {
  const protocols = [{ name: 'none', metadata: Buffer.alloc(0) }]
  const times = { sessionTimeoutMs, rebalanceTimeoutMs: timeoutMs }
  const request = { groupId, memberId: '', protocolType: 'bench', protocols, ...times }
  const endMs = performance.now() + timeoutMs
  for (;;) {
    // The first such request creates __consumer_offsets.
    await client.send('findCoordinator', 3, { key: groupId })
    const response = await client.send('joinGroup', 3, request)
    if (!coordinatorStarting.includes(response.errorCode) || performance.now() > endMs) {
      check('JoinGroup', [response])
      return response
    }
    await delay(coordinatorPollMs)
  }
}
