// The limits of a log directory's journal. Measured on ext4 in a busy VM with two cores.

/**
 * So many files are synced side by side, each for itself, and wait for no other. That leaves one of
 * the pool's four threads for the journal, which halves the CPU time from four files on.
 */
export const directSyncsMax = 3
/** A larger append is not written twice. This fits two batches of a producer's default size. */
export const entryBytesMax = 33 * 1024
/** A group is copied and checksummed on the event loop. */
export const groupEntriesMax = 256
/** A start reads the journal into memory. Far below the default reserve of a log directory. */
export const journalBytesMax = 32 * 1024 * 1024
/** By then Linux writes the files back anyway (vm.dirty_expire_centisecs). */
export const journalAgeMaxMs = 30_000
/** Files synced at a time when a journal ends; leaves threads for appends. */
export const concurrentFilesMax = 2
