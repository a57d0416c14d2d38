// Runs users' listings of the whole cluster one at a time. A response for thousands of topics takes
// megabytes while it is read, and pages opened together send their requests together.

import { LimitedTasks } from '@samsa/proto/limited-tasks'
import { setTimeout } from '@samsa/proto/timers'
import { listingTurnMs } from '../limits.ts'

export class Listings {
  readonly #tasks = new LimitedTasks(1)

  /** A listing that waits long for a broker continues, but no longer blocks the next one. */
  async run<R>(list: () => Promise<R>): Promise<R> {
    const { listing } = await this.#tasks.run(async () => {
      const started = list()
      const over = Promise.withResolvers<void>()
      const timer = setTimeout(over.resolve, listingTurnMs)
      await Promise.race([Promise.allSettled([started]), over.promise])
      clearTimeout(timer)
      return { listing: started }
    })
    return await listing
  }
}
