// When a schedule runs next. Pure.

import { nextRunMs } from '@samsa/proto/schedule-times'
import type { Schedule } from '../../../config/schedules.ts'

/** Runs that were missed in this time are made up for, by a single run. */
const catchUpMs = 3_600_000
/** Without `since` and an earlier run, nothing tells a missed run from one before the schedule. */
const blindCatchUpMs = 60_000

export interface Times {
  /** The timestamp of the last run; null if the log knows none. */
  readonly lastRunMs: number | null
  /** When this leader began to watch the schedule. */
  readonly startedMs: number
  readonly nowMs: number
  /** How long the log remembers the last run. */
  readonly rememberedMs: number
}

/** A time that is not after `nowMs` if a run is due; null if there are no more runs. */
export function dueMs(
  schedule: Schedule,
  { lastRunMs, startedMs, nowMs, rememberedMs }: Times,
): number | null {
  const sinceMs =
    schedule.since === undefined
      ? (lastRunMs ?? startedMs - blindCatchUpMs)
      : Date.parse(schedule.since)
  const oldestMs = nowMs - Math.min(catchUpMs, rememberedMs)
  return nextRunMs(schedule, Math.max(sinceMs, lastRunMs ?? sinceMs, oldestMs))
}
