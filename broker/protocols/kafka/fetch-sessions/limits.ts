// Limits of fetch sessions.

/**
 * Partitions of all sessions, some 200 bytes each, and in a wide session one listener. Beyond this,
 * new sessions replace others or are not created: then the client sends all its partitions each
 * time.
 */
export const sessionPartitionsMax = 500_000

/** Partitions processed between two looks at the clock: a few microseconds. */
export const partitionsPerStep = 32

/** Largest request without a session that is kept as a simple list. */
export const listedPartitionsMax = 16

/** Largest session whose fetches check all partitions; a wider one has a `SessionWatch`. */
export const narrowPartitionsMax = 16

/**
 * Most marked partitions that a fetch sorts, which cannot be done in time slices. If there are
 * more, it checks all, which are in order.
 */
export const sortedPartitionsMax = 1024

/** A fetch checks all partitions if none has for this long, in case a change left no mark. */
export const lookAtAllMs = 5000

/**
 * A session is not evicted during this time after its creation; one unused for longer is evicted
 * first. As in Kafka.
 */
export const sessionSafeMs = 120_000
