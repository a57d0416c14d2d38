// Finds out which of the topics that `samsa topic delete` has deleted can be restored.

import { type BeforeDeletion, deletionTimeoutMs } from '@samsa/kafka-client/bucket/deletion'
import { bucketStatusIfAny } from '@samsa/kafka-client/bucket/requests'
import type { DeletedTopic } from '@samsa/kafka-client/bucket/status'
import type { Cluster } from '@samsa/kafka-client/cluster'
import type { Io } from '../command/io.ts'
import { formatTime } from '../units.ts'
import { waitWithProgress } from './backup-wait.ts'

/** By name. */
export async function restorableTopics(
  cluster: Cluster,
  io: Io,
  before: BeforeDeletion,
  deleted: ReadonlySet<string>,
): Promise<Map<string, DeletedTopic>> {
  const earlier = new Set(before.status.deletedTopics.map(({ topicId }) => topicId))
  const found = new Map<string, DeletedTopic>()
  // Brokers learn of a deletion a moment after its response.
  await waitWithProgress(io, deletionTimeoutMs, async () => {
    const { topics = [], deletedTopics = [] } = (await bucketStatusIfAny(cluster)) ?? {}
    found.clear()
    for (const topic of deletedTopics) {
      const isNew = deleted.has(topic.name) && !earlier.has(topic.topicId) && topic.cause === ''
      if (isNew && topic.expiresAtMs > topic.deletedAtMs) found.set(topic.name, topic)
    }
    const listed = topics.filter(({ name }) => deleted.has(name) && !found.has(name))
    const awaited =
      before.status.needsLevel === false ? [...found.values()].filter((one) => !one.isWhole) : []
    return [...listed, ...awaited].map(({ name }) => ({ text: `the deletion of topic ${name}` }))
  })
  return found
}

export function restoreHint(topic: DeletedTopic, before: BeforeDeletion): string {
  const { name, expiresAtMs, isWhole } = topic
  const lack = before.incomplete.has(name) && !isWhole ? '; its last records may be missing' : ''
  return `'samsa topic restore ${name}' brings it back until ${formatTime(expiresAtMs)}${lack}`
}
