// Stray logs: those that this node does not serve, but that no recorded decision allows it to
// delete. Owns their list and their folders, which end with `-stray`. One is deleted only on
// request, and is served again when the metadata has the topic that its note waits for.

import { basename, join } from 'node:path'
import { SerialTasks } from '@samsa/base/limited-tasks'
import { isDiskFull } from '../../disk/disk-errors.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { readPartitionMetadata, writePartitionMetadata } from '../checkpoint/partition-metadata.ts'
import { DiskPartitionLog } from '../disk-partition-log.ts'
import {
  fileSuffix,
  heldIndexFiles,
  parseStrayDirectory,
  partitionDirectoryName,
  partitionMetadataFile,
  strayDirectoryName,
  strayNoteFile,
} from '../file-names.ts'
import type { LogDirectory } from '../lifecycle/log-directory.ts'
import { loadLog } from '../lifecycle/log-loader.ts'
import type { LogConfig } from '../log-config.ts'
import { storageError } from '../log-errors.ts'
import type { StrayLog, Strays } from '../log-manager.ts'
import type { TopicId } from '../partition-log.ts'
import {
  notLoaded,
  readStrayNote,
  type StrayNote,
  type StrayReason,
  writeStrayNote,
} from './stray-note.ts'

export interface StrayLogsOptions {
  readonly topicConfig: (topic: string) => LogConfig
  readonly newUnique: () => string
  /** Moves a folder out of the way, to be deleted. */
  readonly discard: (path: string, log: { topic: string; partition: number }) => Promise<void>
}

interface Entry {
  readonly home: LogDirectory
  readonly path: string
  readonly sizeBytes: number
  readonly heldBy: string
  note: StrayNote
}

interface Named {
  readonly topic: string
  readonly partition: number
  readonly topicId: TopicId | null
}

interface RequestedLog extends Named {
  readonly topicId: TopicId
  readonly config: LogConfig
  readonly assignedEpoch?: number
}

export class StrayLogs implements Strays {
  readonly #options: StrayLogsOptions
  /** By path. */
  readonly #entries = new Map<string, Entry>()
  /** Work on folders that are listed; one that is being loaded must not be renamed. */
  readonly #tasks = new SerialTasks()

  constructor(options: StrayLogsOptions) {
    this.#options = options
  }

  get count(): number {
    return this.#entries.size
  }

  /** Lists a folder that was found at the start. */
  async found(home: LogDirectory, name: string): Promise<void> {
    const path = join(home.path, name)
    const named = parseStrayDirectory(name)
    if (named === null || (await home.disk.status(path))?.kind !== 'directory') return
    const topicId = await readPartitionMetadata(home.disk, path)
    const unnoted = { ...named, topicId, reason: 'left-over', returnsFor: null } as const
    const note = { ...unnoted, ...notLoaded, ...(await readStrayNote(home.disk, path)) }
    await this.#add(home, path, note)
  }

  /** The log must have left its directory's table. */
  async setAside(home: LogDirectory, log: DiskPartitionLog, reason: StrayReason): Promise<void> {
    const offsets = await closed(log)
    if (!home.online) return
    const { topic, partition, topicId } = log
    await this.setFolderAside(home, log.directory, { topic, partition, topicId, reason }, offsets)
  }

  /** For a folder that is not open as a log. */
  async setFolderAside(
    home: LogDirectory,
    folder: string,
    { topic, partition, topicId, reason }: Named & { readonly reason: StrayReason },
    offsets: Partial<typeof notLoaded> = {},
  ): Promise<void> {
    // The others would return at once, or in the place of a better copy.
    const returnsFor = reason === 'unknown-topic' || reason === 'not-assigned' ? topicId : null
    const note = { topic, partition, topicId, reason, returnsFor, ...notLoaded, ...offsets }
    const path = join(home.path, strayDirectoryName(topic, partition, this.#options.newUnique()))
    await writeStrayNote(home.disk, folder, note).catch((error: unknown) => {
      if (!isDiskFull(error)) throw error
    })
    await home.disk.rename(folder, path)
    await home.syncEntries()
    await this.#add(home, path, note)
  }

  /** A folder that belongs to no open log: a stray if it has any data, and else deleted. */
  async clear(home: LogDirectory, folder: string, name: Omit<Named, 'topicId'>): Promise<void> {
    for (const file of await home.disk.list(folder)) {
      if (file.startsWith(partitionMetadataFile)) continue
      const status = await home.disk.status(join(folder, file))
      if (status?.kind === 'file' && status.sizeBytes === 0) continue
      const topicId = await readPartitionMetadata(home.disk, folder)
      return this.setFolderAside(home, folder, { ...name, topicId, reason: 'left-over' })
    }
    await this.#options.discard(folder, name)
  }

  async #add(home: LogDirectory, path: string, note: StrayNote): Promise<void> {
    let sizeBytes = 0
    const names = await home.disk.list(path)
    const [heldBy = ''] =
      Object.entries(heldIndexFiles).find(([, file]) => names.includes(file)) ?? []
    for (const name of names) {
      if (!name.endsWith(fileSuffix.log)) continue
      sizeBytes += (await home.disk.status(join(path, name)))?.sizeBytes ?? 0
    }
    this.#entries.set(path, { home, path, note, sizeBytes, heldBy })
    const { topic, partition, topicId, reason } = note
    home.logger.warn(
      { topic, partition, topicId, reason, directory: path, sizeBytes },
      'a stray log is kept and not served: see samsa log strays',
    )
  }

  /** Forgets folders that were removed by hand. */
  async listIn(home: LogDirectory): Promise<StrayLog[]> {
    const entries = [...this.#entries.values()].filter((entry) => entry.home === home)
    const names = entries.length > 0 ? await home.disk.list(home.path).catch(() => null) : null
    const present = names && new Set(names)
    for (const { path } of entries) {
      // One that is being taken back is missing for a moment, and may return.
      if (present?.has(basename(path)) === false && this.#tasks.isIdle) this.#entries.delete(path)
    }
    return entries
      .filter(({ path }) => this.#entries.has(path))
      .map(({ path, sizeBytes, heldBy, note }) => ({ ...note, path, sizeBytes, heldBy }))
  }

  remove(path: string): Promise<void> {
    return this.#change(path, async ({ home, note, sizeBytes }) => {
      await this.#options.discard(path, note)
      this.#entries.delete(path)
      home.logger.warn({ directory: path, sizeBytes }, 'a stray log is deleted on request')
    })
  }

  offer(path: string, topicId: TopicId): Promise<number> {
    return this.#change(path, async (entry) => {
      const { home, note } = entry
      const config = this.#options.topicConfig(note.topic)
      const offsets = await closed(await load(entry, path, { ...note, topicId, config }))
      const offered = { ...note, ...offsets, returnsFor: topicId }
      await writeStrayNote(home.disk, path, offered)
      entry.note = offered
      return offsets.latestEpoch
    })
  }

