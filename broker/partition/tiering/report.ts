// What one broker reports of the bucket, from the metadata and the partitions that it leads.

import { remoteLogsOf } from '@samsa/controller/bucket/state'
import { isInternalTopic } from '@samsa/controller/topic-names'
import type { BucketAnswer, BucketPartition, BucketReport } from '@samsa/proto/kafka/bucket'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import { modeOf, type TieringContext } from './context.ts'
import type { LedPartition } from './led-partition.ts'

export interface Reported extends TieringContext {
  readonly partitions: readonly LedPartition[]
}

export async function reportOf(source: Reported, asked: readonly string[]): Promise<BucketReport> {
  const image = source.image()
  const { backup, restorableTopics } = image
  const { backupLagMs, deletedTopicMs, retiredClusters } = source.store.config()
  const byTopic = Map.groupBy(source.partitions, ({ led }) => led.log.topic)
  const detailed = new Set(asked)
  const topics: BucketAnswer['topics'] = []
  const localTopics: string[] = []
  await mapInTimeSlices([...image.topicsById.values()], async ({ name, partitions }) => {
    const config = source.topicConfig(name)
    if (modeOf(name, config) === null) return isInternalTopic(name) || localTopics.push(name)
    const led = await mapInTimeSlices(byTopic.get(name) ?? [], (one) => one.report())
    return topics.push({
      name,
      isTiered: config.tiering !== null,
      isPaused: config.tiering?.copies === false,
      partitionCount: partitions.length,
      ledCount: led.length,
      ...usageOf(led),
      partitions: detailed.has(name) ? led : [],
    })
  })
  const restorable = [...restorableTopics.values()].filter(({ expiredAtMs }) => expiredAtMs === 0)
  const deletedTopics = restorable.map((topic) => {
    const logs = remoteLogsOf(image, topic)
    const { name, topicId, deletedAtMs } = topic
    return {
      name,
      topicId,
      deletedAtMs,
      expiresAtMs: Math.min(deletedAtMs + deletedTopicMs, Number.MAX_SAFE_INTEGER),
      remoteBytes: logs.reduce((sum, { bytes }) => sum + bytes, 0),
      uploadedAtMs: logs.reduce((latest, log) => Math.max(latest, log.completeAtMs), -1),
    }
  })
  return {
    maxLagMs: backupLagMs,
    metadataAtMs: backup.atMs,
    topics,
    localTopics,
    deletedTopics,
    restoredFrom: backup.formerClusters[0] ?? '',
    restoreReport: backup.restoreReport,
    keptClusters: backup.formerClusters.filter((id) => !retiredClusters.includes(id)),
  }
}

/** Without partitions, the times are the largest safe integer. */
export function usageOf(partitions: readonly BucketPartition[]) {
  const sum = (field: 'localBytes' | 'remoteBytes' | 'pendingBytes') =>
    partitions.reduce((total, one) => total + one[field], 0)
  const least = (field: 'completeAtMs' | 'backedUpAtMs') =>
    partitions.reduce((ms, one) => Math.min(ms, one[field]), Number.MAX_SAFE_INTEGER)
  const failing = partitions.find(({ problem }) => problem !== null)
  return {
    localBytes: sum('localBytes'),
    remoteBytes: sum('remoteBytes'),
    pendingBytes: sum('pendingBytes'),
    completeAtMs: least('completeAtMs'),
    backedUpAtMs: least('backedUpAtMs'),
    problem: failing === undefined ? null : `partition ${failing.index}: ${failing.problem}`,
  }
}
