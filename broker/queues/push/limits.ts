// Limits of queues that push.

/** Messages and bytes on their way to one consumer from one partition. The last may be larger. */
export const creditMax = 2_000
export const creditBytesMax = 1024 * 1024
/**
 * The bytes for a consumer that has more than that to work on. Its socket will fill up, and what
 * is then on its way stays in the node's memory until the consumer reads again.
 */
export const busyCreditBytesMax = 128 * 1024

/** Messages and bytes that a dispatcher takes from its source at once. */
export const takenMax = 2_000
export const takenBytesMax = 1024 * 1024

/** How far a socket may exceed its limit before messages on their way to it are turned back. */
export const overrunBytesMax = 4 * 1024 * 1024

/** Unsettled messages of one receiver, whatever its prefetch; about 150 bytes each. */
export const receiverLocksMax = 250_000

/** Those of a node: one for so many bytes of its memory limit, up to the maximum. */
export const limitBytesPerLock = 2048
export const nodeLocksMax = 2_000_000

/** What each receiver may hold beyond that, so that others cannot stop it. */
export const receiverLocksMin = 4

/** How long a leader keeps the locks and consumers of a live node that it cannot reach. */
export const absenceMsMax = 30_000

/** How long a request waits for a leader. Longer than a new one may wait for claims. */
export const requestMsMax = 45_000

/** How long a receiver that closes waits until its outcomes are stored. */
export const closeMsMax = 5_000

/** Interval at which unanswered messages are repeated and time limits are checked. */
export const tickMs = 1_000

/** First delay before a partition that could not be opened is tried again. */
export const reopenMs = 10

/** How long the other nodes have to confirm a leader, and the pause before it asks again. */
export const confirmMs = 3_000

/** All queues in the memory of a node: a fraction of its memory limit, up to the maximum. */
export const memoryFraction = 1 / 8
export const memoryBytesMax = 256 * 1024 * 1024

/** An estimate of the objects that a message in memory needs. */
export const messageOverheadBytes = 400

/** A batch for a queue in memory is sent when it has this size. */
export const putBatchBytes = 256 * 1024

/** The pause before a record that has found no room in memory is sent again. It doubles. */
export const putRetryMsMin = 10
export const putRetryMsMax = 1_000

/** Least time between two warnings that a queue in memory has no room. */
export const crowdedWarnEveryMs = 60_000
