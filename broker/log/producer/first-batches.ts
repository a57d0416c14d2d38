// Handles the first batch of an unknown producer if its sequence number is not 0. An earlier batch
// may have been refused because the partition or its leader was just starting; if the later one
// were written, the earlier would be out of order forever. So such a batch is refused once. Clients
// resend it only after all earlier ones are settled: if it comes again, there is no earlier one,
// and the log has forgotten the producer, or the topic was recreated. Each pending producer counts
// towards the node's memory for producers (producer-memory.ts), which limits their number.

import { producerKeptMsMin } from '../limits.ts'

interface Refused {
  readonly epoch: number
  readonly sequence: number
}

interface Pending extends Refused {
  /** When `expire` first saw it; null until then. */
  seenMs: number | null
}

export class FirstBatches {
  /** The refused batch with the lowest sequence of each producer. */
  readonly #refused = new Map<number, Pending>()

  get size(): number {
    return this.#refused.size
  }

  has(producerId: number): boolean {
    return this.#refused.has(producerId)
  }

  /** Whether to refuse the batch, to be sent again. */
  refuses(producerId: number, { epoch, sequence }: Refused): boolean {
    if (sequence <= 0) return false
    const known = this.#refused.get(producerId)
    if (known !== undefined && known.epoch === epoch && known.sequence <= sequence) {
      return known.sequence < sequence
    }
    this.#refused.set(producerId, { epoch, sequence, seenMs: null })
    return true
  }

  /** Call when the log knows the producer. */
  forget(producerId: number): void {
    if (this.#refused.size > 0) this.#refused.delete(producerId)
  }

  /** Forgets batches that were not resent. If one still comes, it is refused once more. */
  expire(nowMs: number): void {
    for (const [producerId, pending] of this.#refused) {
      pending.seenMs ??= nowMs
      if (nowMs - pending.seenMs >= producerKeptMsMin) this.#refused.delete(producerId)
    }
  }

  clear(): void {
    this.#refused.clear()
  }
}
