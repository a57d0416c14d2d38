// Stores the changes of a loaded share partition. One write runs at a time, and changes made
// meanwhile go into the next. Owns the retries, and those who wait for a write.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Persister, SharePartitionKey } from '../../coordinator/share/persister.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import type { WindowWrite } from './deliveries.ts'
import { retryMs } from './limits.ts'
import type { LoadedDeliveries } from './load.ts'
import type { ShareMetrics } from './share-metrics.ts'
import { clientError, isPassing } from './store-errors.ts'
import type { DeliverySettings } from './types.ts'

export interface StateWritesOptions extends LoadedDeliveries {
  readonly key: SharePartitionKey
  readonly leaderEpoch: number
  readonly persister: Persister
  readonly settings: () => DeliverySettings
  readonly clock: Clock
  readonly timers: Timers
  readonly metrics: ShareMetrics
  readonly onWritten: (error: KafkaErrorName | null) => void
}

type Outcome = KafkaErrorName | null

export class StateWrites {
  readonly #options: StateWritesOptions
  /** By the number of the write. */
  readonly #outcomes = new Map<number, PromiseWithResolvers<Outcome>>()
  #begun = 0
  #lastStored = 0
  /** The highest start offset that the store is known to have. */
  #storedStart: number
  /** The highest that it may have. */
  #sentStart: number
  /** The last write that a member's acknowledgement waits for. */
  #lastUrgentWrite = 0
  #current: Promise<void> | null = null
  #retry: { cancel(): void } | null = null
  #isClosed = false

  constructor(options: StateWritesOptions) {
    this.#options = options
    this.#storedStart = options.startOffset
    this.#sentStart = options.startOffset
  }

  /** Resolves when the write in progress has ended; null if there is none. */
  get current(): Promise<void> | null {
    return this.#current
  }

  get lastStored(): number {
    return this.#lastStored
  }

  /** Resolves with the error for a member whose acknowledgement is in this write, or null. */
  acknowledged(write: number): Promise<Outcome> {
    this.#lastUrgentWrite = write
    return this.#outcomeOf(write)
  }

  /** Resolves once all changes so far are stored; with false if it is closed before. */
  async stored(): Promise<boolean> {
    // A change may have been left for the next write, which nothing else need cause.
    this.store()
    const write = this.#begun + (this.#options.deliveries.isWriteDue ? 1 : 0)
    while (this.#lastStored < write && !this.#isClosed) {
      // The write that was in progress has left nothing to store.
      if (this.#current === null && !this.#options.deliveries.isWriteDue) return true
      await this.#outcomeOf(this.#begun + (this.#current === null ? 1 : 0))
    }
    return this.#lastStored >= write
  }

  #outcomeOf(write: number): Promise<Outcome> {
    const outcome = this.#outcomes.get(write) ?? Promise.withResolvers<Outcome>()
    this.#outcomes.set(write, outcome)
    return outcome.promise
  }

  /** Starts a write if one is due. */
  store(): void {
    const write = this.#isClosed ? null : this.#options.deliveries.beginWrite()
    if (write === null) return
    this.#retry?.cancel()
    this.#begun++
    this.#sentStart = Math.max(this.#sentStart, write.startOffset)
    this.#current = this.#write(write)
  }

  async #write(write: WindowWrite): Promise<void> {
    const { persister, key, stateEpoch, leaderEpoch, deliveries } = this.#options
    const { clock, timers, settings, metrics, onWritten } = this.#options
    const sinceMs = clock.monotonicMs()
    let error: Outcome
    try {
      error = await persister.write(key, { ...write, stateEpoch, leaderEpoch })
    } catch {
      error = 'UNKNOWN_SERVER_ERROR'
    }
    this.#current = null
    metrics.onWritten(clock.monotonicMs() - sinceMs, error === null)
    deliveries.endWrite(error === null, clock.monotonicMs(), settings())
    if (error === null) {
      this.#storedStart = Math.max(this.#storedStart, write.startOffset)
      this.#lastStored = this.#begun
    }
    this.#outcomes.get(this.#begun)?.resolve(error === null ? null : clientError(error))
    this.#outcomes.delete(this.#begun)
    onWritten(error)
    if (error === null || this.#isClosed) return
    // If no acknowledgement waits, retry after a delay, or with the next change.
    if (this.#lastUrgentWrite > this.#begun) this.store()
    else this.#retry = timers.schedule(retryMs, () => this.store())
  }

  /**
   * Whether the store has another state by now; null if it did not tell. Also compares the start
   * offset: a reset, or a new group with the same name, may have the same state epoch.
   */
  async isReplaced(): Promise<boolean | null> {
    const { persister, key, stateEpoch, leaderEpoch } = this.#options
    const knownStart = this.#storedStart
    const stored = await persister.readSummary(key, leaderEpoch).catch(() => null)
    if (stored === null) return null
    if (typeof stored === 'string') return isPassing(stored) ? null : false
    const isOwnStart = stored.startOffset >= knownStart && stored.startOffset <= this.#sentStart
    return stored.stateEpoch !== stateEpoch || !isOwnStart
  }

  /** A write in progress still answers its acknowledgements; those of the next get `error`. */
  close(error: KafkaErrorName): void {
    this.#isClosed = true
    this.#retry?.cancel()
    this.#outcomes.get(this.#begun + 1)?.resolve(error)
  }
}
