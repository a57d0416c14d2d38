// The limits of streams.

/** Batches without a message that the search for the last one passes over. */
export const lastBatchesMax = 100

/** Records of a consumer's turn. */
export const turnRecordsMax = 64

/** A leader answers after this time, also without a new record. */
export const waitMs = 10_000
