// Limits of one STOMP connection. Those of a frame are in proto/stomp/limits.ts.

/** Each has a channel, of which a connection of AMQP has as many. Reply queues count, too. */
export const subscriptionsMax = 2_046
export const transactionsMax = 100

/** Unprocessed input of a client that has not logged in, which is in no budget: four reads. */
export const inputBytesWithoutLogInMax = 256 * 1024

/** As in RabbitMQ; the largest is AMQP's. */
export const heartbeatMinMs = 1_000
export const heartbeatMaxMs = 65_535_000
