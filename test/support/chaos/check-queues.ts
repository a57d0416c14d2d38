// Checks the rules of delays, half messages, share groups and dead letters for each job of a run.
// Pure: takes a history and returns anomalies.

import type { Anomaly, AnomalyKind } from './anomaly.ts'
import { eventsOf } from './check-progress.ts'
import type { EventOf, HistoryEvent } from './history.ts'
import { deliveriesMax, lockMs } from './queue-events.ts'

/** Allows for several faults in a row, yet catches a stuck job that only a later restart frees. */
export const lateMsMax = 120_000
/** Headers have whole milliseconds of the wall clock, the history has monotonic time. */
const roundingMs = 2
const never = Number.POSITIVE_INFINITY

type Finding = readonly [kind: AnomalyKind, detail: string]

export function checkQueues(events: readonly HistoryEvent[]): Anomaly[] {
  const byJob = Map.groupBy(
    events.filter((event) => 'job' in event),
    ({ job }) => job,
  )
  return [...byJob].flatMap(([job, recorded]) => {
    const story = recorded.map((event) =>
      event.type === 'jobWorked' && mayBeIgnored(event, recorded)
        ? { ...event, isConfirmed: false }
        : event,
    )
    const partition = eventsOf(story, 'jobRead')[0]?.partition ?? -1
    const found = [...checkDelay(story), ...checkLocks(story), ...checkOutcome(story)]
    return found.map(([kind, detail]) => ({ kind, partition, detail: `job ${job} ${detail}` }))
  })
}

/**
 * As in Kafka, an acknowledgement before the start offset gets no error and has no effect. That
 * needs an expired lock and a job finished otherwise. A stall of the test itself can bring both.
 */
function mayBeIgnored(work: EventOf<'jobWorked'>, story: readonly HistoryEvent[]): boolean {
  if (work.atMs < work.requestedAtMs + lockMs) return false
  if (eventsOf(story, 'jobRead').some(({ isDeadLetter }) => isDeadLetter)) return true
  return eventsOf(story, 'jobWorked').some(
    (other) =>
      other !== work && other.acknowledgement === 'accept' && other.acknowledgedAtMs < work.atMs,
  )
}

function* checkDelay(story: readonly HistoryEvent[]): Generator<Finding> {
  const [sent] = eventsOf(story, 'jobSent')
  const [promised] = eventsOf(story, 'jobPromised')
  const reads = eventsOf(story, 'jobRead').filter(({ isDeadLetter }) => !isDeadLetter)
  if (promised !== undefined && reads.length === 0) yield ['lost', 'never reached its topic']
  if (reads.length > 1) yield ['duplicate', `is ${reads.length} times in its topic`]
  const seenAtMs = Math.min(
    ...reads.map(({ atMs }) => atMs),
    ...eventsOf(story, 'jobWorked').map(({ acquiredAtMs }) => acquiredAtMs),
  )
  if (seenAtMs === never) return
  if (sent === undefined) {
    yield ['phantom', 'was never sent']
    return
  }
  const dueAtMs = sent.dueAtMs ?? eventsOf(story, 'jobCommitting')[0]?.atMs
  if (dueAtMs === undefined) {
    yield ['aborted read', 'was never committed']
    return
  }
  if (seenAtMs < dueAtMs - roundingMs) yield ['early', `due at ${dueAtMs} came at ${seenAtMs}`]
  if (eventsOf(story, 'jobCancelled').some(({ atMs }) => atMs < dueAtMs - roundingMs)) {
    yield ['aborted read', `was cancelled in time, and came at ${seenAtMs}`]
  }
  if (seenAtMs > Math.max(dueAtMs, promised?.atMs ?? never) + lateMsMax) {
    yield ['no progress', `due at ${dueAtMs} came at ${seenAtMs}`]
  }
}

function* checkLocks(story: readonly HistoryEvent[]): Generator<Finding> {
  const works = eventsOf(story, 'jobWorked')
  if (works.some(({ deliveryCount }) => deliveryCount > deliveriesMax)) {
    yield ['delivered again', 'beyond the limit of deliveries']
  }
  if (works.filter(isFinal).length > 1) yield ['delivered again', 'was finished twice']
  for (const work of works.filter(({ isConfirmed }) => isConfirmed)) {
    const later = works.filter(({ requestedAtMs }) => requestedAtMs > work.acquiredAtMs)
    if (later.some(({ acquiredAtMs }) => acquiredAtMs < work.acknowledgedAtMs)) {
      yield ['two owners', `was locked from ${work.acquiredAtMs} on, and given to another`]
    }
    const after = later.filter(({ requestedAtMs }) => requestedAtMs > work.atMs)
    if (after.some(({ deliveryCount }) => isFinal(work) || deliveryCount <= work.deliveryCount)) {
      yield ['delivered again', `as if there was no ${work.acknowledgement} at ${work.atMs}`]
    }
  }
}

function* checkOutcome(story: readonly HistoryEvent[]): Generator<Finding> {
  const reads = eventsOf(story, 'jobRead')
  const read = reads.find(({ isDeadLetter }) => !isDeadLetter)
  if (read === undefined) return
  const letters = reads.filter(({ isDeadLetter }) => isDeadLetter)
  const works = eventsOf(story, 'jobWorked')
  const final = works.find(isFinal)?.acknowledgement
  const accepts = works.filter(({ acknowledgement }) => acknowledgement === 'accept')
  if (letters.length > 1) yield ['duplicate', `has ${letters.length} dead letters`]
  if (letters.length > 0 && final === 'accept') yield ['phantom', 'was accepted, and is dead']
  if (letters.length === 0 && (final === 'reject' || accepts.length === 0)) {
    yield ['lost', `read at ${read.atMs} is neither accepted nor a dead letter`]
  }
  const doneAtMs = Math.max(...[...works, ...letters].map(({ atMs }) => atMs))
  if (doneAtMs > read.atMs + lateMsMax) {
    yield ['no progress', `read at ${read.atMs} was done at ${doneAtMs}`]
  }
  if (eventsOf(story, 'jobAudited').length === 0) yield ['lost', 'never reached the second group']
}

function isFinal({ isConfirmed, acknowledgement }: EventOf<'jobWorked'>): boolean {
  return isConfirmed && acknowledgement !== 'release'
}
