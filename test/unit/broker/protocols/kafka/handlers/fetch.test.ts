// How long a fetch waits, how much memory it holds meanwhile, and what happens when the next fetch
// of its session starts.

import type { ReadOptions } from '@samsa/broker/log/partition-log'
import type { AdvanceListener } from '@samsa/broker/partition/replica/partition'
import { FetchSession } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-session'
import { FetchSessions } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-sessions'
import { fetch } from '@samsa/broker/protocols/kafka/handlers/fetch'
import type { RequestContext, RequestOf } from '@samsa/broker/protocols/kafka/handlers/handler'
import { wholeFetch } from '@samsa/broker/protocols/kafka/handlers/shared/whole-fetch'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { batchField, batchHeaderBytes } from '@samsa/proto/record/batch'
import { describe, expect, it } from 'vitest'
import { batchOf, FakeTime } from '../../../../../support/disk/log-fixture.ts'

const topic = { id: 'id of events', name: 'events', partitions: [{}] }

function emptyBatch(): Buffer {
  const batch = Buffer.from(batchOf(['gone']).subarray(0, batchHeaderBytes))
  batch.writeInt32BE(batchHeaderBytes - 12, batchField.batchLength)
  batch.writeInt32BE(0, batchField.recordCount)
  return batch
}

interface Asked {
  readonly minBytes?: number
  /** Whether the client also requests a topic that it may not read. */
  readonly withRefused?: boolean
}

function fetchingFrom(records: Buffer, time: FakeTime, asked: Asked = {}) {
  const listeners = new Set<AdvanceListener>()
  const log = {
    online: true,
    logStartOffset: 0,
    logEndOffset: 1,
    highWatermark: 1,
    lastStableOffset: 1,
    sizeBytes: 1000,
    config: { maxMessageBytes: 1000 },
    records,
    reads: 0,
    bytesWithin: async () => log.records.length,
    read: async ({ allocate }: ReadOptions) => {
      allocate?.(log.records.length)
      log.reads++
      return { records: log.records, nextOffset: 1, abortedTransactions: null }
    },
  }
  const partition = {
    log,
    topic: topic.name,
    isLeader: true,
    leading: null,
    epochError: () => null,
    listen: (listener: AdvanceListener) => listeners.add(listener),
    unlisten: (listener: AdvanceListener) => listeners.delete(listener),
  }
  const services = {
    config: () => ({ fetchMaxBytes: 1 << 20, replicaSelectorClass: '' }),
    metadata: () => ({ topicsById: new Map([[topic.id, topic]]) }),
    replicas: { replica: () => partition, leader: () => partition, inContact: true },
    quotas: { enforced: false },
    metrics: { onFetched: () => {} },
    clock: time,
    timers: time,
  } as unknown as Services
  const memory = { bytes: 0 }
  const context = {
    apiVersion: 17,
    listener: 'PLAINTEXT',
    signal: new AbortController().signal,
    allocatableBytes: () => Number.POSITIVE_INFINITY,
    allocate: (bytes: number) => void (memory.bytes += bytes),
    get release() {
      return memory.bytes === 0 ? undefined : () => void (memory.bytes = 0)
    },
  } as unknown as RequestContext
  const partitions = [
    {
      partition: 0,
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
      fetchOffset: 0,
      partitionMaxBytes: 1000,
    },
  ]
  const refused = { topic: '', topicId: 'id of secrets', partitions }
  const request = {
    replicaId: -1,
    replicaState: { replicaId: -1 },
    maxWaitMs: 30_000,
    minBytes: asked.minBytes ?? 1,
    maxBytes: 1 << 20,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [
      { topic: '', topicId: topic.id, partitions },
      ...(asked.withRefused === true ? [refused] : []),
    ],
    forgottenTopicsData: [],
    rackId: '',
  } as unknown as RequestOf<'fetch'>
  const guarded = wholeFetch(request, services, context).then((whole) => ({
    ...whole,
    refusedTopics: whole.topics.filter(({ topicId }) => topicId === refused.topicId),
  }))
  const response = guarded.then((whole) => fetch(whole, services, context))
  const reply = response.then((answered) => {
    const [row] = [...(answered?.responses ?? [])][0]?.partitions ?? []
    return row?.records
  })
  return { response: reply, log, listeners, memory }
}

