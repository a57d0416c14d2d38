// The limits of RabbitMQ's side of streams.

/** Values in a consumer's x-stream-filter, and the bytes of all. */
export const filterValuesMax = 256
export const filterBytesMax = 4096

/** Between attempts to set the retention of a stream's topic. */
export const retentionRetryMs = 5_000
