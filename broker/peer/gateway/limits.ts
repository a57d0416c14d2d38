// The limits of the gateway's streams and of its producer.

const mebibyte = 1024 * 1024

/** Unsent bytes of a stream from which its links have no room. */
export const roomBytes = 4 * mebibyte
/** A stream ends when more than this waits to be sent, or for a service's code. */
export const waitingBytesMax = 128 * mebibyte
/** A frame is complete at this size. */
export const frameBytes = mebibyte
/** Least time between two attempts to connect to a node. */
export const reconnectMs = 200
export const callTimeoutMs = 30_000
/** A request to a leader is repeated for this long. */
export const leaderTimeoutMs = 30_000

/** A batch grows to about this size; a larger record is alone. */
export const batchBytes = mebibyte / 2
/** A batch with this many records waits for no more. */
export const lingerRecordsMax = 16
/** Time for one attempt to append a batch. */
export const attemptMs = 10_000
/** Time after which a record is given up: twice what a leader waits for a silent follower. */
export const deliveryTimeoutMs = 60_000
export const retryMsMin = 5
export const retryMsMax = 500

export const readBytesMax = 4 * mebibyte
export const readWaitMsMax = 10_000
