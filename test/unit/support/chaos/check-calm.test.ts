// Each anomaly of a calm run is planted in a history, and must be reported as that anomaly.

import { expect, it } from 'vitest'
import { checkCalm } from '../../../support/chaos/check-calm.ts'
import type { HistoryEvent } from '../../../support/chaos/history.ts'

const endMs = 60_000
const error: HistoryEvent = { type: 'clientError', detail: 'closed', atMs: endMs - 1 }
const elected = (atMs: number): HistoryEvent => ({ type: 'elected', sinceMs: atMs - 1, atMs })
const taken = (task: string, answer: 'finish' | 'release' = 'finish'): HistoryEvent => {
  const atMs = endMs - 1
  return { type: 'taskTaken', task, answer, protocol: '', region: 'source', askedMs: 0, atMs }
}
const message = { message: 'a:1', queue: 'amqp-work', atMs: endMs - 1 } as const
const delivered: HistoryEvent = {
  type: 'amqpDelivered',
  ...message,
  consumer: 'c',
  isRedelivered: false,
}
const requeued: HistoryEvent = { type: 'amqpAnswered', ...message, response: 'requeue' }
const promised = (atMs: number): HistoryEvent => ({ type: 'mqttPromised', payload: 'a:1', atMs })
const pause = (['begins', 'healed'] as const).map((phase, index): HistoryEvent => {
  return { type: 'fault', fault: 'pause', phase, detail: '', atMs: 51_000 + index * 7_000 }
})
const recently = elected(endMs - 5_000)

it.each<[string, HistoryEvent[], string[]]>([
  ['an error', [error], ['complaint']],
  ['an error after an election', [recently, error], []],
  ['an error long after an election', [elected(1_000), error], ['complaint']],
  ['an error after the faults', [{ ...error, atMs: endMs + 1 }], []],
  ['a second delivery', [taken('of-http:1'), taken('of-http:1')], ['delivered again']],
  ['one after a release', [taken('of-http:1', 'release'), taken('of-http:1')], []],
  ['one after an election', [recently, taken('of-http:1'), taken('of-http:1')], []],
  ['one of a job', [recently, taken('of-jobs:1'), taken('of-jobs:1')], ['delivered again']],
  ['one by AMQP', [delivered, delivered], ['delivered again']],
  ['one after a requeue', [delivered, requeued, delivered], []],
  ['a wait for a pause', [promised(50_500), ...pause, promised(59_000)], []],
  ['a longer wait', [promised(49_000), ...pause, promised(59_000)], ['no progress']],
  ['a wait without an end', [promised(49_000), ...pause], ['no progress']],
])('judges %s', (_, events, kinds) => {
  const found = checkCalm([...events, { type: 'calm', sinceMs: 0, atMs: endMs }])
  expect(found.map(({ kind }) => kind)).toEqual(kinds)
})

it('judges no other run', () => {
  expect(checkCalm([error])).toEqual([])
})
