// One round of recovery snapshots in a log directory. The logs take turns, so that the round holds
// only one thread of the pool.

import type { DiskPartitionLog } from '../disk-partition-log.ts'
import type { LogDirectory } from '../lifecycle/log-directory.ts'
import { recoverySnapshotsPerCheckpoint } from '../limits.ts'
import type { RecoverySnapshotConfig, TakenSnapshot } from './take-snapshot.ts'

/** Ends early when `shouldContinue` returns false. */
export async function snapshotLogs(
  directory: LogDirectory,
  config: RecoverySnapshotConfig,
  shouldContinue: () => boolean,
): Promise<void> {
  const taken = new Map<DiskPartitionLog, TakenSnapshot>()
  const warnOf = (log: DiskPartitionLog) => (error: unknown) => {
    directory.logger.warn({ directory: log.directory, error }, 'a recovery snapshot failed')
    return null
  }
  const saveTaken = async () => {
    if (taken.size === 0 || !directory.online) return
    // First, because recovery ignores a snapshot beyond the checkpoint.
    await directory.checkpointRecoveryPoints()
    for (const [log, snapshot] of taken) {
      if (shouldContinue()) await log.recoverySnapshots.save(snapshot).catch(warnOf(log))
    }
    taken.clear()
  }
  for (const log of Array.from(directory.logs.values())) {
    if (!shouldContinue()) return
    if (!log.recoverySnapshots.isDue(config)) continue
    const snapshot = await log.recoverySnapshots.take().catch(warnOf(log))
    if (snapshot !== null) taken.set(log, snapshot)
    if (taken.size >= recoverySnapshotsPerCheckpoint) await saveTaken()
  }
  await saveTaken()
}
