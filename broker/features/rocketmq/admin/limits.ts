// The limits and times of mqadmin's requests.

const mebibyte = 1024 * 1024

/** Of the topics or groups that one request changes. */
export const itemsPerRequestMax = 1_000
/** Clients take frames of 16 MiB. */
export const responseBytesMax = 15 * mebibyte
/** Of those with large responses, at one node. */
export const concurrentRequestsMax = 8
/** Requests to leaders that one request makes at a time. */
export const concurrentQueuesMax = 16

/** A request for the second broker of a route follows that for the first within this time. */
export const twinMs = 5_000
export const twinsMax = 10_000

/** About what the reset of one queue takes in memory. */
export const resetBytes = 512
/** A node without consumers of the group keeps a reset this long, for those that reconnect. */
export const resetMs = 60_000

/** Topics, and pairs of a topic and a group, whose rates a node keeps. Each takes about 1.3 KiB. */
export const seriesMax = 20_000
