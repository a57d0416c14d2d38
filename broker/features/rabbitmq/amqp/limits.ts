// The limits of an AMQP connection. Those of frames and tables are in proto/amqp/limits.ts, those
// of messages in ../session/limits.ts.

/** What the server proposes, as RabbitMQ does. The client may choose any heartbeat. */
export const channelNumberMax = 2047
export const heartbeatSeconds = 60

/** The method, header and body of a small message: so many of a read never wait for a turn. */
export const framesOfMessage = 3

/** A connection is not read while this much waits behind the requests of its channels. */
export const backlogBytesMax = 256 * 1024
/** What a frame that waits takes besides its bytes. */
export const frameOverheadBytes = 128

/** The wait for a client's close-ok, and for the frames that a lost client left in a backlog. */
export const closeMaxMs = 5000
