// What a node's /readyz says for the operator to act on. Other releases compare these words.

/** A controller that has never been part of a quorum, or has lost its disk. */
export const emptyMetadataLog = 'the metadata log is empty: this controller waits for a quorum'
