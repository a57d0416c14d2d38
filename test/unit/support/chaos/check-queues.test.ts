// Each queue anomaly is injected into one job's history and must be reported as that anomaly.

import { expect, it } from 'vitest'
import { checkQueues, lateMsMax } from '../../../support/chaos/check-queues.ts'
import type { EventOf, HistoryEvent } from '../../../support/chaos/history.ts'
import { type Acknowledgement, deliveriesMax, lockMs } from '../../../support/chaos/queue-events.ts'

const job = 'j'
const sent = (dueAtMs: number | null): HistoryEvent => ({ type: 'jobSent', job, dueAtMs, atMs: 0 })
const promised: HistoryEvent = { type: 'jobPromised', job, atMs: 10 }
const audited: HistoryEvent = { type: 'jobAudited', job, atMs: 200 }
const cancelled = (atMs: number): HistoryEvent => ({ type: 'jobCancelled', job, atMs })
const committing = (atMs: number): HistoryEvent => ({ type: 'jobCommitting', job, atMs })
const read = (atMs: number, isDeadLetter = false): HistoryEvent => {
  return { type: 'jobRead', job, partition: 0, isDeadLetter, atMs }
}
const letter = read(900, true)
const unconfirmed = { isConfirmed: false }

function worked(
  requestedAtMs: number,
  acknowledgement: Acknowledgement,
  more: Partial<EventOf<'jobWorked'>> = {},
): HistoryEvent {
  const times = {
    requestedAtMs,
    acquiredAtMs: requestedAtMs + 1,
    acknowledgedAtMs: requestedAtMs + 50,
  }
  const facts = { job, partition: 0, deliveryCount: 1, acknowledgement, isConfirmed: true }
  return { type: 'jobWorked', ...facts, ...times, atMs: requestedAtMs + 51, ...more }
}

const arrived = [sent(100), promised, read(100), audited]
const accepted = worked(200, 'accept')
const done = [read(100), audited, accepted]
const second = { deliveryCount: 2 }
const answeredAt = (atMs: number) => worked(200, 'accept', { acknowledgedAtMs: atMs - 1, atMs })
const lockEndMs = 200 + lockMs
const late = answeredAt(lockEndMs + 200)

it.each<[string, HistoryEvent[]]>([
  ['accepted', [...arrived, accepted]],
  ['released, then accepted', [...arrived, worked(200, 'release'), worked(300, 'accept', second)]],
  ['rejected', [...arrived, worked(200, 'reject'), letter]],
  ['accepted again after an error', [...arrived, worked(100, 'accept', unconfirmed), accepted]],
  ['accepted late, when it was dead', [...arrived, letter, late]],
  ['accepted late, after another', [...arrived, worked(lockEndMs, 'accept', second), late]],
  ['cancelled', [sent(100), cancelled(50)]],
  ['cancelled too late', [sent(100), cancelled(101), ...done]],
  ['committed', [sent(null), committing(50), ...done]],
])('passes a job that was %s', (_, events) => {
  expect(checkQueues(events)).toEqual([])
})

it.each<[string, string, HistoryEvent[]]>([
  ['lost', 'that never came', [sent(100), promised]],
  ['lost', 'that no worker finished', [...arrived, worked(200, 'release')]],
  ['lost', 'rejected without a letter', [...arrived, worked(200, 'reject')]],
  ['lost', 'that one group missed', [sent(100), read(100), accepted]],
  ['duplicate', 'that came twice', [...arrived, ...done]],
  ['duplicate', 'with two letters', [...arrived, letter, letter]],
  ['phantom', 'that was not sent', done],
  ['phantom', 'accepted and dead', [...arrived, accepted, letter]],
  ['phantom', 'accepted just in time and dead', [...arrived, answeredAt(lockEndMs - 1), letter]],
  ['early', 'before its time', [sent(110), ...done]],
  ['early', 'before its commit', [sent(null), committing(110), ...done]],
  ['aborted read', 'without a commit', [sent(null), ...done]],
  ['aborted read', 'that was cancelled', [sent(100), cancelled(50), ...done]],
  ['two owners', 'that is locked', [...arrived, accepted, worked(210, 'accept', unconfirmed)]],
  [
    'two owners',
    'accepted late, while another has it',
    [...arrived, late, worked(lockEndMs, 'release', second)],
  ],
  [
    'delivered again',
    'accepted late',
    [...arrived, late, worked(lockEndMs + 300, 'accept', unconfirmed)],
  ],
  ['delivered again', 'accepted', [...arrived, accepted, worked(300, 'accept', unconfirmed)]],
  ['delivered again', 'whose count was lost', [...arrived, worked(100, 'release'), accepted]],
  [
    'delivered again',
    'beyond the limit',
    [...arrived, worked(200, 'accept', { deliveryCount: deliveriesMax + 1 })],
  ],
  ['no progress', 'that was stuck', [...arrived, worked(lateMsMax + 200, 'accept')]],
])('finds "%s" for a job %s', (kind, _, events) => {
  expect(checkQueues(events).map((anomaly) => anomaly.kind)).toEqual([kind])
})
