// Limits of the lists and changes that people ask for.

/** Others wait, and users take turns. */
export const concurrentRequestsMax = 4
export const responseTimeoutMs = 5_000

/** Of a page; for sessions, of each broker's part of it. */
export const pageItemsMax = 500
/** A page ends with the item that passes this length of JSON. */
export const pageCharsMax = 512 * 1024
export const previewBytesMax = 200
