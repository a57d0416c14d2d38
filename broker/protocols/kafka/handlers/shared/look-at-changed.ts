// The first step of a fetch in a wide session: checks only the partitions that the session's watch
// has marked. It must find what `lookAtAll` finds, in the same order; a property test checks that.

import type { TopicImage } from '@samsa/controller/image'
import type { RecordsWait } from '../../../../partition/io/wait.ts'
import type { FetchedPartition, FetchedTopic } from '../../fetch-sessions/fetch-session.ts'
import { partitionsPerStep } from '../../fetch-sessions/limits.ts'
import type { Scope, SessionWatch } from '../../fetch-sessions/session-watch.ts'
import { type FetchWork, find, findTopic, isAsReplica, isQuiet, lookAtAll } from './fetch-work.ts'
import { PartitionRead } from './partition-read.ts'

/**
 * Adds the partitions with something to report to `reads`, and makes `wait` count the bytes that
 * arrive in any partition of the fetch.
 */
export function* lookAtChanged(
  work: FetchWork,
  reads: PartitionRead[],
  wait: RecordsWait,
): Generator<void, void, void> {
  const watch = work.request.fetched.kept?.session.watch() ?? null
  if (watch === null) {
    yield* lookAtAll(work, { reads, onServed: (partition) => wait.watch(partition) })
    return
  }
  wait.watch(watch)
  const isComplete = yield* lookAtMarked(work, reads, watch)
  // With nothing to wait on, the fetch is answered at once.
  if (!isComplete || watch.listensToNone) wait.end()
}

/**
 * False if a later fetch has overtaken this one, which then gets an error. It must leave the marks
 * alone, because its rights and its isolation level may differ.
 */
function* lookAtMarked(
  work: FetchWork,
  reads: PartitionRead[],
  watch: SessionWatch<FetchedPartition>,
): Generator<void, boolean, void> {
  const { request, settings, services } = work
  const { session, isSuperseded } = request.fetched
  if (isSuperseded()) return false
  const scope = scopeOf(work)
  const nowMs = services.clock.monotonicMs()
  const marked = watch.beginLook(scope, nowMs)
  const refused = new Set(request.refusedTopics)
  let topic: FetchedTopic | null = null
  let image: TopicImage | undefined
  let count = 0
  for (const requested of marked ?? session.partitions) {
    if (++count % partitionsPerStep === 0) {
      yield
      if (isSuperseded()) return false
    }
    if (requested.topic !== topic) {
      topic = requested.topic
      image = findTopic(topic, work)
    }
    const isRefused = refused.size > 0 && refused.has(topic.requested)
    const found = isRefused ? 'TOPIC_AUTHORIZATION_FAILED' : find(image, requested.index, work)
    const replica = typeof found === 'string' ? null : found
    const hasNothing = replica !== null && isQuiet(replica, requested, settings)
    watch.looked(requested, replica, hasNothing)
    if (hasNothing) continue
    const read = new PartitionRead(requested, image?.id, found, settings)
    read.check(services)
    reads.push(read)
  }
  if (marked === null) watch.lookedAtAll(scope, nowMs)
  return true
}

/**
 * ACLs are part of the metadata, but the request may have been authorized by an older image: so the
 * refused topics are compared themselves.
 */
function scopeOf({ request, settings, services }: FetchWork): Scope {
  return [
    services.metadata().offset,
    services.replicas.inContact,
    settings.committed,
    settings.fromFollower,
    settings.rack,
    isAsReplica(request),
    ...(request.refusedTopics ?? []),
  ]
}