  #change<T>(path: string, work: (entry: Entry) => Promise<T>): Promise<T> {
    return this.#tasks.run(async () => {
      const entry = this.#entries.get(path)
      if (entry === undefined) throw new BrokerError('LOG_DIR_NOT_FOUND', `${path} is no stray log`)
      if (!entry.home.online) throw storageError(`${entry.home.path} is offline`)
      return work(entry).catch((error: Error) => {
        throw storageError(`${path}: ${error.message}`, error)
      })
    })
  }

  /** The path of the log that waits for this replica; of several, the one that reaches furthest. */
  waitingFor({ topicId, partition }: RequestedLog): string | undefined {
    let best: Entry | undefined
    for (const entry of this.#entries.values()) {
      const { note } = entry
      if (note.partition !== partition || note.returnsFor !== topicId) continue
      if (best === undefined || isAhead(note, best.note)) best = entry
    }
    return best?.path
  }

  /** Makes it the replica's log. If it cannot be loaded, it stays a stray. */
  takeBack(path: string, request: RequestedLog): Promise<DiskPartitionLog> {
    return this.#change(path, async (entry) => {
      const { home } = entry
      const { topic, partition } = request
      const name = partitionDirectoryName(topic, partition)
      const folder = join(home.path, home.folders.reserve(name))
      await home.forget(name)
      await writePartitionMetadata(home.disk, path, request)
      await home.disk.rename(path, folder)
      const log = await load(entry, folder, request).catch(async (error: unknown) => {
        await home.disk.rename(folder, path)
        throw error
      })
      this.#entries.delete(path)
      home.logs.set(name, log)
      await home.syncEntries()
      if (log.logStartOffset > 0) await home.checkpointLogStartOffsets()
      await home.disk.remove(join(folder, strayNoteFile))
      home.logger.info({ topic, partition, from: path }, 'a stray log is served again')
      return log
    })
  }

  /** Resolves when no work is in progress. */
  idle(): Promise<void> {
    return this.#tasks.run(async () => {})
  }
}

function isAhead(a: StrayNote, b: StrayNote): boolean {
  return (a.latestEpoch - b.latestEpoch || a.logEndOffset - b.logEndOffset) > 0
}

/** Flushes the log and closes it for good; returns its offsets. */
async function closed(log: DiskPartitionLog): Promise<typeof notLoaded> {
  // Without the flush its end is not known, and loading it recovers all of it.
  const isFlushed = await log.close().then(
    () => true,
    () => false,
  )
  await log.retire()
  const { logStartOffset, highWatermark, logEndOffset, latestEpoch } = log
  return { logStartOffset, highWatermark, logEndOffset: isFlushed ? logEndOffset : -1, latestEpoch }
}

async function load(
  { home, note }: Entry,
  directory: string,
  { topic, partition, topicId, config, assignedEpoch = -1 }: RequestedLog,
): Promise<DiskPartitionLog> {
  const loaded = await loadLog({
    context: home.context,
    directory,
    names: await home.disk.list(directory),
    config,
    clean: false,
    recoveryPoint: Math.max(0, note.logEndOffset),
    logStartOffset: note.logStartOffset,
    cleanedTo: 0,
    producerIdExpirationMs: home.producerIdExpirationMs,
    nowMs: home.clock.nowMs(),
    jitterMs: () => 0,
    logger: home.logger,
  })
  const identity = { topic, partition, topicId, directory, assignedEpoch }
  const log = new DiskPartitionLog(identity, config, loaded, home)
  log.updateHighWatermark(note.highWatermark)
  return log
}
