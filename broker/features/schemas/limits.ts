// The limits that the registry's files share.

const mebibyte = 1024 * 1024

export const subjectCharsMax = 1024
/** A version, as it is stored. */
export const recordBytesMax = 2 * mebibyte
/** Metadata and rules of a version, or a config. They are compared on the event loop. */
export const contractCharsMax = 128 * 1024
/** Ids and versions are int32. */
export const numberMax = 2 ** 31 - 1
/** Ids that a restored or promoted copy leaves out: more than it can have missed. */
export const skippedIds = 10_000
/** The schemas in one answer of a list. */
export const listCharsMax = 16 * mebibyte

/** From this fraction of the heap on nothing is added; more than twice as much is not loaded. */
export const heapFraction = 1 / 4
/** Estimates of memory besides texts: for a record's index entries, and each value of its JSON. */
export const recordOverheadBytes = 300
export const valueOverheadBytes = 64
/** Requests of one user that the leader works on; further ones wait at their nodes. */
export const requestsPerUserMax = 64

/** A request is repeated for this long, which is less than clients wait for it. */
export const retryTimeoutMs = 15_000
export const commitTimeoutMs = 10_000
export const surveyTimeoutMs = 2_000
