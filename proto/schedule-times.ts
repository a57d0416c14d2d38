// The times of a schedule in the topic config queue.schedules, for brokers and the console. Pure:
// croner only computes times here, and starts no timer.

import { Cron } from 'croner'

export const schedulesConfig = 'queue.schedules'

export interface ScheduleTimes {
  readonly cron: string
  /** UTC if absent. */
  readonly timeZone?: string
}

/** The id of a run's job. */
export function runIdOf(name: string, atMs: number): string {
  return `${name}@${new Date(atMs).toISOString()}`
}

export const intervalMsMin = 100

/** Of such as `@every 1500ms`, whose runs are at the multiples of that time. Else null. */
export function intervalMsOf(cron: string): number | null {
  const [, digits] = /^@every (\d{1,12})ms$/.exec(cron.trim()) ?? []
  return digits === undefined ? null : Number(digits)
}

/** Null if there is no such time, as for February 30. Throws if the expression is invalid. */
export function nextRunMs(
  { cron, timeZone = 'UTC' }: ScheduleTimes,
  afterMs: number,
): number | null {
  const everyMs = intervalMsOf(cron)
  if (everyMs !== null) {
    return everyMs < intervalMsMin ? null : (Math.floor(afterMs / everyMs) + 1) * everyMs
  }
  // Sloppy ranges are such as 0/5, which Quartz and most libraries for Node take.
  // As in cron, times without a wildcard run once each, also when the clocks skip or repeat them.
  const times = new Cron(cron, {
    timezone: timeZone,
    sloppyRanges: true,
    fixedTimeRule: 'no-wildcard',
  })
  return times.nextRun(new Date(afterMs))?.getTime() ?? null
}
