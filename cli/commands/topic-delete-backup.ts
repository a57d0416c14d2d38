// What `samsa topic delete` does with a bucket: it uploads the last records first, and finds out
// what can be restored. No failure here may keep a topic from being deleted.

import { Backup } from '@samsa/kafka-client/bucket/backup'
import { bucketStatusIfAny, ignoreFailure } from '@samsa/kafka-client/bucket/requests'
import type { BucketStatus, DeletedTopic } from '@samsa/kafka-client/bucket/status'
import type { Cluster } from '@samsa/kafka-client/cluster'
import type { Io } from '../command/io.ts'
import { formatTime } from '../units.ts'
import { waitWithProgress } from './backup-wait.ts'

const patienceMs = 10_000

export interface BeforeDeletion {
  readonly status: BucketStatus
  /** Topics whose last records may not be in the bucket. */
  readonly incomplete: ReadonlySet<string>
}

/** Null if none of these topics is known to go to a bucket. */
export async function uploadBeforeDeletion(
  cluster: Cluster,
  io: Io,
  names: readonly string[],
): Promise<BeforeDeletion | null> {
  const status = await bucketStatusIfAny(cluster)
  const wanted = new Set(names)
  const topics = status?.topics.filter(({ name }) => wanted.has(name)) ?? []
  if (status === null || topics.length === 0) return null
  const behind = topics.filter(
    (one) => one.pendingBytes > 0 || one.reportedCount < one.partitionCount,
  )
  const incomplete = new Set(behind.map(({ name }) => name))
  const due = behind.flatMap((one) => (one.pendingBytes > 0 && !one.isPaused ? one.name : []))
  if (due.length > 0) {
    const backup = new Backup(cluster, new Set(due))
    const left = await waitWithProgress(io, patienceMs, () => backup.step()).catch(ignoreFailure)
    if (left?.length === 0) for (const name of due) incomplete.delete(name)
  }
  return { status, incomplete }
}

/** By name. */
export async function restorableTopics(
  cluster: Cluster,
  io: Io,
  before: BeforeDeletion,
  deleted: ReadonlySet<string>,
): Promise<Map<string, DeletedTopic>> {
  const earlier = new Set(before.status.deletedTopics.map(({ topicId }) => topicId))
  const found = new Map<string, DeletedTopic>()
  // Brokers learn of a deletion a moment after its answer.
  await waitWithProgress(io, patienceMs, async () => {
    const { topics = [], deletedTopics = [] } = (await bucketStatusIfAny(cluster)) ?? {}
    for (const topic of deletedTopics) {
      const isNew = deleted.has(topic.name) && !earlier.has(topic.topicId)
      if (isNew && topic.expiresAtMs > topic.deletedAtMs) found.set(topic.name, topic)
    }
    const listed = topics.filter(({ name }) => deleted.has(name) && !found.has(name))
    return listed.map(({ name }) => ({ text: `the deletion of topic ${name}` }))
  })
  return found
}

export function restoreHint({ name, expiresAtMs }: DeletedTopic, before: BeforeDeletion): string {
  const lack = before.incomplete.has(name) ? '; its last records may be missing' : ''
  return `'samsa topic restore ${name}' brings it back until ${formatTime(expiresAtMs)}${lack}`
}
