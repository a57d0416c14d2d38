// Opens a log directory at start: locks it, reads its checkpoints, and loads or recovers its logs.
// Damaged logs are reported and stay offline. After a clean shutdown, logs need no recovery, except
// those that the clean shutdown file lists; that file is deleted first.

import { join, sep } from 'node:path'
import { forEachLimited } from '@samsa/base/limited-tasks'
import { readFileIfExists } from '../../disk/atomic-file.ts'
import type { DirectoryLock, Disk } from '../../disk/disk.ts'
import { isNotDirectory, isNotFound, isSystemError } from '../../disk/disk-errors.ts'
import { KeyMissingError } from '../../disk/encryption/encrypted-disk.ts'
import { unrecoveredOf } from '../checkpoint/clean-shutdown.ts'
import { claimDirectory } from '../checkpoint/meta-properties.ts'
import { assignedEpochIn, readPartitionMetadata } from '../checkpoint/partition-metadata.ts'
import { DiskPartitionLog } from '../disk-partition-log.ts'
import {
  cleanShutdownFile,
  isDeletedDirectory,
  logNameOf,
  metadataLogFolder,
  metaPropertiesFile,
  parseFutureDirectory,
  parseOffsetFileName,
  parsePartitionDirectory,
  parseStrayDirectory,
  partitionDirectoryName,
  partitionMetadataFile,
} from '../file-names.ts'
import { concurrentLogOpensMax } from '../limits.ts'
import type { DamagedLog, LogManagerOptions } from '../log-manager.ts'
import type { LogIdentity } from '../log-state.ts'
import { findSharedSegments, type SharedSegments } from '../segment/shared-segments.ts'
import { type DirectoryOptions, LogDirectory } from './log-directory.ts'
import { loadLog } from './log-loader.ts'

export interface OpenedDirectory {
  readonly directory: LogDirectory
  readonly damaged: readonly DamagedLog[]
  /** Folders of replicas that were moving to this directory. */
  readonly futures: readonly string[]
  readonly strays: readonly string[]
}

export interface LockedDirectory {
  readonly path: string
  readonly lock: DirectoryLock
}

export async function lockDirectory(disk: Disk, path: string): Promise<LockedDirectory> {
  await disk.makeDirectory(path)
  return { path, lock: await disk.lock(path) }
}

type Shared = Omit<DirectoryOptions, 'path' | 'directoryId' | 'lock'>

/** Releases the directory's lock if the directory cannot be opened. */
export async function openDirectory(
  { path, lock }: LockedDirectory,
  options: LogManagerOptions,
  shared: Shared,
  newDirectoryId: () => string,
): Promise<OpenedDirectory> {
  const { disk } = shared.context.files
  try {
    const { directoryId } = await claimDirectory(disk, path, options, newDirectoryId)
    const directory = new LogDirectory({ ...shared, path, directoryId, lock })
    const opener = new DirectoryOpener(directory, options)
    const damaged = await opener.open()
    void lock.lost.then((error) => directory.fail(error))
    return { directory, damaged, futures: opener.futures, strays: opener.strays }
  } catch (error) {
    await lock.release()
    throw error
  }
}

class DirectoryOpener {
  readonly #directory: LogDirectory
  readonly #options: LogManagerOptions
  readonly #damaged: DamagedLog[] = []
  futures: readonly string[] = []
  strays: readonly string[] = []
  /** One for all closed logs, which may be many. */
  readonly #noMemory = new Error('the broker has no memory for all its partitions')
  #clean = false
  #unrecovered: ReadonlySet<string> = new Set()
  #recoveryPoints: ReadonlyMap<string, number> = new Map()
  #logStartOffsets: ReadonlyMap<string, number> = new Map()
  #highWatermarks: ReadonlyMap<string, number> = new Map()
  #cleanerOffsets: ReadonlyMap<string, number> = new Map()
  #shared: SharedSegments = new Map()

  constructor(directory: LogDirectory, options: LogManagerOptions) {
    this.#directory = directory
    this.#options = options
  }

  async open(): Promise<readonly DamagedLog[]> {
    const { disk, path, recoveryPoints, logStartOffsets, highWatermarks } = this.#directory
    const names = await disk.list(path)
    const { formerMayWrite } = this.#directory.lock
    const isMarked = names.includes(cleanShutdownFile)
    if (isMarked) await this.#useUpCleanMark()
    // Also without the mark: a process may have deleted it, and been killed before this sync.
    await disk.syncDirectory(path)
    this.#clean = isMarked && !formerMayWrite
    const warn = (error: Error) =>
      this.#options.logger.warn({ directory: path, error }, 'a checkpoint is damaged and not used')
    this.#recoveryPoints = await recoveryPoints.read(warn)
    this.#logStartOffsets = await logStartOffsets.read(warn)
    this.#highWatermarks = await highWatermarks.read(warn)
    this.#cleanerOffsets = await this.#directory.cleanerOffsets.read(warn)
    const partitions = names.filter(
      (name) => name !== metadataLogFolder && parsePartitionDirectory(name) !== null,
    )
    const ignoresCase = (await disk.status(join(path, metaPropertiesFile.toUpperCase()))) !== null
    this.#directory.folders.found(partitions, { ignoresCase })
    this.#shared = await findSharedSegments(disk, path, partitions, formerMayWrite)
    this.#directory.lock.settled()
    this.futures = names.filter((name) => parseFutureDirectory(name) !== null)
    this.strays = names.filter((name) => parseStrayDirectory(name) !== null)
    await this.#removeDeleted(names)
    // Not `join` for each: its result is a dozen linked strings, which a log would keep.
    const prefix = join(path, sep)
    await forEachLimited(partitions, concurrentLogOpensMax, (folder) =>
      this.#openLog(logNameOf(folder), prefix + folder),
    )
    await this.#directory.checkSpace()
    return this.#damaged
  }

