// Limits of the log layer.

/** File descriptors that all logs together may keep open, however many clients are connected. */
export const openFilesReserved = 1000
/** The same while the process has descriptors to spare: two for each of 10,000 partitions. */
export const openFilesMax = 20_000

/**
 * A producer's compressed batch may decompress to this size, or to this multiple of
 * max.message.bytes if that is more. Producers fill batches up to a megabyte, or to
 * max.message.bytes.
 */
export const decompressedBytesLimit = 32 * 1024 * 1024
export const compressionRatioMax = 8

/**
 * Most bytes decompressed or compressed on the event loop: less than a millisecond of gzip. Larger
 * batches go to the unpacking thread.
 */
export const inlineDecompressedBytesMax = 256 * 1024
/** Decompressed bytes after which V8 runs a small collection. */
export const decompressedBytesPerCollection = 8 * 1024 * 1024
/**
 * Larger compressed batches are assumed to exceed `inlineDecompressedBytesMax`: records compress
 * to about a quarter.
 */
export const inlineCompressedBytesMax = inlineDecompressedBytesMax / 4
/** Largest uncompressed batch checked on the event loop: a millisecond or two. */
export const inlineCheckedMax = 4 * 1024 * 1024

/** Records checked between two looks at the clock: some 20 microseconds. */
export const recordsPerStep = 1000

/** Pages of index files kept in memory, 4 KiB each, for all logs together. */
export const indexPagesMax = 1024

/** Index entries that a log buffers before it writes full pages of them to the file. */
export const indexTailBytesMax = 8192

/** Read positions remembered per log, so that a reader that continues needs no index look-up. */
export const readHintsMax = 16

/** Largest synchronous read at a log's end: its copy takes about 10 microseconds. */
export const tailBytesMax = 32 * 1024

/** Smallest read that is sent straight from the file; fewer bytes are cheaper to copy. */
export const rangeBytesMin = 128 * 1024
/** Largest such read: its two ends are taken as a sign that the page cache has all of it. */
export const rangeBytesMax = 8 * 1024 * 1024

/** Ranges without visible records that are remembered per log. */
export const unseenRunsMax = 16

/**
 * How many bytes a fetch searches for the next batch with visible records, in pieces: some 20 ms.
 * The next fetch continues there.
 */
export const searchCostMax = 16 * 1024 * 1024
export const searchPieceBytes = 256 * 1024
/** Smallest cost counted for a piece: it takes a read, and perhaps opening a file. */
export const searchPieceCostMin = 16 * 1024

/** Size of the reads of scans (recovery, time look-ups, producer replay). */
export const scanChunkBytes = 1024 * 1024

/**
 * Batches remembered per producer, as in Kafka: as many as a client may have in flight and resend.
 */
export const producerBatchesMax = 5

/** A producer in one log: 460 bytes with one batch, 810 with five (70,000 of them, Node 24). */
export const producerBytes = 810
/** Fraction of the heap's limit for the producers of all logs. */
export const producersHeapFraction = 1 / 2
/**
 * Even for lack of memory, a producer is kept this long after its last batch came: the default time
 * for which librdkafka retries one, and longer than Java's.
 */
export const producerKeptMsMin = 300_000
/** While new producers come, those of all logs are counted this often. */
export const producersCountedForMs = 1000

/**
 * Logs opened or recovered at the same time at start: enough for the thread pool's four threads.
 */
export const concurrentLogOpensMax = 8

/** Recovery snapshots that wait in memory to share one write of the recovery points. */
export const recoverySnapshotsPerCheckpoint = 64

/** Logs whose retention shares one write of the log start offsets. */
export const retentionLogsPerCheckpoint = 128
/** Logs that the cleaner checks before it yields to requests. */
export const cleanerChecksPerTurn = 128

/** Logs closed at the same time: files in use stay open, also beyond the limit of open files. */
export const concurrentLogClosesMax = 32
/**
 * Logs created, and logs deleted, at the same time, which leaves threads for clients. While a topic
 * of 2,000 partitions was created, a producer had a p99 of 5 ms with 2, and 8 to 12 ms with 8
 * (2-core VM).
 */
export const concurrentLogChangesMax = 2
/**
 * This many new logs of a directory, as for the internal topics, are created as fast as possible.
 * That takes processor time from clients, so further ones are paced.
 */
export const newLogsUnpacedMax = 256
/**
 * While three nodes on two cores created 3,000 logs each, a producer's median wait was 21 ms with
 * this many at a time, and 55 ms without the limit.
 */
export const newLogsPacedAtOnce = 3

/**
 * A closed segment with this much to sync takes turns with the others of its log directory. Less
 * takes a slow disk about a tenth of a second.
 */
export const largeSyncBytes = 16 * 1024 * 1024

/**
 * How long writes to a log may pause while its replica switches to another log directory: less than
 * the clients' request timeout.
 */
export const writePauseMsMax = 5000

/** Log directories remembered for partitions that do not exist yet. */
export const moveRequestsMax = 10_000

/** Free space is checked at most this often while there are appends. */
export const spaceCheckIntervalMs = 1000
/** The reserve unless one is configured: 256 MiB would leave nothing of a small volume. */
export const reserveBytesMax = 256 * 1024 * 1024
export const reserveFractionMax = 0.1

/** Kafka's limit for the length of a folder's name. */
export const directoryNameMax = 255

/** Relative offsets in indexes are signed 32-bit integers. */
export const relativeOffsetMax = 0x7fff_ffff
