// Limits of one STOMP connection. Those of a frame are in proto/stomp/limits.ts.

/** Each has a channel, of which a connection of AMQP has as many. Reply queues count, too. */
export const subscriptionsMax = 2_046
export const transactionsMax = 100

/** Unprocessed input that needs no log-in and no part of the node's budget: two reads. */
export const freeInputBytes = 128 * 1024

/** As in RabbitMQ; the largest is AMQP's. */
export const heartbeatMinMs = 1_000
export const heartbeatMaxMs = 65_535_000
