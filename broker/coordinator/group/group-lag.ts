// The lag of the groups that this broker coordinates, by group and topic: the records after the
// committed offsets, or a share group's ready and locked ones. Computed when metrics are read;
// what other brokers know of the partitions that they lead is requested from them.

import { withTimeout } from '@samsa/base/with-timeout'
import type { MetadataImage, TopicImage } from '@samsa/controller/image'
import { saturated } from '@samsa/proto/wire/int64'
import type { Timers } from '../../runtime/clock.ts'
import { gaugesIn, type MetricsRegistry, type Sample } from '../../runtime/prometheus.ts'
import type { CommittedTopic } from './led-groups.ts'

/** Only the largest lags are exported, since Prometheus stores a series for each. */
const seriesMax = 1_000
/** Topics queried concurrently; each takes a request to every leader of its partitions. */
const concurrentTopicsMax = 50
/** How long a scrape waits for fresh values; later results appear in the next scrape. */
const waitMsMax = 1_000

export interface GroupLagSources {
  readonly committed: () => Iterable<CommittedTopic>
  readonly image: () => MetadataImage
  /** The records from each position on; null where that is not known. */
  readonly lags: (
    topic: TopicImage,
    positions: readonly { readonly partition: number; readonly offset: number }[],
  ) => Promise<readonly (number | null)[]>
  readonly shared: () => readonly SharedTopic[]
  /** For each partition its messages, or null or the name of an error. */
  readonly shareLags: (shared: SharedTopic) => Promise<readonly (ShareLag | string | null)[]>
  readonly deadLetters: (groupId: string, topic: string) => Promise<number | null>
  readonly timers: Timers
}

export interface SharedTopic {
  readonly groupId: string
  readonly topic: TopicImage
  readonly partitions: readonly number[]
}

const states = ['ready', 'locked', 'held', 'dead'] as const
type Backlog = Readonly<Record<(typeof states)[number], number>>

interface ShareLag {
  readonly backlog: Backlog | null
}

export interface Lag {
  readonly group: string
  readonly topic: string
  readonly records: number
  /** Of a share group, without the states whose number is not known. */
  readonly backlog?: Partial<Backlog>
}

export function registerGroupLag(registry: MetricsRegistry, sources: GroupLagSources): void {
  // Apart, as the state of share groups may be out of reach for long.
  const committed = refreshed(() => groupLags(sources), sources.timers)
  const shared = refreshed(() => shareGroupLags(sources), sources.timers)
  const gauge = gaugesIn(registry)
  gauge(
    'samsa_group_lag_records',
    'Records that a group has yet to process; the largest lags.',
    ['group', 'topic'],
    async () => {
      const lags = (await Promise.all([committed(), shared()])).flat()
      return lags.map(({ group, topic, records }): Sample => [group, topic, records])
    },
  )
  gauge(
    'samsa_share_backlog_records',
    `Records of a share group by state: ${states.join(', ')}.`,
    ['group', 'topic', 'state'],
    async () =>
      (await shared()).flatMap(({ group, topic, backlog = {} }) =>
        Object.entries<number>(backlog).map((count): Sample => [group, topic, ...count]),
      ),
  )
}

/** Returns a function that gives fresh lags, or the last ones; its callers share one refresh. */
function refreshed(find: () => Promise<Lag[]>, timers: Timers): () => Promise<readonly Lag[]> {
  let latest: readonly Lag[] = []
  let underway: Promise<void> | undefined
  const refresh = async () => {
    latest = await find()
  }
  return async () => {
    underway ??= refresh().finally(() => {
      underway = undefined
    })
    await withTimeout(underway, waitMsMax, timers)
    return latest
  }
}

/** Sorted by lag, largest first. Partitions with an unknown lag are left out. */
export async function groupLags(sources: Omit<GroupLagSources, 'timers'>): Promise<Lag[]> {
  const byTopic = Map.groupBy(sources.committed(), ({ topic }) => topic)
  return await largest([...byTopic], ([name, groups]) => lagsOf(sources, name, groups))
}

async function shareGroupLags(sources: GroupLagSources): Promise<Lag[]> {
  return await largest(sources.shared(), (shared) => shareLagOf(sources, shared))
}

async function largest<T>(
  topics: readonly T[],
  find: (topic: T) => Promise<Lag[]>,
): Promise<Lag[]> {
  const lags: Lag[] = []
  for (let at = 0; at < topics.length; at += concurrentTopicsMax) {
    const found = await Promise.all(topics.slice(at, at + concurrentTopicsMax).map(find))
    lags.push(...found.flat())
  }
  return lags.sort((a, b) => b.records - a.records).slice(0, seriesMax)
}

/** None if it is known of no partition. */
async function shareLagOf(
  { shareLags, deadLetters }: Omit<GroupLagSources, 'timers'>,
  shared: SharedTopic,
): Promise<Lag[]> {
  const [group, topic] = [shared.groupId, shared.topic.name]
  const letters = await deadLetters(group, topic)
  const known = (await shareLags(shared)).flatMap((one) => {
    return typeof one === 'string' ? [] : (one?.backlog ?? [])
  })
  if (known.length === 0) return []
  const sum = (state: keyof Backlog) => known.reduce((total, one) => total + one[state], 0)
  const [ready, locked, held] = [sum('ready'), sum('locked'), sum('held')]
  const backlog = { ready, locked, held, ...(letters !== null && { dead: letters + sum('dead') }) }
  return [{ group, topic, records: ready + locked, backlog }]
}

async function lagsOf(
  { image, lags }: Omit<GroupLagSources, 'timers'>,
  name: string,
  groups: readonly CommittedTopic[],
): Promise<Lag[]> {
  const topic = image().topicsByName.get(name)
  if (topic === undefined) return []
  const positions = groups
    .flatMap(({ groupId, partitions }) =>
      Array.from(partitions, ([partition, { offset }]) => {
        return { groupId, partition, offset: saturated(offset) }
      }),
    )
    .filter(({ offset }) => offset >= 0)
  const sums = new Map<string, number>()
  for (const [at, lag] of (await lags(topic, positions)).entries()) {
    const groupId = positions[at]?.groupId
    if (lag !== null && groupId !== undefined) sums.set(groupId, (sums.get(groupId) ?? 0) + lag)
  }
  return Array.from(sums, ([group, records]) => ({ group, topic: name, records }))
}
