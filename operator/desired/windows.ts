// Maintenance windows: a cron expression for their start (UTC) and a duration. Pure.

export interface Window {
  readonly schedule: string
  readonly durationMinutes: number
}

const minuteMs = 60_000

interface CronField {
  readonly min: number
  readonly max: number
}

const fields: readonly CronField[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12 },
  { min: 0, max: 7 },
]

export class WindowError extends Error {
  override readonly name = 'WindowError'
}

/** Whether the window is open: it started less than its duration ago. */
export function isOpen({ schedule, durationMinutes }: Window, nowMs: number): boolean {
  const matches = parseSchedule(schedule)
  const now = Math.floor(nowMs / minuteMs)
  for (let minute = now; minute > now - durationMinutes; minute--) {
    if (matches(new Date(minute * minuteMs))) return true
  }
  return false
}

/** Why the schedule is invalid; null if it is valid. */
export function problemOf({ schedule }: Window): string | null {
  try {
    parseSchedule(schedule)
    return null
  } catch (error) {
    if (error instanceof WindowError) return error.message
    throw error
  }
}

/**
 * Five fields: minute, hour, day of month, month, day of week. Each is a comma-separated list of
 * `*`, `a` or `a-b`, each with an optional step `/n`.
 */
export function parseSchedule(schedule: string): (time: Date) => boolean {
  const parts = schedule.trim().split(/\s+/)
  if (parts.length !== fields.length) {
    throw new WindowError(`'${schedule}' is not a cron expression: it needs five fields`)
  }
  const sets = parts.map((part, index) => parseField(part, fields[index] as CronField, schedule))
  const [minutes, hours, days, months, weekdays] = sets as [Set, Set, Set, Set, Set]
  const isEveryDay = parts[2] === '*'
  const isEveryWeekday = parts[4] === '*'
  return (time) => {
    if (!minutes.has(time.getUTCMinutes()) || !hours.has(time.getUTCHours())) return false
    if (!months.has(time.getUTCMonth() + 1)) return false
    const isDay = days.has(time.getUTCDate())
    const isWeekday = weekdays.has(time.getUTCDay()) || (time.getUTCDay() === 0 && weekdays.has(7))
    // If both are restricted, one of them must match, as in cron.
    if (!isEveryDay && !isEveryWeekday) return isDay || isWeekday
    return isDay && isWeekday
  }
}

type Set = ReadonlySet<number>

function parseField(text: string, { min, max }: CronField, schedule: string): Set {
  const values = new Set<number>()
  for (const part of text.split(',')) {
    const match = /^(?:\*|(\d+)(?:-(\d+))?)(?:\/(\d+))?$/.exec(part)
    const first = match?.[1] === undefined ? min : Number(match[1])
    const isSingle = match?.[1] !== undefined && match[2] === undefined && match[3] === undefined
    const last = match?.[2] !== undefined ? Number(match[2]) : isSingle ? first : max
    const step = Number(match?.[3] ?? 1)
    if (match === null || first < min || last > max || first > last || step < 1) {
      throw new WindowError(`'${part}' in '${schedule}' is out of ${min}-${max} or no cron field`)
    }
    for (let value = first; value <= last; value += step) values.add(value)
  }
  return values
}
