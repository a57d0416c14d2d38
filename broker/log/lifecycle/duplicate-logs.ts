// Handles partitions with logs in two log directories at start: a crash interrupted the end of a
// move, or a missing directory has returned. Two logs of a partition are equal up to where the last
// epoch of one ends (KIP-101). The log that reaches further is used; the other is deleted if it is
// a part of it, and otherwise kept as a stray.

import { join } from 'node:path'
import type { Logger } from '@samsa/base/logger'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import {
  deletedDirectoryName,
  partitionDirectoryName,
  partitionMetadataFile,
} from '../file-names.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { LogDirectory } from './log-directory.ts'

interface Found {
  readonly log: DiskPartitionLog
  readonly directory: LogDirectory
  /**
   * Modification time of partition.metadata. Of equal logs the newer is kept: it is the move's
   * target.
   */
  readonly createdMs: number
}

export interface DuplicateOptions {
  readonly logger: Logger
  readonly newUnique: () => string
  /** Removes a folder in the background. */
  readonly remove: (path: string) => void
  readonly setAside: (directory: LogDirectory, log: DiskPartitionLog) => Promise<void>
}

type LogFacts = Pick<
  PartitionLog,
  'latestEpoch' | 'logStartOffset' | 'logEndOffset' | 'endOffsetForEpoch'
>

/** Whether `other` contains everything in the log, or has deleted it. */
export function isPartOf(log: LogFacts, other: LogFacts): boolean {
  if (log.logEndOffset === log.logStartOffset) return true
  const { epoch, endOffset } = other.endOffsetForEpoch(log.latestEpoch)
  return epoch === log.latestEpoch && endOffset >= log.logEndOffset
}

/** Positive if `a` reaches further than `b`. */
export function compareProgress(a: LogFacts, b: LogFacts): number {
  const { latestEpoch, logEndOffset, logStartOffset } = a
  if (latestEpoch !== b.latestEpoch) return latestEpoch - b.latestEpoch
  if (logEndOffset !== b.logEndOffset) return logEndOffset - b.logEndOffset
  return logStartOffset - b.logStartOffset
}

/** Leaves one log per partition. Call it before the logs are used. */
export async function settleDuplicates(
  directories: readonly LogDirectory[],
  options: DuplicateOptions,
): Promise<void> {
  if (directories.length < 2) return
  const seen = new Map<string, Found>()
  for (const directory of directories) {
    for (const log of Array.from(directory.logs.values())) {
      const key = `${log.topicId} ${log.topic} ${log.partition}`
      const before = seen.get(key)
      if (before === undefined) {
        seen.set(key, { log, directory, createdMs: 0 })
        continue
      }
      const both = [await withAge(before), await withAge({ log, directory, createdMs: 0 })]
      both.sort((a, b) => compareProgress(b.log, a.log) || b.createdMs - a.createdMs)
      const [kept = before, other = before] = both
      seen.set(key, kept)
      await putAside(other, kept, options)
    }
  }
}

async function withAge({ log, directory }: Found): Promise<Found> {
  try {
    const status = await directory.disk.status(join(log.directory, partitionMetadataFile))
    return { log, directory, createdMs: status?.modifiedMs ?? 0 }
  } catch (error) {
    directory.fail(error)
    return { log, directory, createdMs: 0 }
  }
}

async function putAside(
  { log, directory }: Found,
  kept: Found,
  { logger, newUnique, remove, setAside }: DuplicateOptions,
): Promise<void> {
  const { topic, partition } = log
  const fields = { topic, partition, directory: kept.log.directory, other: log.directory }
  const path = join(directory.path, deletedDirectoryName(topic, partition, newUnique()))
  directory.logs.delete(partitionDirectoryName(topic, partition))
  try {
    if (!isPartOf(log, kept.log)) {
      logger.warn(fields, 'a partition has two logs that differ: one is served, the other is kept')
      return await setAside(directory, log)
    }
    await log.retire()
    await directory.disk.rename(log.directory, path)
    // If it came back after a truncation of the kept log, it would reach further, and be chosen.
    await directory.syncEntries()
  } catch (error) {
    return directory.fail(error)
  }
  logger.info(fields, 'a partition had a second log, which is removed: the other has all of it')
  remove(path)
}
