// Limits on the memory that clients can use in the transaction coordinator.

/** Transactional ids of one partition of `__transaction_state`. */
export const transactionalIdsPerPartitionMax = 100_000

/** Fraction of the heap's limit for the transactional ids that one node coordinates. */
export const transactionalIdsHeapFraction = 1 / 2

/**
 * Memory of a transactional id between its transactions. The overhead was measured with 70,000 of
 * them (Node 24); a character may take two bytes.
 */
export function transactionalIdBytes(transactionalId: string): number {
  return 480 + 2 * transactionalId.length
}

/** Partitions of one transaction: about what fits in a record of 1 MiB, which limits Kafka. */
export const partitionsPerTransactionMax = 250_000

/** Markers in one request to another broker. */
export const markersPerRequestMax = 5_000

/** Transactions in one request to a coordinator. */
export const joinsPerRequestMax = 1_000
