// Default settings for tests of the group coordinator.

import type { GroupConfig } from '../../broker/coordinator/group/group-config.ts'

export const defaultGroupConfig: GroupConfig = {
  initialRebalanceDelayMs: 3_000,
  minSessionTimeoutMs: 1,
  maxSessionTimeoutMs: 1_800_000,
  maxSize: 1_000,
  offsetMetadataMaxBytes: 4_096,
  lastingProtocols: new Map([['lasting', true]]),
  offsetsRetentionMs: 7 * 86_400_000,
  offsetsRetentionCheckIntervalMs: 600_000,
  consumer: {
    maxSize: 1_000,
    assignors: ['uniform', 'range'],
    migrationPolicy: 'BIDIRECTIONAL',
    regexRefreshIntervalMs: 600_000,
    settings: () => ({
      sessionTimeoutMs: 45_000,
      heartbeatIntervalMs: 5_000,
      assignmentIntervalMs: 0,
    }),
  },
  streams: {
    maxSize: 1_000,
    settings: () => ({
      sessionTimeoutMs: 45_000,
      heartbeatIntervalMs: 5_000,
      assignmentIntervalMs: 0,
      initialRebalanceDelayMs: 0,
      standbyReplicas: 0,
    }),
  },
  share: {
    maxSize: 200,
    initializeRetryIntervalMs: 30_000,
    settings: () => ({
      sessionTimeoutMs: 45_000,
      heartbeatIntervalMs: 5_000,
      assignmentIntervalMs: 0,
      recordLockDurationMs: 30_000,
      deliveryCountLimit: 5,
      recordLocksMax: 2_000,
      offsetReset: { type: 'latest' },
      isReadCommitted: false,
      mayRenew: true,
      releaseBackoff: null,
      deadLetters: null,
      filter: null,
      hasPriorities: true,
      asksForPriorities: false,
      strictPriorityMax: 0,
      retryDelaysMs: null,
      isOrdered: false,
      keyConcurrency: 1,
      limits: null,
      hasConnectionLocks: false,
      hasHandover: false,
      marksDeliveries: false,
      hasLargeWindow: false,
    }),
  },
}
