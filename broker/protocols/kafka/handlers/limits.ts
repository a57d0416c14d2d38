// Limits on the responses of handlers.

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
