// The limits of a session, wherever it is kept.

const mebibyte = 1024 * 1024

/** Estimated memory of a session's subscriptions and backlog, from which SUBSCRIBE is refused. */
export const sessionBytesMax = 16 * mebibyte
/** From so many entries on, a backlog's ranges grow over records that do not match. */
export const exactRangesMax = 64
/** Fewer records between two of a session's are read and skipped: a second read would cost more. */
export const gapRecordsMin = 256
/** Of a session, at about 8 bytes each in its record. Beyond it the shorter half is forgotten. */
export const gapsMax = 1_024
/** Sessions of a router that keep a page while their clients have no room. Others read it again. */
export const keptPagesMax = 32
/** Records and deliveries after which a router yields to the event loop. */
export const sliceSteps = 50_000
/** Between two rounds of the figures under $SYS, as in Mosquitto. */
export const sysStatsIntervalMs = 10_000
export const retryMs = 200
/** How long a partition is still read after its last filter is gone. */
export const unfollowMs = 10_000

/** Unacknowledged messages of a connection, whatever its Receive Maximum. */
export const unackedMax = 1_024
/** A session's packet ids end here. Each shared subscription has a block of those above. */
export const ownPacketIdMax = 32_767
export const sharePacketIds = 128
export const sharesMax = 256
/** It is in the key of each record of the shared subscription. */
export const shareFilterLengthMax = 1_024
