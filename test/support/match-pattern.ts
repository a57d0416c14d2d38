// Matches patterns synchronously; a node uses a thread for that.

import { PatternMatcher } from '@samsa/broker/runtime/pattern-thread/matcher'
import type { MatchPattern } from '@samsa/broker/runtime/pattern-thread/patterns'

const matcher = new PatternMatcher()

export const matchPattern: MatchPattern = (pattern, texts) => {
  const { problem, matching } = matcher.match({ pattern, texts })
  return Promise.resolve({ problem, texts: matching.map((index) => texts[index] as string) })
}
