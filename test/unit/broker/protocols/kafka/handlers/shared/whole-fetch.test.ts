// A fetch is completed with its session before authorization, which must see all that it can read.

import { FetchSession } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-session'
import { FetchSessions } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-sessions'
import { partitionsPerStep } from '@samsa/broker/protocols/kafka/fetch-sessions/limits'
import type { RequestOf } from '@samsa/broker/protocols/kafka/handlers/handler'
import { wholeFetchSteps } from '@samsa/broker/protocols/kafka/handlers/shared/whole-fetch'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import { atOnce } from '@samsa/broker/runtime/time-slices'
import { expect, it } from 'vitest'

it('adds no topic to a session after a later request of it was authorized', () => {
  const principal = 'User:ada'
  const fetchSessions = new FetchSessions({ slots: () => 1, random: () => 0.5 })
  const services = { fetchSessions, clock: { monotonicMs: () => 0 } } as unknown as Services
  const sessionId = fetchSessions.keep(new FetchSession(), { principal, usesTopicIds: false }, 0)
  const stepsOf = (sessionEpoch: number, partitionCounts: Record<string, number>) => {
    const topics = Object.entries(partitionCounts).map(([topic, length]) => ({
      topic,
      partitions: Array.from({ length }, (_, partition) => ({ partition })),
    }))
    const request = { sessionId, sessionEpoch, topics, forgottenTopicsData: [] }
    const context = { apiVersion: 12, principal }
    return wholeFetchSteps(request as unknown as RequestOf<'fetch'>, services, context)
  }

  const earlier = stepsOf(1, { events: partitionsPerStep, salaries: 1 })
  expect(earlier.next().done).toBe(false)
  const later = atOnce(stepsOf(2, {}))
  const overtaken = atOnce(earlier)

  const readable = Array.from(later.fetched.session.topics, ({ requested }) => requested.topic)
  expect(later.topics.map(({ topic }) => topic)).toEqual(['events'])
  expect(readable).toEqual(['events'])
  expect(overtaken.fetched.error).toBe('INVALID_FETCH_SESSION_EPOCH')
  expect(fetchSessions.partitionCount).toBe(partitionsPerStep)
})
