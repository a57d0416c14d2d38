// Moves a replica from one log directory to another. Owns the folder of the copy and the order of
// the steps: the copy gets the log's final name when it is completely on the device, and the old
// folder is deleted after that. So after a crash there is one complete log, or two equal ones.

import { join } from 'node:path'
import { backoffMs } from '@samsa/base/backoff'
import { isDiskFull, isSystemError } from '../../disk/disk-errors.ts'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import { deletedDirectoryName, partitionDirectoryName } from '../file-names.ts'
import type { LogDirectory } from '../lifecycle/log-directory.ts'
import { type CopyPace, type LogCopy, TargetDiskError } from './log-copy.ts'
import type { MoveTarget } from './log-moving.ts'

export interface MoveOptions {
  readonly log: DiskPartitionLog
  readonly from: LogDirectory
  readonly to: LogDirectory
  /** The folder of the copy in `to`; exists, with partition.metadata. */
  readonly folder: string
  /** Unique part of new folder names. */
  readonly unique: string
  /** Removes the old folder, after readers have finished. */
  readonly removeLater: (path: string, delayMs: number) => void
}

export interface MovePace extends CopyPace {
  pause(ms: number): Promise<void>
}

/** Delay after a swap for which the log was not ready. */
const retryMs = 250
/**
 * Delay after a swap that was too slow. Doubled each time, because writes were paused meanwhile.
 */
const slowRetryMsMin = 5000
const slowRetryMsMax = 600_000

export class ReplicaMove implements MoveTarget {
  readonly log: DiskPartitionLog
  readonly from: LogDirectory
  readonly to: LogDirectory
  readonly folder: string
  readonly #options: MoveOptions
  readonly #copy: LogCopy
  readonly #name: string
  readonly #oldFolder: string

  constructor(options: MoveOptions) {
    const { log, from, to, folder } = options
    this.log = log
    this.from = from
    this.to = to
    this.folder = folder
    this.#options = options
    this.#copy = log.moving.copyTo(folder)
    this.#name = partitionDirectoryName(log.topic, log.partition)
    this.#oldFolder = log.directory
  }

  get environment(): LogDirectory {
    return this.to
  }

  get copiedBytes(): number {
    return this.#copy.sizeBytes
  }

  /** Number of offsets that the copy lacks. */
  get offsetLag(): number {
    return this.log.logEndOffset - this.#copy.endOffset
  }

  /** True once the log is in the other directory; false if the move was cancelled. */
  async run(pace: MovePace): Promise<boolean> {
    const { moving } = this.log
    let slowCount = 0
    try {
      this.#requireBoth()
      await this.#copy.clear()
      while (!pace.aborted) {
        this.#requireBoth()
        if (!(await moving.step(this.#copy, pace)) || pace.aborted) continue
        const outcome = await moving.swap(this.#copy, this)
        if (outcome === 'moved') return true
        const isSlow = outcome === 'too slow'
        await pace.pause(
          isSlow ? backoffMs(++slowCount, [slowRetryMsMin, slowRetryMsMax]) : retryMs,
        )
      }
      return false
    } finally {
      this.to.arriving.delete(this.#name)
      await this.#copy.close()
    }
  }

  #requireBoth(): void {
    const { to, log } = this
    if (!log.online) throw new Error(`${log.directory} is offline`)
    if (!to.online) throw new Error(`${to.path} is offline`)
    if (to.fullReason !== null) throw new Error(to.fullReason)
  }

  async prepare(): Promise<void> {
    this.to.arriving.set(this.#name, this.log)
    await this.to.checkpointAll()
  }

  async install(): Promise<string> {
    const { to, folder } = this
    const directory = join(to.path, to.folders.reserve(this.#name))
    await to.disk.rename(folder, directory)
    try {
      await to.disk.syncDirectory(to.path)
    } catch (error) {
      // The log stays in its old folder, so the new one must not keep a name that a later log could
      // use.
      await to.disk.rename(directory, folder).catch((reason: unknown) => to.fail(reason))
      throw error
    }
    return directory
  }

  async leave(): Promise<void> {
    const { from, to, log } = this
    const { topic, partition } = log
    from.logs.delete(this.#name)
    to.logs.set(this.#name, log)
    const old = this.#oldFolder
    const deleted = join(from.path, deletedDirectoryName(topic, partition, this.#options.unique))
    try {
      await from.disk.rename(old, deleted)
      await from.disk.syncDirectory(from.path)
      this.#options.removeLater(deleted, log.config.fileDeleteDelayMs)
    } catch (error) {
      from.fail(error)
    }
  }
}

/** The reason for a failed move; if the target disk failed, its directory goes offline. */
export function explainFailedMove(error: unknown, to: LogDirectory): string {
  const cause = error instanceof TargetDiskError ? error.cause : error
  if (isDiskFull(cause)) return `${to.path} has no room for it`
  if (error instanceof TargetDiskError && isSystemError(cause)) to.fail(cause)
  return cause instanceof Error ? cause.message : String(cause)
}
