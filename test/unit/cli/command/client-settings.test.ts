// Spaces at the ends of a client's settings, and mistyped keys.

import { checkSettings, settingsOf } from '@samsa/cli/command/client-settings'
import { expect, it } from 'vitest'

it.each([
  ['ssl.truststore.password', 'a'],
  ['ssl.keystore.password', 'a'],
  ['ssl.key.password', 'a'],
  ['schema.registry.ssl.truststore.password', 'a'],
  ['sasl.password', 'a '],
])('reads %s with a last space as %j, and warns if that counts', (key, expected) => {
  const properties = [
    { key: 'security.protocol', value: 'SASL_SSL', line: 1 },
    { key, value: 'a ', line: 2 },
  ]
  expect(settingsOf(properties).get(key)).toBe(expected)
  expect(checkSettings(properties).join().includes('ends in a space')).toBe(expected === 'a ')
})

it.each([
  ['sasl.usename', 'did you mean sasl.username?'],
  ['sasl.mechanisms', 'did you mean sasl.mechanism?'],
  ['ssl.ca.location', 'take it out, or comment it'],
])('refuses the unknown key %s with the advice: %s', (key, advice) => {
  expect(() => checkSettings([{ key, value: 'a', line: 1 }])).toThrow(advice)
})
