// Checks a calm run, whose faults only slow nodes down. Unless a leader changes or a broker is
// fenced, they must cost clients their time and nothing else. No job runs twice in any case. Pure.

import type { Anomaly, AnomalyKind } from './anomaly.ts'
import { eventsOf } from './check-progress.ts'
import type { HistoryEvent } from './history.ts'

/** How much longer than the faults a client may wait. */
export const standstillMsMax = 2_000
/** After an election, clients take this long to notice it and to reconnect. */
const aftermathMs = 15_000

interface Span {
  readonly fromMs: number
  readonly toMs: number
}

type Finding = Span & { readonly kind: AnomalyKind; readonly detail: string }

const overlapMs = (one: Span, other: Span) =>
  Math.min(one.toMs, other.toMs) - Math.max(one.fromMs, other.fromMs)

export function checkCalm(events: readonly HistoryEvent[]): Anomaly[] {
  const [calm] = eventsOf(events, 'calm')
  if (calm === undefined) return []
  const seen = events.filter(({ atMs }) => atMs >= calm.sinceMs && atMs <= calm.atMs)
  const elections = eventsOf(events, 'elected').map(({ sinceMs, atMs }) => {
    return { fromMs: sinceMs, toMs: atMs + aftermathMs }
  })
  const isUnexcused = (span: Span) => elections.every((one) => overlapMs(one, span) < 0)
  const errors = eventsOf(seen, 'clientError').map(({ atMs, detail }): Finding => {
    return { kind: 'complaint', detail, fromMs: atMs, toMs: atMs }
  })
  const repeats = [...secondDeliveries(seen)]
  const found = [
    ...[...errors, ...standstills(seen)].filter(isUnexcused),
    ...repeats.filter((one) => one.isJob || isUnexcused(one)),
  ]
  return found.map(({ kind, detail, toMs }) => {
    return { kind, partition: -1, detail: `at ${Math.round(toMs)}: ${detail}` }
  })
}

function* secondDeliveries(
  events: readonly HistoryEvent[],
): Generator<Finding & { readonly isJob: boolean }> {
  /** Since when a worker has the message, or has finished it. */
  const taken = new Map<string, number>()
  for (const event of events) {
    if (event.type === 'amqpAnswered' && event.response === 'requeue') {
      taken.delete(`${event.queue} ${event.message}`)
    }
    if (event.type !== 'taskTaken' && event.type !== 'amqpDelivered') continue
    const name = event.type === 'taskTaken' ? event.task : `${event.queue} ${event.message}`
    const [fromMs, isJob] = [taken.get(name), name.startsWith('of-jobs:')]
    if (fromMs !== undefined) {
      const detail = `${name} came again, after ${Math.round(fromMs)}`
      yield { kind: 'delivered again', detail, fromMs, toMs: event.atMs, isJob }
    }
    if (event.type === 'taskTaken' && event.answer === 'release') taken.delete(name)
    else taken.set(name, event.atMs)
  }
}

/** The steady client that an event shows at work; null for other events. */
function streamOf(event: HistoryEvent): string | null {
  if (event.type === 'acked') return `the producers of partition ${event.partition}`
  if (event.type === 'amqpConfirmed') return `the AMQP publisher at node ${event.node}`
  if (event.type === 'amqpDelivered') return event.queue === 'amqp-dead' ? null : event.queue
  if (event.type === 'mqttPromised') return 'the MQTT publishers'
  if (event.type === 'taskTaken') return /^of-\w+/.exec(event.task)?.[0] ?? null
  return null
}

function* standstills(events: readonly HistoryEvent[]): Generator<Finding> {
  const faults = eventsOf(events, 'fault').flatMap(({ phase, atMs }, index, all) =>
    phase === 'begins' ? [{ fromMs: atMs, toMs: all[index + 1]?.atMs ?? Infinity }] : [],
  )
  const endMs = events.at(-1)?.atMs ?? 0
  for (const [stream, own] of Map.groupBy(events, streamOf)) {
    if (stream === null) continue
    for (const [index, { atMs: fromMs }] of own.entries()) {
      const gap = { fromMs, toMs: own[index + 1]?.atMs ?? endMs }
      if (gap.toMs - fromMs <= standstillMsMax) continue
      const faultMs = faults.reduce((sum, one) => sum + Math.max(0, overlapMs(one, gap)), 0)
      const extraMs = Math.round(gap.toMs - fromMs - faultMs)
      if (extraMs <= standstillMsMax) continue
      const detail = `${stream} stood still for ${extraMs} ms longer than the faults lasted`
      yield { kind: 'no progress', detail, ...gap }
    }
  }
}
