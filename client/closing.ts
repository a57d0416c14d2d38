// What every `close` shares: its deadline, and the wait for the record that a loop works on.

import { systemTimers } from '@samsa/base/timers'
import { withTimeout } from '@samsa/base/with-timeout'
import { checkMs, checkOptions, invalid } from './arguments.ts'
import { closeGraceMs, closeTimeoutMs } from './limits.ts'

export interface CloseOptions {
  /** Milliseconds that running work gets to finish. `close` takes at most two seconds longer. */
  readonly timeout?: number | undefined
}

export function checkClose(options: CloseOptions): void {
  // BullMQ's form for closing at once.
  if ((options as unknown) === true) throw invalid('to close at once, call close({ timeout: 0 })')
  checkOptions('close', options, { timeout: checkMs })
}

/** Past the deadline, the rest of the work goes on unawaited. */
export async function byDeadline(work: Promise<unknown>, { timeout }: CloseOptions): Promise<void> {
  await (timeout === undefined ? work : withTimeout(work, timeout + closeGraceMs, systemTimers))
}

/** The record that the application's loop has got, and has not finished. */
export class InHand {
  #isTaken = false
  #waiting: PromiseWithResolvers<void> | null = null

  get isTaken(): boolean {
    return this.#isTaken
  }

  take(): void {
    this.#isTaken = true
  }

  putDown(): void {
    this.#isTaken = false
    this.#waiting?.resolve()
    this.#waiting = null
  }

  /** Call only while a record is taken. */
  finished(): Promise<void> {
    this.#waiting ??= Promise.withResolvers()
    return this.#waiting.promise
  }

  /** Runs `close` after the record. The wait always ends, because the loop may await this call. */
  async closeAfter(close: () => Promise<void>, options: CloseOptions): Promise<void> {
    const finish = async () => {
      const { timeout = closeTimeoutMs } = options
      if (this.#isTaken) await withTimeout(this.finished(), timeout, systemTimers)
      await close()
    }
    await byDeadline(finish(), options)
  }
}
