// The lag of a share group in a topic (KIP-1226), from the stored state of its share partitions and
// the end offsets; and its messages by state, as the partitions' leaders count them.

import type { TopicImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { BrokerServices } from './services.ts'

/** Skips the check of the partition's leader epoch. */
export const anyLeader = -1

export interface Backlog {
  /** They wait for a member, or for an earlier message of their key. */
  readonly ready: number
  readonly locked: number
  /** Delayed, undecided, or in their backoff. The group may have passed the first two kinds. */
  readonly held: number
  /** Given up; their dead letters are not written yet. */
  readonly dead: number
}

export interface ShareLag {
  readonly startOffset: number
  readonly leaderEpoch: number
  /** Kafka's, by offsets. Null until a leader has set the group's start offset. */
  readonly lag: number | null
  /** Null if it was not asked for, or the leader did not tell. */
  readonly backlog: Backlog | null
}

export interface ShareLagsQuestion {
  readonly groupId: string
  readonly topic: TopicImage
  readonly partitions: readonly number[]
  readonly withBacklog: boolean
}

type Sources = Pick<
  BrokerServices,
  'sharePersister' | 'settleShares' | 'groupCounts' | 'endOffsets' | 'topicConfig'
>
type Summary = Awaited<ReturnType<BrokerServices['sharePersister']['readSummary']>>

/** By position in `partitions`. Null: the state is not known; an error: the end offset is not. */
export async function shareLags(
  services: Sources,
  { groupId, topic, partitions, withBacklog }: ShareLagsQuestion,
): Promise<(ShareLag | KafkaErrorName | null)[]> {
  const read = () =>
    Promise.all(
      partitions.map((partition) =>
        services.sharePersister.readSummary({ groupId, topicId: topic.id, partition }, anyLeader),
      ),
    )
  let states = await read()
  const measured = () => partitions.filter((_, index) => hasLag(states[index]))
  // Records whose time to live has passed do not count, even if no fetch has noticed that yet.
  if (services.topicConfig(topic.name).queue.isEnabled && measured().length > 0) {
    await services.settleShares(groupId, topic, measured())
    states = await read()
  }
  const starts = partitions.flatMap((partition, index) => {
    const state = states[index]
    return hasLag(state) ? [{ partition, startOffset: state.startOffset }] : []
  })
  const [ends, counts] = await Promise.all([
    services.endOffsets(topic, measured()),
    withBacklog ? services.groupCounts.shares(groupId, topic, starts) : null,
  ])
  return partitions.map((partition, index) => {
    const state = states[index]
    if (state === undefined || typeof state === 'string') return null
    const { startOffset, leaderEpoch, deliveryCompleteCount } = state
    if (!hasLag(state)) return { startOffset, leaderEpoch, lag: null, backlog: null }
    const end = ends.get(partition) ?? 'UNKNOWN_SERVER_ERROR'
    if (typeof end !== 'number') return end
    const lag = end - startOffset - deliveryCompleteCount
    const count = counts?.get(partition)
    if (count === undefined) return { startOffset, leaderEpoch, lag, backlog: null }
    const { ready, locked, held, dying } = count
    const backlog = { ready, locked, held, dead: dying }
    return { startOffset, leaderEpoch, lag, backlog }
  })
}

function hasLag(state: Summary | undefined): state is Exclude<Summary, string> {
  if (state === undefined || typeof state === 'string') return false
  return state.startOffset !== -1 && state.deliveryCompleteCount !== -1
}
