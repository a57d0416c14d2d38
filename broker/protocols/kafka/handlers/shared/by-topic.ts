// Groups results of partitions by topic, as in most responses. Topics and partitions keep their
// order.

import type { PartitionReference } from '@samsa/controller/requests'

export interface OfTopic<R> {
  readonly topic: string
  readonly partitions: readonly R[]
}

export function byTopic<R extends PartitionReference>(results: readonly R[]): OfTopic<R>[] {
  const topics = Map.groupBy(results, ({ topic }) => topic)
  return Array.from(topics, ([topic, partitions]) => ({ topic, partitions }))
}
