// Eviction of fetch sessions, by Kafka's rules.

import { FetchSession } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-session'
import { FetchSessions } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-sessions'
import type { RequestOf } from '@samsa/broker/protocols/kafka/handlers/handler'
import { expect, it } from 'vitest'

const owner = { principal: 'User:alice', usesTopicIds: true }
const safeMs = 120_000

function sessionOf(size: number): FetchSession {
  const partitions = Array.from({ length: size }, (_, partition) => ({ partition }))
  const session = new FetchSession()
  const topics = [{ topic: 'events', topicId: '', partitions }]
  Array.from(session.update({ topics, forgottenTopicsData: [] } as unknown as RequestOf<'fetch'>))
  return session
}

function sessionsOf(slots: number, partitionsMax?: number): FetchSessions {
  let chance = 0
  const random = () => (chance = (chance + 0.1) % 1)
  return new FetchSessions({ slots: () => slots, random, partitionsMax: partitionsMax ?? 1000 })
}

it('an active session is evicted only by a larger one, and only after two minutes', () => {
  const sessions = sessionsOf(1)
  const first = sessions.keep(sessionOf(2), owner, 0)
  expect(first).toBeGreaterThan(0)
  expect(sessions.keep(sessionOf(3), owner, safeMs)).toBe(0)
  expect(sessions.resume({ sessionId: first, sessionEpoch: 1 }, owner, safeMs)).toMatchObject({
    id: first,
    epoch: 2,
  })
  expect(sessions.keep(sessionOf(2), owner, safeMs + 1)).toBe(0)
  expect(sessions.keep(sessionOf(3), owner, safeMs + 1)).toBeGreaterThan(0)
  expect([sessions.count, sessions.partitionCount, sessions.evictedCount]).toEqual([1, 3, 1])
})

it('a session idle for over two minutes is evicted by any new one', () => {
  const sessions = sessionsOf(2)
  const [idle, used] = [5, 5].map((size) => sessions.keep(sessionOf(size), owner, 0))
  sessions.resume({ sessionId: used ?? 0, sessionEpoch: 1 }, owner, safeMs)
  expect(sessions.keep(sessionOf(1), owner, safeMs + 1)).toBeGreaterThan(0)
  const error = 'FETCH_SESSION_ID_NOT_FOUND'
  expect(sessions.resume({ sessionId: idle ?? 0, sessionEpoch: 1 }, owner, safeMs)).toBe(error)
  expect(sessions.resume({ sessionId: used ?? 0, sessionEpoch: 2 }, owner, safeMs)).not.toBe(error)
})

it('no session is kept beyond the partition limit, or without slots', () => {
  const sessions = sessionsOf(10, 5)
  expect(sessions.keep(sessionOf(6), owner, 0)).toBe(0)
  expect(sessions.keep(sessionOf(3), owner, 0)).toBeGreaterThan(0)
  expect(sessions.keep(sessionOf(3), owner, 0)).toBe(0)
  expect(sessions.keep(sessionOf(2), owner, 0)).toBeGreaterThan(0)
  expect(sessionsOf(0).keep(sessionOf(1), owner, 0)).toBe(0)
})

it('a session keeps no topics without partitions, which no limit would count', () => {
  const session = sessionOf(1)
  const topics = [{ topic: 'nothing', topicId: '', partitions: [] }]
  Array.from(session.update({ topics, forgottenTopicsData: [] } as unknown as RequestOf<'fetch'>))
  expect(Array.from(session.topics, ({ requested }) => requested.topic)).toEqual(['events'])
})

it('a session belongs to its principal', () => {
  const sessions = sessionsOf(1)
  const sessionId = sessions.keep(sessionOf(1), owner, 0)
  const mallory = { ...owner, principal: 'User:mallory' }
  expect(sessions.resume({ sessionId, sessionEpoch: 1 }, mallory, 0)).toBe(
    'FETCH_SESSION_ID_NOT_FOUND',
  )
  sessions.end(sessionId, mallory.principal)
  expect(sessions.count).toBe(1)
  sessions.end(sessionId, owner.principal)
  expect([sessions.count, sessions.partitionCount]).toEqual([0, 0])
})
