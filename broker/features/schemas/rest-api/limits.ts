// The limits of the schema registry's API. Those of schemas are in broker/features/schemas.

/** Of a request's JSON, which is parsed in one step. */
export const bodyBytesMax = 2 * 1024 * 1024
/** As for HTTP's headers. Kafka's protocol could carry more. */
export const urlCharsMax = 16 * 1024
/** Of a set of rules, which is stored as it comes. */
export const depthMax = 11

/** Of reads, and of other requests. Further ones wait, and users take turns. */
export const concurrentRequestsMax = 32
/** Of one user, whose requests stay when their connections close. Further ones get a 503. */
export const requestsWaitingMax = 2_000
