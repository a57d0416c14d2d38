// Fills in the placeholders of `config.providers` in a client's properties, as a node does in its
// own.

import { Findings } from '@samsa/broker/config/findings'
import type { Property } from '@samsa/broker/config/properties'
import { fillPlaceholders } from '@samsa/broker/config/sources/providers'
import { Settings } from '@samsa/broker/config/sources/settings'
import { UsageError } from '../errors.ts'
import { known } from './client-settings.ts'
import type { Io } from './io.ts'
import { thisMachine } from './this-machine.ts'

/** The result lacks the providers' own keys. Throws a UsageError with all problems. */
export function withProvided(
  properties: readonly Property[],
  env: Io['env'],
  warn: (warning: string) => void,
): Property[] {
  const findings = new Findings()
  const settings = new Settings(findings, (key) => known.includes(key))
  for (const { key, value } of properties) settings.set(key, { text: value })
  fillPlaceholders(settings, thisMachine(env))
  if (findings.problems.length > 0) throw new UsageError(findings.problems.join('; '))
  for (const warning of findings.warnings) warn(warning)
  settings.delete('config.providers')
  const texts = settings.texts()
  return properties.flatMap((property) => {
    const value = texts.get(property.key)
    return value === undefined ? [] : [{ ...property, value }]
  })
}
