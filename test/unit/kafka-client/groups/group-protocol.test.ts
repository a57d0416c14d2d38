// The messages between group members, compared with bytes from Kafka's ConsumerProtocol.

import {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from '@samsa/kafka-client/groups/group-protocol'
import { DecodeError } from '@samsa/proto/wire/errors'
import { describe, expect, it } from 'vitest'

describe('subscriptions', () => {
  it('are encoded as version 0, with topics and no user data', () => {
    const bytes = encodeSubscription(['a', 'bc'])
    expect(bytes.toString('hex')).toBe('000000000002000161000262 63ffffffff'.replace(' ', ''))
    expect(decodeSubscription(bytes)).toEqual(['a', 'bc'])
  })

  it('of newer versions are read by their first fields', () => {
    // Version 3: owned partitions, generation and rack follow.
    const newer = Buffer.from(
      '0003000000010001 61ffffffff00000000ffffffffffff'.replace(' ', ''),
      'hex',
    )
    expect(decodeSubscription(newer)).toEqual(['a'])
  })

  it('that are cut off at any byte throw a DecodeError', () => {
    const bytes = encodeSubscription(['a', 'bc'])
    for (let length = 0; length < bytes.length; length++) {
      expect(() => decodeSubscription(bytes.subarray(0, length))).toThrow(DecodeError)
    }
  })
})

describe('assignments', () => {
  const partitions = [
    { topic: 'a', partition: 0 },
    { topic: 'a', partition: 2 },
    { topic: 'b', partition: 1 },
  ]

  it('survive a round trip', () => {
    expect(decodeAssignment(encodeAssignment(partitions))).toEqual(partitions)
  })

  it('decode from an empty buffer as no partitions', () => {
    expect(decodeAssignment(Buffer.alloc(0))).toEqual([])
  })
})
