// Limits for the responses of a registry, which are untrusted.

export const registryTimeoutMs = 5_000
/** Size of one response: a schema with its metadata, or a list of subjects. */
export const responseBytesMax = 16 * 1024 * 1024
export const subjectsMax = 1_000_000
export const concurrentRequestsMax = 4
/** Characters that indenting a schema may add. */
export const indentationMax = 4_000_000
/** Schemas in the cache. */
export const schemasMax = 200
/** How long a failure to load a schema is cached. */
export const failureKeptMs = 10_000
