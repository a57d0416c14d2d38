// Configs as people type and read them: lines of name=value, and times and sizes with units. Pure.

import { duration, size } from './format.ts'

export interface TypedConfig {
  readonly name: string
  readonly value: string
}

/** `chosen`: the values of a form's own fields, empty if unset. Returns a mistake as a sentence. */
export function configsOf(
  chosen: Readonly<Record<string, string>>,
  lines: string,
): TypedConfig[] | string {
  const configs = Object.entries(chosen)
    .map(([name, value]) => ({ name, value: value.trim() }))
    .filter(({ value }) => value !== '')
  for (const line of lines.split('\n').filter((one) => one.trim() !== '')) {
    const at = line.indexOf('=')
    const name = line.slice(0, Math.max(0, at)).trim()
    if (name === '') return `“${line.trim()}” is not name=value.`
    if (configs.some((one) => one.name === name)) return `${name} is set twice.`
    configs.push({ name, value: line.slice(at + 1).trim() })
  }
  return configs
}

/** A duration or size in readable units: '604800000' ms as '7 days'. */
export function inWords(name: string, value: string | null): string | undefined {
  const number = Number(value)
  if (value === null || value === '' || !Number.isFinite(number) || number < 1_000) return undefined
  if (number >= Number.MAX_SAFE_INTEGER) return 'no limit'
  if (name.endsWith('.ms')) return duration(number)
  return name.endsWith('bytes') ? size(number) : undefined
}
