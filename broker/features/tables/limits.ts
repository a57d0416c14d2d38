// The limits of writing tables. The thread holds one row group and one round's files at a time.

const mebibyte = 1024 * 1024

/** A round ends once its files have this size together, and so does a merged file. */
export const fileBytesMax = 30 * mebibyte
/** Files below this size are merged. */
export const smallFileBytes = 8 * mebibyte
/** A round also ends after this time, so that other tables get their turn. */
export const roundMsMax = 30_000
/** Days, and so files, that are open in a round. */
export const openFilesMax = 400

/** Rows wait on the heap until they have this many values or bytes, and become row groups. */
export const groupCellsMax = 400_000
export const groupBytesMax = 8 * mebibyte
/** Values of one row, with the nulls of columns that its schema lacks. */
export const rowCellsMax = 1_000_000

/** Every commit writes all snapshots again, so their number bounds its cost. See expiry.ts. */
export const snapshotsMax = 200
/** Attempts of one commit while others commit first. */
export const commitAttemptsMax = 20
