// The work that is repeated for all logs of a node: retention, checkpoints, recovery snapshots and
// the expiry of producers.

import { nextIteration } from '../../runtime/time-slices.ts'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import type { LogDirectory } from '../lifecycle/log-directory.ts'
import { retentionLogsPerCheckpoint } from '../limits.ts'
import type { LogManagerConfig } from '../log-manager.ts'
import { snapshotLogs } from '../recovery/snapshot-round.ts'
import type { Background } from './background.ts'

interface ManagedLogs {
  readonly config: () => LogManagerConfig
  readonly online: () => readonly LogDirectory[]
  readonly logs: () => Iterable<DiskPartitionLog>
  /** False once the logs are being closed. */
  readonly shouldContinue: () => boolean
}

export function startRecurringTasks(background: Background, managed: ManagedLogs): void {
  const { config, online, logs, shouldContinue } = managed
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
    each((directory) => snapshotLogs(directory, config().recoverySnapshots, shouldContinue)),
  )
  background.repeat(
    'producer expiry',
    () => config().producerIdExpirationCheckIntervalMs,
    async () => {
      for (const log of logs()) log.expireProducers()
    },
  )
}

/** A log reports its errors itself; the round continues with the others. */
async function applyRetention({ logs, shouldContinue }: ManagedLogs): Promise<void> {
  const isUsable = (log: DiskPartitionLog) => log.online && shouldContinue()
  const waiting = Array.from(logs())
  while (waiting.length > 0 && shouldContinue()) {
    const some = waiting.splice(0, retentionLogsPerCheckpoint)
    const expired: DiskPartitionLog[] = []
    for (const log of some) {
      if (isUsable(log) && (await log.expireSegments(shouldContinue).catch(() => false)))
        expired.push(log)
    }
    // Saves their starts, in one write.
    await Promise.allSettled(expired.map((log) => log.deleteRecords(log.logStartOffset)))
    for (const log of some) if (isUsable(log)) await log.applyRetention().catch(() => 0)
    // Logs with nothing to delete never wait for the disk, and would hold up requests.
    if (waiting.length > 0) await nextIteration()
  }
}
