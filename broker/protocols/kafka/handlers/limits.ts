// Limits on the responses of handlers.

/**
 * Configs in a DescribeConfigs response, as many as 2,500 topics have. Needed because any group
 * name is valid and has default configs, so a small request could ask for a huge response. That
 * many take half a second of processor time (Node 24), in time slices.
 */
export const describedConfigsMax = 100_000

/** Invalid records listed in a Produce response. */
export const recordErrorsMax = 10_000
