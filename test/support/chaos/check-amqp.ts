// Checks the AMQP clients of a run: nothing confirmed is lost or stuck, every repeat is marked, and
// first deliveries keep their publisher's order. Pure: takes a history and returns anomalies.

import type { Anomaly, AnomalyKind } from './anomaly.ts'
import { eventsOf } from './check-progress.ts'
import { lateMsMax } from './check-queues.ts'
import { type HistoryEvent, parseValue } from './history.ts'

type Finding = readonly [kind: AnomalyKind, detail: string]

export function checkAmqp(events: readonly HistoryEvent[]): Anomaly[] {
  const own = events.filter((event) => 'message' in event)
  const stories = [...Map.groupBy(own, ({ message }) => message)]
  return [
    ...stories.flatMap(([message, story]) => [...checkMessage(message, story)]),
    ...checkFirstDeliveries(own),
    ...checkConfirms(own),
  ].map(([kind, detail]) => ({ kind, partition: -1, detail: `AMQP: ${detail}` }))
}

function* checkMessage(message: string, story: readonly HistoryEvent[]): Generator<Finding> {
  const [confirmed] = eventsOf(story, 'amqpConfirmed')
  const deliveries = eventsOf(story, 'amqpDelivered')
  const responses = eventsOf(story, 'amqpAnswered')
  if (eventsOf(story, 'amqpPublished').length === 0) yield ['phantom', `${message} was never sent`]
  const isDead = deliveries.some(({ queue }) => queue === 'amqp-dead')
  if (isDead && !responses.some(({ response }) => response === 'reject')) {
    yield ['phantom', `${message} is dead, and was never rejected`]
  }
  // Dead letters are written at least once, so each copy has a first delivery.
  for (const name of ['amqp-work', 'amqp-audit']) {
    const firsts = deliveries.filter(({ queue, isRedelivered }) => queue === name && !isRedelivered)
    if (firsts.length > 1) {
      const times = firsts.map(({ atMs }) => atMs).join(', ')
      yield ['duplicate', `${message} came from ${name} without the mark at ${times}`]
    }
    if (confirmed === undefined) continue
    const ends = name === 'amqp-work' ? [name, 'amqp-dead'] : [name]
    const done = responses.find(({ queue, response }) => response === 'ack' && ends.includes(queue))
    const what = `${message} in ${name}, confirmed at ${confirmed.atMs},`
    if (done === undefined) yield ['lost', `${what} was never finished`]
    else if (done.atMs > confirmed.atMs + lateMsMax) {
      yield ['no progress', `${what} was finished at ${done.atMs}`]
    }
  }
}

function* checkFirstDeliveries(events: readonly HistoryEvent[]): Generator<Finding> {
  const lasts = new Map<string, number>()
  for (const { message, queue, consumer, isRedelivered, atMs } of eventsOf(
    events,
    'amqpDelivered',
  )) {
    if (isRedelivered || queue === 'amqp-dead') continue
    const { producer, number } = parseValue(message)
    const pair = `${producer} ${consumer}`
    const last = lasts.get(pair) ?? -1
    if (number < last) yield ['reordered', `${consumer} got ${message} after ${last}, at ${atMs}`]
    lasts.set(pair, number)
  }
}

function* checkConfirms(events: readonly HistoryEvent[]): Generator<Finding> {
  const endMs = eventsOf(events, 'amqpPublished').at(-1)?.atMs ?? 0
  for (const [node, all] of Map.groupBy(eventsOf(events, 'amqpConfirmed'), (one) => one.node)) {
    for (const [index, { atMs }] of all.entries()) {
      const nextMs = all[index + 1]?.atMs ?? endMs
      if (nextMs <= atMs + lateMsMax) continue
      yield ['no progress', `node ${node} confirmed nothing from ${atMs} to ${nextMs}`]
    }
  }
}
