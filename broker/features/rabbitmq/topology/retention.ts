// The configs that a stream's arguments and policies give to its topic. Pure.

import { integerOf } from '@samsa/proto/amqp/field-values'
import { ageMsOf } from './arguments.ts'
import type { Queue } from './model.ts'

/** RabbitMQ's default, and the range of Kafka's segment.bytes. */
const segmentBytes = { usual: 500_000_000, min: 1024 * 1024, max: 2 ** 31 - 1 }

/** Unlike for queues, RabbitMQ lets a policy replace the argument, also by a higher limit. */
export function retentionOf(stream: Pick<Queue, 'arguments' | 'policy' | 'operatorPolicy'>) {
  const fields = (key: string) => {
    const ofPolicies = [stream.policy, stream.operatorPolicy].flatMap(
      (policy) => policy?.definition.get(key) ?? [],
    )
    return ofPolicies.length > 0 ? ofPolicies : [stream.arguments.get(`x-${key}`)]
  }
  const lowest = (key: string, read = integerOf) => {
    const values = fields(key).flatMap((field) => read(field) ?? [])
    return values.length === 0 ? null : Math.min(...values, Number.MAX_SAFE_INTEGER)
  }
  const { usual, min, max } = segmentBytes
  const requested = lowest('stream-max-segment-size-bytes') ?? usual
  return {
    'retention.ms': lowest('max-age', ageMsOf) ?? -1,
    'retention.bytes': lowest('max-length-bytes') ?? -1,
    'segment.bytes': Math.min(Math.max(requested, min), max),
  }
}
