// Joins the brokers' reports to the state of a mirror. What no broker has reported is not known,
// and is never taken for well. Pure.

import type { MirrorReport, PartitionReport } from '@samsa/proto/kafka/mirrors'

export interface MirrorTopicStatus {
  readonly name: string
  /** `changing` while the brokers disagree. */
  readonly state: string
  readonly partitionCount: number
  /** Offsets that the source is ahead; null if that is not known, and once it is promoted. */
  readonly lag: number | null
  readonly problem: string | null
  readonly partitions: readonly PartitionReport[]
}

export interface MirrorStatus
  extends Omit<
    MirrorReport,
    'topics' | 'isFinished' | 'groupPartitions' | 'rightsFrom' | 'onlyHere' | 'tails'
  > {
  readonly state: 'mirroring' | 'promoted' | 'deleted'
  readonly lag: number | null
  /** Whether the offsets of all groups were looked at. */
  readonly coversGroups: boolean
  readonly topics: readonly MirrorTopicStatus[]
}

export function statusOf(
  reports: readonly [MirrorReport, ...MirrorReport[]],
  { groupPartitionCount, silent }: { groupPartitionCount: number; silent: readonly string[] },
): MirrorStatus {
  const [{ name, source, pattern, bytesPerSecond, followsRights, isFinished }] = reports
  const all = <T>(of: (report: MirrorReport) => readonly T[]) => [...new Set(reports.flatMap(of))]
  const byName = Map.groupBy(
    all((one) => one.topics),
    (topic) => topic.name,
  )
  const topics = [...byName]
    .map(([topic, own]) => topicStatus(topic, own, { isDeleted: source === '' }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const covered = all((one) => one.groupPartitions).length
  return {
    name,
    source,
    pattern,
    bytesPerSecond,
    followsRights,
    state: source === '' ? 'deleted' : isFinished ? 'promoted' : 'mirroring',
    lag: sumOf(topics.filter(({ state }) => state !== 'promoted').map(({ lag }) => lag)),
    problems: [...(isFinished ? [] : silent), ...all((one) => one.problems)],
    leftOut: all((one) => one.leftOut),
    usersWithoutPassword: all((one) => one.usersWithoutPassword),
    unsettled: all((one) => one.unsettled),
    coversGroups: covered > 0 && covered === groupPartitionCount,
    topics,
  }
}

function topicStatus(
  name: string,
  reports: MirrorReport['topics'],
  { isDeleted }: { readonly isDeleted: boolean },
): MirrorTopicStatus {
  const [first = 'changing', other] = new Set(reports.map(({ state }) => state))
  const state = other === undefined ? first : 'changing'
  const partitionCount = Math.max(...reports.map((one) => one.partitionCount))
  const partitions = reports.flatMap((one) => one.partitions).toSorted((a, b) => a.index - b.index)
  const known = { name, state, partitionCount, partitions, lag: null }
  if (state === 'promoted') return { ...known, problem: null }
  if (state === 'stopped') return { ...known, problem: reports[0]?.reason ?? state }
  if (isDeleted) return { ...known, problem: 'it is read-only, and its mirror is deleted' }
  if (!isReported(known)) return { ...known, problem: 'a partition has no leader' }
  const failing = partitions.find(({ problem }) => problem !== null)
  if (failing) return { ...known, problem: `partition ${failing.index}: ${failing.problem}` }
  const lags = partitions.map(({ sourceEndOffset, endOffset }) =>
    sourceEndOffset < 0 ? null : Math.max(0, sourceEndOffset - endOffset),
  )
  return { ...known, lag: sumOf(lags), problem: null }
}

/** Whether exactly one broker has reported each partition. */
export function isReported(
  topic: Pick<MirrorTopicStatus, 'partitions' | 'partitionCount'>,
): boolean {
  const { partitions, partitionCount } = topic
  return partitions.length === partitionCount && partitions.every(({ index }, at) => index === at)
}

function sumOf(counts: readonly (number | null)[]): number | null {
  return counts.includes(null) ? null : counts.reduce((sum: number, count) => sum + (count ?? 0), 0)
}

/** All that keeps the mirror, or a topic of it, from following. */
export function problemsOf({ problems, topics }: MirrorStatus): string[] {
  const ofTopics = topics.flatMap(({ name, state, problem, lag }) => {
    if (state === 'promoted' || (state === 'mirroring' && lag !== null)) return []
    const why = state === 'mirroring' ? 'its lag is not known yet' : 'its promotion has not ended'
    return `topic ${name}: ${problem ?? why}`
  })
  return [...problems, ...ofTopics]
}
