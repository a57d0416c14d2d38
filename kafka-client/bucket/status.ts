// Joins the brokers' reports to the state of the bucket and of the backup
// (docs/operating/backups.md). What no broker has reported is not known, and is never taken for
// well. Pure.

import type { BucketPartition, BucketResponse } from '@samsa/proto/kafka/bucket'
import { counted } from '../counted.ts'

/** By broker id. */
export interface BucketReports {
  /** Null from a broker without a bucket. */
  readonly responses: ReadonlyMap<number, BucketResponse | null>
  /** Why the others have not answered, as sentences. */
  readonly silent: readonly string[]
}

export interface BucketTopic {
  readonly name: string
  /** Otherwise it is only backed up, and stays whole on the disks. */
  readonly isTiered: boolean
  /** Its uploads are turned off, so it does not count for the lag of the backup. */
  readonly isPaused: boolean
  readonly partitionCount: number
  /** The sizes cover only the reported partitions, and one replica of each. */
  readonly reportedCount: number
  readonly localBytes: number
  readonly remoteBytes: number
  readonly pendingBytes: number
  readonly lagMs: number | null
  readonly problem: string | null
  /** A broker reports the problem; otherwise the backup is only late, or not known. */
  readonly isFailing?: boolean
  /** Empty unless they were asked for. */
  readonly partitions: readonly BucketPartition[]
}

export type DeletedTopic = BucketResponse['deletedTopics'][number]

export interface BucketStatus
  extends Pick<
    BucketResponse,
    'bucket' | 'maxLagMs' | 'localTopics' | 'deletedTopics' | 'restoreReport' | 'keptClusters'
  > {
  /**
   * How much a restore would lose. Null without a problem is neither well nor failing: it is not
   * known yet, as after an election or during a first upload.
   */
  readonly lagMs: number | null
  /** Null before its first backup. */
  readonly metadataLagMs: number | null
  readonly problems: string[]
  readonly topics: readonly BucketTopic[]
  readonly restoredFrom: string | null
  /** What the other clusters in the bucket mean for this one. */
  readonly notes?: readonly string[]
}

/** Somewhat more than a round of the brokers. */
export const lastUploadMs = 45_000

/** Right after a removal, its leaders are still uploading, and a restore would cut them off. */
export function isStillUploading(topic: DeletedTopic, nowMs: number): boolean {
  return nowMs - topic.deletedAtMs < lastUploadMs && !topic.isWhole
}

export const lagNotKnown = 'the age of the backup is not known yet'
const isLate = 'is further behind than samsa.backup.max.lag.ms'

/** Null if no broker that has answered has a bucket. */
export function statusOf({ responses, silent }: BucketReports): BucketStatus | null {
  const all = [...responses.values()].filter((response) => response !== null)
  const byBucket = [...Map.groupBy(all, ({ bucket }) => bucket).values()]
  const [reports = []] = byBucket.toSorted((a, b) => b.length - a.length)
  const [newest] = reports.toSorted((a, b) => b.metadataAtMs - a.metadataAtMs)
  if (newest === undefined) return null
  const { bucket, maxLagMs, restoreReport, keptClusters, notes } = newest
  const rows = reports.flatMap(({ topics, nowMs }) => topics.map((one) => ({ ...one, nowMs })))
  const topics = [...Map.groupBy(rows, ({ name }) => name)]
    .map(([name, own]) => topicStatus(name, own, maxLagMs))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const metadataLagMs = lagOf(newest, newest.metadataAtMs)
  return {
    bucket,
    lagMs: largestOf([
      metadataLagMs,
      ...topics.filter(({ isPaused }) => !isPaused).map(({ lagMs }) => lagMs),
    ]),
    metadataLagMs,
    maxLagMs,
    problems: [
      ...silent,
      ...[...responses].flatMap(([id, response]) => brokerProblem(id, response, bucket) ?? []),
      ...((metadataLagMs ?? 0) > maxLagMs ? [`the backup of the metadata ${isLate}`] : []),
      ...topicProblems(topics),
    ],
    topics,
    localTopics: newest.localTopics.toSorted(),
    deletedTopics: newest.deletedTopics.toSorted((a, b) => b.deletedAtMs - a.deletedAtMs),
    restoredFrom: newest.restoredFrom || null,
    restoreReport,
    keptClusters,
    notes,
  }
}

function brokerProblem(id: number, response: BucketResponse | null, bucket: string): string | null {
  if (response?.bucket === bucket) return response.problem && `broker ${id}: ${response.problem}`
  return otherBucket(id, response, bucket)
}

