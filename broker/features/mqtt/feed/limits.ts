// The limits of MQTT's way into the log and out of it.

const kibibyte = 1024
const mebibyte = 1024 * kibibyte

/** A read waits this long at the end of a log. */
export const pollMs = 5_000

/** A read of a range asks for the minimum, and this much for each offset. */
export const offsetBytes = 256
export const readBytesMin = 32 * kibibyte
export const readBytesMax = mebibyte
/** Parsed beyond a shorter range: a fleet that returns together has its messages side by side. */
export const readRecordsMin = 32
/** Reads of ranges at a time, for each partition. */
export const rangeReadsMax = 2

/** About what a parsed message, and each of its headers, take in memory without their contents. */
export const messageBytes = 200
export const headerBytes = 60
/** A page ends at this size in memory, however well its records were compressed. */
export const pageBytesMax = 4 * mebibyte

/**
 * Of each partition, for followers that lag a little. More would outlive the young generation, and
 * cost more than making their messages again.
 */
export const livePagesMax = 4

/** Whatever its topic takes: a message of 64 MiB would end the stream between two nodes. */
export const packetBytesMax = 60 * mebibyte
/** Half a segment of their topic, which is what limits a batch there. */
export const retainedMessageBytesMax = 16 * mebibyte

/** A removed rule still names the records that arrive this long: a publish may wait for 60 s. */
export const removedRuleMs = 70_000
/** Meanwhile a node asks this often where the rule has ended. */
export const leavingCachedMs = 1_000
/** Removed rules that a partition remembers. */
export const closedSpansMax = 100
