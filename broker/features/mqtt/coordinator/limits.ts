// The limits and intervals of a shard of the sessions' coordinator.

const mebibyte = 1024 * 1024

/** Unacknowledged messages of a stored session. All of them are in each of its writes. */
export const inFlightMax = 128
/** The same for a member of a shared subscription; less than its block of packet ids. */
export const shareInFlightMax = 64
export const shareMembersMax = 1_000
/** Estimated memory of a stored client, without its texts, will and subscriptions. */
export const memberBytes = 1_500

/** QoS 2 that waits for one partition, from which more is refused. Wills are always taken. */
export const laneBytesMax = 32 * mebibyte
export const laneBatchBytes = mebibyte / 2
/** Deliveries to one node that wait for a commit. */
export const uncommittedBytesMax = 8 * mebibyte

/** What a message in the outbox leaves of a batch, for the records that are committed with it. */
export const batchReserveBytes = mebibyte
/**
 * A shard whose write takes longer serves nobody until it ends, or its queue would grow. It is
 * longer than any pause of a replica that the controllers tolerate.
 */
export const stalledMs = 10_000

export const sweepMs = 250
/** Least time between two checkpoints. Each session that one must write adds to it. */
export const checkpointMs = 2_000
export const checkpointMsPerSession = 1

/** How long a connection still counts after another one has asked for its session. */
export const takeoverMs = 5_000
/** The same, after its node was fenced or restarted: this node's metadata may be behind. */
export const fencedMs = 3_000
/** The same, while its node is alive but has not attached it. */
export const detachedMs = 30_000
/** Connections that wait for one session. Beyond it the oldest is refused. */
export const arrivalsMax = 16
