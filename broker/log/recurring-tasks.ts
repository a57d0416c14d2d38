// The work that is repeated for all logs of a node: retention, checkpoints, recovery snapshots and
// the expiry of producers.

import type { Background } from './background.ts'
import type { DiskPartitionLog } from './disk-partition-log.ts'
import type { LogDirectory } from './log-directory.ts'
import type { LogManagerConfig } from './log-manager.ts'
import { snapshotLogs } from './recovery/snapshot-round.ts'

interface ManagedLogs {
  readonly config: () => LogManagerConfig
  readonly online: () => readonly LogDirectory[]
  readonly logs: () => Iterable<DiskPartitionLog>
  /** False once the logs are being closed. */
  readonly isWanted: () => boolean
}

export function startRecurringTasks(background: Background, managed: ManagedLogs): void {
  const { config, online, logs, isWanted } = managed
  const each = (work: (directory: LogDirectory) => Promise<void>) => async () => {
    for (const directory of online()) await work(directory)
  }
  background.repeat(
    'retention',
    () => config().retentionCheckIntervalMs,
    () => applyRetention(managed),
  )
  background.repeat(
    'recovery points',
    () => config().flushOffsetCheckpointIntervalMs,
    each((directory) => directory.checkpointRecoveryPoints()),
  )
  background.repeat(
    'log start offsets',
    () => config().flushStartOffsetCheckpointIntervalMs,
    each((directory) => directory.checkpointLogStartOffsets()),
  )
  background.repeat(
    'high watermarks',
    () => config().highWatermarkCheckpointIntervalMs,
    each((directory) => directory.checkpointHighWatermarks()),
  )
  background.repeat(
    'recovery snapshots',
    () => config().recoverySnapshots.intervalMs,
    each((directory) => snapshotLogs(directory, config().recoverySnapshots, isWanted)),
  )
  background.repeat(
    'producer expiry',
    () => config().producerIdExpirationCheckIntervalMs,
    async () => {
      for (const log of logs()) log.expireProducers()
    },
  )
}

async function applyRetention({ logs, isWanted }: ManagedLogs): Promise<void> {
  for (const log of Array.from(logs())) {
    // The log reports its error itself; continue with the others.
    if (log.online && isWanted()) await log.applyRetention(isWanted).catch(() => 0)
  }
}
