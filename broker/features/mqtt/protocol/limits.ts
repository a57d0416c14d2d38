// Limits of MQTT's connections. Those of a packet's fields are in proto/mqtt/limits.ts.

const KiB = 1024

/** Room for the largest will beside the largest token. */
export const connectBytesMax = 192 * KiB
export const clientIdBytesMax = 1_024
/** After a restart a password waits behind those of the whole fleet. */
export const logInMsMax = 120_000
/** From a client, as in Mosquitto. */
export const topicAliasMax = 10

/** Input that a connection may hold outside the node's budget, or behind a packet that waits. */
export const inputFreeBytes = 16 * KiB
/** A connection's requests wait while this much of them is unanswered. */
export const unansweredBytesMax = 2_048 * KiB
/** A SUBSCRIBE waits while this many filters of earlier ones are in progress. */
export const subscribingMax = 100
/** What an unanswered request takes besides its bytes. */
export const requestOverheadBytes = 256

/** After a takeover a connection is read this long at most: less than its session waits for it. */
export const lastPacketsMsMax = 4_000
export const lastPacketsCheckMs = 10
/** Of that, the longest silence within a packet. */
export const restOfPacketMs = 500

/** One timer checks all connections. Time counts in its ticks, so that a stall closes nobody. */
export const tickMs = 500
/** Clients that are logged as refused or disconnected for one reason; the rest only at debug. */
export const loggedPerMinuteMax = 10
/** A node that stops disconnects this many clients at a time. */
export const drainedPerStepMax = 250
export const drainEveryMs = 10
