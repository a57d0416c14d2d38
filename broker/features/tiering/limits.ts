// Limits and intervals of the work on the bucket.

const hourMs = 3_600_000

/** Partitions that upload together; most of a small upload is waiting. */
export const concurrentPartitionsMax = 32
export const concurrentSweepsMax = 4

/** Commits wait this long for others: each change of the metadata wakes every fetch session. */
export const commitGatherMs = 50
export const commitsPerRequestMax = 1_000

/** Rounds follow at this interval while somebody waits for a backup. */
export const expeditedRoundMs = 250
/** The first pause after a failure of the store; it doubles up to the usual interval. */
export const retryMs = 500
export const catchUpRetryMsMax = 10_000

/** A sweep lists all objects of its partition, so many objects make it rarer. */
export const sweepPause = { objectsMin: 100, msPerObject: 1_000, msMax: 6 * hourMs }
/** Also without a commit, for writes that have arrived late. */
export const sweepEveryMs = 24 * hourMs
/** Far longer than a request to the store can take. */
export const lateWriteMs = 600_000

/** A backup of a compacted log is replaced when it is this many times as large as the log. */
export const backupGrowthMax = 2

export const metadataBackupsKept = 3
/** A copy is written again if another broker's, or a forgotten one, has taken its sequence. */
export const metadataAttemptsMax = 3
/** Changed metadata is uploaded as often as this average rate allows: 10 kB a second. */
export const metadataBytesPerMs = 10

/** A cluster that runs writes its metadata at least this often, whatever its configs. */
export const metadataPauseMsMax = hourMs

/** A retired cluster counts as gone once it has written no backup for this long. */
export const retiredSilenceMs = 24 * hourMs
/** Deletions go by a list of the bucket's backups that is no older than this. */
export const relativesAgeMsMax = 1_000
/** In characters of base64: 48 random bits. */
export const tokenLength = 8
/** How long the store may delay the first start of a cluster that restores nothing. */
export const foundingLookMsMax = 10_000

/** Of one request to the controller during a restore: some 30 ms of its time. */
export const restoredRecordsMax = 1_000
/** Topics that the report of a restore names. */
export const reportedTopicsMax = 20
/** How long a restored broker waits for its partitions before it serves clients. */
export const restoreSettleMs = 5_000

/** Unreadable objects of one log whose keys the metadata has. */
export const flawsMax = 32
/** The oldest object of a log is read this long after an election, and then daily. */
export const firstProbeMs = hourMs
export const concurrentInspectionsMax = 4
/** Of one broker, unless `samsa backup verify` names another. */
export const inspectionBytesPerSecond = 64 * 1024 * 1024

/** How long records that are about to be removed wait for their upload. */
export const undoTimeouts = {
  /** While a client waits: for a trim, or for a new topic with the name of a deleted one. */
  clientMs: 10_000,
  /** Without progress. */
  stallMs: 60_000,
  /** After a change of configs, which leaders notice only in their next round. */
  retentionMs: 120_000,
}