/** Runs pending work that waits for no timer. On a busy machine it may take several time slices. */
async function settled(): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve))
}

describe('a fetch of a batch that compaction has emptied', () => {
  it('is answered after half a second, and not at once', async () => {
    const time = new FakeTime()
    const records = emptyBatch()
    const { response } = fetchingFrom(records, time)
    let hasResponse = false
    void response.then(() => (hasResponse = true))
    await settled()
    time.advance(499)
    await settled()
    expect(hasResponse).toBe(false)
    time.advance(1)
    expect(await response).toBe(records)
  })

  it('is answered as soon as a new record arrives', async () => {
    const time = new FakeTime()
    const { response, log, listeners } = fetchingFrom(emptyBatch(), time)
    await settled()
    log.records = batchOf(['new'])
    for (const listener of listeners) listener.onAdvance(log.records.length)
    expect(await response).toBe(log.records)
  })
})

describe('a fetch that waits', () => {
  it('waits for the authorized topics even if it also names an unauthorized one', async () => {
    const time = new FakeTime()
    const { response, log, listeners } = fetchingFrom(Buffer.alloc(0), time, { withRefused: true })
    let hasResponse = false
    void response.then(() => (hasResponse = true))
    await settled()
    expect(hasResponse).toBe(false)
    log.records = batchOf(['new'])
    for (const listener of listeners) listener.onAdvance(log.records.length)
    expect(await response).toBe(log.records)
  })

  it('does not read the log until minBytes are available', async () => {
    const time = new FakeTime()
    const batch = batchOf(['one'])
    const { response, log, listeners } = fetchingFrom(batch, time, { minBytes: 500 })
    while (log.records.length < 500) {
      await settled()
      expect(log.reads).toBe(0)
      log.records = Buffer.concat([log.records, batch])
      for (const listener of listeners) listener.onAdvance(batch.length)
    }
    expect(await response).toBe(log.records)
    expect(log.reads).toBe(1)
  })

  it('holds no memory while less than minBytes is available', async () => {
    const time = new FakeTime()
    const { response, log, memory } = fetchingFrom(batchOf(['one']), time, { minBytes: 1000 })
    await settled()
    expect(memory.bytes).toBe(0)
    time.advance(30_000)
    expect(await response).toBe(log.records)
    expect(memory.bytes).toBe(log.records.length)
  })
})

describe('a fetch of a session', () => {
  // A fetch was authorized for its own topics, not for those that the next fetch adds.
  it('is refused once the next one has begun, even if the session was closed', async () => {
    const fetchSessions = new FetchSessions({ slots: () => 10, random: () => 0.5 })
    const time = new FakeTime()
    const services = {
      fetchSessions,
      config: () => ({ fetchMaxBytes: 1 << 20, replicaSelectorClass: '' }),
      metadata: () => ({ topicsById: new Map() }),
      quotas: { enforced: false },
      clock: time,
      timers: time,
    } as unknown as Services
    const principal = 'User:ada'
    const allocatableBytes = () => null
    const context = { apiVersion: 17, principal, allocatableBytes } as unknown as RequestContext
    const session = new FetchSession()
    const asking = (topicId: string) => ({
      topics: [{ topic: '', topicId, partitions: [{ partition: 0 }] }],
      forgottenTopicsData: [],
    })
    for (const _ of session.update(asking('open') as unknown as RequestOf<'fetch'>));
    const sessionId = fetchSessions.keep(session, { principal, usesTopicIds: true }, 0)
    const fields = { replicaId: -1, replicaState: { replicaId: -1 }, minBytes: 1, maxBytes: 1 }
    const next = (sessionEpoch: number, topicId: string) =>
      wholeFetch(
        { ...asking(topicId), ...fields, sessionId, sessionEpoch } as unknown as RequestOf<'fetch'>,
        services,
        context,
      )
    const [first] = [next(1, 'open'), next(2, 'secret')]
    fetchSessions.end(sessionId, principal)
    const { INVALID_FETCH_SESSION_EPOCH: errorCode } = errorCodes
    expect(await fetch(await first, services, context)).toEqual({ errorCode, responses: [] })
  })
})
