// Limits on the requests and responses of handlers.

/**
 * Configs in a DescribeConfigs response. Needed because any group name is valid and has default
 * configs, so a small request could ask for a huge response. That many take half a second of
 * processor time (Node 24), in time slices.
 */
export const describedConfigsMax = 100_000

/**
 * Configs of topics, which are counted apart: MirrorMaker and admin tools ask for those of all
 * topics at once, and the topics must exist.
 */
export const topicConfigsMax = 1_000_000

/** Invalid records listed in a Produce response. */
export const recordErrorsMax = 10_000

/** Topics and partitions of a Produce request that is handled without yielding. */
export const producedAtOnceMax = 10_000

/**
 * Topics and partitions of any Produce request. A client names only partitions that this node
 * leads, so this allows for 125,000 topics on one node.
 */
export const producedElementsMax = 250_000

/** Requests above `producedAtOnceMax` in progress on a node: each partition takes some objects. */
export const wideProducesMax = 2
