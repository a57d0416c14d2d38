// Checks the MQTT clients of a run: QoS 1 arrives at least once and in order, QoS 2 and wills once,
// and the retained messages are the last ones. Pure: takes a history and returns anomalies.

import type { Anomaly, AnomalyKind } from './anomaly.ts'
import { eventsOf } from './check-progress.ts'
import { lateMsMax } from './check-queues.ts'
import { type HistoryEvent, parseValue } from './history.ts'
import { isWill } from './mqtt-events.ts'

type Finding = readonly [kind: AnomalyKind, detail: string]

export function checkMqtt(events: readonly HistoryEvent[]): Anomaly[] {
  return [...checkReaders(events), ...checkRetained(events)].map(([kind, detail]) => ({
    kind,
    partition: -1,
    detail: `MQTT: ${detail}`,
  }))
}

function* checkReaders(events: readonly HistoryEvent[]): Generator<Finding> {
  const sent = new Map(eventsOf(events, 'mqttSent').map((one) => [one.payload, one]))
  const received = Map.groupBy(eventsOf(events, 'mqttReceived'), ({ reader }) => reader)
  for (const { reader, kind } of eventsOf(events, 'mqttSubscribed')) {
    const arrivals = new Map<string, number>()
    const lasts = new Map<string, number>()
    for (const { payload, atMs } of received.get(reader) ?? []) {
      const [qos, what] = [sent.get(payload)?.qos, `${reader} got ${payload} at ${atMs}`]
      if (qos === undefined) yield ['phantom', `${what}, which was never sent`]
      if (arrivals.has(payload)) {
        if (qos === 2) yield ['duplicate', `${what}, and at ${arrivals.get(payload)}`]
        continue
      }
      arrivals.set(payload, atMs)
      // A clean session may begin amid a publisher's repeats of QoS 1.
      if (kind === 'shared' || isWill(payload) || (kind === 'clean' && qos === 1)) continue
      const { producer, number } = parseValue(payload)
      const last = lasts.get(producer) ?? number
      if (number < last) yield ['reordered', `${what}, after ${last}`]
      if (number > last + 1 && kind === 'clean') yield ['lost', `${what}, right after ${last}`]
      lasts.set(producer, number)
    }
    if (kind === 'clean') continue
    for (const { payload, atMs } of eventsOf(events, 'mqttPromised')) {
      const [arrivedMs, what] = [arrivals.get(payload), `${payload}, promised at ${atMs},`]
      const sinceMs = isWill(payload) ? atMs : (sent.get(payload)?.atMs ?? atMs)
      if (arrivedMs === undefined) yield ['lost', `${what} never reached ${reader}`]
      else if (arrivedMs > sinceMs + lateMsMax)
        yield ['no progress', `${what} reached ${reader} at ${arrivedMs}`]
    }
  }
}

function* checkRetained(events: readonly HistoryEvent[]): Generator<Finding> {
  const lasts = new Map<string, string>()
  for (const { retainedAs, payload } of eventsOf(events, 'mqttSent')) {
    if (retainedAs !== undefined) lasts.set(retainedAs, payload)
  }
  for (const { payloads } of eventsOf(events, 'mqttRetained')) {
    for (const name of new Set([...lasts.keys(), ...Object.keys(payloads)])) {
      const [found, last] = [payloads[name], lasts.get(name)]
      if (found === last) continue
      yield [last === undefined ? 'phantom' : 'lost', `${name} retains ${found}, not ${last}`]
    }
  }
}
