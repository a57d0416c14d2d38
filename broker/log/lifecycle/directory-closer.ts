// Closes and describes a log directory. The clean shutdown file is written last, and only if
// everything before succeeded: the next start relies on it.

import { join } from 'node:path'
import { LimitedTasks } from '@samsa/base/limited-tasks'
import { replaceFile } from '../../disk/atomic-file.ts'
import { encodeCleanShutdownMarker } from '../checkpoint/clean-shutdown.ts'
import { cleanShutdownFile } from '../file-names.ts'
import { concurrentLogClosesMax } from '../limits.ts'
import type { LogDirectoryDescription, StrayLog } from '../log-manager.ts'
import type { ReplicaMove } from '../move/replica-move.ts'
import type { LogDirectory } from './log-directory.ts'

export async function closeDirectory(directory: LogDirectory, brokerEpoch: number): Promise<void> {
  const tasks = new LimitedTasks(concurrentLogClosesMax)
  const closing = [...directory.logs.values()].map((log) => tasks.run(() => log.close()))
  const outcomes = await Promise.allSettled(closing)
  const failed = outcomes.find((outcome) => outcome.status === 'rejected')
  try {
    if (failed !== undefined) throw failed.reason
    if (!directory.online) return
    await directory.checkpointRecoveryPoints()
    await directory.checkpointLogStartOffsets()
    await directory.checkpointHighWatermarks()
    const unrecovered = [...directory.unloaded].flatMap(([name, log]) =>
      log.needsRecovery ? [name] : [],
    )
    const content = encodeCleanShutdownMarker({ brokerEpoch, unrecovered })
    await replaceFile(directory.disk, join(directory.path, cleanShutdownFile), content, 'durable')
  } catch (error) {
    const fields = { directory: directory.path, error }
    directory.logger.error(
      fields,
      'a log directory was not closed cleanly: the next start recovers it',
    )
  } finally {
    await directory.lock.release()
  }
}

/** `arriving` are the replicas moving to this directory. */
export async function describeDirectory(
  directory: LogDirectory,
  arriving: readonly ReplicaMove[],
  strays: readonly StrayLog[],
): Promise<LogDirectoryDescription> {
  const space = directory.online ? await directory.space().catch(() => null) : null
  return {
    path: directory.path,
    directoryId: directory.directoryId,
    online: directory.online,
    isCordoned: directory.isCordoned,
    totalBytes: space?.totalBytes ?? -1,
    usableBytes: space?.usableBytes ?? -1,
    isFull: directory.full,
    strays,
    logs: [
      ...Array.from(directory.logs.values(), ({ topic, partition, sizeBytes }) => {
        return { topic, partition, sizeBytes, future: null }
      }),
      ...arriving.map(({ log, copiedBytes, offsetLag }) => {
        const { topic, partition } = log
        return { topic, partition, sizeBytes: copiedBytes, future: { offsetLag } }
      }),
    ],
  }
}
