// Runs a periodic task of the active controller, such as preferred leader elections
// (auto.leader.rebalance.enable) or the removal of expired delegation tokens. The timer runs on
// every controller; on inactive ones the task fails and that is ignored.

import { ControllerError } from './errors.ts'

export interface Round {
  /** Number of changes made. */
  readonly count: number
  /** Whether to run another round immediately. */
  readonly more: boolean
}

export interface PeriodicTaskOptions {
  readonly round: () => Promise<Round>
  readonly intervalMs: number
  /** Calls once, after the delay; the returned function cancels it. */
  readonly after: (delayMs: number, call: () => void) => () => void
  /** Called after each round that changed something. */
  readonly onChanged: (count: number) => void
  /** A round failed for a reason other than NOT_CONTROLLER. */
  readonly onError: (error: unknown) => void
}

export class PeriodicTask {
  readonly #options: PeriodicTaskOptions
  #cancel: () => void = () => undefined
  #closed = false

  constructor(options: PeriodicTaskOptions) {
    this.#options = options
    this.#schedule()
  }

  #schedule(): void {
    if (this.#closed) return
    const { after, intervalMs } = this.#options
    this.#cancel = after(intervalMs, () => {
      void this.#run().finally(() => this.#schedule())
    })
  }

  /** Runs rounds until nothing is left to do. Never rejects. */
  async #run(): Promise<void> {
    const { round, onChanged, onError } = this.#options
    try {
      for (let more = true; more && !this.#closed;) {
        const done = await round()
        if (done.count > 0) onChanged(done.count)
        more = done.more
      }
    } catch (error) {
      const inactive = error instanceof ControllerError && error.kafkaError === 'NOT_CONTROLLER'
      if (!inactive) onError(error)
    }
  }

  close(): void {
    this.#closed = true
    this.#cancel()
  }
}
