// Completes a ShareFetch with all topics of its session before authorization: the request names
// only changes, but every topic is authorized on each request.

import type { Completion, RequestOf } from '../handler.ts'

export interface WholeShareFetch extends RequestOf<'shareFetch'> {
  /** Ids of topics that the member may not read; set by protocols/kafka/guards/share-groups.ts. */
  readonly refusedTopics?: readonly string[]
}

export const wholeShareFetch: Completion<'shareFetch'> = async (request, { sharePartitions }) => {
  const { groupId, memberId, topics } = request
  if (groupId === null || memberId === null) return request
  const session = sharePartitions.sessions.find(groupId, memberId)
  const missing = new Set<string>()
  for (const { topicId } of session?.partitions.values() ?? []) missing.add(topicId)
  for (const { topicId } of topics) missing.delete(topicId)
  const others = Array.from(missing, (topicId) => ({ topicId, partitions: [] }))
  return { ...request, topics: [...topics, ...others] }
}
