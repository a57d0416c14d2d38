// The moves of replicas between log directories (KIP-113): a limited number at a time, with one
// common rate limit; the others wait. After an error the replica stays where it was; a move
// interrupted by a shutdown starts again with the node.

import { join } from 'node:path'
import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { Waiters } from '../../runtime/pause.ts'
import { writePartitionMetadata } from '../checkpoint/partition-metadata.ts'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import { futureDirectoryName, partitionDirectoryName } from '../file-names.ts'
import type { LogDirectory } from '../lifecycle/log-directory.ts'
import { storageError } from '../log-errors.ts'
import { Throttle, type ThrottledWork } from '../maintenance/throttle.ts'
import { explainFailedMove, type MovePace, ReplicaMove } from './replica-move.ts'

export interface ReplicaMovesOptions {
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  /** Limits the file operations of requests. */
  readonly fileWork: LimitedTasks
  readonly concurrencyMax: number
  /** replica.alter.log.dirs.io.max.bytes.per.second */
  readonly bytesPerSecond: () => number
  /** A new unique name: 32 letters and digits, as in Kafka. */
  readonly newUnique: () => string
  readonly removeLater: (path: string, delayMs: number) => void
  readonly onMoved: (log: DiskPartitionLog) => void
}

export interface MoveRoute {
  readonly log: DiskPartitionLog
  readonly from: LogDirectory
  readonly to: LogDirectory
}

interface Entry {
  readonly move: ReplicaMove
  /** False while it waits for an earlier move. */
  hasBegun: boolean
  /** Cancelled or failed: the copy is deleted. */
  isEnded: boolean
  /** Resolves when it is cancelled. */
  readonly ending: PromiseWithResolvers<void>
  done: Promise<void>
}

export class ReplicaMoves {
  readonly #options: ReplicaMovesOptions
  readonly #entries = new Map<string, Entry>()
  readonly #copying: LimitedTasks
  readonly #throttle: Throttle
  readonly #pauses: Waiters
  #isStopping = false

  constructor(options: ReplicaMovesOptions) {
    this.#pauses = new Waiters(options.timers)
    this.#options = options
    this.#copying = new LimitedTasks(options.concurrencyMax)
    const isStopping = () => this.#isStopping
    const work: ThrottledWork = {
      get aborted() {
        return isStopping()
      },
      pause: (ms) => this.#pauses.wait(ms),
      monotonicMs: () => options.clock.monotonicMs(),
    }
    this.#throttle = new Throttle(work, options.bytesPerSecond)
  }

  /** Whether the log is being copied now. */
  isMoving(log: DiskPartitionLog): boolean {
    const entry = this.#entries.get(partitionDirectoryName(log.topic, log.partition))
    return entry?.hasBegun === true && entry.move.log === log
  }

  to(directory: LogDirectory): ReplicaMove[] {
    const moves = Array.from(this.#entries.values(), ({ move }) => move)
    return moves.filter((move) => move.to === directory)
  }

  isMovingTo(name: string, to: LogDirectory): boolean {
    return this.#entries.get(name)?.move.to === to
  }

  /**
   * Starts moving a log. Resolves once a restart after kill -9 would continue the move. Rejects
   * with KAFKA_STORAGE_ERROR.
   */
  async begin({ log, from, to }: MoveRoute): Promise<void> {
    if (this.#isStopping) return
    await this.#requireRoom(log, to)
    const unique = this.#options.newUnique()
    const folder = join(to.path, futureDirectoryName(log.topic, log.partition, unique))
    try {
      await this.#options.fileWork.run(async () => {
        await to.disk.makeDirectory(folder)
        await writePartitionMetadata(to.disk, folder, log, 'rebuildable')
      })
    } catch (error) {
      throw storageError(`${folder} could not be made: ${explainFailedMove(error, to)}`, error)
    }
    await this.resume({ log, from, to, folder })
  }

