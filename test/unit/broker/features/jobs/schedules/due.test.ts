// Which run of a schedule is next, for a leader that may be new; and which configs are valid.

import { parseSchedules } from '@samsa/broker/config/schedules'
import { dueMs } from '@samsa/broker/features/jobs/schedules/due'
import { expect, it } from 'vitest'

const at = (time: string) => Date.parse(`2030-01-10T${time}Z`)

it.each<[string, { since?: string; last?: string; now: string; kept?: number }, string]>([
  ['waits for the next run', { since: '11:00:01', now: '11:30' }, '12:00'],
  ['makes up for a missed run', { since: '09:00', last: '11:00', now: '12:20' }, '12:00'],
  ['makes up for a first run', { since: '11:30', now: '12:20' }, '12:00'],
  ['does not repeat a run', { since: '09:00', last: '12:00', now: '12:20' }, '13:00'],
  ['does not repeat it with a slower clock', { last: '12:00:01', now: '11:59:59' }, '13:00'],
  ['makes up for only the last hour', { last: '05:00', now: '12:20' }, '12:00'],
  [
    'makes no run from before the schedule',
    { since: '12:10', last: '11:00', now: '12:20' },
    '13:00',
  ],
  ['makes none from long ago if its age is unknown', { now: '12:20' }, '13:00'],
  [
    'makes none that the log may have forgotten',
    { since: '09:00', now: '12:20', kept: 60_000 },
    '13:00',
  ],
])('%s', (_, { since, last, now, kept = 86_400_000 }, expected) => {
  const schedule = { cron: '0 * * * *', ...(since && { since: new Date(at(since)).toISOString() }) }
  const times = { lastRunMs: last ? at(last) : null, startedMs: at(now), nowMs: at(now) }
  expect(dueMs(schedule, { ...times, rememberedMs: kept })).toBe(at(expected))
})

it.each([
  ['30 2 * * *', 1, 1],
  ['30 2,14 * * *', 2, 2],
  ['15 30 1-3 * * *', 3, 3],
  ['30 * * * *', 23, 25],
])(
  'runs %s %d times when the clocks skip an hour, and %d when they repeat one',
  (cron, ...counts) => {
    const days = [
      ['2030-03-31T00:00+01:00', 23],
      ['2030-10-27T00:00+02:00', 25],
    ] as const
    const countOf = ([start, hours]: (typeof days)[number]) => {
      const startedMs = Date.parse(start)
      const runs: number[] = []
      for (let nowMs = startedMs; nowMs < startedMs + hours * 3_600_000; nowMs += 900_000) {
        const times = { lastRunMs: runs.at(-1) ?? null, startedMs, nowMs, rememberedMs: Infinity }
        const due = dueMs({ cron, timeZone: 'Europe/Berlin' }, times)
        if ((due ?? Infinity) <= nowMs) runs.push(nowMs)
      }
      return runs.length
    }
    expect(days.map(countOf)).toEqual(counts)
  },
)

it.each([
  ['[]', /must be a JSON object/],
  ['{"a b": {"cron": "@daily"}}', /needs a name/],
  ['{"a": "@daily"}', /must be an object with cron/],
  ['{"a": {"cron": "@daily", "data": "1"}}', /unknown field data/],
  ['{"a": {"cron": "@daily", "value": {}}}', /a string as its value/],
  ['{"a": {"cron": "@daily", "valueBase64": "!"}}', /Base64/],
  ['{"a": {"cron": "@daily", "headers": {"x-priority": "high"}}}', /invalid header/],
  ['{"a": {"cron": "0 25 * * *"}}', /invalid cron expression/],
  ['{"a": {"cron": "0 0 30 2 *"}}', /never runs/],
  ['{"a": {"cron": "2030-01-01T00:00:00"}}', /five fields/],
])('refuses %s', (text, message) => {
  expect(() => parseSchedules(text)).toThrow(message)
})
