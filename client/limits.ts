// Limits and timeouts of the client.

const mebibyte = 1024 * 1024

/** After this time a request fails; it may still take effect. */
export const requestTimeoutMsDefault = 30_000

/** How long to retry delivering a record or resuming a read: Kafka's default. */
export const deliveryTimeoutMsDefault = 120_000

/**
 * Bounds of the pause between retries. Short at first, as most leader changes take only tens of
 * milliseconds.
 */
export const backoffFirstMs = 20
export const backoffMaxMs = 1_000

/** A read that lasts this long after its first response ends a series of failures. */
export const steadyStreamMs = 1_000

/** How many times in a row to retry immediately with the leader that an error named. */
export const hintsInARowMax = 3

/** A batch is full at this size; by default topics accept at most 1 MiB. */
export const batchBytesDefault = 256 * 1024
export const batchBytesMax = mebibyte - 1024

/** Buffers that a producer keeps for its next batches. */
export const spareBatchesMax = 8

/** Unacknowledged bytes that a producer buffers; beyond that, `send` waits. */
export const bufferBytesDefault = 32 * mebibyte

/** Bytes of the batches sent together in one message of a stream; a larger one goes alone. */
export const messageBytesMax = 2 * mebibyte

/** Bytes that each broker may send ahead of a reader. */
export const flowControlWindowBytes = 4 * mebibyte

/** Bytes of records in one response of a read. */
export const responseBytesDefault = mebibyte

/**
 * How old a topic's known leaders may get before they are requested again, in case no error has
 * shown a change.
 */
export const topicsAgeMaxMs = 60_000

/** How long to wait for an address to answer a request of the Kafka protocol. */
export const kafkaProbeTimeoutMs = 1_000

/** Records that each broker may send ahead of a worker. */
export const prefetchDefault = 100

/**
 * A worker starts as many records at once as its application has lately taken in this time. Those
 * that are still not taken after `startStaleMs` are deferred.
 */
export const startAheadMs = 20
export const startStaleMs = 100

/** How long a close waits for the record that a loop has, and again for the brokers' answers. */
export const closeTimeoutMs = 5_000

/** Unacknowledged records that a worker claims at a new leader: the newest ones. */
export const keptLocksMax = 250_000

/**
 * Whether a broker can be reached directly: how long a first stream waits to learn it, how long the
 * attempt lasts, and when a failed one is made again.
 */
export const reachWaitMs = 500
export const reachTimeoutMs = 5_000
export const reachAgainMs = 30_000

/** The application's function for tokens is not called more often. */
export const tokenReuseMinMs = 1_000

/** Time between a consumer's automatic commits: what a crash makes the group process again. */
export const autoCommitMsDefault = 1_000

/** Characters of an error that a dead letter keeps. */
export const errorLengthMax = 4_096

/**
 * A hung node accepts connections and never answers. A connection gets this long to be set up,
 * and twice as long after each failure, because a look-up in DNS may be slow, too.
 */
export const setupMsFirst = 5_000
export const setupMsMax = 40_000

/** How often connections, silent streams and the health of members are looked at. */
export const checkEveryMs = 1_000

/** How often open streams ask another broker whether their leaders still lead. */
export const leaderWatchMs = 5_000

/** How long a group's coordinator may take to answer a new member. */
export const joinTimeoutMs = 10_000

/** How long a stream may be silent while it owes an answer. */
export const silenceMsMax = 30_000

/** After this time without a way to get records, a member warns. */
export const stalledMs = 10_000

/** After the deadline of a close: the time for aborted handlers to end, and for the last answers. */
export const closeGraceMs = 2_000
