// Limits on Produce requests, for their dispatch and their handler.

/** Topics and partitions of a Produce request that is handled without yielding. */
export const producedAtOnceMax = 10_000

/**
 * Topics and partitions of any Produce request. A client names only partitions that this node
 * leads, so this allows for 125,000 topics on one node.
 */
export const producedElementsMax = 250_000

/** Requests above `producedAtOnceMax` in progress on a node: each partition takes some objects. */
export const wideProducesMax = 2
