// What a chaos run prints about its history: how much work was done, and the anomalies.

import { type Anomaly, anomalyLines } from './anomaly.ts'
import { eventsOf } from './check-progress.ts'
import type { HistoryEvent } from './history.ts'
import { isWill } from './mqtt-events.ts'

export function reportLines(
  events: readonly HistoryEvent[],
  anomalies: readonly Anomaly[],
): string[] {
  const faults = eventsOf(events, 'fault').filter(({ phase }) => phase === 'begins').length
  const acked = eventsOf(events, 'acked').reduce((sum, event) => sum + event.count, 0)
  const refused = eventsOf(events, 'failed').filter(({ isCertain }) => isCertain).length
  const ended = eventsOf(events, 'transactionEnded')
  const committed = ended.filter(({ outcome }) => outcome === 'committed').length
  const left = eventsOf(events, 'left')
  const leftBehind = left.filter(({ isLeftBehind }) => isLeftBehind).length
  const jobs = eventsOf(events, 'jobRead')
  const letters = jobs.filter(({ isDeadLetter }) => isDeadLetter).length
  const steps = eventsOf(events, 'stepPromised').length
  const confirmed = eventsOf(events, 'amqpConfirmed').length
  const marked = eventsOf(events, 'amqpDelivered').filter((one) => one.isRedelivered).length
  const promised = eventsOf(events, 'mqttPromised')
  const wills = promised.filter(({ payload }) => isWill(payload)).length
  const tasks = eventsOf(events, 'taskTaken').filter(({ answer }) => answer === 'finish')
  const byProtocol = Array.from(
    Map.groupBy(tasks, ({ protocol }) => protocol),
    ([protocol, { length }]) => `${length} by ${protocol}`,
  )
  const atMirror = tasks.filter(({ region }) => region === 'mirror').length
  return [
    `${left.length} group members came and went, ${leftBehind} of them did not close`,
    `${refused} batches were refused, and must not be in the log`,
    `${jobs.length - letters} jobs reached their queue, ${letters} became dead letters`,
    `${steps} records went to the ordered group`,
    `${confirmed} AMQP messages were confirmed, ${marked} deliveries were marked as repeats`,
    `${promised.length - wills} MQTT messages were acknowledged, ${wills} wills were due`,
    `tasks were finished: ${byProtocol.join(', ')}; ${atMirror} of them after the promotion`,
    ...eventsOf(events, 'newEpoch').map(
      ({ atMs, producer, reason }) => `${clock(atMs)} ${producer} took a new epoch: ${reason}`,
    ),
    ...anomalyLines(anomalies).map((line) => `FOUND ${line}`),
    `${faults} faults, ${acked} records acknowledged, ${committed} transactions committed, ` +
      `${anomalies.length} anomalies`,
  ]
}

/** A time of the history as minutes and seconds. */
export function clock(ms: number): string {
  const seconds = Math.floor(ms / 1_000)
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
}
