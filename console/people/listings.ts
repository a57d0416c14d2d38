// Runs users' listings of the whole cluster one at a time. A response for thousands of topics takes
// megabytes while it is read, and pages opened together send their requests together.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import { systemTimers } from '@samsa/base/timers'
import { withTimeout } from '@samsa/base/with-timeout'
import { listingTurnMs } from '../limits.ts'

export class Listings {
  readonly #tasks = new LimitedTasks(1)

  /** A listing that waits long for a broker continues, but no longer blocks the next one. */
  async run<R>(list: () => Promise<R>): Promise<R> {
    const { listing } = await this.#tasks.run(async () => {
      const started = list()
      await withTimeout(Promise.allSettled([started]), listingTurnMs, systemTimers)
      return { listing: started }
    })
    return await listing
  }
}
