// What a share group has yet to do: its lag by partition and by state of the messages, and its dead
// letters. A partition that cannot be read is reported, and does not affect the others.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { ClientError } from './client-error.ts'
import type { Cluster } from './cluster.ts'
import { describeConfigs } from './configs.ts'
import type { ResponseOf } from './connection.ts'
import { KafkaError, throwIfError } from './errors.ts'
import { findCoordinator } from './groups.ts'
import { logEnds } from './log-ends.ts'
import { earliestTimestamp, latestTimestamp } from './offsets.ts'
import { planRedrive } from './redrive.ts'
import type { ShareOffset } from './share-groups.ts'

/** See docs/guides/work-queues.md. */
export interface Backlog {
  readonly ready: number
  readonly locked: number
  readonly held: number
  /** Given up, and without a dead letter so far. */
  readonly dead: number
}

export interface ShareProgress extends ShareOffset {
  /** Null with a broker that does not tell, such as Apache Kafka. */
  readonly backlog: Backlog | null
  /** Why offset and lag are not known; null if they are, or the group has not begun here. */
  readonly error: KafkaError | null
}

export async function shareProgress(cluster: Cluster, groupId: string): Promise<ShareProgress[]> {
  return await cluster.retrying(async () => {
    const coordinator = await findCoordinator(cluster, groupId)
    const body = { groups: [{ groupId, topics: null }], samsaBacklog: true }
    const { response } = await cluster.toBroker(coordinator, 'describeShareGroupOffsets', body)
    const [group] = response.groups
    if (group === undefined) return []
    throwIfError(group.errorCode, `group ${groupId}`, group.errorMessage)
    return progressIn(group)
  })
}

export function progressIn({
  topics,
}: ResponseOf<'describeShareGroupOffsets'>['groups'][number]): ShareProgress[] {
  return topics.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, startOffset, lag, errorCode, samsaBacklog }) => {
      const about = `partition ${topic}-${partition}`
      const error = errorCode === errorCodes.NONE ? null : new KafkaError(errorCode, about)
      const known = (value: number) => (value < 0 || error !== null ? null : value)
      const numbers = { offset: known(startOffset), lag: known(lag) }
      return { topic, partition, ...numbers, backlog: samsaBacklog ?? null, error }
    }),
  )
}

/** Null unless it is known for every partition that the group has begun. */
export function backlogOf(partitions: readonly ShareProgress[]): Backlog | null {
  const begun = partitions.filter(({ offset, error }) => offset !== null || error !== null)
  const known = begun.flatMap(({ backlog }) => backlog ?? [])
  if (known.length === 0 || known.length < begun.length) return null
  const sum = (state: keyof Backlog) => known.reduce((total, one) => total + one[state], 0)
  return { ready: sum('ready'), locked: sum('locked'), held: sum('held'), dead: sum('dead') }
}

export interface DeadLetterTopic {
  readonly topic: string
  /** Its offsets: letters of all groups, also redriven ones. Null if it cannot be read whole. */
  readonly records: number | null
}

const deadLetterConfig = 'errors.deadletterqueue.topic.name'

/** Null if the group has none, or this user may not see its configs. */
export async function deadLetterTopicOf(
  cluster: Cluster,
  groupId: string,
): Promise<DeadLetterTopic | null> {
  try {
    const resource = { type: 'group', name: groupId } as const
    const configs = await describeConfigs(cluster, resource, [deadLetterConfig])
    const topic = configs.find(({ name }) => name === deadLetterConfig)?.value ?? ''
    if (topic === '') return null
    const led = (await cluster.listTopics([topic])).flatMap(({ partitions }) =>
      partitions.map(({ index, leader }) => ({ topic, partition: index, leader })),
    )
    const sum = async (timestamp: number) => {
      const { offsets } = await logEnds(cluster, led, timestamp)
      if (offsets.size === 0 || offsets.size < led.length) return null
      return [...offsets.values()].reduce((total, one) => total + one, 0)
    }
    const [start, end] = [await sum(earliestTimestamp), await sum(latestTimestamp)]
    return { topic, records: start === null || end === null ? null : end - start }
  } catch (error) {
    if (error instanceof KafkaError) return null
    throw error
  }
}

/** A larger topic is not read just to count its letters. */
const countedRecordsMax = 2_000

/** The group's letters that were not redriven; null if the topic is too large, or not readable. */
export async function waitingLetters(
  cluster: Cluster,
  group: string,
  { topic, records }: DeadLetterTopic,
): Promise<number | null> {
  if (records === null || records > countedRecordsMax) return null
  if (records === 0) return 0
  try {
    await cluster.refresh([topic])
    const all = { group, topics: [], reasons: [], fromMs: -Infinity, toMs: Infinity }
    const { parts } = await planRedrive(cluster, topic, all)
    return parts.reduce((sum, { letters }) => sum + letters, 0)
  } catch (error) {
    if (error instanceof ClientError) return null
    throw error
  }
}
