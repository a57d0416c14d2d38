// Warns before a change of configs by which retention or compaction would delete records. Only
// reads; what cannot be read becomes a warning, too, and never stops the change.

import { bucketStatusIfAny } from '../bucket/requests.ts'
import type { BucketTopic } from '../bucket/status.ts'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { counted } from '../counted.ts'
import { KafkaError, throwIfError } from '../errors.ts'
import { configResourcesMax } from '../limits.ts'
import { replicaSizes } from '../nodes/log-dirs.ts'
import { earliestTimestamp, latestTimestamp, listOffsets } from '../records/offsets.ts'
import { compactionWarning } from './compaction-warning.ts'
import { plainChanges } from './config-units.ts'
import { type ConfigChange, type ConfigResource, resourceTypes } from './configs.ts'
import {
  concernsRetention,
  lossWarning,
  missingUnitWarnings,
  type PartitionContent,
  type Retention,
  type RetentionSettings,
  retentionAfter,
  retentionConfigs,
} from './retention.ts'

/** Each topic costs some requests; after so many warnings the user knows enough. */
const warningsMax = 10
/** For reading the keys of all topics together: someone waits for the preview. */
const scanMs = 5_000

/** One sentence for each danger of these changes, which may have units; mostly none. */
export async function retentionWarnings(
  cluster: Cluster,
  resource: ConfigResource,
  configChanges: readonly ConfigChange[],
  nowMs: number,
): Promise<string[]> {
  const changes = plainChanges(configChanges).filter((change) =>
    concernsRetention(resource, change),
  )
  const untiered = await tieringWarnings(cluster, resource, configChanges)
  if (changes.length === 0) return untiered
  const warnings = [...untiered, ...missingUnitWarnings(configChanges)]
  const untilMs = performance.now() + scanMs
  try {
    const topics =
      resource.type === 'topic'
        ? [resource.name]
        : (await cluster.retrying(() => cluster.refresh(null))).map(({ name }) => name)
    for (const [topic, settings] of await settingsOf(cluster, topics)) {
      const before = retentionAfter(settings, resource, [])
      const after = retentionAfter(settings, resource, changes)
      const isLowered = after.ms < before.ms || after.bytes < before.bytes
      const compacts = after.isCompacted && !before.isCompacted
      if (!isLowered && !compacts) continue
      if (warnings.length >= warningsMax) return [...warnings, 'more topics may lose records']
      const { stored, isKept } = await inBucket(cluster, topic)
      const content = await contentOf(cluster, topic, { retention: after, nowMs, stored })
      const records = content.reduce((sum, one) => sum + one.records, 0)
      const found = [
        isLowered ? lossWarning(topic, after, content, isKept) : undefined,
        compacts ? await compactionWarning(cluster, topic, { records, untilMs }) : undefined,
      ]
      warnings.push(...found.filter((one) => one !== undefined))
    }
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    // The change itself reports a topic that is missing.
    if (error instanceof KafkaError && error.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION') return []
    warnings.push(`it is not known how much the retention deletes: ${error.message}`)
  }
  return warnings
}

async function inBucket(cluster: Cluster, topic: string) {
  const status = await bucketStatusIfAny(cluster, [topic])
  const stored = status?.topics.find(({ name }) => name === topic)
  return { stored, isKept: stored !== undefined }
}

/** Turning tiering off drops what has left the disks. */
async function tieringWarnings(
  cluster: Cluster,
  { type, name }: ConfigResource,
  changes: readonly ConfigChange[],
): Promise<string[]> {
  const change = changes.findLast((one) => one.name === 'remote.storage.enable')
  if (type !== 'topic' || change === undefined || /true/i.test(change.value ?? '')) return []
  const { stored } = await inBucket(cluster, name)
  const lost = (stored?.isTiered ? stored.partitions : []).reduce(
    (sum, one) => sum + Math.max(0, one.localStartOffset - one.startOffset),
    0,
  )
  if (lost === 0) return []
  return [
    `without tiering, topic ${name} loses up to ${counted(lost, 'record')} that only the bucket has`,
  ]
}

async function settingsOf(
  cluster: Cluster,
  topics: readonly string[],
): Promise<Map<string, RetentionSettings>> {
  const settings = new Map<string, RetentionSettings>()
  for (let from = 0; from < topics.length; from += configResourcesMax) {
    const resources = topics.slice(from, from + configResourcesMax).map((resourceName) => ({
      resourceType: resourceTypes.topic,
      resourceName,
      configurationKeys: retentionConfigs,
    }))
    const body = { resources, includeSynonyms: true, includeDocumentation: false }
    const { response } = await cluster.retrying(() => cluster.toAny('describeConfigs', body))
    for (const { resourceName, errorCode, errorMessage, configs } of response.results) {
      throwIfError(errorCode, `topic ${resourceName}`, errorMessage)
      settings.set(resourceName, new Map(configs.map(({ name, synonyms }) => [name, synonyms])))
    }
  }
  return settings
}

async function contentOf(
  cluster: Cluster,
  topic: string,
  {
    retention,
    nowMs,
    stored,
  }: { retention: Retention; nowMs: number; stored: BucketTopic | undefined },
): Promise<PartitionContent[]> {
  const { partitions } = await cluster.topic(topic)
  const leaderless = partitions.find(({ leader }) => leader < 0)
  if (leaderless !== undefined) {
    throw new ClientError(`partition ${topic}-${leaderless.index} has no leader`)
  }
  const at = async (timestamp: number) => {
    const queries = partitions.map(({ index }) => ({ topic, partition: index, timestamp }))
    return (await listOffsets(cluster, queries)).map(({ offset }) => offset)
  }
  const starts = await at(earliestTimestamp)
  const ends = await at(latestTimestamp)
  const firstKept = retention.ms < nowMs ? await at(nowMs - retention.ms) : starts
  const leaders = Number.isFinite(retention.bytes) ? partitions.map(({ leader }) => leader) : []
  const sizes = await replicaSizes(
    cluster,
    [...new Set(leaders)],
    [{ topic, partitions: partitions.map(({ index }) => index) }],
  )
  return partitions.map(({ index, leader }, position) => {
    const start = starts[position] ?? 0
    const end = ends[position] ?? 0
    const kept = firstKept[position] ?? start
    const tiers = stored?.isTiered
      ? stored.partitions.find((one) => one.index === index)
      : undefined
    const localBytes = sizes.get(leader)?.sizes.get(`${topic}-${index}`) ?? 0
    return {
      records: end - start,
      expiredRecords: (kept < 0 ? end : Math.min(kept, end)) - start,
      sizeBytes: tiers ? tiers.remoteBytes + tiers.pendingBytes : localBytes,
    }
  })
}
