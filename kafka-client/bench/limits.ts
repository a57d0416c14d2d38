// Limits and thresholds of the benchmark. docs/operating/benchmarking.md names them.

/** Requests in progress at one broker, and batches of one partition: as Kafka's Java producer. */
export const inFlightMax = 5
/** Batch bytes in one request, unless one batch is larger: that producer's max.request.size. */
export const requestBytesMax = 1024 * 1024
/** That producer's retry.backoff.ms. It does not grow, as it adds to the measured latency. */
export const retryBackoffMs = 100

export const recordBytesMax = 64 * 1024 * 1024
export const ratePerSecondMax = 100_000_000
/** Keeps the number of records an exact integer at the highest rate. */
export const durationMsMax = 30 * 86_400_000

/** Filler of records: more than a batch holds, so that compression finds no repeats. */
export const fillerBytes = 4 * 1024 * 1024

/** How long after the end of the run the records that were due may still be sent. */
export const catchUpMs = 5_000
/** How long the last responses and records are awaited when the user has stopped the run. */
export const stopTimeoutMs = 2_000
/** The consumer gives up on missing records after this time without any. */
export const consumerSilenceMs = 10_000
export const progressIntervalMs = 1_000

/** A run below this fraction of its desired rate has not reached it. */
export const reachedFraction = 0.95
/** The tool is the bottleneck if its thread is busy for a larger fraction of the time. */
export const busyFractionMax = 0.85
/** The tool's own delays distort the result if their p99 is above this. */
export const timerDelayMsMax = 10
export const timerIntervalMs = 10
