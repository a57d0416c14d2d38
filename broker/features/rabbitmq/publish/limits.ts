// The limits of publishing.

/** What a waiting copy of a message takes besides its headers and body. */
export const copyOverheadBytes = 100
/** What a message that waits for room takes for each of its targets. */
export const targetBytes = 8
/** Clients that have left cannot wait. Their messages may take this many times the budget. */
export const budgetExcessMax = 2
/** Of the clients' budget: that for stored dead letters and due messages, and for other letters. */
export const ownBudgetFraction = 1 / 4
/** A target that has not answered for this long is passed over, and offered its messages later. */
export const slowTargetMs = 5_000

/** RabbitMQ's plugin routes a message with a longer `x-delay` at once. */
export const delayMsMax = 2 ** 32 - 1
/** Due messages that are being routed. */
export const dueBytesMax = 8 * 1024 * 1024
/** A due message that a queue does not take is offered again, after twice the time before. */
export const offerRetryMsMin = 1_000
export const offerRetryMsMax = 600_000
