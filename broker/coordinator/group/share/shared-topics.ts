// The partitions in which share groups have a state, for the metrics of their lag. Pure.

import type { MetadataImage } from '@samsa/controller/image'
import type { Group } from '../group.ts'
import type { SharedTopic } from '../group-lag.ts'

export function sharedTopics(groups: readonly Group[], image: MetadataImage): SharedTopic[] {
  return groups.flatMap((group) => {
    if (group.type !== 'share') return []
    return [...group.statePartitions.initialized].flatMap(([topicId, { partitions }]) => {
      const topic = image.topicsById.get(topicId)
      if (topic === undefined) return []
      return [{ groupId: group.groupId, topic, partitions: [...partitions] }]
    })
  })
}
