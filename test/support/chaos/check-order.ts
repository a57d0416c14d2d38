// Checks the group that is ordered by key: no step is out before the earlier ones of its key are
// finished, and every step is finished. Pure: takes a history and returns anomalies.

import type { Anomaly } from './anomaly.ts'
import { eventsOf } from './check-progress.ts'
import { type EventOf, type HistoryEvent, parseValue } from './history.ts'
import { lockMs } from './queue-events.ts'

export function checkOrder(events: readonly HistoryEvent[]): Anomaly[] {
  const works = eventsOf(events, 'stepWorked')
  const finished = new Set(
    works
      .filter(({ acknowledgement }) => acknowledgement === 'accept' || acknowledgement === 'reject')
      .map(({ step }) => step),
  )
  const lost = eventsOf(events, 'stepPromised')
    .filter(({ step }) => !finished.has(step))
    .map(({ step }): Anomaly => ({ kind: 'lost', partition: -1, detail: `step ${step}` }))
  const byKey = Map.groupBy(works, ({ step }) => parseValue(step).producer)
  return [...lost, ...[...byKey.values()].flatMap((ofKey) => [...overtaken(ofKey)])]
}

function* overtaken(works: readonly EventOf<'stepWorked'>[]): Generator<Anomaly> {
  const byNumber = Map.groupBy(works, ({ step }) => parseValue(step).number)
  let laterAtMs = Number.POSITIVE_INFINITY
  for (const [, attempts] of [...byNumber].sort(([one], [other]) => other - one)) {
    for (const {
      step,
      partition,
      isConfirmed,
      requestedAtMs,
      acknowledgedAtMs,
      atMs,
    } of attempts) {
      // Otherwise its lock may have expired, or come from a leader that was already replaced.
      const wasHeld = isConfirmed && atMs < requestedAtMs + lockMs
      if (!wasHeld || acknowledgedAtMs <= laterAtMs) continue
      const detail = `step ${step} was open at ${acknowledgedAtMs}, a later one out at ${laterAtMs}`
      yield { kind: 'reordered', partition, detail }
    }
    laterAtMs = Math.min(laterAtMs, ...attempts.map(({ acquiredAtMs }) => acquiredAtMs))
  }
}
