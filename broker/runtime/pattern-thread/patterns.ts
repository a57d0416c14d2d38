// Matches clients' patterns in a separate thread; see matcher.ts.

import type { Timers } from '../clock.ts'
import { BrokerError } from '../errors.ts'
import { OnDemandThread, ThreadEndedError } from '../on-demand-thread.ts'
import { threadEntry } from '../thread-entry.ts'
import type { MatchRequest, MatchResponse } from './matcher.ts'

const entry = threadEntry(import.meta.url, 'pattern-thread')

/** Texts per message to the thread: copied in 0.1 ms. Other patterns can run between messages. */
const textsPerMessageMax = 500

export interface Matches {
  /** The error in the pattern; null if it is valid. */
  readonly problem: string | null
  /** The texts that match completely, in their order. */
  readonly texts: readonly string[]
}

export type MatchPattern = (pattern: string, texts: readonly string[]) => Promise<Matches>

export class Patterns {
  readonly #thread: OnDemandThread<MatchRequest, MatchResponse>

  constructor(timers: Timers) {
    this.#thread = new OnDemandThread({ entry, name: 'patterns', timers })
  }

  /** Rejects with a BrokerError if the node stops. */
  readonly match: MatchPattern = async (pattern, texts) => {
    const found: string[] = []
    // At least once: without texts, this validates the pattern.
    for (let from = 0; from === 0 || from < texts.length; from += textsPerMessageMax) {
      const some = texts.slice(from, from + textsPerMessageMax)
      const { problem, matching } = await this.#call({ pattern, texts: some })
      if (problem !== null) return { problem, texts: [] }
      for (const index of matching) found.push(some[index] as string)
    }
    return { problem: null, texts: found }
  }

  async #call(request: MatchRequest): Promise<MatchResponse> {
    try {
      // Validations come first, because heartbeats wait for them.
      return await this.#thread.call(() => request, request.texts.length === 0)
    } catch (error) {
      if (!(error instanceof ThreadEndedError)) throw error
      if (error.wasClosed) throw new BrokerError('NOT_COORDINATOR', 'this broker is stopping')
      return { problem: 'it takes too much memory to match', matching: [] }
    }
  }

  close(): Promise<void> {
    return this.#thread.close()
  }
}
