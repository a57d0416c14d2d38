// Limits of job queues.

/** For the replication of an append. */
export const appendTimeoutMs = 30_000
/** A batch of notes ends at this size. One is read whole for each job that is looked up. */
export const notesBytesMax = 64 * 1024
/** Of an id in a note. Those of `add` are shorter, and those of other writers can have any size. */
export const notedIdLengthMax = 1_000

/** A page of jobs ends at this size of their data and results. */
export const pageBytesMax = 1024 * 1024
/** Reads of a log for one page, and calls to leaders. Both may find no job. */
export const readsPerPageMax = 64
export const callsPerPageMax = 16
/** Of the log of each partition, for one response with events. */
export const eventBytesMax = 256 * 1024
export const eventsWaitMsMax = 20_000

/** How long a change of a failed job waits for its dead letter. */
export const letterWaitMsMax = 5_000

/** Bytes of one read in a search for a job. A search reads the last page, and those with its id. */
export const searchPageBytes = 64 * 1024
/** Hashes of four bytes that the searches of all partitions remember; a page costs some more. */
export const searchedHashesMax = 4 * 1024 * 1024
export const pageOverheadHashes = 64

/** Delayed jobs with one id, and different keys, that a cancellation looks at. It removes all. */
export const delayedPerIdMax = 100

/** Of a child's error that its parent gets. */
export const childErrorLengthMax = 500
/** What the delivery adds to a parent with the results of its children. */
export const releaseSpareBytes = 1024

/** Schedules in a leader's answer: it computes the next run of each. */
export const repeatsPerPageMax = 100
/** The runs of a new schedule whose distances must be delays that the topic allows. */
export const checkedRunsMax = 3
