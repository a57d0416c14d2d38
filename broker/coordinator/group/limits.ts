// Limits on the memory that clients can use in the group coordinator. Kafka only limits the size of
// a group (group.max.size) and of an offset's metadata, which does not protect a broker from a
// hostile client.

/** Groups of one partition of `__consumer_offsets`. A group without offsets costs about 1 KiB. */
export const groupsPerPartitionMax = 50_000

/**
 * Members of one group, even if group.max.size is higher. With 100 bytes per member, a larger group
 * does not fit in a batch.
 */
export const membersPerGroupMax = 50_000

/**
 * Member ids that were assigned to clients (KIP-394) and not used yet, per group. The oldest is
 * dropped for a new one.
 */
export const pendingMembersMax = 5_000

/**
 * Names and metadata of all protocols of one member. The chosen protocol of all members must fit in
 * one batch of `__consumer_offsets` (1 MiB by default), so larger ones could not be stored anyway.
 */
export const memberProtocolsBytesMax = 4 * 1024 * 1024

/**
 * Estimated memory of the members of all groups that one node coordinates: their ids, protocols,
 * subscriptions, classic assignments and topologies. 10,000 members with 100 topics each count as
 * about 70 MiB.
 */
export const membersBytesMax = 512 * 1024 * 1024

/** Fraction of the heap's limit for those members, if that is less. */
export const membersHeapFraction = 1 / 4

/**
 * Share of the heap's limit for the groups that one node coordinates, without their members, and
 * for their committed and pending offsets. 1 GiB holds five million offsets without metadata.
 */
export const offsetsHeapFraction = 1 / 2

/**
 * Share of the offsets' limit by which offsets of open transactions may exceed it, if they replace
 * committed offsets that are at least as large. With members and offsets at their limits too,
 * groups take seven eighths of the heap.
 */
export const pendingReserveFraction = 1 / 4

/**
 * Memory of a protocol besides its name and metadata, which may be empty: 248 bytes of heap,
 * measured with a million of them (Node 24).
 */
export const protocolOverheadBytes = 248

/**
 * Length of group ids, member ids, instance ids and client ids: the maximum of the records' int16
 * field.
 */
export const identifierBytesMax = 0x7fff

/**
 * How long a new member of a classic group may wait for its first JoinGroup response, as in Kafka:
 * it cannot send heartbeats meanwhile.
 */
export const newMemberJoinTimeoutMs = 300_000

/**
 * How long a rebalance waits for a new member whose connection closed during its JoinGroup. Enough
 * to reconnect, and much shorter than the session timeout that Kafka waits for.
 */
export const abandonedJoinGraceMs = 3_000

/**
 * Size of the assignments in one SyncGroup. By default, a record half that large does not fit in a
 * batch; above this limit the coordinator does not even try.
 */
export const assignmentsBytesMax = 8 * 1024 * 1024

/**
 * Total of a streams group's subtopologies, their topics and their copartition groups. Computing
 * the internal topics takes quadratic time in the worst case: 0.3 s (2 shared cores).
 */
export const topologySizeMax = 5_000

/** Tasks of a streams group; assigning that many takes 0.3 s (2 shared cores). */
export const tasksPerGroupMax = 100_000

/** Names of deleted topics that are remembered, to recognize late commits for them. */
export const deletedTopicNamesMax = 10_000

/** Partitions in one OffsetCommit. By default a batch holds about 8,000 commits. */
export const partitionsPerCommitMax = 50_000

/**
 * Size of the group id times the partitions of one commit: a request has the id once, but each of
 * its records repeats it. By default a batch holds 1 MiB.
 */
export const groupIdBytesPerCommitMax = 16 * 1024 * 1024

/** The records of misplaced groups in one request: well below the limit of a gRPC message. */
export const handoverBytesMax = 8 * 1024 * 1024
