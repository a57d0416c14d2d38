// Random configs and batches for a history of a queue. Names and keys are few, so that they meet.

import type { Random } from '../../simulation/shared/random.ts'
import { longBackoffMs, type Rules } from './group-model.ts'
import type { Message } from './held-model.ts'

export function drawRules(random: Random): Rules {
  const backoffMs = random.pick([0, 30, longBackoffMs])
  return {
    isQueue: random.chance(0.85),
    hasTopicTtl: random.chance(0.3),
    tag: random.pick([null, null, 'a']),
    hasPriorities: random.chance(0.8),
    isReadCommitted: random.chance(0.5),
    deliveryLimit: random.pick([2, 2, 3]),
    backoffMs,
    // With a long pause, neither would let a round finish.
    hasRetryDelays: backoffMs === 30 && random.chance(0.5),
    isOrdered: backoffMs < longBackoffMs && random.chance(0.4),
    takesExpired: random.chance(0.6),
    copies: random.chance(0.5),
  }
}

interface Place {
  /** Of the messages' ids. */
  readonly prefix: string
  readonly partition: number
  readonly isQueue: boolean
}

const decisions = ['cancel', 'commit', 'commit', 'rollback'] as const
const delays = ['short', 'short', 'long', 'half', 'half'] as const

export function drawBatch(random: Random, { prefix, partition, isQueue }: Place): Message[] {
  const via = random.pick(['queue', 'queue', 'queue', 'later'] as const)
  // queue.enable=false refuses new delays.
  const holds = isQueue || via === 'later' ? [...delays, ...decisions] : decisions
  const heldShare = random.pick([0, 0.3, 0.7])
  return Array.from({ length: random.integer(1, 12) }, (_, index): Message => {
    const hold = random.chance(heldShare) ? random.pick(holds) : 'none'
    const isNameless = hold === 'none' || (hold === 'short' && random.chance(0.5))
    return {
      id: `${prefix}-${index}`,
      via,
      partition: via === 'later' ? 0 : partition,
      key: random.pick([null, 'k1', 'k2']),
      hold,
      name: isNameless ? null : random.pick(['x', 'y']),
      ttl: random.pick(['none', 'none', 'none', 'instant', 'minutes'] as const),
      isOld: random.chance(0.3),
      priority: random.pick([0, 0, 0, 4, 9]),
      tag: random.pick(['a', 'a', 'b']),
    }
  })
}
