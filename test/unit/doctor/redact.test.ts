// What a bundle hides, even if a broker does not report it as sensitive.

import { hidden, redactConfig, redactedJson, redactText } from '@samsa/doctor/redact'
import { expect, it } from 'vitest'

const redact = (name: string, value: string) => redactConfig({ name, value, isSensitive: false })

it.each([
  'ssl.key.password',
  'listener.name.a.plain.sasl.jaas.config',
  'samsa.bucket.access.key.id',
  'plugin.api-key',
  'basic.auth.user.info',
  'ssl.keystore.key',
  'samsa.bootstrap.scram',
])('hides the value of %s', (name) => {
  expect(redact(name, '12345')).toBe(hidden)
})

it('keeps settings about secrets, which are none', () => {
  expect(redact('delegation.token.max.lifetime.ms', '5')).toBe('5')
  expect(redact('samsa.http.bearer.token.file', '/keys/token')).toBe('/keys/token')
})

it.each([
  ['at https://me:canary@s3.example.com/a', 'at https://(hidden)@s3.example.com/a'],
  ['https://me:can/a@ry@example.com', 'https://(hidden)@example.com'],
  ['https://me:can#ary@example.com', 'https://(hidden)'],
  ['https://example.com/keys?sig=canary failed', 'https://example.com/keys?(hidden) failed'],
  ['https://example.com/?to=a@canary', 'https://(hidden)'],
  ['required password="can ary";', 'required password=(hidden);'],
  ['a -----BEGIN EC PRIVATE KEY-----\ncanary', 'a (hidden)'],
  ['A://:9092,B://host:9093', 'A://:9092,B://host:9093'],
])('turns %j into %j', (text, expected) => {
  expect(redactText(text)).toBe(expected)
  expect(JSON.parse(redactedJson({ deep: [text] }))).toEqual({ deep: [expected] })
})
