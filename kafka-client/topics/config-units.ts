// Units in the values of configs: `7d` for retention.ms, `10GB` for retention.bytes. Brokers take
// only numbers, as Kafka's do, so the commands and the console convert them. Pure.

import { InputError } from '../client-error.ts'
import { counted } from '../counted.ts'
import { sizeBytesOf } from '../size.ts'
import { durationMsOf } from '../time.ts'

const timeUnits = [
  { word: 'day', short: 'd', ms: 86_400_000 },
  { word: 'hour', short: 'h', ms: 3_600_000 },
  { word: 'minute', short: 'm', ms: 60_000 },
  { word: 'second', short: 's', ms: 1_000 },
  { word: 'millisecond', short: 'ms', ms: 1 },
] as const

/** Milliseconds in the unit that a config's name ends in; undefined if it is not a time. */
export function msPerUnitOf(name: string): number | undefined {
  if (name.endsWith('.ms')) return 1
  return timeUnits.find(({ word }) => name.endsWith(`.${word}s`))?.ms
}

function isSize(name: string): boolean {
  return /\.(bytes|bytes\.per\.second|throttled\.rate|buffer\.size)$/.test(name)
}

/**
 * The value as a broker takes it. Only a number with a unit is converted: all else is for the
 * broker to judge. Throws an InputError for a unit that does not fit the config.
 */
export function plainValue(name: string, text: string): string {
  const match = /^(\d+(?:\.\d+)?) ?([a-z]+)$/i.exec(text.trim())
  if (match === null) return text
  const [whole, count = '', unit = ''] = match
  const msPerUnit = msPerUnitOf(name)
  if (msPerUnit !== undefined) {
    const short = timeUnits.find(({ word }) => unit === word || unit === `${word}s`)?.short
    const durationMs = durationMsOf(count + (short ?? unit))
    if (durationMs === undefined) {
      throw new InputError(`${name}: '${whole}' is not a duration: write 500ms, 10s, 5m, 2h or 7d`)
    }
    if (durationMs % msPerUnit === 0) return String(durationMs / msPerUnit)
    throw new InputError(`${name}: '${whole}' is not a whole number of ${name.split('.').at(-1)}`)
  }
  if (!isSize(name)) return text
  const sizeBytes = sizeBytesOf(whole)
  if (sizeBytes !== undefined) return String(sizeBytes)
  throw new InputError(`${name}: '${whole}' is not a size: write 500kB, 50MB, 1.5GB or 64MiB`)
}

/** The changes with their values as a broker takes them; see plainValue. */
export function plainChanges<C extends { readonly name: string; readonly value: string | null }>(
  changes: readonly C[],
): C[] {
  return changes.map((change) =>
    change.value === null ? change : { ...change, value: plainValue(change.name, change.value) },
  )
}

/** '7 days', '90 minutes': in the largest unit that says it exactly. */
export function durationInWords(durationMs: number): string {
  const unit = timeUnits.find(({ ms }) => durationMs >= ms && durationMs % ms === 0)
  return counted(durationMs / (unit?.ms ?? 1), unit?.word ?? 'millisecond')
}
