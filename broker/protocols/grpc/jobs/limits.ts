// Limits of the Jobs service.

/** Bytes of one read in a search for a job. A search reads the last page, and those with its id. */
export const searchPageBytes = 64 * 1024
/** Hashes of four bytes that the searches of all partitions remember; a page costs some more. */
export const searchedHashesMax = 4 * 1024 * 1024
export const pageOverheadHashes = 64

/** Delayed jobs with one id, and different keys, that a cancellation looks at. It removes all. */
export const delayedPerIdMax = 100
