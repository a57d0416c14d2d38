// Parses and formats durations and sizes.

import { sizeBytesOf } from '@samsa/kafka-client/size'
import { durationMsOf } from '@samsa/kafka-client/time'
import { UsageError } from './errors.ts'

/** Parses '500ms', '10s', '5m', '2h' or '7d'; a number without a unit is milliseconds. */
export function parseDurationMs(text: string): number {
  const durationMs = durationMsOf(/^[\d.]+$/.test(text) ? `${text}ms` : text)
  if (durationMs !== undefined) return durationMs
  throw new UsageError(`'${text}' is not a duration: write 500ms, 10s, 5m, 2h or 7d`)
}

/** Parses '500kB', '50MB', '1.5GB' or '64MiB'; a number without a unit is bytes. */
export function parseSizeBytes(text: string): number {
  const sizeBytes = sizeBytesOf(text)
  if (sizeBytes !== undefined) return sizeBytes
  throw new UsageError(`'${text}' is not a size: write 500kB, 50MB or 1.5GB`)
}

const sizeUnits = ['B', 'kB', 'MB', 'GB', 'TB']

export function formatSize(sizeBytes: number): string {
  let value = sizeBytes
  let unit = 0
  while (value >= 1000 && unit < sizeUnits.length - 1) {
    value /= 1000
    unit++
  }
  return `${unit === 0 ? value : value.toFixed(1)} ${sizeUnits[unit]}`
}

export function formatDuration(durationMs: number): string {
  if (durationMs < 60_000) return `${(durationMs / 1000).toFixed(1)} s`
  const minutes = Math.floor(durationMs / 60_000)
  return `${minutes} min ${Math.floor((durationMs % 60_000) / 1000)} s`
}

/** In UTC, to the second. A retention without a limit ends beyond all dates. */
export function formatTime(atMs: number): string {
  const date = new Date(atMs)
  return Number.isNaN(date.getTime()) ? 'further notice' : `${date.toISOString().slice(0, -5)}Z`
}
