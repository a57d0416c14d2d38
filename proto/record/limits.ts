// Limits on the memory allocated for record bytes, regardless of the sizes that they claim.

/**
 * Default limit on the decompressed size of one batch. Text compresses to a tenth with gzip or
 * zstd, so a batch of `message.max.bytes` (1 MiB by default) stays far below; this stops
 * decompression bombs.
 */
export const decompressedBytesMaxDefault = 128 * 1024 * 1024

/** Headers of one record. Each costs an object, and an empty one takes two bytes of input. */
export const recordHeadersMax = 100_000

/** Most invalid records listed when a batch is refused. */
export const badRecordsMax = 1000

/** A varint of 32 bits takes at most five bytes, one of 64 bits at most ten. */
export const varintBytesMax = 5
export const varlongBytesMax = 10
