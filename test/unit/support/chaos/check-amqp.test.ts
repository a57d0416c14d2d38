// Each anomaly of AMQP is planted in a history, and must be reported as that anomaly.

import { expect, it } from 'vitest'
import type { AmqpQueue } from '../../../support/chaos/amqp-events.ts'
import { checkAmqp } from '../../../support/chaos/check-amqp.ts'
import { lateMsMax } from '../../../support/chaos/check-queues.ts'
import type { EventOf, HistoryEvent } from '../../../support/chaos/history.ts'

const first = { message: 'p:0', atMs: 0 }
const [second, marked, late] = [
  { message: 'p:1' },
  { isRedelivered: true },
  { atMs: lateMsMax + 1 },
]
const published: HistoryEvent = { type: 'amqpPublished', ...first }

function got(
  queue: AmqpQueue,
  response: EventOf<'amqpAnswered'>['response'],
  more = {},
): HistoryEvent[] {
  return [
    { type: 'amqpDelivered', ...first, queue, consumer: queue, isRedelivered: false, ...more },
    { type: 'amqpAnswered', ...first, queue, response, ...more },
  ]
}

const confirmed: HistoryEvent[] = [published, { type: 'amqpConfirmed', ...first, node: 1 }]
const audited = [...confirmed, ...got('amqp-audit', 'ack')]
const worked = got('amqp-work', 'ack')
const rejected = got('amqp-work', 'reject')
const dead = got('amqp-dead', 'ack')
const overtaking = [{ ...published, ...second }, ...got('amqp-work', 'ack', second)]

it.each<[string, string[], HistoryEvent[][]]>([
  ['a message without a confirm', [], [[published]]],
  ['a marked repeat', [], [audited, worked, overtaking, got('amqp-work', 'ack', marked)]],
  ['a dead letter', [], [audited, rejected, dead]],
  ['a message in one queue of two', ['lost'], [confirmed, worked]],
  ['a requeued message that stays away', ['lost'], [audited, got('amqp-work', 'requeue')]],
  ['a rejection without a dead letter', ['lost'], [audited, rejected]],
  ['a dead letter without a rejection', ['phantom'], [audited, worked, dead]],
  ['a message that nobody sent', ['phantom'], [worked]],
  ['a repeat without the mark', ['duplicate'], [audited, worked, worked]],
  ['a message that is overtaken', ['reordered'], [audited, overtaking, worked]],
  ['a stuck message', ['no progress'], [audited, got('amqp-work', 'ack', late)]],
  ['a silent node', ['no progress'], [audited, worked, [{ ...published, ...second, ...late }]]],
])('judges %s as %j', (_, kinds, events) => {
  expect(checkAmqp(events.flat()).map(({ kind }) => kind)).toEqual(kinds)
})
