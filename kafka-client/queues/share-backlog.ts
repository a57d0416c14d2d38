// What a share group has yet to do: its lag by partition and by state of the messages, and its dead
// letters. A partition that cannot be read is reported, and does not affect the others.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import type { ResponseOf } from '../connection.ts'
import { KafkaError, throwIfError } from '../errors.ts'
import { findCoordinator } from '../groups/groups.ts'
import { logEnds } from '../records/log-ends.ts'
import { earliestTimestamp, latestTimestamp } from '../records/offsets.ts'
import { describeConfigs } from '../topics/configs.ts'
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
  /** The group's dead letters from the whole topic that were not redriven; null if not known. */
  readonly letters: number | null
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
  return topics.flatMap(({ topicName: topic, partitions, samsaDeadLetters }) =>
    partitions.map(({ partitionIndex: partition, startOffset, lag, errorCode, samsaBacklog }) => {
      const about = `partition ${topic}-${partition}`
      const error = errorCode === errorCodes.NONE ? null : new KafkaError(errorCode, about)
      const known = (value: number) => (value < 0 || error !== null ? null : value)
      const backlog = samsaBacklog ?? null
      // Kafka's lag counts offsets, also those of markers and of messages that wait.
      const behind = known(backlog === null ? lag : backlog.ready + backlog.locked)
      const letters = samsaDeadLetters < 0 ? null : samsaDeadLetters
      return { topic, partition, offset: known(startOffset), lag: behind, backlog, letters, error }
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

/** The dead letters that were not redriven; null unless that is known of every topic. */
export function lettersOf(
  partitions: readonly { readonly topic: string; readonly letters?: number | null }[],
): number | null {
  const byTopic = [...new Map(partitions.map(({ topic, letters }) => [topic, letters])).values()]
  const known = byTopic.filter((letters) => typeof letters === 'number')
  return known.length < byTopic.length ? null : known.reduce((sum, one) => sum + one, 0)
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