  /** Restarts a move whose folder exists already; its content is discarded. */
  async resume(way: MoveRoute & { readonly folder: string }): Promise<void> {
    const name = partitionDirectoryName(way.log.topic, way.log.partition)
    // After a crash there may be two folders for one log.
    await this.end(name)
    const { newUnique, removeLater } = this.#options
    const move = new ReplicaMove({ ...way, unique: newUnique(), removeLater })
    const ending = Promise.withResolvers<void>()
    const entry: Entry = { move, hasBegun: false, isEnded: false, ending, done: Promise.resolve() }
    this.#entries.set(name, entry)
    entry.done = this.#copying.run(() => this.#run(name, entry))
  }

  async #requireRoom(log: DiskPartitionLog, to: LogDirectory): Promise<void> {
    const name = partitionDirectoryName(log.topic, log.partition)
    const path = join(to.path, to.folders.reserve(name))
    if ((await to.disk.status(path)) !== null) throw storageError(`${path} is in the way`)
    const promised = this.to(to).reduce((sum, { log, copiedBytes }) => {
      return sum + Math.max(0, log.sizeBytes - copiedBytes)
    }, 0)
    const roomBytes = (await to.roomBytes()) - promised
    if (log.sizeBytes > 0 && roomBytes < log.sizeBytes) {
      const room = `${Math.max(0, roomBytes)} bytes of room, and it has ${log.sizeBytes}`
      throw storageError(`${to.path} is too small for ${name}: there are ${room}`)
    }
  }

  /** Never rejects. */
  async #run(name: string, entry: Entry): Promise<void> {
    const { move } = entry
    const { log, to, from } = move
    const { logger, onMoved, clock } = this.#options
    const fields = { topic: log.topic, partition: log.partition, from: from.path, to: to.path }
    const startedMs = clock.monotonicMs()
    const shouldContinue = () => !entry.isEnded && !this.#isStopping
    if (!shouldContinue()) return
    entry.hasBegun = true
    logger.info(fields, 'a replica moves to another log directory')
    try {
      if (await move.run(this.#paceOf(to, shouldContinue, entry.ending.promise))) {
        const tookMs = clock.monotonicMs() - startedMs
        logger.info({ ...fields, bytes: log.sizeBytes, tookMs }, 'a replica has moved')
        this.#entries.delete(name)
        onMoved(log)
        return
      }
    } catch (error) {
      // Closing the copy can fail after the log has changed its directory.
      if (log.directoryId === to.directoryId) onMoved(log)
      const reason = explainFailedMove(error, to)
      // The move may have been cancelled because the log is being deleted; then there is nothing to
      // report.
      if (shouldContinue()) {
        logger.warn({ ...fields, reason, error }, 'a replica could not move and stays where it is')
        entry.isEnded = true
      }
    }
    this.#entries.delete(name)
    // After a shutdown, the next start continues the move.
    if (entry.isEnded) await this.#removeCopy(move)
  }

  async #removeCopy({ to, folder }: ReplicaMove): Promise<void> {
    if (!to.online) return
    await to.disk.remove(folder).catch((error: unknown) => {
      this.#options.logger.warn({ directory: folder, error }, 'a copy could not be removed')
    })
  }

  #paceOf(to: LogDirectory, shouldContinue: () => boolean, ending: Promise<void>): MovePace {
    const { bytesPerSecond } = this.#options
    return {
      get aborted() {
        return !shouldContinue()
      },
      // At most a tenth of a second's share, so that a cancellation is noticed soon.
      pieceBytes: () => Math.ceil(bytesPerSecond() / 10),
      onCopied: async (bytes) => {
        to.noteWritten(bytes)
        // The reserve is kept for appends.
        if (to.fullReason !== null) throw new Error(to.fullReason)
        await Promise.race([this.#throttle.pay(bytes), ending])
      },
      pause: (ms) => Promise.race([this.#pauses.wait(ms), ending]),
    }
  }

  /** Cancels a move; resolves once the copy is deleted. */
  async end(name: string): Promise<void> {
    const entry = this.#entries.get(name)
    if (entry === undefined) return
    entry.isEnded = true
    entry.ending.resolve()
    if (entry.hasBegun) return entry.done
    this.#entries.delete(name)
    await this.#removeCopy(entry.move)
  }

  /** Interrupts the moves; a restart continues them. */
  async stop(): Promise<void> {
    this.#isStopping = true
    this.#pauses.close()
    await Promise.all(Array.from(this.#entries.values(), ({ done }) => done))
  }
}
