// Parses a position in a log: its start or end, an offset, a time, or a distance.

import { InputError } from '../client-error.ts'
import { durationMsOf, parseTimeMs } from '../time.ts'

export type Target =
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'shift'; readonly by: number }
  | { readonly kind: 'time'; readonly timeMs: number }

export function parseTarget(option: string, text: string, nowMs = Date.now()): Target {
  if (['earliest', 'beginning', 'start'].includes(text)) return { kind: 'earliest' }
  if (text === 'latest' || text === 'end' || text === 'now') return { kind: 'latest' }
  const timeMs = parseTimeMs(text)
  if (timeMs !== undefined) return { kind: 'time', timeMs }
  const agoMs = text.startsWith('-') ? durationMsOf(text.slice(1)) : undefined
  if (agoMs !== undefined) return { kind: 'time', timeMs: Math.max(0, nowMs - agoMs) }
  // As the console prints an offset.
  if (/^\d{1,3}(,\d{3})+$/.test(text)) return parseTarget(option, text.replaceAll(',', ''), nowMs)
  const { MAX_SAFE_INTEGER, MIN_SAFE_INTEGER } = Number
  // Larger numbers are limited to the safe range, which no log exceeds.
  const number = Math.max(MIN_SAFE_INTEGER, Math.min(MAX_SAFE_INTEGER, Number(text)))
  if (/^[+-]\d+$/.test(text)) return { kind: 'shift', by: number }
  if (/^\d+$/.test(text)) return { kind: 'offset', offset: number }
  throw new InputError(
    `${option} '${text}' is not a log position: write earliest, latest, an offset, ` +
      'a time such as 2026-01-31T12:00:00Z or -1h, or +N or -N',
  )
}
