// Maintenance windows: names, time zones, mistakes, and the meaning of released schedules.

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { isOpen, nextStartMs, problemOf } from '../../../../operator/desired/windows.ts'

const windowOf = (schedule: string, timeZone?: string, durationMinutes = 60) => ({
  schedule,
  durationMinutes,
  ...(timeZone !== undefined && { timeZone }),
})

function next(schedule: string, after: string, timeZone?: string): string | null {
  const startMs = nextStartMs(windowOf(schedule, timeZone), Date.parse(after))
  return startMs === null ? null : `${new Date(startMs).toISOString().slice(0, 16)}Z`
}

it('is open from its start until its duration has passed', () => {
  const times = ['02:59:59.999', '03:00:00.000', '03:59:59.999', '04:00:00.000']
  const at = (time: string) => isOpen(windowOf('0 3 * * *'), Date.parse(`2027-01-03T${time}Z`))
  expect(times.map(at)).toEqual([false, true, true, false])
})

it('takes the names of days and months', () => {
  expect(next('0 3 * * SUN', '2027-01-01T00:00Z')).toBe('2027-01-03T03:00Z')
  expect(next('0 3 * * mon-fri', '2027-01-02T00:00Z')).toBe('2027-01-04T03:00Z')
  expect(next('0 3 * * SAT-SUN', '2027-01-02T04:00Z')).toBe('2027-01-03T03:00Z')
  expect(next('0 3 * FEB TUE#2', '2027-01-01T00:00Z')).toBe('2027-02-09T03:00Z')
})

it('follows its time zone, also when the clocks change', () => {
  const inBerlin = (schedule: string, after: string) => next(schedule, after, 'Europe/Berlin')
  expect(inBerlin('0 0 * * SUN', '2027-01-01T00:00Z')).toBe('2027-01-02T23:00Z')
  expect(inBerlin('0 0 * * SUN', '2027-07-01T00:00Z')).toBe('2027-07-03T22:00Z')
  // 02:30 is skipped in March, and comes twice in October.
  expect(inBerlin('30 2,14 * * *', '2027-03-28T00:00Z')).toBe('2027-03-28T01:00Z')
  expect(inBerlin('30 2 * * *', '2027-10-31T00:30Z')).toBe('2027-11-01T01:30Z')
})

it('never opens on a day that does not exist', () => {
  expect(problemOf(windowOf('0 0 30 2 *'))).toBeNull()
  expect(next('0 0 30 2 *', '2027-01-01T00:00Z')).toBeNull()
})

it.each([
  ['0 3 * * SON', undefined, "'SON' in '0 3 * * SON' is no day of the week"],
  ['60 3 * * *', undefined, 'is no minute'],
  ['*/0 3 * * *', undefined, 'is no minute'],
  ['0 3:30 * * *', undefined, 'is no hour'],
  ['0 3 0/2 * *', undefined, 'is no day of the month'],
  ['0 0 3 * * *', undefined, 'it needs five fields'],
  ['2027-01-01T03:00:00', undefined, 'it needs five fields'],
  ['0 3 * * *', 'Europe/Berln', "'Europe/Berln' is no time zone"],
])('names the mistake in %s (%s)', (schedule, timeZone, problem) => {
  expect(problemOf(windowOf(schedule, timeZone))).toContain(problem)
})

/** A field in the grammar of versions 0.1.0 and 0.2.0, with the values that it means there. */
function releasedField(min: number, max: number) {
  const value = fc.integer({ min, max })
  const step = fc.option(fc.oneof(fc.integer({ min: 1, max: 8 }), fc.integer({ min: 1, max: 99 })))
  const form = fc.constantFrom('all', 'one', 'padded', 'range')
  const item = fc.tuple(form, value, value, step).map(([kind, a, b, every]) => {
    const [low, high] = [Math.min(a, b), Math.max(a, b)]
    const base = { all: '*', one: `${low}`, padded: `0${low}`, range: `${low}-${high}` }[kind]
    const last = kind === 'range' ? high : kind === 'all' || every !== null ? max : low
    const values = []
    for (let one = kind === 'all' ? min : low; one <= last; one += every ?? 1) values.push(one)
    return { text: every === null ? base : `${base}/${every}`, values }
  })
  return fc.array(item, { minLength: 1, maxLength: 2 }).map((items) => ({
    text: items.map(({ text }) => text).join(),
    values: new Set(items.flatMap(({ values }) => values)),
  }))
}

it('gives every schedule of the released versions the meaning that it has there', async () => {
  const minuteMs = 60_000
  const schedules = fc.tuple(
    releasedField(0, 59),
    releasedField(0, 23),
    releasedField(1, 31),
    releasedField(1, 12),
    releasedField(0, 7),
  )
  const times = fc
    .integer({ min: 0, max: 4 * 365 * 1440 })
    .map((n) => Date.UTC(2027) + n * minuteMs)
  await fc.assert(
    fc.property(schedules, times, (parts, afterMs) => {
      const [minutes, hours, days, months, weekdays] = parts
      const isStart = (time: Date) => {
        const isDay = days.values.has(time.getUTCDate())
        const weekday = time.getUTCDay()
        const isWeekday = weekdays.values.has(weekday) || weekdays.values.has(weekday || 7)
        const isEither = days.text !== '*' && weekdays.text !== '*'
        return (
          months.values.has(time.getUTCMonth() + 1) &&
          (isEither ? isDay || isWeekday : isDay && isWeekday)
        )
      }
      const sorted = ({ values }: typeof hours) => [...values].sort((a, b) => a - b)
      const ofDay = sorted(hours).flatMap((hour) => sorted(minutes).map((one) => hour * 60 + one))
      const dayMs = 1440 * minuteMs
      let expected: number | undefined
      for (let day = 0; day < 9 * 365 && expected === undefined; day++) {
        const midnightMs = afterMs - (afterMs % dayMs) + day * dayMs
        if (!isStart(new Date(midnightMs))) continue
        expected = ofDay.map((one) => midnightMs + one * minuteMs).find((ms) => ms > afterMs)
      }
      const schedule = parts.map(({ text }) => text).join(' ')
      expect(nextStartMs(windowOf(schedule), afterMs), schedule).toBe(expected ?? null)
    }),
    { numRuns: 300 },
  )
})
