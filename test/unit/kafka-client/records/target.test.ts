// Parsing of log positions, including values beyond any log.

import { parseTarget } from '@samsa/kafka-client/records/target'
import { describe, expect, it } from 'vitest'

const largest = Number.MAX_SAFE_INTEGER

describe('parseTarget', () => {
  it.each([
    ['earliest', { kind: 'earliest' }],
    ['12', { kind: 'offset', offset: 12 }],
    ['-10', { kind: 'shift', by: -10 }],
    ['2026-01-31T12:00:00Z', { kind: 'time', timeMs: 1_769_860_800_000 }],
    // Clamped to the largest supported value, which means an end of the log.
    ['9223372036854775807', { kind: 'time', timeMs: largest }],
    ['-9223372036854775808', { kind: 'shift', by: -largest }],
  ])('%s', (given, target) => {
    expect(parseTarget('--to', given)).toEqual(target)
  })
})
