// Fetch sessions with a client that follows the protocol like Kafka's: whatever happens to logs,
// responses and sessions, it ends up with the same view as a sessionless client.

import {
  FetchSession,
  type PartitionRow,
} from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-session'
import {
  FetchSessions,
  type KeptSession,
} from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-sessions'
import type { RequestOf } from '@samsa/broker/protocols/kafka/handlers/handler'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

type FetchRequest = RequestOf<'fetch'>

const partitionCount = 5
/** Number of partitions with records that fit into one response. */
const readAtOnce = 2

interface Log {
  start: number
  end: number
  errorCode: number
}

/** Answers fetches of these logs. */
class Server {
  readonly logs: Log[] = Array.from({ length: partitionCount }, () => ({
    start: 0,
    end: 0,
    errorCode: 0,
  }))
  sessions: FetchSessions
  readonly #random: () => number

  constructor(random: () => number) {
    this.#random = random
    this.sessions = this.restarted()
  }

  restarted(): FetchSessions {
    return new FetchSessions({ slots: () => 2, random: this.#random, partitionsMax: 8 })
  }

  fetch(request: FetchRequest, principal: string, nowMs: number) {
    const owner = { principal, usesTopicIds: true }
    const { sessionId, sessionEpoch } = request
    let session = new FetchSession()
    let kept: KeptSession | null = null
    if (sessionEpoch > 0) {
      const resumed = this.sessions.resume(request, owner, nowMs)
      if (typeof resumed === 'string') return { error: resumed, sessionId: 0, rows: [] }
      session = resumed.session
      Array.from(session.update(request))
      kept = this.sessions.resized(resumed, nowMs) ? resumed : null
    } else {
      if (sessionId !== 0) this.sessions.end(sessionId, principal)
      Array.from(session.update(request))
    }
    const rows: PartitionRow[] = []
    let room = readAtOnce
    const inOrder = Array.from(session.partitions)
    for (const partition of inOrder) {
      const { fetchOffset, index } = partition
      const log = this.logs[index] as Log
      const hasRecords = log.errorCode === 0 && fetchOffset < log.end && room-- > 0
      const row = {
        ...this.rowOf(index),
        ...(hasRecords && { records: Buffer.from([fetchOffset]) }),
      }
      if (session.report(partition, row) || kept === null) rows.push(row)
    }
    const isNew = sessionEpoch === 0
    const id = kept?.id ?? (isNew ? this.sessions.keep(session, owner, nowMs) : 0)
    return { error: null, sessionId: id, rows }
  }

  rowOf(partitionIndex: number): PartitionRow {
    const { start, end, errorCode } = this.logs[partitionIndex] as Log
    const nothing = { partitionIndex, abortedTransactions: null, records: Buffer.alloc(0) }
    if (errorCode !== 0) return { ...nothing, errorCode, highWatermark: -1 }
    return { ...nothing, errorCode, highWatermark: end, logStartOffset: start }
  }
}

/** Mirrors Kafka's FetchSessionHandler. */
class Client {
  readonly principal: string
  /** Fetch offset for each partition that the client wants to read. */
  readonly positions = new Map<number, number>()
  readonly view = new Map<number, Omit<PartitionRow, 'records' | 'abortedTransactions'>>()
  /** The positions last sent to the server. */
  #told = new Map<number, number>()
  #sessionId = 0
  #epoch = 0

  constructor(principal: string) {
    this.principal = principal
  }

  request(): FetchRequest {
    const isFull = this.#epoch <= 0
    if (isFull) this.#told = new Map()
    const changed = [...this.positions].filter(([index, at]) => this.#told.get(index) !== at)
    const forgotten = [...this.#told.keys()].filter((index) => !this.positions.has(index))
    this.#told = new Map(this.positions)
    const partitions = changed.map(([partition, fetchOffset]) => ({ partition, fetchOffset }))
    const name = { topic: '', topicId: 'a topic' }
    return {
      sessionId: this.#sessionId,
      sessionEpoch: this.#epoch,
      topics: partitions.length === 0 ? [] : [{ ...name, partitions }],
      forgottenTopicsData: forgotten.length === 0 ? [] : [{ ...name, partitions: forgotten }],
    } as unknown as FetchRequest
  }

  /** `response` is null if the response was lost. Returns whether it was a successful one. */
  take(response: ReturnType<Server['fetch']> | null): boolean {
    if (response === null || response.error !== null) {
      if (response?.error === 'FETCH_SESSION_ID_NOT_FOUND') this.#sessionId = 0
      this.#epoch = 0
      return false
    }
    for (const { records, abortedTransactions: _, ...row } of response.rows) {
      this.view.set(row.partitionIndex, row)
      const position = this.positions.get(row.partitionIndex) ?? -1
      if (records === null || records.length === 0) continue
      expect((records as Buffer)[0]).toBe(position)
      this.positions.set(row.partitionIndex, position + 1)
    }
    this.#sessionId = response.sessionId
    this.#epoch = response.sessionId === 0 ? 0 : this.#epoch + 1
    return true
  }
}

const index = fc.nat(partitionCount - 1)
const client = fc.nat(2)
const step = fc.oneof(
  { weight: 12, arbitrary: fc.record({ kind: fc.constant('fetch' as const), client }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('append' as const), index }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('trim' as const), index }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('error' as const), index }) },
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('subscribe' as const), client, index }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('unsubscribe' as const), client, index }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('lose' as const), client }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('wait' as const) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart' as const) }) },
)

