// The topic config queue.schedules: records that the brokers append at the times of cron
// expressions (docs/guides/jobs.md). Pure.

import { plainHeaders } from '@samsa/proto/record/queue-headers'
import { RecordError } from '@samsa/proto/record/record-error'
import {
  intervalMsMin,
  intervalMsOf,
  nextRunMs,
  type ScheduleTimes,
  schedulesConfig,
} from '@samsa/proto/schedule-times'
import type { Check } from './checks.ts'
import { ConfigError } from './value.ts'

export const schedulesMax = 100

export interface Schedule extends ScheduleTimes {
  /** The record's value is one of these two, or null. */
  readonly value?: string
  readonly valueBase64?: string
  readonly key?: string
  readonly headers?: Readonly<Record<string, string>>
  /** When these times were set. No earlier run is made up for. */
  readonly since?: string
}

export type Schedules = ReadonlyMap<string, Schedule>

const textFields = ['cron', 'timeZone', 'value', 'valueBase64', 'key', 'since']
const example = '{"nightly": {"cron": "0 3 * * *", "value": "{}"}}'

export const validSchedules: Check = {
  description: 'a JSON object of schedules by name',
  apply(_, value) {
    parseSchedules(String(value))
    return value
  },
}

/** Throws a ConfigError. */
export function parseSchedules(text: string): Schedules {
  const parsed = text === '' ? {} : parseJson(text)
  if (!isObject(parsed)) {
    throw new ConfigError(`${schedulesConfig} must be a JSON object such as ${example}`)
  }
  const entries = Object.entries(parsed)
  if (entries.length > schedulesMax) {
    throw new ConfigError(`${schedulesConfig} can have ${schedulesMax} schedules at most`)
  }
  for (const [name, schedule] of entries) {
    const problem = problemOf(name, schedule)
    if (problem !== null) throw new ConfigError(`the schedule ${JSON.stringify(name)} ${problem}`)
  }
  return new Map(entries as [string, Schedule][])
}

export function schedulesText(schedules: Schedules): string {
  return JSON.stringify(Object.fromEntries(schedules))
}

export function scheduledValue({ value, valueBase64 }: Schedule): Buffer | null {
  if (value !== undefined) return Buffer.from(value)
  return valueBase64 === undefined ? null : Buffer.from(valueBase64, 'base64')
}

export function scheduledHeaders({ headers = {} }: Schedule): { key: string; value: Buffer }[] {
  return Object.entries(headers).map(([key, value]) => ({ key, value: Buffer.from(value) }))
}

function problemOf(name: string, given: unknown): string | null {
  if (!/^[\w.:-]{1,100}$/.test(name)) {
    return 'needs a name of up to 100 letters, digits, dots, colons, underscores and hyphens'
  }
  if (!isObject(given) || !('cron' in given)) return `must be an object with cron, as in ${example}`
  const { headers = {}, ...texts } = given
  for (const [field, text] of Object.entries(texts)) {
    if (!textFields.includes(field)) return `has the unknown field ${field}`
    if (typeof text !== 'string') return `needs a string as its ${field}`
  }
  if (!isObject(headers) || Object.values(headers).some((value) => typeof value !== 'string')) {
    return 'needs an object of strings as its headers'
  }
  const schedule = given as unknown as Schedule
  if (Number.isNaN(Date.parse(schedule.since ?? '1970'))) return 'needs a time as its since'
  return recordProblem(schedule) ?? timesProblem(schedule)
}

function recordProblem(schedule: Schedule): string | null {
  const { value, valueBase64 } = schedule
  if (valueBase64 !== undefined) {
    if (value !== undefined) return 'has both value and valueBase64'
    if (scheduledValue(schedule)?.toString('base64') !== valueBase64) return 'has invalid Base64'
  }
  try {
    plainHeaders(scheduledHeaders(schedule), { forShareGroups: true })
    return null
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
    return `has an invalid header: ${error.message}`
  }
}

function timesProblem(schedule: Schedule): string | null {
  const { cron, timeZone = 'UTC' } = schedule
  const everyMs = intervalMsOf(cron)
  if (everyMs !== null && everyMs < intervalMsMin) return `needs ${intervalMsMin} ms or more`
  // croner would also take a date, or a year: schedules that end.
  if (everyMs === null && !/^(@[a-z]+|[^\s:]+(\s+[^\s:]+){4,5})$/.test(cron.trim())) {
    return "needs a cron expression of five fields, such as '0 3 * * *', or six with seconds"
  }
  try {
    new Date(0).toLocaleDateString('en', { timeZone })
  } catch {
    return `has the unknown time zone ${timeZone}: write a name such as Europe/Berlin`
  }
  try {
    return nextRunMs(schedule, 0) === null ? `never runs: no date fits ${cron}` : null
  } catch (error) {
    return `has an invalid cron expression: ${(error as Error).message}`
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
