// Turns a `config` of a resource into the texts that Kafka takes. The API server admits any value
// there, because a definition cannot ask for "a string, a number or a boolean". Pure.

import { InputError } from '@samsa/kafka-client/client-error'
import { plainValue } from '@samsa/kafka-client/topics/config-units'

export type SpecConfigs = Readonly<Record<string, unknown>>

const longMax = 2n ** 63n - 1n

/**
 * Without units such as `7d`. A key without a value is left out, as Kubernetes does with other
 * fields.
 */
export function configTexts(config: SpecConfigs = {}): Record<string, string> {
  const configured = Object.entries(config).filter(([, value]) => value !== null)
  return Object.fromEntries(
    configured.map(([key, value]) => [key, withoutUnit(key, textOf(value))]),
  )
}

function withoutUnit(key: string, value: string): string {
  try {
    return plainValue(key, value)
  } catch (error) {
    // The broker refuses the value, and names the config.
    if (error instanceof InputError) return value
    throw error
  }
}

function textOf(value: unknown): string {
  if (typeof value === 'string') return value
  if (Array.isArray(value)) return value.map(textOf).join(',')
  // Kafka's word for "never", which JavaScript has rounded up.
  if (value === Number(longMax)) return String(longMax)
  return JSON.stringify(value)
}
