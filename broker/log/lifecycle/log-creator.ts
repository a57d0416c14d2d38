// Creates new logs: the folder, its partition.metadata and the first segment. Owns the order of
// that work, and the number of logs that are on their way to each directory.

import { join } from 'node:path'
import { FairTasks } from '@samsa/base/limited-tasks'
import { isDiskFull } from '../../disk/disk-errors.ts'
import { partitionMetadataText, writePartitionMetadata } from '../checkpoint/partition-metadata.ts'
import { DiskPartitionLog } from '../disk-partition-log.ts'
import { partitionDirectoryName, partitionMetadataFile } from '../file-names.ts'
import { concurrentLogChangesMax, newLogsPacedAtOnce, newLogsUnpacedMax } from '../limits.ts'
import type { LogConfig } from '../log-config.ts'
import { storageError } from '../log-errors.ts'
import type { TopicId } from '../partition-log.ts'
import type { LogDirectory } from './log-directory.ts'
import { loadLog } from './log-loader.ts'

export interface NewLog {
  readonly topic: string
  readonly topicId: TopicId
  readonly partition: number
  readonly assignedEpoch?: number
  /** May change until the log exists. */
  config: LogConfig
}

export interface LogCreatorOptions {
  /** Moves a folder that is no open log out of the way. */
  readonly clear: (home: LogDirectory, path: string, log: NewLog) => Promise<void>
  readonly refuseWhenClosing: () => void
}

export class LogCreator {
  readonly #options: LogCreatorOptions
  /** Number of logs being created in each directory. */
  readonly #creating = new Map<LogDirectory, number>()
  /** By topic: a small one does not wait for the thousands of partitions of another. */
  readonly #folders = new FairTasks(concurrentLogChangesMax)
  readonly #paced = new FairTasks(newLogsPacedAtOnce)

  constructor(options: LogCreatorOptions) {
    this.#options = options
  }

  /** The directory with the fewest logs; a cordoned one only if there is no other. */
  emptiest(online: readonly LogDirectory[]): LogDirectory {
    let best: LogDirectory | null = null
    const open = online.filter((directory) => !directory.isCordoned)
    for (const directory of open.length > 0 ? open : online) {
      if (best === null || this.#logCount(directory) < this.#logCount(best)) best = directory
    }
    if (best === null) throw storageError('no log directory is online')
    return best
  }

  #logCount(directory: LogDirectory): number {
    return directory.logs.size + (this.#creating.get(directory) ?? 0)
  }

  /** Adds the log to the directory. Rejects with KAFKA_STORAGE_ERROR. */
  async create(home: LogDirectory, log: NewLog): Promise<DiskPartitionLog> {
    const { topic, topicId, partition, assignedEpoch = -1 } = log
    const name = partitionDirectoryName(topic, partition)
    const directory = join(home.path, home.folders.reserve(name))
    const identity = { topic, topicId, partition, assignedEpoch, directory }
    // Counted at once, so that logs created at the same time are spread over the directories.
    const count = (this.#creating.get(home) ?? 0) + 1
    this.#creating.set(home, count)
    try {
      await home.forget(name)
      const make = async () => {
        await this.#folders.run(topic, () => this.#makeFolder(home, identity.directory, log))
        await home.syncEntries()
        return loadEmpty(home, identity.directory, log.config)
      }
      const loaded = await (count > newLogsUnpacedMax ? this.#paced.run(topic, make) : make())
      const created = new DiskPartitionLog(identity, log.config, loaded, home)
      home.logs.set(name, created)
      return created
    } catch (error) {
      this.#options.refuseWhenClosing()
      if (isDiskFull(error)) home.noteFull(error)
      else home.fail(error)
      throw storageError(`${identity.directory} could not be made`, error)
    } finally {
      this.#creating.set(home, (this.#creating.get(home) ?? 0) - 1)
    }
  }

  /** Durable before a segment exists: a start takes a segment without a topic id for damage. */
  async #makeFolder(home: LogDirectory, path: string, log: NewLog): Promise<void> {
    const { disk } = home
    this.#options.refuseWhenClosing()
    // The steps below are a dozen operations, and on a busy node each waits for the event loop.
    const text = partitionMetadataText(log)
    if (await disk.makeFolderWith(path, partitionMetadataFile, text)) return
    // A folder left by a failed creation or deletion does not belong to the new log.
    if ((await disk.status(path)) !== null) await this.#options.clear(home, path, log)
    await disk.makeDirectory(path)
    await writePartitionMetadata(disk, path, log)
  }
}

function loadEmpty(home: LogDirectory, directory: string, config: LogConfig) {
  return loadLog({
    context: home.context,
    directory,
    config,
    clean: true,
    recoveryPoint: 0,
    logStartOffset: 0,
    cleanedTo: 0,
    producerIdExpirationMs: home.producerIdExpirationMs,
    nowMs: home.clock.nowMs(),
    jitterMs: () => 0,
    logger: home.logger,
  })
}
