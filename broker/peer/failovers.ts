// Knows when a leader has probably just died, before the metadata says so. Its clients notice at
// the same moment and ask for the leaders. If they got the dead one again, they would back off:
// franz-go for five seconds. So such requests wait for the new leaders.

import type { BrokerId } from '@samsa/controller/image'
import type { Timers } from '../runtime/clock.ts'
import { pause } from '../runtime/pause.ts'

/** Enough to elect a controller and then leaders. Later responses on a connection wait, too. */
export const failoverMsMax = 500

/** A dying process closes its sockets one by one, so a client may notice this much sooner. */
const newsMs = 25

export class Failovers {
  readonly #timers: Timers
  readonly #lost = new Set<BrokerId>()
  #wait: { readonly ended: PromiseWithResolvers<void>; readonly timer: { cancel(): void } } | null =
    null

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** Resolves when the failovers in progress are over, or overdue; null if there is none. */
  get ended(): Promise<void> | null {
    return this.#wait?.ended.promise ?? null
  }

  /** Resolves when a death that a client has noticed by now would be known here, too. */
  afterNews(): Promise<void> {
    return pause(this.#timers, newsMs)
  }

  /** A working stream from this leader has broken. */
  begin(leaderId: BrokerId): void {
    this.#lost.add(leaderId)
    // One deadline for all, or links that break in turn could keep a request waiting.
    this.#wait ??= {
      ended: Promise.withResolvers(),
      timer: this.#timers.schedule(failoverMsMax, () => this.#endAll()),
    }
  }

  /** It answers again, or its partitions have other leaders. */
  end(leaderId: BrokerId): void {
    if (this.#lost.delete(leaderId) && this.#lost.size === 0) this.#endAll()
  }

  #endAll(): void {
    this.#lost.clear()
    this.#wait?.timer.cancel()
    this.#wait?.ended.resolve()
    this.#wait = null
  }
}
