// The work on the bucket for one led partition: uploads, retention, sweeps and inspections, which
// run apart, so that a slow one holds up no other. Owns their problems, and reports each once.

import type { BucketPartition } from '@samsa/proto/kafka/bucket'
import { RecordError } from '@samsa/proto/record/record-error'
import { wholeLog } from '../../log/partition-log.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { NeededFrom } from '../../queues/backlog/finished.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { type Mode, stateOf } from './context.ts'
import { retainedStart } from './expiry.ts'
import { type InspectedLog, Inspector } from './inspector.ts'
import { Sweeper, type SweptLog } from './sweeper.ts'
import { Uploader } from './uploader.ts'

export interface LedPartitionOptions extends SweptLog, InspectedLog {
  readonly leading: Pick<Leading, 'isCaughtUp' | 'logStartMoved'>
  readonly isLed: () => boolean
  /** Otherwise another leader may have records that this log lacks. */
  readonly inContact: () => boolean
  readonly onDamage: (error: Error) => void
  /** See Uploader. */
  readonly emptyAtMs: number
}

type Work = 'an upload' | 'retention' | 'a sweep' | 'an inspection'

export class LedPartition {
  readonly led: LedPartitionOptions
  readonly uploader: Uploader
  readonly sweeper: Sweeper
  readonly inspector: Inspector
  /** What is known of the bucket holds for one mode only. */
  readonly mode: Mode | null
  readonly #problems = new Map<Work, string>()
  /** From when it waits for its turn. */
  isUploading = false
  isInspecting = false

  constructor(led: LedPartitionOptions) {
    this.led = led
    this.inspector = new Inspector(led)
    this.uploader = new Uploader(led, led.emptyAtMs, this.inspector)
    this.sweeper = new Sweeper(led)
    this.mode = this.uploader.mode
  }

  /** Before that, the high watermark may be lower than what the bucket has. */
  get #isReady(): boolean {
    const { isLed, leading, log } = this.led
    return isLed() && leading.isCaughtUp && log.online && this.mode === this.uploader.mode
  }

  /** Returns whether an upload is due. */
  observe(): boolean {
    if (!this.#isReady || !this.led.inContact()) return false
    this.inspector.observe()
    this.uploader.observe()
    if (this.uploader.isDue) return true
    this.#problems.delete('an upload')
    return false
  }

  /** Resolves with false after a failure. */
  upload(): Promise<boolean> {
    return this.#attempt('an upload', () => this.uploader.step())
  }

  /** A log in which groups or features have positions expires only when those are given. */
  async expire(
    hasStore: boolean,
    positions?: { finished: number; neededFrom: NeededFrom },
  ): Promise<void> {
    const { log, leading } = this.led
    if (!this.#isReady || !log.tiered || log.undo?.holds()) return
    if ((log.config.backlog !== null || log.config.isKept) && positions === undefined) return
    await this.#attempt('retention', async () => {
      const expired = await retainedStart(this.led, hasStore, positions?.finished)
      const start = (await positions?.neededFrom(log, expired)) ?? expired
      const { tiered, logStartOffset } = log
      if (!tiered || start <= Math.min(tiered.logStartOffset, logStartOffset)) return
      if (!this.#isReady || log.undo?.holds()) return
      await tiered.deleteRecords(start)
      leading.logStartMoved()
    })
  }

  async sweep(): Promise<void> {
    if (!this.#isReady || !this.sweeper.isDue()) return
    await this.#attempt('a sweep', async () => {
      const { missing, sequence } = await this.sweeper.sweep()
      const isBeyond = sequence > (stateOf(this.led)?.sequence ?? 0)
      if (isBeyond && !this.isUploading) this.uploader.noteOrphans()
      if (missing !== 0) this.inspector.noteMiss()
    })
  }

  get needsInspection(): boolean {
    return this.#isReady && this.inspector.isDue
  }

  /** Resolves with false after a failure. */
  inspect(): Promise<boolean> {
    const { log, logger } = this.led
    return this.#attempt('an inspection', async () => {
      const wasIntact = this.inspector.flaws.length === 0
      await this.inspector.inspect()
      const fields = { topic: log.topic, partition: log.partition, reason: this.inspector.problem }
      if (wasIntact && fields.reason !== null) logger.error(fields, 'objects cannot be read')
    })
  }

  /** A leader that may have been replaced knows nothing of the partition's present. */
  get #problem(): string | null {
    if (!this.led.inContact()) return 'its leader has no contact with the controller'
    return this.inspector.problem ?? this.#problems.values().next().value ?? null
  }

  /** The latest reading of all objects. It counts once the repairs are done. */
  get verified() {
    const { verified, isInDoubt, repairable } = this.inspector
    return { ...verified, atMs: isInDoubt || repairable.length > 0 ? -1 : verified.atMs }
  }

  /** `run` resolves with false if its success says nothing about the problem. */
  async #attempt(work: Work, run: () => Promise<boolean | void>): Promise<boolean> {
    const { log, logger, isLed, onDamage } = this.led
    try {
      if ((await run()) !== false) this.#problems.delete(work)
      return true
    } catch (error) {
      if (!isLed()) return false
      const cause = error instanceof BrokerError ? error.cause : error
      if (cause instanceof RecordError) onDamage(cause)
      const fields = { topic: log.topic, partition: log.partition, error }
      if (!this.#problems.has(work)) logger.warn(fields, `${work} failed, and will be repeated`)
      this.#problems.set(work, `${work} failed: ${(error as Error).message}`)
      return false
    }
  }

  async report(): Promise<BucketPartition> {
    this.observe()
    const { log } = this.led
    const { state, pendingFrom, completeAtMs, backedUpAtMs } = this.uploader
    const { highWatermark, sizeBytes } = log
    const pendingBytes =
      pendingFrom >= highWatermark
        ? 0
        : await log.bytesWithin(pendingFrom, highWatermark, sizeBytes).catch(() => sizeBytes)
    return {
      index: log.partition,
      localBytes: sizeBytes,
      remoteBytes: state?.bytes ?? 0,
      pendingBytes,
      completeAtMs,
      backedUpAtMs: this.inspector.isInDoubt || this.inspector.flaws.length > 0 ? -1 : backedUpAtMs,
      problem: this.#problem,
      startOffset: wholeLog(log).logStartOffset,
      localStartOffset: log.logStartOffset,
      uploadedEndOffset: pendingFrom,
    }
  }
}
