// Consumer lag: records after the committed offsets of the groups that this broker coordinates, by
// group and topic. Computed when metrics are read; end offsets of partitions led by other brokers
// are requested from them.

import type { MetadataImage, TopicImage } from '@samsa/controller/image'
import type { Timers } from '../../runtime/clock.ts'
import { Gauge, type MetricsRegistry } from '../../runtime/prometheus.ts'
import type { CommittedTopic } from './led-groups.ts'

/** Only the largest lags are exported, since Prometheus stores a series for each. */
const seriesMax = 1_000
/** Topics queried concurrently; each takes a request to every leader of its partitions. */
const topicsAtOnce = 50
/** How long a scrape waits for fresh values; later results appear in the next scrape. */
const waitMsMax = 1_000

export interface GroupLagSources {
  readonly committed: () => Iterable<CommittedTopic>
  readonly image: () => MetadataImage
  /** The end offset of each partition, or the name of an error. */
  readonly endOffsets: (
    topic: TopicImage,
    partitions: readonly number[],
  ) => Promise<ReadonlyMap<number, number | string>>
  readonly timers: Timers
}

export interface Lag {
  readonly group: string
  readonly topic: string
  readonly records: number
}

export function registerGroupLag(registry: MetricsRegistry, sources: GroupLagSources): void {
  let latest: readonly Lag[] = []
  let underway: Promise<void> | undefined
  const refresh = async () => {
    latest = await groupLags(sources)
  }
  const gauge: InstanceType<typeof Gauge> = new Gauge({
    name: 'samsa_group_lag_records',
    help: `Records behind the committed offsets of a group, the ${seriesMax} largest.`,
    labelNames: ['group', 'topic'],
    registers: [registry],
    async collect() {
      underway ??= refresh().finally(() => {
        underway = undefined
      })
      await settledWithin(underway, waitMsMax, sources.timers)
      gauge.reset()
      for (const { group, topic, records } of latest) gauge.set({ group, topic }, records)
    },
  })
}

async function settledWithin(work: Promise<void>, ms: number, timers: Timers): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>()
  const timer = timers.schedule(ms, resolve)
  await Promise.race([work, promise])
  timer.cancel()
}

/** Sorted by lag, largest first. Partitions with an unknown end offset count as fully read. */
export async function groupLags(sources: Omit<GroupLagSources, 'timers'>): Promise<Lag[]> {
  const byTopic = Map.groupBy(sources.committed(), ({ topic }) => topic)
  const topics = [...byTopic]
  const lags: Lag[] = []
  for (let at = 0; at < topics.length; at += topicsAtOnce) {
    const some = topics.slice(at, at + topicsAtOnce)
    const found = await Promise.all(some.map(([name, groups]) => lagsOf(sources, name, groups)))
    lags.push(...found.flat())
  }
  return lags.sort((a, b) => b.records - a.records).slice(0, seriesMax)
}

async function lagsOf(
  { image, endOffsets }: Omit<GroupLagSources, 'timers'>,
  name: string,
  groups: readonly CommittedTopic[],
): Promise<Lag[]> {
  const topic = image().topicsByName.get(name)
  if (topic === undefined) return []
  const partitions = new Set(groups.flatMap((one) => [...one.partitions.keys()]))
  const ends = await endOffsets(topic, [...partitions])
  return groups.map(({ groupId, partitions: committed }) => {
    let records = 0
    for (const [index, { offset }] of committed) {
      const end = ends.get(index)
      if (typeof end === 'number') records += Math.max(0, end - Number(offset))
    }
    return { group: groupId, topic: name, records }
  })
}
