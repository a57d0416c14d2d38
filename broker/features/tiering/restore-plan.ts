// What a restore takes from the metadata's backup, as requests to the controller, and its report.
// Brokers, their own configs and the placement of replicas stay behind. Pure.

import type { Backup, RestorePart } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { restoredEndOf } from '@samsa/controller/bucket/restore'
import { remoteLogsOf, storedTopic } from '@samsa/controller/bucket/state'
import { resourceTypeOf } from '@samsa/controller/configs'
import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import { snapshotRecords } from '@samsa/controller/image/snapshot'
import { encodeRecord, type NewRecord } from '@samsa/controller/records/record'
import { epochGap } from '@samsa/controller/recovery/epochs'
import { offsetsTopic, shareStateTopic } from '@samsa/controller/topic-names'
import type { InternalTopics } from '../../config/internal-topics.ts'
import { reportedTopicsMax, restoredRecordsMax } from './limits.ts'
import { isInherited } from './log/formats.ts'
import { syncsAlone } from './restored-syncs.ts'

type Topic = RestorePart['topics'][number]

/** `nodeCount` and `defaults` are those of the new cluster; `noun` is its word for a node. */
export function* restoreParts(
  backup: MetadataImage,
  nodeCount: number,
  defaults: Topic['configs'],
  internalTopics: InternalTopics,
  noun: 'broker' | 'node' = 'broker',
): Generator<RestorePart> {
  const formerClusters = [nameInBucket(backup), ...backup.backup.formerClusters]
  const empty = {
    formerClusters,
    restoreReport: [],
    topics: [],
    records: [],
    isOfAllTopics: backup.backup.isOfAllTopics,
  }
  yield empty
  // Rights come before topics, and positions after the logs whose ends they are lowered to.
  const records = [...snapshotRecords(backup)]
    .filter((record) => isTaken(record, backup))
    // A table may be ahead of the restored logs, so their retention waits until it has looked.
    .map((one) =>
      one.type === 'table' ? { ...one, progress: { ...one.progress, offsets: [] } } : one,
    )
  while (records.length > 0) {
    yield { ...empty, records: records.splice(0, restoredRecordsMax).map(encodeRecord) }
  }
  const lacked = lackedDefaults(backup, defaults)
  const keepsEnds = hasInheritedPositions(backup)
  const topics = [...backup.topicsById.values()]
    .map((topic) => storedTopic(backup, topic))
    .map((one) => ({
      ...one,
      leaderEpoch: one.leaderEpoch + epochGap,
      logs: remoteLogsOf(backup, one).map((log) => ({
        ...log,
        restoredEnd: Math.min(restoredEndOf(log), keepsEnds ? log.restoredEnd : Infinity),
      })),
    }))
    .map(syncsAlone(backup, nodeCount, internalTopics))
    .map((topic) => (internalTopics.has(topic.name) ? topic : withDefaults(topic, lacked)))
    .sort((a, b) => Number(internalTopics.has(a.name)) - Number(internalTopics.has(b.name)))
  let [from, partitions] = [0, 0]
  for (const [index, { partitionCount }] of topics.entries()) {
    partitions += partitionCount
    if (partitions < restoredRecordsMax) continue
    yield { ...empty, topics: topics.slice(from, index + 1) }
    ;[from, partitions] = [index + 1, 0]
  }
  const own = topics.filter(({ name }) => !internalTopics.has(name))
  yield {
    ...empty,
    topics: topics.slice(from),
    restoreReport: report(backup, own, { nodeCount, noun }, lacked),
  }
}

/** Those from the old brokers' files that differ here. A shorter retention would act at once. */
function lackedDefaults(backup: MetadataImage, defaults: Topic['configs']): Topic['configs'] {
  const restored = configOverrides(backup, 'broker', '')
  return backup.backup.topicDefaults.filter(
    ({ name, value }) =>
      !restored.has(`log.${name}`) && value !== defaults.find((one) => one.name === name)?.value,
  )
}

