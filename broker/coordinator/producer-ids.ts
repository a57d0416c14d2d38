// Allocates producer ids from blocks that the controller assigns. The next block is fetched before
// the current one is used up, so that producers do not wait. Ids left over when the broker stops
// are never used (KIP-730).

import type { Controller } from '@samsa/controller/controller'
import { ControllerError } from '@samsa/controller/errors'
import type { ProducerIdBlock } from '@samsa/controller/requests'

/** The next block is fetched when this fraction of the current one is left, as in Kafka. */
const prefetchFraction = 0.1

/**
 * A block this far below the cluster's next id is given up: the controller has skipped the ids that
 * adopted logs may remember.
 */
const behindMax = 1_000_000_000

export class ProducerIds {
  readonly #nodeId: number
  readonly #controller: Controller
  #next = 0
  #end = 0
  #blockSize = 0
  #prefetched: ProducerIdBlock | undefined
  #fetching: Promise<void> | undefined

  constructor(nodeId: number, controller: Controller) {
    this.#nodeId = nodeId
    this.#controller = controller
  }

  /** Rejects with a ControllerError if the controller assigns no block. */
  async next(): Promise<number> {
    // Repeated, because others that waited for the same block may have used it up.
    while (!this.#hasNext()) await this.#fetch()
    const id = this.#next++
    if (this.#prefetched === undefined && this.#isLow()) {
      // If it fails, the next caller without an id fetches again and gets the error.
      this.#fetch().catch(() => undefined)
    }
    return id
  }

  #isLow(): boolean {
    return this.#end - this.#next <= this.#blockSize * prefetchFraction
  }

  /** Whether an id is available; switches to the prefetched block if necessary. */
  #hasNext(): boolean {
    const lowest = this.#controller.image().nextProducerId - behindMax
    if (this.#next < this.#end && this.#next >= lowest) return true
    if (this.#prefetched === undefined) return false
    const { first, count } = this.#prefetched
    this.#prefetched = undefined
    this.#next = first
    this.#end = first + count
    this.#blockSize = count
    return first >= lowest
  }

  #fetch(): Promise<void> {
    this.#fetching ??= this.#allocate().finally(() => {
      this.#fetching = undefined
    })
    return this.#fetching
  }

  async #allocate(): Promise<void> {
    const broker = this.#controller.image().brokers.get(this.#nodeId)
    if (broker === undefined) {
      throw new ControllerError('BROKER_ID_NOT_REGISTERED', 'This broker is not registered yet.')
    }
    this.#prefetched = await this.#controller.allocateProducerIds(this.#nodeId, broker.epoch)
  }
}
