// The lag of each group by topic, from a survey. A partition whose lag is not known is never taken
// for one that is read to its end. Pure.

import type { Lag } from '../model.ts'
import { type Survey, shareStateTopic } from './survey.ts'

export interface TopicLag extends Lag {
  readonly topic: string
  readonly partitions: number
}

/** By group. Offsets in deleted topics count as no lag. */
export function topicLags(survey: Survey): Map<string, readonly TopicLag[]> {
  const { committed, ends, partitions } = survey
  const existing = new Set(partitions.map(({ topic }) => topic))
  const groups = [...committed].map(([groupId, offsets]): [string, TopicLag[]] => {
    const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([topic, all]) => {
      const lags = all.map(({ partition, offset, lag }) => {
        const end = ends.get(`${topic}-${partition}`)
        if (end === undefined || offset === null) return { lag: 0, isPartial: existing.has(topic) }
        return { lag: Math.max(0, lag ?? end - offset), isPartial: false }
      })
      return { topic, partitions: all.length, ...sumOf(lags) }
    })
    return [groupId, topics]
  })
  return new Map(groups)
}

export function sumOf(lags: readonly Lag[]): Lag {
  return {
    lag: lags.reduce((sum, { lag }) => sum + lag, 0),
    isPartial: lags.some(({ isPartial }) => isPartial),
  }
}

/** By group, in the topics that count. */
export function lagsOf(
  survey: Survey,
  isCounted: (topic: string) => boolean = () => true,
): Map<string, Lag> {
  const sums = [...topicLags(survey)].map(([groupId, topics]): [string, Lag] => {
    return [groupId, sumOf(topics.filter(({ topic }) => isCounted(topic)))]
  })
  return new Map(sums)
}

/** Whether some groups may be missing from the survey, as their coordinator does not answer. */
export function lacksGroups({ partitions, ends }: Survey): boolean {
  return partitions.some(({ topic, index }) => {
    const isOfGroups = topic === '__consumer_offsets' || topic === shareStateTopic
    return isOfGroups && !ends.has(`${topic}-${index}`)
  })
}
