// Generated names of groups and transactional ids. Half of all names have a negative hash, which
// short ones such as 'g' never have.

import { kafkaPartition, keyPartition } from '@samsa/broker/coordinator/key-partition'
import type { SeededRandom } from '../conformance/random.ts'

const words = [
  'billing',
  'Orders',
  'connect',
  'app',
  'grüße',
  '群',
  '😀',
  'a b',
  'x:y',
  'v1.2',
  '%',
]
const joints = ['-', '_', '.', '/', '']
/** The smallest hash, which has no absolute value, and the hash 0. */
const extremes = ['polygenelubricants', 'f5a5a608']

/** All are different. */
export function generatedNames(random: SeededRandom, count: number): string[] {
  const names = new Set(extremes.slice(0, count))
  while (names.size < count) {
    const parts = Array.from({ length: 1 + random.below(4) }, () => random.pick(words))
    names.add([...parts, random.below(1000)].join(random.pick(joints)))
  }
  return [...names]
}

/** Whether Kafka's formula and Samsa's give the name different partitions. */
export function isPlacedApart(name: string, partitionCount: number): boolean {
  return kafkaPartition(name, partitionCount) !== keyPartition(name, partitionCount)
}
