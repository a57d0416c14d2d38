// The limits of RocketMQ's remoting protocol: RocketMQ's own defaults, where it has one.

const kibibyte = 1024
const mebibyte = 1024 * kibibyte

export const frameBytesMax = 16 * mebibyte
/** Has room for the largest properties, escaped in JSON. */
export const headerBytesMax = 256 * kibibyte
/** Of a body in JSON, such as a heartbeat. */
export const jsonBytesMax = mebibyte
/** Of the body of a message as it is sent, which may be compressed. */
export const bodyBytesMax = 4 * mebibyte
/** Of a body that is decompressed. Consumers get it so, and it must fit into a frame. */
export const plainBytesMax = 15 * mebibyte
/** Their length is a signed number of 16 bits. */
export const propertiesBytesMax = 32_767
export const batchMessagesMax = 20_000
