// Limits on the share coordinator's work and on the requests to it.

/** Snapshots of idle share partitions in one `tidy`, per partition of `__share_group_state`. */
export const coldSnapshotsMax = 1_000

/** Requests in one call to another node. */
export const questionsPerCallMax = 1_000

/** Requests that a node queues per partition of `__share_group_state`; far above normal load. */
export const waitingQuestionsMax = 100_000

/** A state with more batches gets a snapshot less often: one update later for each few more. */
export const smallStateBatchesMax = 20_000
export const batchesPerUpdate = 10
