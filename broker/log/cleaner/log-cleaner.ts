// Cleans the compacted logs of a node, one at a time: those beyond max.compaction.lag.ms first,
// then the dirtiest. Owns the selection and the metrics; a `CleanWorker` does the work. An error in
// one log does not stop the cleaner; a damaged log is not cleaned again, as in Kafka.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import { isDiskFull, isSystemError } from '../../disk/disk-errors.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { Waiters } from '../../runtime/pause.ts'
import { nextIteration } from '../../runtime/time-slices.ts'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import { cleanerChecksPerTurn } from '../limits.ts'
import { Background } from '../maintenance/background.ts'
import type { CleanLimits, CleanResult, CleanWorker } from './clean-job.ts'
import { type CleanPlan, dirtyRatio } from './clean-plan.ts'

/** Broker configs of the cleaner, read for each log. */
export interface CleanerConfig {
  /** log.cleaner.enable, and log.cleaner.threads above 0 */
  readonly enabled: boolean
  /** log.cleaner.backoff.ms */
  readonly backoffMs: number
  readonly limits: CleanLimits
}

export interface LogCleanerOptions {
  readonly logs: () => Iterable<DiskPartitionLog>
  /** A log that moves to another directory is not compacted: its copy would have to start again. */
  readonly isMoving: (log: DiskPartitionLog) => boolean
  readonly worker: CleanWorker
  readonly config: () => CleanerConfig
  readonly clock: Clock
  readonly timers: Timers
  readonly random: () => number
  readonly logger: Logger
}

/** The parts used by metrics and tests. */
export type CleanerView = Pick<LogCleaner, 'stats' | 'sinceLastRunMs' | 'uncleanable' | 'cleanAll'>

interface Candidate {
  readonly log: DiskPartitionLog
  readonly plan: CleanPlan
}

export class LogCleaner {
  readonly stats = new CleanerStats()
  readonly #options: LogCleanerOptions
  readonly #background: Background
  readonly #runs = new SerialTasks()
  readonly #pauses: Waiters
  #isStopping = false
  #lastRunMs: number

