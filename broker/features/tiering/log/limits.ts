// Sizes and limits of remote logs.

const MiB = 1024 * 1024

export interface Layout {
  /** An object is uploaded and downloaded whole. Larger ones save requests and cost memory. */
  readonly objectBytes: number
  /** Objects in one page of a manifest: some 30 kB, for a gigabyte. */
  readonly pageObjects: number
  /** Objects of one commit, so that a failure wastes little and partitions take turns. */
  readonly commitObjects: number
}

export const layout: Layout = { objectBytes: 4 * MiB, pageObjects: 256, commitObjects: 64 }

/** Distance of the entries in an object's index. */
export const indexIntervalBytes = 32 * 1024

/** Leader epochs in the metadata. For earlier ones, clients cannot detect a truncation. */
export const epochsMax = 16

/** Downloads of each kind that run together. */
export const concurrentDownloadsMax = 8

/** How far a reader's next objects are downloaded ahead. */
export const ahead = { objects: 8, bytes: 16 * MiB }

/** Objects whose place a partition remembers, so that its readers need no manifest. */
export const locatedMax = 64

/** Entries of manifests and pages in memory: about 4 MB. */
export const cachedEntriesMax = 16_384

/**
 * How long an object is safe from eviction after its download, and after each read in that time.
 * Without it, more readers than the cache has room for would evict each other's unread objects.
 */
export const kept = { unreadMs: 3_000, readMs: 250 }

/** The cache is emptied when nobody has used it for this long. */
export const cacheIdleMs = 60_000

/** Clients repeat a failed fetch at once, so a failure is reported only after this time. */
export const failurePauseMs = 400

/** After this time a new replica starts from a local segment, not from the bucket's end. */
export const replicaStartWaitMs = 2_000
