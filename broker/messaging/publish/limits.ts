// The limits of publishing.

/** What a waiting copy of a message takes besides its headers and body. */
export const copyOverheadBytes = 100
/** One message may reach many queues. Copies beyond this many times the budget are refused. */
export const budgetExcessMax = 4

/** RabbitMQ's plugin routes a message with a longer `x-delay` at once. */
export const delayMsMax = 2 ** 32 - 1
/** Due messages that are being routed. */
export const dueBytesMax = 8 * 1024 * 1024
/** A due message that a queue does not take is offered again, after twice the time before. */
export const offerAgainMsMin = 1_000
export const offerAgainMsMax = 600_000

/** Dead letters that only some of their targets have are remembered so long after an attempt. */
export const partialLettersMs = 300_000
