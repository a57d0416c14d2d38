// Matches the patterns of a group's members with the topics (KIP-848).

import type { MatchPattern } from '../../runtime/pattern-thread/patterns.ts'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import type { TopicsView } from './topics-view.ts'

/**
 * Matches each pattern against all topics that `maySee` allows; an invalid pattern matches nothing.
 */
export async function matchRegexes(
  regexes: readonly string[],
  topics: TopicsView,
  whose: {
    readonly match: MatchPattern
    readonly maySee: (topic: string) => boolean
    readonly isGivenUp: () => boolean
  },
): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const names = [...topics.names()]
  const matches = new Map<string, ReadonlySet<string>>()
  for (const regex of regexes) {
    if (whose.isGivenUp()) break
    const seen = new Set<string>()
    const { texts } = await whose.match(regex, names)
    await mapInTimeSlices(texts, (topic) => whose.maySee(topic) && seen.add(topic))
    matches.set(regex, seen)
  }
  return matches
}
