// What one broker reports of the bucket, from the metadata and the partitions that it leads.

import type { DeletedTopic, RemoteLog } from '@samsa/controller/bucket/fields'
import { lostTarget, returningQueue } from '@samsa/controller/bucket/restore'
import { remoteLogsOf } from '@samsa/controller/bucket/state'
import type { BucketPartition, BucketReport, BucketResponse } from '@samsa/proto/kafka/bucket'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import { modeOf, type TieringContext } from './context.ts'
import type { LedPartition } from './led-partition.ts'

export interface Reported extends TieringContext {
  readonly partitions: readonly LedPartition[]
}

export async function reportOf(
  source: Reported,
  requested: readonly string[],
): Promise<BucketReport> {
  const image = source.image()
  const { backup, restorableTopics } = image
  const { backupLagMs, deletedTopicMs, retiredClusters } = source.store.config()
  const byTopic = Map.groupBy(source.partitions, ({ led }) => led.log.topic)
  const detailed = new Set(requested)
  const topics: BucketResponse['topics'] = []
  const localTopics: string[] = []
  await mapInTimeSlices([...image.topicsById.values()], async ({ name, partitions }) => {
    const config = source.topicConfig(name)
    if (modeOf(source, name, config) === null)
      return source.internalTopics.has(name) || localTopics.push(name)
    const own = byTopic.get(name) ?? []
    const led = await mapInTimeSlices(own, (one) => one.report())
    return topics.push({
      name,
      isTiered: config.tiering !== null,
      isPaused: config.tiering?.copies === false,
      partitionCount: partitions.length,
      ledCount: led.length,
      ...usageOf(led),
      partitions: detailed.has(name) ? led : [],
      ledIndexes: led.map(({ index }) => index),
      verified: verifiedOf(own),
    })
  })
  const restorable = [...restorableTopics.values()].filter(({ expiredAtMs }) => expiredAtMs === 0)
  const deletedTopics = restorable.map((topic) => {
    const logs = remoteLogsOf(image, topic)
    const { name, topicId, deletedAtMs, cause, pending, beganAtMs } = topic
    return {
      name,
      topicId,
      deletedAtMs,
      expiresAtMs: Math.min(deletedAtMs + deletedTopicMs, Number.MAX_SAFE_INTEGER),
      remoteBytes: logs.reduce((sum, { bytes }) => sum + bytes, 0),
      uploadedAtMs: logs.reduce((latest, log) => Math.max(latest, log.completeAtMs), -1),
      cause,
      isWhole: beganAtMs > 0 && pending.length === 0,
      queue: returningQueue(image, topic)?.name ?? '',
      expiredPercent: expiredPercent(source, topic, logs),
      lostTarget: lostTarget(topic),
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

/** Retention counts from the records' own times, also while their topic is deleted. */
function expiredPercent(source: Reported, topic: DeletedTopic, logs: readonly RemoteLog[]): number {
  const own = (name: string) => topic.configs.find((one) => one.name === name)?.value
  // No topic has this name, so it has the defaults.
  const defaults = source.topicConfig('')
  const retentionMs = Number(own('retention.ms') ?? defaults.retentionMs)
  const deletes = own('cleanup.policy')?.includes('delete') ?? defaults.cleanupPolicy.delete
  const filled = logs.filter(({ bytes, retainedMs }) => bytes > 0 && retainedMs >= 0)
  if (!deletes || retentionMs < 0 || own('queue.groups') || filled.length === 0) return 0
  const firstMs = filled.reduce((ms, log) => Math.min(ms, (log.first ?? log).retainedMs), Infinity)
  const lastMs = filled.reduce((ms, log) => Math.max(ms, log.retainedMs), 0)
  const share = (source.store.clock.nowMs() - retentionMs - firstMs) / Math.max(1, lastMs - firstMs)
  return Math.ceil(100 * Math.min(1, Math.max(0, share)))
}

function verifiedOf(partitions: readonly LedPartition[]) {
  const all = partitions.map(({ verified }) => verified)
  return {
    atMs: all.reduce((ms, one) => Math.min(ms, one.atMs), Number.MAX_SAFE_INTEGER),
    bytes: all.reduce((sum, one) => sum + one.bytes, 0),
    mendedCount: all.reduce((sum, one) => sum + one.mendedCount, 0),
    keyIds: [...new Set(all.flatMap(({ keyIds }) => [...keyIds]))],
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
