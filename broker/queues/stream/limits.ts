// The limits of streams.

const mebibyte = 1024 * 1024

/** Of one read, unless its first batch is larger. */
export const readBytes = mebibyte / 4
/** Reads of a node at each leader. */
export const concurrentReadsMax = 4
/** What a page may take once it is decompressed and parsed. */
export const pageBytesMax = 4 * mebibyte
/** About what a parsed record, and each of its headers, takes besides its bytes. */
export const recordBytes = 300
export const headerBytes = 150

/** The pages that a node keeps, and their share of a memory limit. */
export const cachedBytesMax = 32 * mebibyte
export const cachedFraction = 1 / 32
/** Of one stream, because they are searched one by one. */
export const cachedPagesMax = 128

/** Batches without a message that the search for the last one passes over. */
export const lastBatchesMax = 100

/** Records of a consumer's turn. */
export const turnRecordsMax = 64

/** A leader answers after this time, also without a new record. */
export const waitMs = 10_000
