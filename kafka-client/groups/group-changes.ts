// What it does to a group's consumers if its offsets are reset or deleted: which partitions are
// concerned, and how many records are read again or skipped. Only reads.

import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { counted } from '../counted.ts'
import { fetchShareOffsets, isShareGroup } from '../queues/share-groups.ts'
import type { TopicPartition } from '../records/offsets.ts'
import { describeConfigs, topicConfig } from '../topics/configs.ts'
import { logRangesOf } from './group-lag.ts'
import { fetchOffsets } from './groups.ts'

/** Also those in which the group has no offset yet: a slow consumer has committed in few. */
export async function partitionsOfTopics(
  cluster: Cluster,
  topics: Iterable<string>,
): Promise<TopicPartition[]> {
  const all: TopicPartition[] = []
  for (const topic of new Set(topics)) {
    const { partitions } = await cluster.topic(topic)
    for (const { index } of partitions) all.push({ topic, partition: index })
  }
  return all
}

/** A sentence for each topic, if the group's offsets in the chosen partitions are deleted. */
export async function deletionEffects(
  cluster: Cluster,
  groupId: string,
  isChosen: (partition: TopicPartition) => boolean = () => true,
): Promise<string[]> {
  try {
    const isShare = await isShareGroup(cluster, groupId)
    const offsets = isShare
      ? await fetchShareOffsets(cluster, groupId)
      : await fetchOffsets(cluster, groupId, null)
    const byTopic = Map.groupBy(offsets.filter(isChosen), ({ topic }) => topic)
    const { starts, ends } = await logRangesOf(cluster, [...byTopic.keys()])
    const resets = isShare ? await shareResets(cluster, groupId, [...byTopic.keys()]) : null
    return [...byTopic].map(([topic, positions]) => {
      let [done, waiting] = [0, 0]
      for (const position of positions) {
        const key = `${topic}-${position.partition}`
        const [start, end] = [starts.get(key), ends.get(key)]
        if (start === undefined || end === undefined) return notKnown(`${key} cannot be read`)
        const behind = end - Math.max(start, position.offset ?? start)
        // A share group may have finished records beyond its start offset.
        const lag = Math.min(behind, 'lag' in position ? (position.lag ?? behind) : behind)
        done += end - start - lag
        waiting += lag
      }
      return effectOf(topic, { done, waiting }, resets?.get(topic))
    })
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    return [notKnown(error.message)]
  }
}

function notKnown(why: string): string {
  return `It is not known how many records are read again or skipped: ${why}.`
}

/** Where a share group of this name would begin again, by topic. */
async function shareResets(cluster: Cluster, name: string, topics: readonly string[]) {
  const resetConfig = 'share.auto.offset.reset'
  const [reset] = await describeConfigs(cluster, { type: 'group', name }, [resetConfig])
  const queueGroups = await topicConfig(cluster, topics, 'queue.groups')
  const isQueue = (topic: string) =>
    queueGroups
      .get(topic)
      ?.split(',')
      .some((group) => group.trim() === name) === true
  return new Map(topics.map((topic) => [topic, isQueue(topic) ? 'earliest' : reset?.value]))
}

function effectOf(
  topic: string,
  { done, waiting }: { readonly done: number; readonly waiting: number },
  reset: string | null | undefined,
): string {
  const again = `get ${counted(done, 'finished record')} of topic ${topic} again`
  const skip = `skip ${counted(waiting, 'waiting record')} of topic ${topic}`
  if (reset === 'earliest') return `The next workers ${again}, and run them a second time.`
  if (reset === 'latest') return `The next workers ${skip}.`
  return `The next consumers ${again}, or ${skip}, as their offset reset says.`
}
