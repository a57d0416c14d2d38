// The limits of the work on backlogs.

/** Time between two checks of all led partitions, unless retention runs more often. */
export const checkEveryMs = 30_000
/** Partitions whose groups' positions are asked for at the same time. */
export const checkedTogether = 100

/** Sizes are exact for this many records, and interpolated for more. Each takes up to 32 bytes. */
export const exactSizesMax = 20_000
/** Sizes that are kept before the first ready record, for records that are released. */
export const earlierSizes = 4_000
export const scanBytes = 512 * 1024
