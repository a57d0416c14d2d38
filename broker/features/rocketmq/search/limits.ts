// The limits of searches for messages, and the sizes of their index.

const mebibyte = 1024 * 1024

/** RocketMQ's clients wait 9 s for a search, and mqadmin 15 s. */
export const searchMs = 7_000
/** The console's other requests wait behind its search, which it can continue. */
export const consoleSearchMs = 3_000
/** After the search, for the answers of its leaders, and again for reading what they have found. */
export const graceMs = 750
/** At one node. */
export const searchesMax = 4
/** Of one search. */
export const concurrentPartitionsMax = 16
export const concurrentMessagesMax = 4
export const foundMessagesMax = 1_000
export const foundBytesMax = 8 * mebibyte

export const readBytes = mebibyte
/** Without an index, a search goes back in steps that double, up to the second number. */
export const stepRecords = { first: 4_096, max: 262_144 }

/** A piece ends at either limit. With this many words, 1 in 1,000 pieces is read in vain. */
export const pieceWordsMax = 16_384
export const pieceBytesMax = 4 * mebibyte
/** Less than this stays without an index: each addition writes a file of 2 MiB. */
export const unindexedBytesMax = 8 * mebibyte
/** A search that has read more than this without an index has the index built. */
export const scannedBytesMax = 4 * unindexedBytesMax
/** How often files are looked for whose records retention has deleted. */
export const sweepEveryMs = 60_000