it('a client with a fetch session sees the same partition state as one without', async () => {
  const property = fc.property(fc.array(step, { maxLength: 150, size: 'max' }), (steps) => {
    let seed = 0
    let nowMs = 0
    const server = new Server(() => (seed = (seed + 0.37) % 1))
    const clients = ['a', 'b', 'c'].map((principal) => new Client(principal))
    const exchange = (client: Client) =>
      client.take(server.fetch(client.request(), client.principal, nowMs))
    const expectWhole = (client: Client) => {
      for (const index of client.positions.keys()) {
        const { records: _, abortedTransactions: __, ...row } = server.rowOf(index)
        expect(client.view.get(index)).toEqual(row)
      }
    }
    for (const step of steps) {
      const client = clients['client' in step ? step.client : 0] as Client
      const log = server.logs['index' in step ? step.index : 0] as Log
      if (step.kind === 'fetch' && exchange(client)) expectWhole(client)
      if (step.kind === 'append') log.end++
      if (step.kind === 'trim') log.start = log.end
      if (step.kind === 'error') log.errorCode = log.errorCode === 0 ? 6 : 0
      if (step.kind === 'subscribe') client.positions.set(step.index, log.start)
      if (step.kind === 'unsubscribe') client.positions.delete(step.index)
      if (step.kind === 'lose') {
        server.fetch(client.request(), client.principal, nowMs)
        client.take(null)
      }
      if (step.kind === 'wait') nowMs += 130_000
      if (step.kind === 'restart') server.sessions = server.restarted()
      expect(server.sessions.count).toBeLessThanOrEqual(2)
      expect(server.sessions.partitionCount).toBeLessThanOrEqual(8)
    }
    // No partition starves, however small the responses.
    for (const log of server.logs) log.errorCode = 0
    const most = server.logs.reduce((sum, { end }) => sum + end, 0) + 2
    for (const client of clients) {
      for (let round = 0; round < most; round++) exchange(client)
      exchange(client)
      expectWhole(client)
      for (const [index, position] of client.positions) {
        expect(position).toBe((server.logs[index] as Log).end)
      }
    }
  })
  await fc.assert(property, { numRuns: 200 })
})

it('no partition starves when a response is too small for all of them', () => {
  const server = new Server(() => 0.5)
  const client = new Client('a')
  for (let index = 0; index < partitionCount; index++) client.positions.set(index, 0)
  for (let round = 0; round < 10 * partitionCount; round++) {
    for (const log of server.logs) log.end++
    client.take(server.fetch(client.request(), client.principal, 0))
  }
  const read = [...client.positions.values()]
  expect(Math.max(...read) - Math.min(...read)).toBeLessThanOrEqual(1)
})
