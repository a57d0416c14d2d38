// The limits of the validation of records.

/** How long a batch, and so its partition, waits for the registry. */
export const lookUpMsMax = 2_000
/** An id is looked up again after this time, as it may have been deleted. */
export const knownForMs = 30_000
/** Of the schemas and subjects that a node keeps. Each id counts as at least `knownCharsMin`. */
export const knownCharsMax = 8 * 1024 * 1024
export const knownCharsMin = 1024

/** What goes to the thread at a time, so that a large batch keeps within its limit on time. */
export const chunkRecordsMax = 2_000
export const chunkBytesMax = 256 * 1024
/** Large batches that are in memory decompressed. */
export const concurrentDecompressionsMax = 2
/** Of the reason for a refusal, which may quote a schema or a record. */
export const reasonCharsMax = 500
