// The log manager on real log directories: the table of logs, and their deletion, which only
// `release` can ask for. A directory's failure does not affect logs in others.

import { basename, dirname, join } from 'node:path'
import { LimitedTasks, SerialTasks } from '@samsa/base/limited-tasks'
import { DirectoryLockedError } from '../../disk/directory-lock.ts'
import type { Disk } from '../../disk/disk.ts'
import { assert } from '../../runtime/assert.ts'
import { randomUuid } from '../../runtime/uuid.ts'
import { ForeignDirectoryError } from '../checkpoint/meta-properties.ts'
import { LogCleaner } from '../cleaner/log-cleaner.ts'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import {
  deletedDirectoryName,
  parseFutureDirectory,
  partitionDirectoryName,
} from '../file-names.ts'
import { IndexPages } from '../index/index-pages.ts'
import { concurrentLogChangesMax, openFilesReserved } from '../limits.ts'
import type { LogConfig } from '../log-config.ts'
import { storageError } from '../log-errors.ts'
import type {
  DamagedLog,
  LogActionOf,
  LogDirectoryDescription,
  LogManager,
  LogManagerOptions,
} from '../log-manager.ts'
import { Background } from '../maintenance/background.ts'
import { startRecurringTasks } from '../maintenance/recurring-tasks.ts'
import { MoveRequests, type PlacedLog } from '../move/move-requests.ts'
import { ReplicaMoves } from '../move/replica-moves.ts'
import type { PartitionLog, TopicId } from '../partition-log.ts'
import { ProducerMemory } from '../producer/producer-memory.ts'
import { OpenFiles } from '../segment/open-files.ts'
import { StrayLogs } from '../stray/stray-logs.ts'
import { AssignedEpochs } from './assigned-epochs.ts'
import { closeDirectory, describeDirectory } from './directory-closer.ts'
import { type LockedDirectory, lockDirectory, openDirectory } from './directory-opener.ts'
import { settleDuplicates } from './duplicate-logs.ts'
import { LogCreator, type NewLog } from './log-creator.ts'
import type { LogDirectory } from './log-directory.ts'

/**
 * Rejects if a directory belongs to another node or cluster, or is locked by another process, or if
 * none can be opened.
 */
export async function openLogManager(disk: Disk, options: LogManagerOptions): Promise<LogManager> {
  const manager = new DiskLogManager(disk, options)
  await manager.open()
  return manager
}

/**
 * The directory belongs to another node or process: an error of the configuration, not of the disk.
 */
function isOfAnother(error: Error): boolean {
  return error instanceof ForeignDirectoryError || error instanceof DirectoryLockedError
}

/** Locks the directories concurrently, since each may have to wait for another process. */
async function lockAll(
  disk: Disk,
  paths: readonly string[],
): Promise<PromiseSettledResult<LockedDirectory>[]> {
  const locked = await Promise.allSettled(paths.map((path) => lockDirectory(disk, path)))
  for (const outcome of locked) {
    if (outcome.status === 'fulfilled' || !isOfAnother(outcome.reason)) continue
    // Fail before any directory is opened, since opening deletes its clean shutdown file.
    await unlockAll(locked)
    throw outcome.reason
  }
  return locked
}

async function unlockAll(locked: readonly PromiseSettledResult<LockedDirectory>[]): Promise<void> {
  for (const outcome of locked) {
    if (outcome.status === 'fulfilled') await outcome.value.lock.release()
  }
}

/** 32 letters and digits, as in Kafka's folder names. */
function newUnique(): string {
  return Buffer.from(randomUuid(), 'base64url').toString('hex')
}

