// A consumer of a topic that was deleted and created again may commit its old position for the new
// topic. Given that leader epoch back, it would wait for that epoch for ever. Without it,
// the offset is out of range, and the consumer starts as auto.offset.reset says.

import type { TopicImage } from '@samsa/controller/image'
import type { Services } from '../../services.ts'

interface Committed {
  readonly partitionIndex: number
  readonly committedLeaderEpoch: number
}

/** Drops leader epochs that only an earlier topic with this name can have had. */
export function withoutStaleEpochs<Partition extends Committed>(
  partitions: Partition[],
  topic: TopicImage,
  { groups }: Pick<Services, 'groups'>,
): Partition[] {
  if (!groups.wasDeleted(topic.name)) return partitions
  return partitions.map((partition) => {
    const reached = topic.partitions[partition.partitionIndex]?.leaderEpoch ?? -1
    const isStale = partition.committedLeaderEpoch > reached
    return isStale ? { ...partition, committedLeaderEpoch: -1 } : partition
  })
}