export function otherBucket(id: number, response: BucketResponse | null, bucket: string): string {
  const has = response === null ? 'no bucket' : `another bucket, ${response.bucket}`
  return `broker ${id} has ${has}: set samsa.bucket=${bucket} on all nodes`
}

type Row = BucketResponse['topics'][number] & { readonly nowMs: number }

function topicStatus(name: string, rows: readonly Row[], maxLagMs: number): BucketTopic {
  const sum = (field: 'ledCount' | 'localBytes' | 'remoteBytes' | 'pendingBytes') =>
    rows.reduce((total, row) => total + row[field], 0)
  const isPaused = rows.every((row) => row.isPaused)
  const partitionCount = Math.max(...rows.map((row) => row.partitionCount))
  // A deposed leader's report must not stand in for the missing one of another partition.
  const indexes = rows.flatMap(({ ledIndexes }) => ledIndexes)
  const twice = indexes.length - new Set(indexes).size
  const unreported = partitionCount - sum('ledCount') + twice
  const lags = rows.filter((row) => row.ledCount > 0).map((row) => lagOf(row, row.backedUpAtMs))
  const problems = rows.flatMap(({ problem }) => problem ?? [])
  if (!isPaused) {
    if (unreported > 0)
      problems.push(`no broker reports ${counted(unreported, 'partition')} (is a leader down?)`)
    if (lags.some((lagMs) => (lagMs ?? 0) > maxLagMs)) problems.push(`the backup ${isLate}`)
  }
  return {
    name,
    isTiered: rows.some((row) => row.isTiered),
    isPaused,
    partitionCount,
    reportedCount: sum('ledCount') - twice,
    localBytes: sum('localBytes'),
    remoteBytes: sum('remoteBytes'),
    pendingBytes: sum('pendingBytes'),
    // During an election, two brokers may report a partition.
    lagMs: unreported === 0 && twice === 0 ? largestOf(lags) : null,
    problem: problems[0] ?? null,
    isFailing: rows.some(({ problem }) => problem !== null),
    partitions: rows.flatMap((row) => row.partitions).toSorted((a, b) => a.index - b.index),
  }
}

/** One for each cause: a store that is down holds up thousands of topics. */
function topicProblems(topics: readonly BucketTopic[]): string[] {
  const failing = topics.filter(({ problem }) => problem !== null)
  return [...Map.groupBy(failing, ({ problem }) => problem)].map(
    ([problem, own]) => `${namedTopics(own.map(({ name }) => name))}: ${problem}`,
  )
}

/** What the topics' own configs keep out of the backup, with the fix. */
export function omissionsOf(status: BucketStatus): string[] {
  const { localTopics, topics } = status
  const paused = topics.filter(({ isPaused }) => isPaused).map(({ name }) => name)
  const line = (names: readonly string[], what: string, fix: string) =>
    names.length === 0 ? [] : [`${namedTopics(names)}: ${what}; ${fix} changes that`]
  const all = `the broker config samsa.backup.all.topics.enable=true`
  const name = paused.length === 1 ? paused[0] : 'NAME'
  const resume = `samsa topic alter ${name} -c remote.log.copy.disable=false`
  return [
    ...line(localTopics, 'not backed up, so empty after a restore', all),
    ...line(paused, 'uploads are paused', `'${resume}'`),
  ]
}

/** Empty for a cluster that was not restored, and has no relative or namesake in its bucket. */
export function restoreNotesOf(status: BucketStatus): string[] {
  const { restoredFrom, restoreReport, keptClusters, notes = [] } = status
  const isRunning = restoredFrom !== null && restoreReport.length === 0
  return [
    ...(isRunning ? [`the restore of cluster ${restoredFrom} has not ended`] : restoreReport),
    ...keptClusters.map(
      (id) =>
        `the objects of cluster ${id} never expire; once it is gone for good, add its id to ` +
        'samsa.restore.retired.clusters',
    ),
    ...notes,
  ]
}

const namesMax = 5

/** 'topic a', 'topics a, b', or the first few and how many more. */
export function namedTopics(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : ''
  return `topic${names.length === 1 ? '' : 's'} ${names.slice(0, namesMax).join(', ')}${more}`
}

/** By the clock of the broker that reports the time. */
function lagOf({ nowMs }: { readonly nowMs: number }, atMs: number): number | null {
  return atMs <= 0 ? null : Math.max(0, nowMs - atMs)
}

function largestOf(lags: readonly (number | null)[]): number | null {
  return lags.includes(null) ? null : lags.reduce((most: number, ms) => Math.max(most, ms ?? 0), 0)
}
