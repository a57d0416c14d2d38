// What all queues and receivers of a node share, sized by its memory limit. Owns the counts.

import {
  limitBytesPerLock,
  memoryBytesMax,
  memoryFraction,
  nodeLocksMax,
  receiverLocksMax,
  receiverLocksMin,
} from './limits.ts'

/** The messages of queues in memory. */
export class MessageBudget {
  readonly bytesMax: number
  usedBytes = 0

  constructor(limitBytes: number) {
    this.bytesMax = Math.min(memoryBytesMax, Math.floor(limitBytes * memoryFraction))
  }

  /** A queue may have as much as stays free, so that a few long ones do not stop the others. */
  admits(sizeBytes: number, { queueBytes }: { readonly queueBytes: number }): boolean {
    // A message that is larger than the whole budget would wait for ever.
    return this.usedBytes === 0 || queueBytes + sizeBytes <= this.bytesMax - this.usedBytes
  }
}

interface Holder {
  readonly lockCount: number
  refillSoon(): void
}

/** The unsettled messages of receivers. */
export class LockBudget {
  readonly #countMax: number
  readonly #refused = new Set<Holder>()
  #count = 0

  constructor(limitBytes: number) {
    this.#countMax = Math.min(nodeLocksMax, limitBytes / limitBytesPerLock)
  }

  /** A holder that is refused is refilled when there may be room. */
  admits(holder: Holder): boolean {
    const countMax = this.#count < this.#countMax ? receiverLocksMax : receiverLocksMin
    if (holder.lockCount < countMax) return true
    this.#refused.add(holder)
    return false
  }

  take(): void {
    this.#count++
  }

  give(holder: Holder): void {
    this.#count--
    if (this.#refused.size === 0) return
    for (const refused of this.#count < this.#countMax ? this.#refused : [holder]) {
      if (this.#refused.delete(refused)) refused.refillSoon()
    }
  }
}
