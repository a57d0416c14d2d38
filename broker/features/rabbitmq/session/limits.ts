// The limits of sessions and their channels.

const KiB = 1024
const MiB = 1024 * KiB

/** Of a body, as in RabbitMQ. socket.request.max.bytes applies if it is less. */
export const messageBytesMax = 16 * MiB
/** Ten years, as in RabbitMQ. */
export const expirationMaxMs = 315_360_000_000

/** Of a vhost on one node, and as many consumers. Fewer under a memory limit. */
export const channelsMax = 100_000
/** Of a user without any right in the vhost: enough for health checks, and to learn what it lacks. */
export const channelsWithoutRightsMax = 64

/** What a message that waits takes besides its bytes. */
export const messageOverheadBytes = 256
/** A connection is not read while this much of what it published waits for its queues. */
export const unstoredBytesMax = 4 * MiB
/** How often a paused publisher checks the disk. A shorter lack of memory is not announced. */
export const blockCheckMs = 1000
/** If a consumer owes its quota more, even the messages on their way to it are turned back. */
export const overdraftMaxMs = 1000

/** Of incomplete messages a connection may hold this much outside the node's budget. */
export const arrivingFreeBytes = 128 * KiB

/** Of one connection. Each can add a whole message to a socket that is nearly full. */
export const concurrentGetsMax = 4
/** Direct replies have no queue to wait in: they are dropped beyond this much that is unsent. */
export const unsentReplyBytesMax = 16 * MiB
/** The least time between two searches for a channel's overdue deliveries. */
export const overdueCheckMs = 1000

/** How long a cancel waits for an auto-delete queue to go, and a node that stops for sessions. */
export const closeMaxMs = 5000
/** A declaration that has waited this long for its queue looks for a group that is in the way. */
export const groupCheckMs = 2000
