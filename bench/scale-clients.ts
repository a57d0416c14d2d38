// The clients of scale.ts, light enough to run thousands in one process. Each throws at an
// unexpected error code, so that refusals are never measured in place of work.

import { setTimeout as delay } from 'node:timers/promises'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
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
const coordinatorStarting: readonly number[] = [
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  errorCodes.NOT_COORDINATOR,
]

function check(what: string, answers: readonly { errorCode: number }[]): void {
  for (const { errorCode } of answers) {
    if (errorCode !== errorCodes.NONE) throw new Error(`${what}: ${errorByCode(errorCode).name}`)
  }
}

/** Appends one record to each partition. */
export async function fillPartitions(
  client: KafkaClient,
  name: string,
  count: number,
): Promise<void> {
  const records = encodeBatch([{ key: null, value: Buffer.alloc(100), timestampMs: Date.now() }])
  for (let first = 0; first < count; first += partitionsPerRequest) {
    const length = Math.min(partitionsPerRequest, count - first)
    const partitionData = Array.from({ length }, (_, at) => ({ index: first + at, records }))
    const request = { acks: -1, timeoutMs, topicData: [{ name, partitionData }] }
    const { responses } = await client.send('produce', 9, request)
    for (const { partitionResponses } of responses) check('Produce', partitionResponses)
  }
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
    const answer = await client.send('fetch', 17, request)
    const { errorCode, sessionId, responses } = answer
    const isEvicted = errorCode === errorCodes.FETCH_SESSION_ID_NOT_FOUND
    if (!isEvicted) check('Fetch', [answer, ...responses.flatMap(({ partitions }) => partitions)])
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

async function join(client: KafkaClient, groupId: string) {
  const protocols = [{ name: 'none', metadata: Buffer.alloc(0) }]
  const times = { sessionTimeoutMs, rebalanceTimeoutMs: timeoutMs }
  const request = { groupId, memberId: '', protocolType: 'bench', protocols, ...times }
  const endMs = performance.now() + timeoutMs
  for (;;) {
    // The first such request creates __consumer_offsets.
    await client.send('findCoordinator', 3, { key: groupId })
    const answer = await client.send('joinGroup', 3, request)
    if (!coordinatorStarting.includes(answer.errorCode) || performance.now() > endMs) {
      check('JoinGroup', [answer])
      return answer
    }
    await delay(coordinatorPollMs)
  }
}