class DiskLogManager implements LogManager {
  readonly #disk: Disk
  readonly #options: LogManagerOptions
  readonly #directories: LogDirectory[] = []
  /** Directories that could not be opened, with the error. */
  readonly #unopened: { readonly path: string; readonly error: Error }[] = []
  readonly #damaged = new Map<string, DamagedLog>()
  /** Logs that `getOrCreate` has not returned yet. */
  readonly #requested = new Set<NewLog>()
  readonly #creator = new LogCreator({
    clear: (home, path, log) => this.strays.clear(home, path, log),
    refuseWhenClosing: () => this.#refuseWhenClosing(),
  })
  readonly strays = new StrayLogs({
    topicConfig: (topic) => this.#options.topicConfig(topic),
    newUnique,
    discard: (path, log) => this.#discard(path, log, 0),
  })
  readonly #failureListeners: ((directoryId: string, error: Error) => void)[] = []
  readonly #moveListeners: (() => void)[] = []
  readonly #moves: ReplicaMoves
  readonly #moveRequests: MoveRequests
  /** Runs the creations and deletions of one partition one after the other. */
  readonly #changes = new Map<string, SerialTasks>()
  /** Limits the file operations of deletions and moves: a topic may have thousands of partitions. */
  readonly #fileWork = new LimitedTasks(concurrentLogChangesMax)
  /** Separate, because removing hundreds of gigabytes may take seconds. */
  readonly #removals = new SerialTasks()
  readonly #background: Background
  readonly #assignedEpochs: AssignedEpochs
  readonly cleaner: LogCleaner
  readonly producerMemory: ProducerMemory
  readonly openFiles: OpenFiles
  #closing: Promise<void> | null = null

  constructor(disk: Disk, options: LogManagerOptions) {
    this.#disk = disk
    this.#options = options
    this.openFiles = new OpenFiles(disk, options.openFilesMax ?? openFilesReserved)
    const onError = (what: string, error: unknown) => {
      options.logger.warn({ what, error }, 'work on logs in the background failed')
    }
    this.#background = new Background(options.timers, onError)
    this.#assignedEpochs = new AssignedEpochs({
      background: this.#background,
      whileOpen: (log, work) => this.#whileOpen(log, work),
    })
    this.#moves = new ReplicaMoves({
      ...options,
      fileWork: this.#fileWork,
      concurrencyMax: options.concurrentMovesMax ?? options.logDirs.length,
      bytesPerSecond: () => options.config().moveBytesPerSecond,
      newUnique,
      removeLater: (path, delayMs) => this.#removeLater(path, delayMs),
      onMoved: () => {
        for (const listener of this.#moveListeners) listener()
      },
    })
    this.#moveRequests = new MoveRequests({
      moves: this.#moves,
      directories: this.#directories,
      unopened: this.#unopened,
      find: (name) => this.#findAll(name),
    })
    this.cleaner = new LogCleaner({
      ...options,
      logs: () => this.#known(),
      isMoving: (log) => this.#moves.isMoving(log),
      worker: options.cleanWorker,
      config: () => options.config().cleaner,
    })
    this.producerMemory = new ProducerMemory({
      logs: () => this.all(),
      heapBytesMax: options.heapBytesMax ?? Number.POSITIVE_INFINITY,
      logger: options.logger,
    })
  }

  async open(): Promise<void> {
    const { clock, timers, random, logger, config, logDirs } = this.#options
    const context = { files: this.openFiles, pages: new IndexPages() }
    const admitProducer = () => this.producerMemory.admitProducer(clock.monotonicMs())
    const shared = { context, config, clock, timers, random, logger, admitProducer }
    const onFailure = (directory: LogDirectory, error: Error) => this.#onFailure(directory, error)
    const futures: { readonly directory: LogDirectory; readonly name: string }[] = []
    const strays: typeof futures = []
    const locked = await lockAll(this.#disk, logDirs)
    for (const [index, outcome] of locked.entries()) {
      const path = logDirs[index] ?? ''
      try {
        if (outcome.status === 'rejected') throw outcome.reason
        const options = { ...shared, onFailure }
        const opened = await openDirectory(outcome.value, this.#options, options, randomUuid)
        const { directory } = opened
        this.#directories.push(directory)
        futures.push(...opened.futures.map((name) => ({ directory, name })))
        strays.push(...opened.strays.map((name) => ({ directory, name })))
        for (const damaged of opened.damaged) {
          this.#damaged.set(partitionDirectoryName(damaged.topic, damaged.partition), damaged)
        }
      } catch (error) {
        if (!(error instanceof Error) || isOfAnother(error)) {
          await unlockAll(locked)
          throw error
        }
        this.#unopened.push({ path, error })
        logger.error({ directory: path, error }, 'a log directory cannot be opened and is offline')
      }
    }
    const [firstFailure] = this.#unopened
    if (this.#directories.length === 0 && firstFailure !== undefined) throw firstFailure.error
    const remove = (path: string) => this.#removeLater(path, 0)
    for (const { directory, name } of strays) {
      await this.strays.found(directory, name).catch((error: unknown) => directory.fail(error))
    }
    await settleDuplicates(this.#directories, {
      logger,
      newUnique,
      remove,
      setAside: (directory, log) => this.strays.setAside(directory, log, 'diverged'),
    })
    for (const { directory, name } of futures) await this.#goOnMoving(directory, name)
    startRecurringTasks(this.#background, {
      config,
      online: () => this.#online,
      logs: () => this.#known(),
      shouldContinue: () => this.#closing === null,
    })
    this.cleaner.start()
  }

  async #goOnMoving(directory: LogDirectory, folder: string): Promise<void> {
    try {
      const path = join(directory.path, folder)
      const named = parseFutureDirectory(folder)
      const state = await this.#moveRequests.resume(directory, folder)
      if (state === 'obsolete') this.#removeLater(path, 0)
      // It may have all that is left of the records.
      if (state === 'orphaned' && named !== null) await this.strays.clear(directory, path, named)
    } catch (error) {
      directory.fail(error)
    }
  }

  #onFailure(directory: LogDirectory, error: Error): void {
    // Later, after the log with the error has rejected its pending requests.
    queueMicrotask(() => {
      for (const listener of this.#failureListeners) listener(directory.directoryId, error)
    })
  }

  get #online(): LogDirectory[] {
    return this.#directories.filter((directory) => directory.online)
  }

  get onlineDirectoryPaths(): readonly string[] {
    return this.#online.map((directory) => directory.path)
  }

  get onlineDirectoryIds(): readonly string[] {
    return this.#online.map((directory) => directory.directoryId)
  }

  get damaged(): readonly DamagedLog[] {
    return [...this.#damaged.values()]
  }

  get pendingBytes(): number {
    return this.#directories.reduce(
      (sum, directory) => sum + directory.writeScheduler.pendingBytes,
      0,
    )
  }

  get full(): boolean {
    // `fullReason` looks for room again, which no append does while publishers are blocked.
    return this.#online.some((directory) => directory.fullReason !== null)
  }

  get(topic: string, partition: number): DiskPartitionLog | undefined {
    return this.#find(partitionDirectoryName(topic, partition))?.log
  }

  getDamaged(topic: string, partition: number): DamagedLog | undefined {
    return this.#damaged.get(partitionDirectoryName(topic, partition))
  }

  #find(name: string): PlacedLog | undefined {
    return this.#findAll(name)[0]
  }

  /** More than one if a directory has returned with the log of a deleted topic. */
  #findAll(name: string): PlacedLog[] {
    const found: PlacedLog[] = []
    for (const directory of this.#directories) {
      const log = directory.logs.get(name)
      if (log !== undefined) found.push({ log, directory })
    }
    return found
  }

  *all(): Generator<DiskPartitionLog> {
    for (const directory of this.#directories) yield* directory.logs.values()
  }

  *#known(): Generator<DiskPartitionLog> {
    for (const log of this.all()) if (this.#options.isKnown?.(log) !== false) yield log
  }

  async getOrCreate(
    topic: string,
    topicId: TopicId,
    partition: number,
    config: LogConfig,
    assignedEpoch = -1,
  ): Promise<PartitionLog> {
    const name = partitionDirectoryName(topic, partition)
    // At a start every log is open already, and need not queue.
    const isSettled = this.#closing === null && !this.#changes.has(name)
    const open = isSettled ? this.#existing(name, topicId, config) : null
    if (open !== null) return open
    const requested = { topic, topicId, partition, config, assignedEpoch }
    this.#requested.add(requested)
    try {
      return await this.#change(name, () => this.#findOrCreate(name, requested))
    } finally {
      this.#requested.delete(requested)
    }
  }

  async #findOrCreate(name: string, requested: NewLog): Promise<DiskPartitionLog> {
    const { topicId } = requested
    const found = this.#existing(name, topicId, requested.config)
    if (found !== null) return found
    const damaged = this.#damaged.get(name)
    const isOurs = damaged?.topicId === topicId || damaged?.topicId === null
    if (damaged !== undefined && isOurs) throw storageError(damaged.error.message, damaged.error)
    await this.#release(name, () => 'unknown-topic')
    const stray = this.strays.waitingFor(requested)
    if (stray !== undefined) return this.strays.takeBack(stray, requested)
    const home = this.#moveRequests.environmentOf(name) ?? this.#creator.emptiest(this.#online)
    return this.#creator.create(home, requested)
  }

  #existing(name: string, topicId: TopicId, config: LogConfig): DiskPartitionLog | null {
    const log = this.#findAll(name).find((placed) => placed.log.topicId === topicId)?.log
    if (log === undefined) return null
    if (!log.online) throw storageError(`${log.directory} is offline`)
    log.setConfig(config)
    return log
  }

  markAssigned(log: PartitionLog, leaderEpoch: number): void {
    const placed = this.#placed(log)
    if (placed !== undefined) this.#assignedEpochs.mark(placed.log, leaderEpoch)
  }

  #placed(log: PartitionLog): PlacedLog | undefined {
    const name = partitionDirectoryName(log.topic, log.partition)
    return this.#findAll(name).find((placed) => placed.log === log)
  }

  async #whileOpen(log: PartitionLog, work: () => Promise<void>): Promise<void> {
    if (this.#closing !== null) return
    await this.#change(partitionDirectoryName(log.topic, log.partition), async () => {
      if (log.online && this.#placed(log) !== undefined) await work()
    })
  }

  release(topic: string, partition: number, actionOf: LogActionOf): Promise<void> {
    const name = partitionDirectoryName(topic, partition)
    return this.#change(name, () => this.#release(name, actionOf))
  }

  async #release(name: string, actionOf: LogActionOf): Promise<void> {
    if (this.#findAll(name).some(({ log }) => actionOf(log) !== 'keep')) await this.#moves.end(name)
    for (const { log, directory } of this.#findAll(name)) {
      const action = actionOf(log)
      if (action === 'keep') continue
      directory.logs.delete(name)
      if (action === 'delete') await this.#delete(log)
      else await this.#fileWork.run(() => this.strays.setAside(directory, log, action))
    }
    const damaged = this.#damaged.get(name)
    if (damaged !== undefined) await this.#releaseDamaged(name, damaged, actionOf(damaged))
  }

  async #delete(log: DiskPartitionLog): Promise<void> {
    await log.retire()
    if (!log.online) return
    await this.#discard(log.directory, log, log.config.fileDeleteDelayMs)
    this.#homeOf(log.directory)?.folders.release(basename(log.directory))
    const { topic, partition, topicId, sizeBytes } = log
    this.#options.logger.info({ topic, partition, topicId, sizeBytes }, 'a log is deleted')
  }

  async #releaseDamaged(
    name: string,
    log: DamagedLog,
    action: ReturnType<LogActionOf>,
  ): Promise<void> {
    if (action === 'keep') return
    const home = this.#homeOf(log.directory)
    const logStartOffset = home?.unloaded.get(name)?.logStartOffset ?? 0
    this.#damaged.delete(name)
    for (const directory of this.#directories) directory.unloaded.delete(name)
    if (action === 'delete') return this.#discard(log.directory, log, 0)
    assert(home !== undefined, 'a damaged log is in an open directory')
    const named = { ...log, reason: action }
    await this.strays.setFolderAside(home, log.directory, named, { logStartOffset })
  }

  async #discard(
    path: string,
    { topic, partition }: { topic: string; partition: number },
    delayMs: number,
  ): Promise<void> {
    const deleted = join(dirname(path), deletedDirectoryName(topic, partition, newUnique()))
    await this.#fileWork.run(() => this.#disk.rename(path, deleted))
    this.#removeLater(deleted, delayMs)
  }

  #homeOf(folder: string): LogDirectory | undefined {
    return this.#directories.find(({ path }) => join(path, basename(folder)) === folder)
  }

  #removeLater(path: string, delayMs: number): void {
    this.#background.later('removing a deleted log', delayMs, () =>
      this.#removals.run(() => this.#disk.remove(path)),
    )
  }

  async moveTo(topic: string, partition: number, path: string): Promise<void> {
    const name = partitionDirectoryName(topic, partition)
    // Waits for a creation or deletion in progress.
    await this.#change(name, async () => {
      const damaged = this.#damaged.get(name)
      if (damaged !== undefined) throw storageError(damaged.error.message, damaged.error)
      await this.#moveRequests.begin(topic, partition, path)
    })
  }

  onMoved(listener: () => void): void {
    this.#moveListeners.push(listener)
  }

  async #change<T>(name: string, work: () => Promise<T>): Promise<T> {
    const tasks = this.#changes.get(name) ?? new SerialTasks()
    this.#changes.set(name, tasks)
    try {
      return await tasks.run(() => {
        this.#refuseWhenClosing()
        return work()
      })
    } finally {
      if (tasks.isIdle) this.#changes.delete(name)
    }
  }

  #refuseWhenClosing(): void {
    if (this.#closing !== null) throw storageError('the logs are being closed')
  }

  updateConfig(topic: string, partitionCount: number, config: LogConfig): void {
    for (let partition = 0; partition < partitionCount; partition++) {
      const placed = this.#findAll(partitionDirectoryName(topic, partition))
      for (const { log } of placed) log.setConfig(config)
    }
    for (const requested of this.#requested)
      if (requested.topic === topic) requested.config = config
  }

  async describe(): Promise<LogDirectoryDescription[]> {
    const descriptions = await Promise.all(
      this.#directories.map(async (directory) => {
        const strays = await this.strays.listIn(directory)
        return describeDirectory(directory, this.#moves.to(directory), strays)
      }),
    )
    for (const { path } of this.#unopened) {
      const unknown = {
        directoryId: '',
        isCordoned: false,
        totalBytes: -1,
        usableBytes: -1,
        isFull: false,
        logs: [],
        strays: [],
      }
      descriptions.push({ ...unknown, path, online: false })
    }
    return descriptions
  }

  onDirectoryFailure(listener: (directoryId: string, error: Error) => void): void {
    this.#failureListeners.push(listener)
  }

  close(options?: { brokerEpoch: number }): Promise<void> {
    this.#closing ??= this.#close(options?.brokerEpoch ?? -1)
    return this.#closing
  }

  async #close(brokerEpoch: number): Promise<void> {
    await this.#moves.stop()
    await this.cleaner.stop()
    await this.#background.stop()
    // Wait for creations and deletions: nothing may be written once a directory is unlocked.
    await Promise.all(Array.from(this.#changes.values(), (tasks) => tasks.run(async () => {})))
    await this.strays.idle()
    for (const directory of this.#directories) await closeDirectory(directory, brokerEpoch)
  }
}
