// Limits a list of records to the times in the query parameters `since` and `until`.

import { logEnds, type PartitionWithLeader } from '@samsa/kafka-client/records/log-ends'
import { durationMsOf, parseTimeMs } from '@samsa/kafka-client/time'
import { HttpError } from '../http/errors.ts'
import type { Call } from '../http/routes.ts'
import { lateRecordsMax } from '../limits.ts'

/** Both ends belong to it. */
export interface TimeRange {
  readonly sinceMs: number
  readonly untilMs: number
}

export function timeRangeIn(query: URLSearchParams, nowMs: number): TimeRange {
  const timeOf = (name: string) => {
    const text = query.get(name) ?? ''
    if (text === '') return undefined
    const agoMs = text.startsWith('-') ? durationMsOf(text.slice(1)) : undefined
    const timeMs = agoMs === undefined ? parseTimeMs(text) : nowMs - agoMs
    // Negative timestamps have special meanings in ListOffsets.
    if (timeMs !== undefined) return Math.max(0, Math.min(timeMs, Number.MAX_SAFE_INTEGER - 1))
    throw new HttpError(400, `${name} must be a time such as 2026-01-31T12:00:00Z or -1h`)
  }
  const [sinceMs = -Infinity, untilMs = Infinity] = [timeOf('since'), timeOf('until')]
  if (sinceMs > untilMs) throw new HttpError(400, 'the time range ends before it begins')
  return { sinceMs, untilMs }
}

/**
 * Returns a function that narrows a partition's offsets to the range, or gives undefined if its
 * leader does not answer. Producers' clocks differ, so older records may follow the first newer
 * one. Unless `late=1` asks for all, the range ends soon after that one, so that the search for old
 * records need not read all that came later; `passedOver` counts the rest.
 */
export async function narrowerOf(
  { cluster, query }: Call,
  led: readonly PartitionWithLeader[],
  { sinceMs, untilMs }: TimeRange,
) {
  const at = async (timeMs: number) =>
    Number.isFinite(timeMs) ? (await logEnds(cluster, led, timeMs)).offsets : null
  const endMs = query.get('late') === '1' ? Number.POSITIVE_INFINITY : untilMs + 1
  const [firsts, nexts] = await Promise.all([at(sinceMs), at(endMs)])
  return (key: string, log: { readonly start: number; readonly end: number }) => {
    const first = firsts === null ? log.start : firsts.get(key)
    const next = nexts === null ? log.end : nexts.get(key)
    if (first === undefined || next === undefined) return undefined
    // -1: no record is that new.
    const end = next < 0 ? log.end : Math.min(next + lateRecordsMax, log.end)
    return { start: first < 0 ? end : Math.min(first, end), end, passedOver: log.end - end }
  }
}
