// Completes a Fetch request with the partitions of its fetch session: the client names only changes
// (KIP-227). This happens before authorization, so that the rights to all topics are checked each
// time.

import { inTimeSlices } from '../../../../runtime/time-slices.ts'
import {
  type FetchedPartitions,
  FetchList,
  FetchSession,
} from '../../fetch-sessions/fetch-session.ts'
import {
  type KeptSession,
  noSession,
  type SessionError,
  type SessionOwner,
} from '../../fetch-sessions/fetch-sessions.ts'
import type { Services } from '../../services.ts'
import type { RequestContext, RequestOf } from '../handler.ts'

type FetchRequest = RequestOf<'fetch'>

export interface WholeFetch extends FetchRequest {
  /** All topics of the fetch, for authorization; `fetched.session` has their partitions. */
  readonly topics: FetchRequest['topics']
  /** The topics that the client may not read; set by protocols/kafka/guards/records.ts. */
  readonly refusedTopics?: FetchRequest['topics']
  readonly fetched: Fetched
}

export interface Fetched {
  readonly session: FetchedPartitions
  /**
   * The cached session that the request continues; null if it continues none, or the cache has
   * dropped it.
   */
  readonly kept: KeptSession | null
  /**
   * Whether a later request has changed the session: its partitions were not authorized for this
   * one.
   */
  readonly isSuperseded: () => boolean
  /** A new session and its owner; null if none was requested. */
  readonly begun: { readonly session: FetchSession; readonly owner: SessionOwner } | null
  readonly error: SessionError | null
}

/** From this version on, requests name topics by id (KIP-516). */
export const topicIdsSince = 13

/** Session epochs with a special meaning. */
const firstRequest = 0
const lastRequest = -1

export function isWhole(request: FetchRequest): request is WholeFetch {
  return 'fetched' in request
}

export function wholeFetch(
  request: FetchRequest,
  services: Services,
  context: RequestContext,
): Promise<WholeFetch> {
  return inTimeSlices(wholeFetchSteps(request, services, context))
}

export function* wholeFetchSteps(
  request: FetchRequest,
  services: Services,
  context: Pick<RequestContext, 'apiVersion' | 'principal'>,
): Generator<void, WholeFetch, void> {
  const fetched = yield* begin(request, services, context)
  const topics = Array.from(fetched.session.topics, ({ requested }) => requested)
  return { ...request, topics, fetched }
}

const isNeverSuperseded = () => false

function* begin(
  request: FetchRequest,
  { fetchSessions, clock }: Services,
  { apiVersion, principal }: Pick<RequestContext, 'apiVersion' | 'principal'>,
): Generator<void, Fetched, void> {
  const { sessionId, sessionEpoch } = request
  const owner = { principal, usesTopicIds: apiVersion >= topicIdsSince }
  const nothing = { kept: null, isSuperseded: isNeverSuperseded, begun: null, error: null }
  if (sessionEpoch === firstRequest || sessionEpoch === lastRequest) {
    if (sessionId !== noSession) fetchSessions.end(sessionId, principal)
    const list = sessionEpoch === lastRequest ? FetchList.of(request) : null
    if (list !== null) return { ...nothing, session: list }
    const session = new FetchSession()
    yield* session.update(request)
    return { ...nothing, session, begun: sessionEpoch === firstRequest ? { session, owner } : null }
  }
  const kept = fetchSessions.resume(request, owner, clock.monotonicMs())
  if (typeof kept === 'string') return { ...nothing, session: new FetchSession(), error: kept }
  const { session, epoch } = kept
  const isSuperseded = () => kept.epoch !== epoch
  for (const _ of session.update(request)) {
    yield
    // The later request was authorized for the topics that it found, and would read any added now.
    if (isSuperseded()) {
      return { ...nothing, session: new FetchSession(), error: 'INVALID_FETCH_SESSION_EPOCH' }
    }
  }
  const isKept = fetchSessions.resized(kept, clock.monotonicMs())
  return { ...nothing, session, kept: isKept ? kept : null, isSuperseded }
}
