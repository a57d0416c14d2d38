// Guards for transactional writes whose transaction is being verified with the coordinator
// (KIP-890). A batch is appended only if its guard is still valid. A transaction marker invalidates
// it, so that a late batch cannot start a transaction that is never ended.

declare const isGuard: unique symbol

/** Compared by identity. */
export interface TransactionGuard {
  readonly [isGuard]?: true
}

interface Verification {
  readonly guard: TransactionGuard
  /** When the producer last asked for the guard. */
  takenAtMs: number
  epoch: number
  /**
   * The lowest first sequence seen in this epoch. Batches with a higher one are refused until that
   * batch is written: a retry may bring it after them.
   */
  lowestSequence: number
}

export interface GuardedBatch {
  readonly producerId: number
  readonly epoch: number
  /** Sequence number of its first record. */
  readonly sequence: number
  /** Sequence number of its last record; absent for a batch without sequence numbers. */
  readonly lastSequence?: number
}

export class TransactionGuards {
  readonly #byProducer = new Map<number, Verification>()

  get size(): number {
    return this.#byProducer.size
  }

  has(producerId: number): boolean {
    return this.#byProducer.has(producerId)
  }

  take({ producerId, epoch, sequence }: GuardedBatch, nowMs: number): TransactionGuard {
    const known = this.#byProducer.get(producerId)
    if (known === undefined) {
      const guard: TransactionGuard = {}
      this.#byProducer.set(producerId, { guard, takenAtMs: nowMs, epoch, lowestSequence: sequence })
      return guard
    }
    known.takenAtMs = nowMs
    if (epoch > known.epoch || (epoch === known.epoch && sequence < known.lowestSequence)) {
      known.epoch = epoch
      known.lowestSequence = sequence
    }
    return known.guard
  }

  holds(producerId: number, guard: TransactionGuard): boolean {
    return this.#byProducer.get(producerId)?.guard === guard
  }

  /** Undefined if no batch of the producer is being verified. */
  lowestSequence(producerId: number): number | undefined {
    return this.#byProducer.get(producerId)?.lowestSequence
  }

  release(producerId: number): void {
    this.#byProducer.delete(producerId)
  }

  /**
   * Invalidates the guard of the transaction that a marker ends. If markers have a higher epoch
   * than their transaction, a guard of the same epoch belongs to the next transaction and stays.
   */
  releaseBy(
    producerId: number,
    { epoch, endsOwnEpoch }: { readonly epoch: number; readonly endsOwnEpoch: boolean },
  ): void {
    const known = this.#byProducer.get(producerId)
    if (known === undefined) return
    if (known.epoch < epoch || (endsOwnEpoch && known.epoch === epoch)) {
      this.#byProducer.delete(producerId)
    }
  }

  /** Removes guards that were not asked for within `expirationMs`: their clients have gone. */
  expire(nowMs: number, expirationMs: number): void {
    for (const [producerId, { takenAtMs }] of this.#byProducer) {
      if (nowMs - takenAtMs >= expirationMs) this.#byProducer.delete(producerId)
    }
  }

  clear(): void {
    this.#byProducer.clear()
  }
}
