// Limits on what a node reads as its configuration.

/** Of server.properties and each file that it refers to. A bundle of all public CAs has 0.2 MiB. */
export const configFileBytesMax = 4 * 1024 * 1024
/** Of all that config providers fill in. */
export const providedCharsMax = 4 * 1024 * 1024
/** Each one may read a file. */
export const placeholdersMax = 1_000
/** Each one costs a search for the nearest key, and text with more is no configuration. */
export const problemsMax = 100
/** Longer than any key; the rest is neither shown nor compared. */
export const nameCharsMax = 200

/** Groups in queue.groups: the leader of each partition keeps asking for their positions. */
export const backlogGroupsMax = 100

/** The state of a share partition is one record, whatever max.message.bytes allows. */
export const shareStateBytesMax = 32 * 1024 * 1024
