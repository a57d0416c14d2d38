// The limits of AMQP's formats.

/** Names, routing keys and most properties have one byte for their length. */
export const shortStringBytesMax = 255

/** Tables and arrays within each other. They are read by recursion; `x-death` needs four levels. */
export const tableDepthMax = 32

/** The smallest frame size that peers may agree on. */
export const frameBytesMin = 4096
/** The limit until they have agreed, as in RabbitMQ. */
export const handshakeFrameBytesMax = 8192
/** The largest, as in RabbitMQ. Properties must fit one frame, so it bounds tables, too. */
export const frameBytesMax = 131_072
