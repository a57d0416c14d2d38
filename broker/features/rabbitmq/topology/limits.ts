// Limits of the topology. A broker checks them by what it knows, so requests that are under way
// together can exceed them; the controller has a strict limit for all that is stored.

export const vhostsMax = 1_000

export const perVhostMax = { queue: 50_000, exchange: 20_000, binding: 100_000, policy: 256 }

/** Estimated memory of definitions on each broker. It also bounds the time to route a message. */
export const vhostBytesMax = 64 * 1024 * 1024
export const clusterBytesMax = 128 * 1024 * 1024
/** Of a broker's heap, if that is less. */
export const clusterHeapFraction = 1 / 3

/** Encoded arguments of one definition. */
export const argumentsBytesMax = 4096

/** Characters of a policy's pattern, and instructions of its program. */
export const patternSizeMax = 1_000

/** Ten years, as in RabbitMQ. */
export const durationMsMax = 315_360_000_000

/** Until all live brokers have a change: longer than it takes to fence one that is silent. */
export const spreadTimeoutMs = 20_000

/** Definitions in one update to another broker: 3 MB at most. */
export const updateDefinitionsMax = 500

/** A broker's changes at the controller. Thousands of queues can expire at the same moment. */
export const concurrentChangesMax = 8

/** Pause before an update is repeated, or a name that another broker took is looked up again. */
export const retryMs = 50
export const declareAttemptsMax = 20

/** A queue can be deleted without a leader, which would count its messages. */
export const countTimeoutMs = 5_000

/** Look-ups and matches for one message. One key cannot reach it, only many in `CC` and `BCC`. */
export const routingStepsMax = 500_000

/** Without a controller, a broker asks the others this often whether they still hear it. */
export const probeMs = 2_000

/** For a stopping node to store the acknowledgements of its clients before it gives up leading. */
export const drainTimeoutMs = 3_000

/** Publishes that wait for the routes of a fenced node. Beyond that no publisher is read. */
export const heldBytesMax = 8 * 1024 * 1024
export const heldMessagesMax = 10_000
