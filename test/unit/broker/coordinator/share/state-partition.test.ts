// The partition that stores a share partition's state, as Apache Kafka 4.3.1 computes it.

import { kafkaPartition } from '@samsa/broker/coordinator/key-partition'
import { expect, it } from 'vitest'

it.each([
  ['orders:AAAAAAAAAAAAAAAAAAAAAQ:0', 19],
  ['orders:AAAAAAAAAAAAAAAAAAAAAQ:1', 20],
  ['a:b:AAAAAAAAAAAAAAAAAAAAAg:7', 40],
  // This key hashes to the smallest 32-bit integer.
  ['polygenelubricants', 0],
])('%s is in partition %i of 50', (key, partition) => {
  expect(kafkaPartition(key, 50)).toBe(partition)
})
