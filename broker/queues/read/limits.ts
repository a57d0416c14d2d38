// The limits of reading a partition.

const mebibyte = 1024 * 1024

/** Of one read, unless its first batch is larger. */
export const readBytes = mebibyte / 4
/** Reads of a node at each leader, besides those that wait at the end of a log. */
export const concurrentReadsMax = 32
/** How long a watch tries to reach a leader, before its readers learn of the failure. */
export const watchPatienceMs = 10_000

/** A page takes no further batch once it has decompressed this much. */
export const pageBytesMax = 4 * mebibyte
/** Records of a part of a page: a reader passes over fewer than these to find its offset. */
export const partRecordsMax = 32
/** About what a page, and each of its parts, takes besides the bytes of its records. */
export const objectBytes = 200

/** What a node keeps of its reads, and the share of a memory limit that it may take. */
export const cachedBytesMax = 32 * mebibyte
export const cachedFraction = 1 / 32
/** Readers that keep up get small pages, and nobody comes back for old ones. */
export const cachedCountMax = 2_048
/** Nothing is kept for longer: retention or compaction may have removed it. */
export const cachedMs = 5_000
