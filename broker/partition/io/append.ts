// Appends to a partition that this node leads, for all writers and protocols: enforces
// min.insync.replicas, appends the batch, and waits for the replicas that `acks` requires. Batches
// of clients pass through client-appends.ts first.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { WriteWaiter } from '../../log/append/pending-write.ts'
import type { Append, AppendOptions, AppendOrigin } from '../../log/partition-log.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { CommitWaiter } from '../replica/commit-waits.ts'
import type { Leading } from '../replica/leading.ts'

/**
 * Replicas that must have a batch: the leader, or the whole ISR of at least min.insync.replicas.
 */
export type Acks = 'leader' | 'all'

export interface AppendRequest {
  /** At least as long as a batch header. */
  readonly batch: Buffer
  readonly origin: AppendOrigin
  readonly acks: Acks
  readonly checks?: Omit<AppendOptions, 'leaderEpoch' | 'origin'>
}

export interface AckOptions {
  readonly acks: Acks
  /** Timeout for replication, counted from the leader's write. */
  readonly timeoutMs: number
}

export interface AckWaiter {
  /** `failure` is null if the required replicas have the batch. */
  onAck(failure: Error | null): void
}

/** Appends synchronously, which assigns the offsets. Throws a BrokerError if it is refused. */
export function appendTo(leading: Leading, request: AppendRequest): Append {
  const { batch, origin, acks, checks } = request
  if (acks === 'all') requireIsr(leading)
  return leading.append(batch, origin, checks)
}

function requireIsr(leading: Leading): void {
  if (!leading.isUnderMinIsr) return
  const { isrSize, isrSizeMin } = leading
  const text = `${isrSize} replicas are in sync, min.insync.replicas is ${isrSizeMin}`
  throw new BrokerError('NOT_ENOUGH_REPLICAS', text)
}

/** Calls `waiter` when the append is acknowledged or has failed, possibly synchronously. */
export function whenAcked(
  leading: Leading,
  append: Append,
  ackOptions: AckOptions,
  waiter: AckWaiter,
): void {
  append.write.wait(new Acknowledgement(leading, append, ackOptions, waiter))
}

/** Resolves when the append is acknowledged; otherwise rejects with a BrokerError. */
export function acked(leading: Leading, append: Append, ackOptions: AckOptions): Promise<void> {
  return new Promise((resolve, reject) =>
    whenAcked(leading, append, ackOptions, {
      onAck: (failure) => (failure === null ? resolve() : reject(failure)),
    }),
  )
}

class Acknowledgement implements WriteWaiter, CommitWaiter {
  readonly #leading: Leading
  readonly #append: Append
  readonly #ackOptions: AckOptions
  readonly #waiter: AckWaiter

  constructor(leading: Leading, append: Append, ackOptions: AckOptions, waiter: AckWaiter) {
    this.#leading = leading
    this.#append = append
    this.#ackOptions = ackOptions
    this.#waiter = waiter
  }

  onWriteEnd(failure: Error | null): void {
    const isEnough = this.#ackOptions.acks === 'leader' && !this.#leading.handover?.isOffered
    if (failure !== null || isEnough) return this.#waiter.onAck(failure)
    this.#leading.whenCommitted(this.#append, this.#ackOptions.timeoutMs, this)
  }

  onCommit(error: KafkaErrorName | null): void {
    if (error === null) return this.#waiter.onAck(null)
    const text = 'the batch was written, but is not known to be committed'
    this.#waiter.onAck(new BrokerError(error, text))
  }
}
