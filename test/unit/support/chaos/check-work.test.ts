// Each anomaly of the workers is planted in a history, and must be reported as that anomaly.

import { expect, it } from 'vitest'
import { lateMsMax } from '../../../support/chaos/check-queues.ts'
import { checkWork } from '../../../support/chaos/check-work.ts'
import type { HistoryEvent } from '../../../support/chaos/history.ts'

const task = 'of-http:0'
const sent: HistoryEvent = { type: 'taskSent', task, atMs: 0 }
const stored: HistoryEvent = { type: 'taskStored', task, waits: false, atMs: 1 }
const waiting = { ...stored, waits: true }
const finished: HistoryEvent = { type: 'taskFinished', task, atMs: 5 }
const taken = (more = {}): HistoryEvent => ({
  type: 'taskTaken',
  task,
  protocol: 'http',
  region: 'source',
  answer: 'finish',
  askedMs: 2,
  atMs: 3,
  ...more,
})
const atMirror = { region: 'mirror', askedMs: 2 * lateMsMax, atMs: 2 * lateMsMax }
const run = { task: 'minutely@2030-01-01T00:00:00.000Z' }

it.each<[string, HistoryEvent[], string[]]>([
  ['a task that is finished', [sent, stored, taken(), finished], []],
  ['a send without an answer', [sent], []],
  ['a repeat after an answer that may be lost', [sent, stored, taken(), taken({ askedMs: 9 })], []],
  [
    'a slow response to an early request',
    [sent, stored, taken(), finished, taken({ atMs: 9 })],
    [],
  ],
  [
    'a task that waits for the mirror',
    [sent, waiting, taken({ answer: 'hold' }), taken(atMirror)],
    [],
  ],
  ['a task that nobody has sent', [taken()], ['phantom']],
  ['a task that is only released', [sent, stored, taken({ answer: 'release' })], ['lost']],
  ['a task that the mirror lacks', [sent, waiting, taken({ answer: 'hold' })], ['lost']],
  ['a task that is stuck', [sent, stored, taken({ atMs: 2 * lateMsMax })], ['no progress']],
  [
    'a finished task that comes again',
    [sent, stored, taken(), finished, taken({ askedMs: 6 })],
    ['delivered again'],
  ],
  ['a finished task at the mirror', [sent, stored, taken(), taken(atMirror)], ['delivered again']],
  ["a schedule's run at both", [taken(run), taken({ ...run, ...atMirror })], ['delivered again']],
])('judges %s', (_, events, kinds) => {
  expect(checkWork(events).map(({ kind }) => kind)).toEqual(kinds)
})
