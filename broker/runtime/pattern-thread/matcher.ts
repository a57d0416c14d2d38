// Matches texts against RE2 patterns (KIP-848, KIP-1152), in time linear in the length of both. A
// malicious pattern can still take 0.2 s per text: so this runs in a thread of its own, with a time
// limit.

import { RE2JS, RE2JSException } from 're2js'

/** The longest string of a request, as in Kafka. The thread's heap limits a pattern's memory. */
export const patternCharsMax = 32_767

/** Limit for all texts of one MatchRequest; ordinary ones take a microsecond each. */
const matchingMsMax = 2_000

export interface MatchRequest {
  readonly pattern: string
  readonly texts: readonly string[]
}

export interface MatchResponse {
  /** The error in the pattern; null if it is valid. */
  readonly problem: string | null
  /** Indexes of the texts that match completely. */
  readonly matching: readonly number[]
}

export class PatternMatcher {
  /** The last pattern, because its texts arrive in several messages to the thread. */
  #compiled: RE2JS | null = null
  readonly #monotonicMs: () => number

  constructor(monotonicMs = () => performance.now()) {
    this.#monotonicMs = monotonicMs
  }

  match({ pattern, texts }: MatchRequest): MatchResponse {
    if (pattern.length > patternCharsMax) {
      return refused(`it has more than ${patternCharsMax} characters`)
    }
    try {
      if (this.#compiled?.pattern() !== pattern) this.#compiled = RE2JS.compile(pattern)
    } catch (error) {
      if (error instanceof RE2JSException) return refused(error.message)
      throw error
    }
    const untilMs = this.#monotonicMs() + matchingMsMax
    const matching: number[] = []
    for (const [index, text] of texts.entries()) {
      if (this.#compiled.matches(text)) matching.push(index)
      if (this.#monotonicMs() > untilMs) return refused('it takes too long to match')
    }
    return { problem: null, matching }
  }
}

function refused(problem: string): MatchResponse {
  return { problem, matching: [] }
}
