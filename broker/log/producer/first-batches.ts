// Handles the first batch of an unknown producer if its sequence number is not 0. An earlier batch
// may have been refused because the partition or its leader was just starting; if the later one
// were written, the earlier would be out of order forever. So such a batch is refused once. Clients
// resend it only after all earlier ones are settled: if it comes again, there is no earlier one,
// and the log has forgotten the producer, or the topic was recreated. If too many are pending, some
// are accepted at once.

import { firstBatchesMax } from '../limits.ts'

interface Refused {
  readonly epoch: number
  readonly sequence: number
}

export class FirstBatches {
  /** The refused batch with the lowest sequence of each producer, oldest first. */
  readonly #refused = new Map<number, Refused>()

  /** Whether to refuse the batch, to be sent again. */
  refuses(producerId: number, { epoch, sequence }: Refused): boolean {
    if (sequence <= 0) return false
    const known = this.#refused.get(producerId)
    if (known !== undefined && known.epoch === epoch && known.sequence <= sequence) {
      return known.sequence < sequence
    }
    if (known === undefined && this.#refused.size >= firstBatchesMax) {
      const [oldest = producerId] = this.#refused.keys()
      this.#refused.delete(oldest)
      return false
    }
    this.#refused.set(producerId, { epoch, sequence })
    return true
  }

  /** Call when the log knows the producer, or when an earlier batch may be outstanding again. */
  forget(producerId: number): void {
    if (this.#refused.size > 0) this.#refused.delete(producerId)
  }

  clear(): void {
    this.#refused.clear()
  }
}
