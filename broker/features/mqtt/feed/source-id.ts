// The stored form of a source's id. A restored cluster keeps the ids of its topics and uses their
// offsets again, so the id also has the number of restores. Pure.

import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'
import type { SourceId } from './types.ts'

export function sourceId({ topicId, partition }: TopicIdPartition, restores: number): SourceId {
  return `${topicId}:${partition}:${restores}`
}

export function parseSourceId(id: SourceId): { place: TopicIdPartition; restores: number } {
  const [topicId = '', partition, restores] = id.split(':')
  return { place: { topicId, partition: Number(partition) }, restores: Number(restores) }
}
