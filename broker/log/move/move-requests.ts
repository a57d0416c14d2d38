// Handles requests to move replicas between log directories: finds the log and the directory, or
// returns Kafka's errors. Remembers the directory for logs that do not exist yet, because a
// reassignment names it before the replica is created.

import { join, resolve } from 'node:path'
import { BrokerError } from '../../runtime/errors.ts'
import { readPartitionMetadata } from '../checkpoint/partition-metadata.ts'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import { futureDirectoryName, parseFutureDirectory, partitionDirectoryName } from '../file-names.ts'
import type { LogDirectory } from '../lifecycle/log-directory.ts'
import { directoryNameMax, moveRequestsMax } from '../limits.ts'
import { storageError } from '../log-errors.ts'
import type { ReplicaMoves } from './replica-moves.ts'

export interface PlacedLog {
  readonly log: DiskPartitionLog
  readonly directory: LogDirectory
}

export interface MoveRequestsOptions {
  readonly moves: ReplicaMoves
  readonly directories: readonly LogDirectory[]
  /** The entries of log.dirs that could not be opened. */
  readonly unopened: readonly { readonly path: string }[]
  /** By the name of the partition's folder. */
  readonly find: (name: string) => readonly PlacedLog[]
}

/** A placeholder with the length of the unique part of Kafka's folder names. */
const uniqueOfLength = 'x'.repeat(32)

export class MoveRequests {
  readonly #options: MoveRequestsOptions
  /** Directories of logs to be created, by folder name; the latest last. */
  readonly #requests = new Map<string, LogDirectory>()

  constructor(options: MoveRequestsOptions) {
    this.#options = options
  }

  async begin(topic: string, partition: number, path: string): Promise<void> {
    const name = partitionDirectoryName(topic, partition)
    if (futureDirectoryName(topic, partition, uniqueOfLength).length > directoryNameMax) {
      const message = `the name of ${name} is too long to move it between log directories`
      throw new BrokerError('INVALID_TOPIC_EXCEPTION', message)
    }
    const to = this.#directoryAt(path)
    if (to.isCordoned) {
      const message = `${path} is in cordoned.log.dirs, and gets no replicas`
      throw new BrokerError('INVALID_REPLICA_ASSIGNMENT', message)
    }
    const { moves, find } = this.#options
    if (moves.isMovingTo(name, to)) return
    await moves.end(name)
    // Looked up now, because the earlier move may have completed before it could be cancelled.
    const [found] = find(name)
    if (found === undefined) {
      this.#request(name, to)
      throw new BrokerError('REPLICA_NOT_AVAILABLE', `${name} is not on this broker`)
    }
    if (!found.log.online) throw storageError(`${found.log.directory} is offline`)
    if (found.directory !== to) await moves.begin({ log: found.log, from: found.directory, to })
  }

  #directoryAt(path: string): LogDirectory {
    const isAt = (directory: { readonly path: string }) => resolve(directory.path) === resolve(path)
    const directory = this.#options.directories.find(isAt)
    if (directory?.online === true) return directory
    if (directory === undefined && !this.#options.unopened.some(isAt)) {
      throw new BrokerError('LOG_DIR_NOT_FOUND', `${path} is not in log.dirs`)
    }
    throw storageError(`${path} is offline`)
  }

  #request(name: string, to: LogDirectory): void {
    this.#requests.delete(name)
    this.#requests.set(name, to)
    const [oldest] = this.#requests.keys()
    if (this.#requests.size > moveRequestsMax && oldest !== undefined) this.#requests.delete(oldest)
  }

  /** The requested directory for a new log; undefined if there is none, or it is unavailable. */
  environmentOf(name: string): LogDirectory | undefined {
    const request = this.#requests.get(name)
    this.#requests.delete(name)
    return request?.online === true && !request.isCordoned ? request : undefined
  }

  /**
   * Restarts a move that was interrupted when the node stopped. Its folder is `obsolete` if the log
   * does not need it, and `orphaned` if the log is gone.
   */
  async resume(to: LogDirectory, folder: string): Promise<'wanted' | 'obsolete' | 'orphaned'> {
    const path = join(to.path, folder)
    const parsed = parseFutureDirectory(folder)
    const topicId = await readPartitionMetadata(to.disk, path)
    const name = parsed === null ? '' : partitionDirectoryName(parsed.topic, parsed.partition)
    const found = this.#options.find(name).find(({ log }) => log.topicId === topicId)
    // A power failure can take the id of a copy.
    if (topicId === null && this.#options.find(name).length > 0) return 'obsolete'
    // The log may be in a directory that is currently offline.
    if (found === undefined) return this.#options.unopened.length > 0 ? 'wanted' : 'orphaned'
    if (found.directory === to) return 'obsolete'
    await this.#options.moves.resume({ log: found.log, from: found.directory, to, folder: path })
    return 'wanted'
  }
}
