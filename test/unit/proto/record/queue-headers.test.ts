// Queue headers as people write them get their plain form, or are refused with the reason.

import { plainHeaders } from '@samsa/proto/record/queue-headers'
import { expect, it } from 'vitest'

type Given = string | Buffer | null

const hex = (digits: string) => Buffer.from(digits, 'hex')
const headersOf = (pairs: readonly (readonly [string, Given])[]) =>
  pairs.map(([key, value]) => ({ key, value: value === null ? null : Buffer.from(value) }))
const plain = (...pairs: [string, Given][]) =>
  plainHeaders(headersOf(pairs), { forShareGroups: true })

it.each<[string, Given, string]>([
  ['x-ttl-ms', '500.0', '500'],
  ['x-ttl-ms', ' 500\r\n', '500'],
  ['x-ttl-ms', '"500"', '500'],
  ['x-ttl-ms', hex('00000000000001f4'), '500'],
  ['x-delay-ms', hex('05265c00'), '86400000'],
  ['x-delay-ms', '8.64E7', '86400000'],
  ['x-delay-ms', '0.2', '1'],
  ['x-delay-ms', '-0', '0'],
  ['x-deliver-at', '1900000000', '1900000000000'],
  ['x-deliver-at', '1900000000.25', '1900000000250'],
  ['x-deliver-at', '2030-03-17T18:46:40+01:00', '1900000000000'],
  ['x-priority', '10', '9'],
  ['x-priority', '09', '9'],
  ['x-priority', hex('00000007'), '7'],
])('reads %s: %j as %s', (key, given, requested) => {
  expect(plain([key, given])).toEqual(headersOf([[key, requested]]))
})

it.each<[string, Given, string]>([
  ['x-ttl-ms', '', 'x-ttl-ms is empty: it must be a number of milliseconds'],
  ['x-ttl-ms', '-1', 'is "-1"'],
  ['x-delay-ms', '1h', 'is "1h"'],
  ['x-delay-ms', '1µs', 'is "1µs"'],
  ['x-delay-ms', '1,000', 'is "1,000"'],
  ['x-delay-ms', '1e15', 'is "1e15"'],
  ['x-delay-ms', hex('10270000'), 'is 0x10270000'],
  ['x-delay-ms', null, 'has no value'],
  ['x-deliver-at', '2030-03-17T18:46:40', 'a time such as'],
  ['x-deliver-at', '2030-02-30T18:46:40Z', 'a time such as'],
  ['x-deliver-at', '2030-13-01T18:46:40Z', 'a time such as'],
  ['X-Priority', 'high', 'X-Priority is "high": it must be a whole number from 0 to 9'],
  ['x-priority', '1.5', 'whole number'],
  ['x-delay-id', '', 'it must be a name'],
  ['x-half-commit', '', 'it must be a name'],
  ['x-delay-cancel', 'False', 'yes, or left out'],
])('refuses %s: %j', (key, given, reason) => {
  expect(() => plain([key, given])).toThrow(reason)
})

it('refuses a record that both commits and rolls back', () => {
  expect(() => plain(['x-half-commit', 'a'], ['x-half-rollback', 'a'])).toThrow('exclude')
})

it('takes names in any case, and keeps the spelling that consumers may look for, once', () => {
  const made = plain(['a', 'b'], ['X-Delay-Ms', '5'], ['X-Priority', '3'], ['X-Other', '1.0'])
  expect(made.map(({ key }) => key)).toEqual([
    'a',
    'x-delay-ms',
    'X-Priority',
    'x-priority',
    'X-Other',
  ])
  expect(plainHeaders(made, { forShareGroups: true })).toEqual(made)
})

it('returns plain headers as they are', () => {
  const given = headersOf([
    ['x-delay-ms', '5'],
    ['x-delay-id', ' "a" '],
    ['x-priority', null],
  ])
  expect(plainHeaders(given, { forShareGroups: true })).toBe(given)
})
