// The reads that keep one count of a log up to date: one task at a time, which its callers await
// only for a while. So a long first read holds up no dispatcher and no scrape.

import { type LimitedTasks, SerialTasks } from '@samsa/base/limited-tasks'
import { withTimeout } from '@samsa/base/with-timeout'
import type { DecompressBatch, LogRead, PartitionLog } from '../../../log/partition-log.ts'
import type { LookUps } from '../../../partition/io/look-up.ts'
import { readForConsumer } from '../../../partition/io/read.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { nextIteration } from '../../../runtime/time-slices.ts'

const countReadBytes = 256 * 1024
/** How long callers wait for the reads of one log, which then go on without them. */
const countWaitMs = 1_500

export interface CountReadsOptions {
  readonly lookUps: Pick<LookUps, 'decompressorOf'>
  /** Shared by all logs. */
  readonly turns: LimitedTasks
  readonly clock: Clock
  readonly timers: Timers
}

const allocate = (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes)

export class CountReads {
  readonly #log: PartitionLog
  readonly #options: CountReadsOptions
  readonly #tasks = new SerialTasks()
  #waitEndMs = 0

  constructor(log: PartitionLog, options: CountReadsOptions) {
    this.#log = log
    this.#options = options
  }

  /** What an error of the log has cut short is left to the next task: consumers report it. */
  async run(task: () => Promise<void>): Promise<void> {
    const { clock, timers } = this.#options
    if (this.#tasks.isIdle) this.#waitEndMs = clock.monotonicMs() + countWaitMs
    const leftMs = this.#waitEndMs - clock.monotonicMs()
    if (leftMs <= 0) return
    const done = this.#tasks.run(task).catch((error: unknown) => {
      if (!(error instanceof BrokerError)) throw error
    })
    await withTimeout(done, leftMs, timers)
  }

  /** Reads one piece as a consumer would, and has `look` go through it. */
  piece<T>(
    { offset, committed }: { readonly offset: number; readonly committed: boolean },
    look: (read: LogRead, decompress: DecompressBatch) => Promise<T>,
  ): Promise<T> {
    const { turns, lookUps } = this.#options
    const read = { offset, committed, maxBytes: countReadBytes, minOneBatch: true, allocate }
    return turns.run(async () => {
      // A read from the page cache may not yield to the event loop.
      await nextIteration()
      return look(await readForConsumer(this.#log, read), lookUps.decompressorOf(this.#log))
    })
  }
}
