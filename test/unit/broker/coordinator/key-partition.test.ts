// Both formulas for the partition of a group; stored data depends on each.

import { describe, expect, it } from 'vitest'
import { kafkaPartition, keyPartition } from '../../../../broker/coordinator/key-partition.ts'

const intMax = 0x7fff_ffff

describe('the partition of a group', () => {
  // Java: "…".hashCode() & Integer.MAX_VALUE, printed by jshell 17.
  it.each([
    ['', 0],
    ['g', 103],
    ['group', 98_629_247],
    ['my-consumer-group', 1_513_705_513],
    ['console-consumer-12345', 158_455_506],
    ['grüße-群', 426_823_662],
    ['😀', 1_772_899],
    ['polygenelubricants', 0],
  ])('of %s comes from Java’s hash of its id', (groupId, hash) => {
    expect(keyPartition(groupId, intMax)).toBe(hash % intMax)
    expect(keyPartition(groupId, 50)).toBe(hash % 50)
  })

  it.each([
    ['billing', 9, 39],
    ['g', 3, 3],
    ['polygenelubricants', 0, 0],
  ])('%s is %i in Kafka and %i in Samsa', (groupId, ...partitions) => {
    expect([kafkaPartition(groupId, 50), keyPartition(groupId, 50)]).toEqual(partitions)
  })
})