  constructor(options: LogCleanerOptions) {
    this.#pauses = new Waiters(options.timers)
    this.#options = options
    this.#lastRunMs = options.clock.monotonicMs()
    this.#background = new Background(options.timers, (what, error) => {
      options.logger.warn({ what, error }, 'the log cleaner failed')
    })
  }

  /** Time since the cleaner last checked the logs. */
  get sinceLastRunMs(): number {
    return this.#options.clock.monotonicMs() - this.#lastRunMs
  }

  get uncleanable(): { count: number; bytes: number } {
    let count = 0
    let bytes = 0
    for (const { cleaning } of this.#options.logs()) {
      if (cleaning.uncleanable === null) continue
      count++
      bytes += cleaning.sizeBytes
    }
    return { count, bytes }
  }

  start(): void {
    this.#background.repeat(
      'cleaning logs',
      () => this.#options.config().backoffMs,
      () => this.cleanAll(),
    )
  }

  /** Cleans until no log is due. Calls run one after the other. */
  cleanAll(): Promise<void> {
    return this.#runs.run(() => this.#cleanDue())
  }

  get #isNeeded(): boolean {
    return !this.#isStopping && this.#options.config().enabled
  }

  async #cleanDue(): Promise<void> {
    /** Logs that are left to the next run, as when their disk is full. */
    const postponed = new Set<DiskPartitionLog>()
    while (this.#isNeeded) {
      const due = (await this.#dueLogs()).filter((log) => !postponed.has(log))
      if (due.length === 0) return
      const cleaned = await this.#cleanSome(due, postponed)
      // A log reports an error of its disk itself.
      await Promise.allSettled(cleaned.map(({ cleaning }) => cleaning.save()))
    }
  }

  /**
   * Cleans logs for the time of one back-off, and returns them. Checking all logs, and writing the
   * checkpoint, after each would cost more than cleaning a small one.
   */
  async #cleanSome(due: readonly DiskPartitionLog[], postponed: Set<DiskPartitionLog>) {
    const { clock, config } = this.#options
    const endMs = clock.monotonicMs() + config().backoffMs
    const cleaned: DiskPartitionLog[] = []
    for (const log of due) {
      // The log may have changed while it waited. The next check reports an error.
      const plan = this.#isCleanable(log)
        ? await log.cleaning.plan(clock.nowMs()).catch(() => null)
        : null
      if (!this.#isNeeded) break
      if (plan?.isDue === true && (await this.#clean({ log, plan }))) cleaned.push(log)
      else postponed.add(log)
      if (clock.monotonicMs() >= endMs) break
    }
    return cleaned
  }

  #isCleanable(log: DiskPartitionLog): boolean {
    const { isCompacted, isBlocked, uncleanable } = log.cleaning
    return isCompacted && !isBlocked && uncleanable === null && !this.#options.isMoving(log)
  }

  /** The most urgent first. */
  async #dueLogs(): Promise<DiskPartitionLog[]> {
    const { logs, clock, logger } = this.#options
    this.#lastRunMs = clock.monotonicMs()
    this.stats.beginLook()
    const due: Candidate[] = []
    let problem: unknown = null
    let checkedCount = 0
    for (const log of Array.from(logs())) {
      if (!this.#isCleanable(log)) continue
      // An error concerns this log only, such as a full disk.
      const plan = await log.cleaning.plan(clock.nowMs()).catch((error: unknown) => {
        problem ??= error
        return null
      })
      if (++checkedCount % cleanerChecksPerTurn === 0) await nextIteration()
      if (plan === null) continue
      this.stats.noteLog(plan)
      if (plan.isDue) due.push({ log, plan })
    }
    this.stats.endLook()
    if (problem !== null) {
      logger.warn({ error: problem }, 'some logs could not be looked at for compaction')
    }
    return due.sort(byUrgency).map(({ log }) => log)
  }

  /** False if the disk is full, and it is better to wait. */
  async #clean({ log, plan }: Candidate): Promise<boolean> {
    const { clock, config, worker, random, logger } = this.#options
    const { topic, partition, cleaning } = log
    const startedMs = clock.monotonicMs()
    const under = cleaning.begin(plan)
    try {
      const job = await cleaning.job(plan, config().limits, clock.nowMs())
      const isStopping = () => this.#isStopping
      const result = await worker.run(job, {
        get aborted() {
          return isStopping() || under.isVoid
        },
        swap: (group) => under.swap(group),
        pause: (ms) => this.#pauses.wait(ms),
        monotonicMs: () => clock.monotonicMs(),
        random,
      })
      if (result === null || under.isVoid) return true
      cleaning.finish(result)
      const tookMs = clock.monotonicMs() - startedMs
      this.stats.noteCleaned(result, tookMs)
      logger.info({ topic, partition, ...logFields(result), tookMs }, 'a log was compacted')
      return true
    } catch (error) {
      // LogMaintenance wraps disk errors.
      const causes = [error, error instanceof Error ? error.cause : undefined]
      const isHalfSwapped = cleaning.uncleanable !== null
      // The log, or its segments, were deleted meanwhile.
      if (!isHalfSwapped && (under.isVoid || this.#isStopping)) return true
      if (!isHalfSwapped && causes.some(isDiskFull)) {
        logger.warn({ topic, partition, error }, 'there is no room to compact a log')
        return false
      }
      cleaning.uncleanable ??= error instanceof Error ? error : new Error(String(error))
      const isDisk = causes.some(isSystemError)
      const reason = isDisk ? 'the disk failed' : 'its data is damaged'
      logger.error({ topic, partition, reason, error }, 'a log is not compacted any more')
      return true
    }
  }

  /** Aborts the current cleaning; a restart begins it again. */
  async stop(): Promise<void> {
    this.#isStopping = true
    this.#pauses.close()
    const closed = this.#options.worker.close()
    await this.#background.stop()
    await closed
  }
}

/** Logs beyond max.compaction.lag.ms come first, then the dirtiest. */
function byUrgency({ plan: a }: Candidate, { plan: b }: Candidate): number {
  return b.delayMs - a.delayMs || dirtyRatio(b) - dirtyRatio(a)
}

function logFields({ endOffset, bytesRead, bytesWritten, recordsRead, recordsKept }: CleanResult) {
  return { endOffset, bytesRead, bytesWritten, recordsRead, recordsKept }
}

/** Metrics of the cleaner, with Kafka's names. */
class CleanerStats {
  /** max-dirty-percent, as a ratio: the dirtiest log at the last check. */
  dirtyRatioMax = 0
  /** max-compaction-delay-secs: beyond max.compaction.lag.ms, at the last check. */
  delayMsMax = 0
  /** cleanable-partitions-count: logs that were due at the last check. */
  dueLogs = 0
  /** max-clean-time-secs and others: of the last cleaning. */
  lastCleanMs = 0
  /** max-buffer-utilization-percent, as a ratio: of the key map. */
  lastMapUtilization = 0
  /** cleaner-recopy-percent, as a ratio: bytes written to bytes read. */
  lastRecopyRatio = 0
  cleanedLogs = 0
  bytesRead = 0
  bytesWritten = 0
  recordsRead = 0
  recordsKept = 0
  #look = { dirtyRatioMax: 0, delayMsMax: 0, dueLogs: 0 }

  beginLook(): void {
    this.#look = { dirtyRatioMax: 0, delayMsMax: 0, dueLogs: 0 }
  }

  noteLog(plan: CleanPlan): void {
    const look = this.#look
    look.dirtyRatioMax = Math.max(look.dirtyRatioMax, dirtyRatio(plan))
    look.delayMsMax = Math.max(look.delayMsMax, plan.delayMs)
    if (plan.isDue) look.dueLogs++
  }

  endLook(): void {
    Object.assign(this, this.#look)
  }

  noteCleaned(result: CleanResult, tookMs: number): void {
    this.lastCleanMs = tookMs
    this.lastMapUtilization = result.mapUtilization
    this.lastRecopyRatio = result.bytesRead === 0 ? 0 : result.bytesWritten / result.bytesRead
    this.cleanedLogs++
    this.bytesRead += result.bytesRead
    this.bytesWritten += result.bytesWritten
    this.recordsRead += result.recordsRead
    this.recordsKept += result.recordsKept
  }
}
