// Counters of replication, read by metrics.ts.

export class ReplicaMetrics {
  isrShrinks = 0
  isrExpands = 0
  /** ISR changes of single partitions that failed or were refused. */
  failedIsrUpdates = 0
  /** Record bytes sent to followers, and received from leaders. */
  replicationBytesOut = 0
  replicationBytesIn = 0
  /** Stored bytes that the scrubber checked. */
  scrubbedBytes = 0
  /**
   * Appends from a leader that had a damaged batch; and logs found damaged, by the scrubber or
   * before sending.
   */
  corruptReplicated = 0
  corruptAtRest = 0
  /** Damaged logs that were deleted and fetched again from their leader. */
  healedLogs = 0
  /** Logs truncated or restarted because they did not match the leader's. */
  truncations = 0
}
