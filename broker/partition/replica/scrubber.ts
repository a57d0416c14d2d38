// Slowly and repeatedly reads all logs of this node and checks them for damage: recovery checks
// only recent data, but stored bits may flip later. Runs one read at a time. Damage is reported to
// the replica manager, which handles it.

import type { Logger } from '@samsa/base/logger'
import type { Timers } from '../../runtime/clock.ts'
import { Waiters } from '../../runtime/pause.ts'
import type { Partition } from './partition.ts'
import type { ReplicaMetrics } from './replica-metrics.ts'

export interface ScrubberOptions {
  readonly partitions: () => Iterable<Partition>
  readonly timers: Timers
  readonly logger: Logger
  readonly metrics: Pick<ReplicaMetrics, 'scrubbedBytes'>
  readonly onDamage: (partition: Partition, error: Error) => void
  /** samsa.log.scrub.bytes.per.second; 0: off. Read at each use. */
  readonly bytesPerSecond: () => number
  /** Delay of the first round. */
  readonly firstDelayMs?: number
}

/** Leaves the disk to the start-up of the node. */
const firstDelayMsDefault = 10_000
/** Pause between two rounds. */
const intervalMs = 60 * 60 * 1000
/** How often a disabled scrubber checks whether it was enabled. */
const offMs = 10_000
/** Largest read; smaller at a lower rate, so that no second exceeds the rate. */
const readBytesMax = 256 * 1024

export class Scrubber {
  readonly #options: ScrubberOptions
  readonly #pauses: Waiters
  #running: Promise<void> = Promise.resolve()
  #isClosed = false
  /** Completed rounds. */
  rounds = 0

  constructor(options: ScrubberOptions) {
    this.#options = options
    this.#pauses = new Waiters(options.timers)
  }

  start(): void {
    this.#running = this.#run()
  }

  async #run(): Promise<void> {
    await this.#pauses.wait(this.#options.firstDelayMs ?? firstDelayMsDefault)
    while (!this.#isClosed) {
      await this.#round()
      await this.#pauses.wait(intervalMs)
    }
  }

  async #round(): Promise<void> {
    // Copied, because partitions are added and removed meanwhile.
    const partitions = [...this.#options.partitions()]
    for (const partition of partitions) {
      try {
        await this.#scrub(partition)
      } catch (error) {
        const fields = { topic: partition.topic, partition: partition.index, error }
        this.#options.logger.warn(fields, 'a log could not be checked for damage in this round')
      }
      if (this.#isClosed) return
    }
    this.rounds++
  }

  async #scrub(partition: Partition): Promise<void> {
    const { log } = partition
    const { metrics, onDamage } = this.#options
    if (log === null) return
    const check = log.check()
    for (;;) {
      const rate = await this.#rate()
      if (this.#isClosed || partition.log !== log || !partition.online) return
      const piece = await check.next(Math.min(readBytesMax, rate))
      metrics.scrubbedBytes += piece.bytes
      if (this.#isClosed || partition.log !== log || !partition.online) return
      if (piece.damage !== null) onDamage(partition, piece.damage)
      // The read counts against the rate even if the log has ended.
      if (piece.bytes > 0) await this.#pauses.wait((piece.bytes * 1000) / rate)
      if (piece.isLast) return
    }
  }

  /** Returns the rate; waits while the scrubber is disabled. */
  async #rate(): Promise<number> {
    while (!this.#isClosed) {
      const rate = this.#options.bytesPerSecond()
      if (rate > 0) return rate
      await this.#pauses.wait(offMs)
    }
    return 1
  }

  /** Resolves once no read is in progress. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#pauses.close()
    await this.#running
  }
}
