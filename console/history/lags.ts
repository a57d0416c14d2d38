// The lag of each group by topic, from a survey, by the rule of kafka-client/groups/group-lag.ts.
// Pure.

import { type GroupLag, partitionLags, sumOfLags } from '@samsa/kafka-client/groups/group-lag'
import { type Survey, shareStateTopic } from './survey.ts'

export interface TopicLag extends GroupLag {
  readonly topic: string
  /** Those with a committed offset. */
  readonly partitions: number
}

/** By group. */
export function topicLags(survey: Survey): Map<string, readonly TopicLag[]> {
  const { committed, assigned, starts = new Map(), ends } = survey
  const partitionCounts = new Map<string, number>()
  for (const { topic } of survey.partitions) {
    partitionCounts.set(topic, (partitionCounts.get(topic) ?? 0) + 1)
  }
  const groups = [...committed].map(([groupId, offsets]): [string, TopicLag[]] => {
    const position = { offsets, assigned: assigned?.get(groupId) ?? [] }
    const lags = partitionLags(position, { partitionCounts, starts, ends })
    const topics = [...Map.groupBy(lags, ({ topic }) => topic)].map(([topic, all]) => {
      const partitions = all.filter(({ offset }) => offset !== null).length
      return { topic, partitions, ...sumOfLags(all) }
    })
    return [groupId, topics]
  })
  return new Map(groups)
}

/** By group, in the topics that count. */
export function lagsOf(
  survey: Survey,
  isCounted: (topic: string) => boolean = () => true,
): Map<string, GroupLag> {
  const sums = [...topicLags(survey)].map(([groupId, topics]): [string, GroupLag] => {
    return [groupId, sumOfLags(topics.filter(({ topic }) => isCounted(topic)))]
  })
  return new Map(sums)
}

/** Whether some groups may be missing from the survey, as their coordinator does not answer. */
export function lacksGroups({ partitions, ends, silent, areGroupsWhole = true }: Survey): boolean {
  if (!areGroupsWhole || (silent?.size ?? 0) > 0) return true
  return partitions.some(({ topic, index }) => {
    const isOfGroups = topic === '__consumer_offsets' || topic === shareStateTopic
    return isOfGroups && !ends.has(`${topic}-${index}`)
  })
}
