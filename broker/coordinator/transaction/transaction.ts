// The state of a transactional id: its producer and current transaction (KIP-98, KIP-890).
// Immutable; a new state is valid when it has been written.

/** The index is the number in Kafka's records; the last two are never stored. */
export const transactionStates = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const

export type TransactionState = (typeof transactionStates)[number]

export type TopicPartitions = ReadonlyMap<string, ReadonlySet<number>>

export interface Transaction {
  readonly transactionalId: string
  readonly producerId: number
  /** The previous producer id, whose epochs were used up; -1: none. */
  readonly previousProducerId: number
  /** The producer id for the next transaction; -1: unchanged. */
  readonly nextProducerId: number
  readonly producerEpoch: number
  /**
   * The producer's epoch before the last increase, by which its retries and its recovery
   * (recovery.ts) are recognized; -1 if no earlier epoch is accepted.
   */
  readonly lastProducerEpoch: number
  readonly timeoutMs: number
  readonly state: TransactionState
  readonly partitions: TopicPartitions
  /** Wall-clock time; -1 from InitProducerId until the next transaction. */
  readonly startMs: number
  readonly lastUpdateMs: number
  /**
   * transaction.version of the client of the transaction; from 2 on each transaction has its own
   * epoch. 0 or `keepsEpoch` (recovery.ts) if the transaction was aborted by its timeout or by
   * InitProducerId.
   */
  readonly clientVersion: number
  /** Which errors the producer gets after a timeout (recovery.ts). */
  readonly knowsAbortableError: boolean
}

export const noProducerId = -1
export const noEpoch = -1
export const noStart = -1
export const noPartitions: TopicPartitions = new Map()

/** From this version on the end of a transaction increases the producer's epoch (KIP-890). */
export const epochPerTransactionSince = 2

/** Clients get lower epochs, so that the coordinator can always fence them with a higher one. */
export const epochMax = 0x7fff

export function isEpochExhausted(epoch: number): boolean {
  return epoch >= epochMax - 1
}

export function isPrepared({ state }: Transaction): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort'
}

/** The epoch for the markers of a transaction, and for the transaction after it. */
export function epochAfter(epoch: number): number {
  return Math.min(epoch + 1, epochMax)
}

export function includesAll(partitions: TopicPartitions, requested: TopicPartitions): boolean {
  for (const [topic, indexes] of requested) {
    const known = partitions.get(topic)
    for (const index of indexes) if (known?.has(index) !== true) return false
  }
  return true
}

export function union(left: TopicPartitions, right: TopicPartitions): TopicPartitions {
  const all = new Map<string, ReadonlySet<number>>(left)
  for (const [topic, indexes] of right) {
    all.set(topic, new Set([...(all.get(topic) ?? []), ...indexes]))
  }
  return all
}

export function countOf(partitions: TopicPartitions): number {
  let count = 0
  for (const indexes of partitions.values()) count += indexes.size
  return count
}