function withDefaults(topic: Topic, defaults: Topic['configs']): Topic {
  if (topic.logs.length === 0) return topic
  // A tiered topic ignores an inherited compaction.
  const fitting = ({ name, value }: Topic['configs'][number]) =>
    topic.logs[0]?.isTiered ? { name, value: value.replace(/^compact,?/, '') } : { name, value }
  const added = defaults.filter(({ name }) => topic.configs.every((own) => own.name !== name))
  return { ...topic, configs: [...topic.configs, ...added.map(fitting)] }
}

/** The cluster was lost right after its own restore, before it had backed up lowered positions. */
function hasInheritedPositions(backup: MetadataImage): boolean {
  return [offsetsTopic, shareStateTopic]
    .flatMap((name) => backup.topicsByName.get(name) ?? [])
    .flatMap((topic) => remoteLogsOf(backup, storedTopic(backup, topic)))
    .some((log) => isInherited(nameInBucket(backup), log))
}

const takenTypes: ReadonlySet<NewRecord['type']> = new Set([
  'accessControlEntry',
  'userScramCredential',
  'delegationToken',
  'clientQuota',
  'producerIds',
  'mirror',
  'mirrorTopic',
  'deletedTopic',
  'vhost',
  'exchange',
  'queue',
  'binding',
  'policy',
  'userSetting',
  'passwordHash',
  'table',
  'featureLevel',
])

function isTaken(record: NewRecord, backup: MetadataImage): boolean {
  if (record.type === 'remoteLog') return backup.restorableTopics.has(record.topicId)
  if (record.type !== 'config') return takenTypes.has(record.type)
  const type = resourceTypeOf(record.resourceType)
  if (type !== 'broker') return type === 'group' || type === 'client-metrics'
  // A cluster that is restored for a trial must not delete what the live one has inherited.
  return record.resourceName === '' && !record.name.startsWith('samsa.restore.')
}

export const timeText = (ms: number) => new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z')
export const counted = (count: number, what: string) => `${count} ${what}${count === 1 ? '' : 's'}`

/** The time of the backup that a cluster was restored from, which only its report has recorded. */
export function restoredAsOfMs({ restoreReport: [first = ''] }: Backup): number {
  return Date.parse(/, as of (\S+)\. /.exec(first)?.[1] ?? '')
}

function report(
  backup: MetadataImage,
  topics: readonly Topic[],
  { nodeCount, noun }: { nodeCount: number; noun: string },
  lacked: Topic['configs'],
): string[] {
  const passwords = [...backup.scramCredentials.values(), ...backup.passwordHashes.values()]
  const users = new Set(passwords.map(({ name }) => name))
  const listed = (start: string, texts: readonly string[]) => {
    const more = texts.length - reportedTopicsMax
    const shown = texts.toSorted().slice(0, reportedTopicsMax).join(', ')
    return texts.length === 0 ? [] : [`${start}: ${shown}${more > 0 ? ` and ${more} more` : ''}.`]
  }
  const isUploaded = ({ logs }: Topic) => logs.some(({ manifest }) => manifest !== '')
  const namesOf = (test: (topic: Topic) => boolean) => topics.filter(test).map(({ name }) => name)
  const uploads = topics.filter(isUploaded).map(({ name, logs }) => {
    const atMs = logs.reduce((latest, log) => Math.max(latest, log.completeAtMs), -1)
    return `${name} (${atMs < 0 ? 'unfinished' : timeText(atMs)})`
  })
  return [
    `Restored ${counted(topics.length, 'topic')}, ${counted(users.size, 'user')} and ` +
      `${counted(backup.accessControlEntries.size, 'ACL')} of cluster ${nameInBucket(backup)}, ` +
      `as of ${timeText(backup.backup.atMs)}. Later changes are lost.`,
    ...listed(
      'If records came after the last upload, they are lost, and their offsets are used again',
      uploads,
    ),
    ...listed(
      'Empty, because the bucket has none of their records',
      namesOf((topic) => !isUploaded(topic)),
    ),
    ...listed(
      `With fewer replicas, because this cluster has ${counted(nodeCount, noun)}`,
      namesOf(({ replicationFactor }) => replicationFactor > nodeCount),
    ),
    ...listed(
      "Topics with records keep the old cluster's defaults as their own configs",
      lacked.map(({ name, value }) => `${name}=${value}`),
    ),
  ]
}