  /** Deleted before anything is written, so that a crash from here on is recovered from. */
  async #useUpCleanMark(): Promise<void> {
    const { disk, path } = this.#directory
    const file = join(path, cleanShutdownFile)
    this.#unrecovered = unrecoveredOf(await disk.readFile(file))
    await disk.remove(file)
  }

  #isClean(name: string): boolean {
    return this.#clean && !this.#unrecovered.has(name)
  }

  async #removeDeleted(names: readonly string[]): Promise<void> {
    const { disk, path } = this.#directory
    for (const name of names) if (isDeletedDirectory(name)) await disk.remove(join(path, name))
  }

  async #openLog(name: string, directory: string): Promise<void> {
    const parsed = parsePartitionDirectory(name)
    if (parsed === null) return
    const { disk, logs } = this.#directory
    const names = await disk.list(directory).catch((error: unknown) => {
      if (isNotDirectory(error) || isNotFound(error)) return null
      throw error
    })
    if (names === null) return
    const metadata = await readFileIfExists(disk, join(directory, partitionMetadataFile))
    const topicId = await readPartitionMetadata(disk, directory, metadata)
    if (topicId === null) {
      if (isUnfinished(names)) return disk.remove(directory)
      // Not a log, although it is named like one.
      if (!names.some(parseOffsetFileName)) return
      const error = new Error(`${directory} has files but no partition.metadata`)
      this.#keepApart({ ...parsed, topicId, directory, error })
      return
    }
    const { topic, partition } = parsed
    const identity = {
      topic,
      partition,
      topicId,
      directory,
      assignedEpoch: assignedEpochIn(metadata),
    }
    if (this.#options.staysClosed?.(topicId)) {
      return this.#keepUnloaded({ ...identity, error: this.#noMemory, isLocked: true })
    }
    try {
      logs.set(name, await this.#load(name, identity, names))
    } catch (error) {
      // Disk errors concern the whole directory; errors in the data only this log.
      if (isSystemError(error) || !(error instanceof Error)) throw error
      this.#keepApart({ ...identity, error })
    }
  }

  #keepApart(log: Omit<DamagedLog, 'isLocked'>): void {
    const { topic, partition, directory, error } = log
    const isLocked = error instanceof KeyMissingError
    this.#keepUnloaded({ ...log, isLocked })
    const fields = { topic, partition, directory, error }
    const what = isLocked ? 'a key of a log is missing' : 'a log is damaged'
    this.#options.logger.error(fields, `${what}: the partition is offline, its files are kept`)
  }

  #keepUnloaded(log: DamagedLog): void {
    this.#damaged.push(log)
    const name = partitionDirectoryName(log.topic, log.partition)
    this.#directory.unloaded.set(name, {
      logStartOffset: this.#logStartOffsets.get(name) ?? 0,
      recoveryPoint: this.#recoveryPoints.get(name) ?? 0,
      needsRecovery: !this.#isClean(name),
    })
  }

  async #load(
    name: string,
    identity: LogIdentity,
    names: readonly string[],
  ): Promise<DiskPartitionLog> {
    const { clock, random, logger, topicConfig } = this.#options
    const config = topicConfig(identity.topic)
    const logStartOffset = this.#logStartOffsets.get(name) ?? 0
    const loaded = await loadLog({
      context: this.#directory.context,
      directory: identity.directory,
      names,
      config,
      clean: this.#isClean(name),
      recoveryPoint: this.#recoveryPoints.get(name) ?? 0,
      logStartOffset,
      cleanedTo: this.#cleanerOffsets.get(name) ?? 0,
      shared: this.#shared.get(name),
      producerIdExpirationMs: this.#directory.producerIdExpirationMs,
      nowMs: clock.nowMs(),
      jitterMs: () => Math.floor(random() * Math.min(config.segmentJitterMs, config.segmentMs)),
      logger,
    })
    const log = new DiskPartitionLog(identity, config, loaded, this.#directory)
    log.updateHighWatermark(this.#highWatermarks.get(name) ?? loaded.logStartOffset)
    return log
  }
}

/**
 * Whether the node stopped while creating the folder: it has at most a partly written
 * partition.metadata.
 */
function isUnfinished(names: readonly string[]): boolean {
  return names.every((name) => name.startsWith(partitionMetadataFile))
}
