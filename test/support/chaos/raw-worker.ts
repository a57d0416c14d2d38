// A worker of a share group on one partition, which accepts, releases, rejects and abandons jobs at
// random. It does not prefetch, so it knows exactly when it requested and acquired each job.

import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { throwIfError } from '@samsa/kafka-client/errors'
import {
  acknowledgeTypes,
  ShareAcknowledgements,
} from '@samsa/kafka-client/queues/share-acknowledgements'
import { acquiredRecords } from '@samsa/kafka-client/queues/share-records'
import type { SeededRandom } from '../conformance/random.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { ClusterView } from './cluster-view.ts'
import type { History } from './history.ts'
import { LeaderLink } from './leader-link.ts'
import type { Acknowledgement } from './queue-events.ts'

export interface RawWorkerOptions {
  readonly history: History
  /** Shared by all workers, so that a leader change seen by one applies to all. */
  readonly view: ClusterView
  /** What the history calls the records. */
  readonly kind: 'job' | 'step'
  readonly groupId: string
  readonly topicId: string
  readonly partition: number
  readonly random: SeededRandom
  readonly signal: AbortSignal
}

interface Session {
  readonly memberId: string
  epoch: number
}

const version = 2
const responseMs = 3_000
const retryMs = 100
const workMsMax = 400
const recordsMax = 200

/** Runs until the signal aborts. After any error it drops its connection and its session. */
export async function work(options: RawWorkerOptions): Promise<void> {
  const { view, signal } = options
  const link = new LeaderLink(view, { responseMs })
  while (!signal.aborted) {
    const session = { memberId: randomUUID(), epoch: 0 }
    try {
      while (!signal.aborted) await workOnce(link, session, options)
    } catch {
      await Promise.all([view.refresh(), delay(retryMs)])
    }
    await link.close()
  }
}

async function workOnce(link: LeaderLink, session: Session, options: RawWorkerOptions) {
  const { history, topicId, partition, random } = options
  const requestedAtMs = history.nowMs()
  const { records, gaps } = await link.call(partition, (client) =>
    acquire(client, session, options),
  )
  const acquiredAtMs = history.nowMs()
  const said = new ShareAcknowledgements()
  const place = { topicId, partition }
  for (const offset of gaps) said.add(place, offset, acknowledgeTypes.gap)
  const jobs = records.map(({ value, offset, deliveryCount }) => {
    const acknowledgement = choose(random, deliveryCount)
    if (acknowledgement !== null) said.add(place, offset, acknowledgeTypes[acknowledgement])
    return { job: String(value), partition, deliveryCount, acknowledgement }
  })
  await delay(random.below(workMsMax))
  const times = { requestedAtMs, acquiredAtMs, acknowledgedAtMs: history.nowMs() }
  let hasResponse = false
  try {
    await link.call(partition, (client) => acknowledge(client, session, said, options))
    hasResponse = true
  } finally {
    for (const { job, ...one } of jobs) {
      const isConfirmed = hasResponse && one.acknowledgement !== null
      const done = { ...one, ...times, isConfirmed }
      if (options.kind === 'job') history.add({ type: 'jobWorked', job, ...done })
      else history.add({ type: 'stepWorked', step: job, ...done })
    }
  }
}

/** A job that has failed is likely to fail again, so that some reach the limit of deliveries. */
function choose(random: SeededRandom, deliveryCount: number): Acknowledgement | null {
  const chance = random.next()
  if (chance < 0.03) return null
  if (chance < 0.1) return 'reject'
  return chance < (deliveryCount === 1 ? 0.25 : 0.7) ? 'release' : 'accept'
}

async function acquire(client: KafkaClient, session: Session, options: RawWorkerOptions) {
  const { view, groupId, topicId, partition } = options
  const response = await client.send('shareFetch', version, {
    groupId,
    memberId: session.memberId,
    shareSessionEpoch: session.epoch++,
    maxWaitMs: 500,
    minBytes: 1,
    maxRecords: recordsMax,
    batchSize: recordsMax,
    topics: [{ topicId, partitions: [{ partitionIndex: partition, acknowledgementBatches: [] }] }],
    forgottenTopicsData: [],
  })
  const row = response.responses[0]?.partitions[0]
  throwIfError(response.errorCode || (row?.errorCode ?? 0), 'ShareFetch')
  const place = { topic: view.topic, topicId, partition, brokerId: -1 }
  return acquiredRecords(place, row?.records ?? Buffer.alloc(0), row?.acquiredRecords ?? [])
}

async function acknowledge(
  client: KafkaClient,
  session: Session,
  said: ShareAcknowledgements,
  { groupId }: RawWorkerOptions,
): Promise<void> {
  for (const { topicId, partition: partitionIndex, batches } of said.take()) {
    const response = await client.send('shareAcknowledge', version, {
      groupId,
      memberId: session.memberId,
      shareSessionEpoch: session.epoch++,
      topics: [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches: batches }] }],
    })
    const row = response.responses[0]?.partitions[0]
    throwIfError(response.errorCode || (row?.errorCode ?? -1), 'ShareAcknowledge')
  }
}
