// Limits and timeouts of the requests to Kafka Connect.

export const readTimeoutMs = 10_000
/** A validation may connect to the connector's database or service. */
export const changeTimeoutMs = 45_000
export const responseBytesMax = 16 * 1024 * 1024
/** Keys of a config that a browser sends, and characters of one value. */
export const configKeysMax = 1_000
export const configValueMax = 256 * 1024
/** Characters shown of a stack trace or an error message. */
export const traceMax = 20_000
/** A shorter secret is not looked for in other text, where it would match by chance. */
export const searchedSecretMin = 4
