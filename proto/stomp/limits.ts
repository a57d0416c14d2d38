// The limits of STOMP's frames.

/** As in RabbitMQ. */
export const bodyBytesMax = 4 * 1024 * 1024

/** Of the command and all headers. With these two, they always fit a frame of AMQP. */
export const headBytesMax = 64 * 1024
export const headersMax = 1_000
