// Asks the leaders of partitions what groups have yet to do, and answers for those led here: the
// messages of a share group by state, its dead letters, and the lag of consumer groups. The counts
// are those of share-partition/count/. A leader that does not answer leaves its part unknown.

import type { MetadataImage, TopicImage } from '@samsa/controller/image'
import type { PartitionCount, Start } from '@samsa/proto/grpc/gen/share-leaders'
import type { TopicConfig } from '../../config/topic-configs.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { BrokerCalls } from '../../peer/broker-calls.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { HeldTopics } from '../held/held-topics.ts'
import type { SharePartitions } from '../share-partition/share-partitions.ts'

export interface Position {
  readonly partition: number
  readonly offset: number
}

export interface GroupCounts {
  /** By partition. */
  shares(
    groupId: string,
    topic: TopicImage,
    starts: readonly Start[],
  ): Promise<ReadonlyMap<number, PartitionCount>>
  /** The letters from this topic that were not sent back; null if that is not known. */
  deadLetters(groupId: string, topic: string): Promise<number | null>
  /** The records from each position on; null where that is not known. */
  lags(topic: TopicImage, positions: readonly Position[]): Promise<(number | null)[]>
}

export interface CountOptions {
  readonly calls: BrokerCalls
  readonly image: () => MetadataImage
  readonly topicConfig: (topic: string) => TopicConfig
  readonly replicas: Pick<ReplicaManager, 'find'>
  readonly sharePartitions: Pick<SharePartitions, 'backlog' | 'logCounts' | 'settingsOf'>
  readonly held: () => Pick<HeldTopics, 'find'> | null
}

/** As `unreadFrom`: the leader has left no offset for the caller to add. */
const allCounted = Number.MAX_SAFE_INTEGER

export function serveGroupCounts(options: CountOptions): GroupCounts {
  const { calls, replicas, sharePartitions } = options
  const { logCounts } = sharePartitions
  const logOf = (topicId: string, partition: number) => {
    const leading = replicas.find(topicId, partition)?.leading
    // Before that, its log may seem to end too early.
    return leading?.isCaughtUp === true ? leading.log : null
  }
  calls.serve('countShares', async ({ groupId, topicId, starts }) => {
    const counts = starts.map(async ({ partition }) => {
      const leading = replicas.find(topicId, partition)?.leading
      return leading?.isCaughtUp === true ? countShare(options, groupId, leading) : []
    })
    return (await Promise.all(counts)).flat()
  })
  calls.serve('countDeadLetters', async ({ groupId, topicId, partitions, sourceTopic }) => {
    const counts = partitions.map(async (partition) => {
      const log = logOf(topicId, partition)
      const letters = log && (await logCounts.letters(log).of(groupId))
      if (letters === null) throw new BrokerError('OFFSET_NOT_AVAILABLE', 'not counted yet')
      return letters.get(sourceTopic) ?? 0
    })
    return sum(await Promise.all(counts))
  })
  calls.serve('countLags', ({ topicId, starts }) => {
    const lags = starts.map(async ({ partition, startOffset }) => {
      const log = logOf(topicId, partition)
      return log === null ? -1 : logCounts.lag(log, startOffset)
    })
    return Promise.all(lags)
  })
  return {
    async shares(groupId, topic, starts) {
      const leaders = callLeaders(calls, 'countShares', { groupId, topic, starts })
      const counts = await Promise.all(leaders.map(({ response }) => response.catch(() => [])))
      return new Map(counts.flat().map((count) => [count.partition, count]))
    },
    deadLetters: (groupId, topic) => deadLetters(options, groupId, topic),
    lags: (topic, positions) => lags(options, topic, positions),
  }
}

async function countShare(
  { sharePartitions, held }: CountOptions,
  groupId: string,
  leading: Leading,
): Promise<PartitionCount[]> {
  const { topicId, partition } = leading.log
  const replica = held()?.find(topicId, partition)
  // First, so that a record which falls due meanwhile is counted twice rather than never.
  if (replica?.isOwn === true) await replica.feed.catchUp()
  const pending = replica?.isOwn === true ? replica.waiting : 0
  const backlog = await sharePartitions.backlog(groupId, leading)
  if (backlog === null) return []
  const { ready, locked, paused, dying } = backlog
  const states = { ready, locked, held: paused + pending, dying }
  return [{ partition, ...states, unreadFrom: allCounted }]
}

async function deadLetters(
  { calls, image, topicConfig, sharePartitions }: CountOptions,
  groupId: string,
  sourceTopic: string,
): Promise<number | null> {
  const topic = image().topicsByName.get(
    sharePartitions.settingsOf(groupId).deadLetters?.topic ?? '',
  )
  if (topic === undefined) return 0
  // Its letters are sent back from the target, and the notes of that are there.
  if (topicConfig(topic.name).deliveryTarget !== '') return null
  const leaders = calls.callLeaders(
    'countDeadLetters',
    { topic, partitions: topic.partitions.keys() },
    (partitions) => ({ groupId, topicId: topic.id, partitions, sourceTopic }),
  )
  return Promise.all(leaders.map(({ response }) => response)).then(sum, () => null)
}

async function lags(
  { calls }: CountOptions,
  topic: TopicImage,
  positions: readonly Position[],
): Promise<(number | null)[]> {
  const starts = positions.map(({ partition, offset }) => ({ partition, startOffset: offset }))
  const found = new Map<Start, number>()
  const leaders = callLeaders(calls, 'countLags', { groupId: '', topic, starts })
  const done = leaders.map(async ({ asked, response }) => {
    const counts = await response.catch(() => [])
    for (const [at, start] of asked.entries()) found.set(start, counts[at] ?? -1)
  })
  await Promise.all(done)
  return starts.map((start) => found.get(start) ?? -1).map((lag) => (lag < 0 ? null : lag))
}

interface Question {
  readonly groupId: string
  readonly topic: TopicImage
  readonly starts: readonly Start[]
}

/** Sends each leader the starts in its partitions, which are `asked`. */
function callLeaders<Name extends 'countShares' | 'countLags'>(
  calls: BrokerCalls,
  name: Name,
  { groupId, topic, starts }: Question,
) {
  const byPartition = Map.groupBy(starts, ({ partition }) => partition)
  const startsIn = (led: readonly number[]) => led.flatMap((one) => byPartition.get(one) ?? [])
  const requestFor = (led: number[]) => ({ groupId, topicId: topic.id, starts: startsIn(led) })
  return calls
    .callLeaders(name, { topic, partitions: byPartition.keys() }, requestFor)
    .map((leader) => ({ ...leader, asked: startsIn(leader.partitions) }))
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0)
}
