// Bounds on what share partitions keep.

/**
 * Offsets between the start of a share partition and its end that were delivered, or may be again:
 * a record that nobody finishes holds up those behind it only so far.
 */
export const windowOffsetsMax = 50_000

/** Runs of offsets alike, some 100 bytes each; stored they take 20. */
export const runsMax = 5_000

/** Share partitions of all groups that a broker keeps, some 4 KB each where little is acquired. */
export const sharePartitionsMax = 100_000

/** Partitions that all share sessions of a broker name together. */
export const sessionPartitionsMax = 500_000

/** Kafka's bound on the ids that clients make for themselves. */
export const memberIdLengthMax = 36

/** After a failure that may pass, the state is asked for, or told, again. */
export const retryMs = 1_000

/** Read at least, however few records a member asks for: one read costs more than its bytes. */
export const readBytesMin = 16 * 1024

/** Read at most of a queue topic, in which few records may be for the group. */
export const selectedBytesMax = 1024 * 1024

/** Of the value of a header that a group's filter asks for, so much is looked at. */
export const filteredBytesMax = 1024

/** Urgent records that are known ahead of a group, some 8 bytes each. */
export const urgentRecordsMax = 10_000

/** So many times in a row urgent records go before the oldest ones. */
export const urgentInRowMax = 15

/** For one answer, urgent records are read from so many places of the log at most. */
export const urgentReadsMax = 64

/** Before each answer, so far the log is looked through ahead: some 2 ms where it is not compressed. */
export const aheadReadBytes = 256 * 1024
export const aheadReadsMax = 8

/** From so many records on that nobody has looked at, that is done in the background. */
export const backlogRecordsMin = 500

/** Of records whose state changes together, so many leave a trace at most. */
export const tracedAtOnceMax = 500

/** Of a group whose lag is asked for, so long at most is spent on what has expired. */
export const settleMsMax = 1_000

/** Compressed batches up to this size are looked into on the event loop: see log/limits.ts. */
export const packedHereMax = 64 * 1024
export const unpackedHereMax = 256 * 1024

/** Of share partitions that the store refuses one is told of so often. */
export const refusalsToldEveryMs = 60_000

/** Dead letters in a batch, and the bytes of one: they are built in memory. */
export const deadLettersPerBatchMax = 500
export const deadLetterBytesMax = 1024 * 1024

/** Kafka's number of attempts, for groups that rather lose a dead letter than wait. */
export const deadLetterAttemptsMax = 5

/** The longest pause between two attempts to write dead letters; the first is `retryMs`. */
export const deadLetterRetryMsMax = 60_000

/** A dead letter may be given up, too: so many of them may follow from one record. */
export const deadLetterHopsMax = 16
