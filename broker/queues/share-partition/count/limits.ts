// The limits of counting the records of a log.

/** Points that describe the holes of one log, 16 bytes each. Beyond it some are read again. */
export const holePointsMax = 4_096
/** Runs of dead letters that one partition keeps track of. With more, their number is unknown. */
export const letterRunsMax = 100_000
export const countReadBytes = 256 * 1024
/** Of all logs of a broker. */
export const concurrentCountReadsMax = 2
/** A log that is no queue is not read for a count if more than this would have to be read. */
export const plainTopicBytesMax = 64 * 1024 * 1024
/** How long callers wait for the reads of one log, which then go on without them. */
export const countWaitMs = 1_500
