// The cleaning of one log, on the log's side: plans it, creates the job for the cleaner, and
// replaces the cleaned segments. The log may change meanwhile: if the job's segments are no longer
// those of the log, the cleaning is aborted.

import type { CompressionType } from '@samsa/proto/record/compression/codecs'
import { decompressedBytesMaxDefault } from '@samsa/proto/record/limits'
import { decompressedBytesMax } from '../append/batch-check.ts'
import type { AbortedTxn } from '../index/transaction-index.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogEnvironment } from '../log-environment.ts'
import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'
import type {
  CleanedGroup,
  CleanJob,
  CleanLimits,
  CleanResult,
  RememberedProducer,
  SegmentToClean,
} from './clean-job.ts'
import { type CleanPlan, planClean } from './clean-plan.ts'
import { swapSegments } from './swap-segments.ts'

/** The parts of LogMaintenance that cleaning uses. */
export interface CleaningMaintenance {
  /** Flushes all segments but the active one to the device. */
  flushClosed(): Promise<void>
  /** Runs a change of the log's files after the earlier ones. */
  change<T>(work: () => Promise<T>): Promise<T>
  /** Removes segments after file.delete.delay.ms, because readers may still use them. */
  removeLater(segments: readonly Segment[]): void
}

export class LogCleaning {
  readonly #state: LogState
  readonly #environment: LogEnvironment
  readonly #maintenance: CleaningMaintenance
  /** When the first tombstone or marker in the clean part may be removed; null if there is none. */
  #nextHorizonMs: number | null
  /** The error because of which the log is no longer cleaned; else null. */
  uncleanable: Error | null = null

  constructor(state: LogState, environment: LogEnvironment, maintenance: CleaningMaintenance) {
    this.#state = state
    this.#environment = environment
    this.#maintenance = maintenance
    // The horizons of earlier cleanings are unknown, but none is later than this.
    this.#nextHorizonMs =
      state.cleanedTo > 0 ? environment.clock.nowMs() + state.config.deleteRetentionMs : null
  }

  get isCompacted(): boolean {
    return this.#state.config.cleanupPolicy.compact
  }

  get isBlocked(): boolean {
    return this.#state.blocked !== null || !this.#environment.online
  }

  get sizeBytes(): number {
    return this.#state.segments.sizeBytes
  }

  async plan(nowMs: number): Promise<CleanPlan> {
    const { recoveryPoint, segments } = this.#state
    // A record must not be removed before the one that supersedes it is on the device.
    if (recoveryPoint < segments.active.baseOffset) await this.#maintenance.flushClosed()
    return planClean(this.#state, this.#nextHorizonMs, nowMs)
  }

  async job(plan: CleanPlan, limits: CleanLimits, nowMs: number): Promise<CleanJob> {
    const { config, identity } = this.#state
    const segments: SegmentToClean[] = []
    for (const [index, segment] of plan.segments.entries()) {
      const endOffset = plan.segments[index + 1]?.baseOffset ?? plan.uncleanableOffset
      segments.push(describe(segment, endOffset))
    }
    return {
      directory: identity.directory,
      segments,
      firstDirtyOffset: plan.firstDirtyOffset,
      aborted: await this.#aborted(plan.uncleanableOffset),
      producers: this.#producers(),
      nowMs,
      deleteRetentionMs: config.deleteRetentionMs,
      ...compressionOf(config),
      // max.message.bytes may have been larger when the batches were appended.
      decompressedBytesLimit: Math.max(decompressedBytesMaxDefault, decompressedBytesMax(config)),
      segmentBytes: config.segmentBytes,
      segmentIndexBytes: config.segmentIndexBytes,
      indexIntervalBytes: config.indexIntervalBytes,
      limits,
    }
  }

  async #aborted(endOffset: number): Promise<AbortedTxn[]> {
    const aborted: AbortedTxn[] = []
    for (const { transactionIndex } of this.#state.segments.all) {
      if (transactionIndex.count === 0) continue
      const entries = await transactionIndex.all()
      for (const entry of entries) if (entry.firstOffset < endOffset) aborted.push(entry)
    }
    return aborted
  }

  #producers(): RememberedProducer[] {
    return Array.from(this.#state.producers.entries(), (entry) => {
      const lastOffsets: number[] = []
      for (let index = 0; index < entry.batchCount; index++) {
        lastOffsets.push(entry.batch(index)?.lastOffset ?? -1)
      }
      const { producerId, producerEpoch } = entry
      return { producerId, producerEpoch, lastOffsets }
    })
  }

  /** Starts a cleaning. It becomes void when the log is truncated, closed or loses segments. */
  begin(plan: CleanPlan): CleaningInProgress {
    const onHalfSwapped = (error: unknown) => {
      this.uncleanable = error instanceof Error ? error : new Error(String(error))
    }
    return new CleaningInProgress(
      this.#state,
      this.#environment,
      this.#maintenance,
      plan,
      onHalfSwapped,
    )
  }

  /** Records how far the log is clean. After a crash before `save`, that part is cleaned again. */
  finish(result: CleanResult): void {
    this.#nextHorizonMs = result.nextHorizonMs
    this.#state.cleaned(result.endOffset)
  }

  save(): Promise<void> {
    return this.#maintenance.change(() => this.#environment.checkpointCleanerOffsets())
  }
}

export class CleaningInProgress {
  readonly #state: LogState
  readonly #environment: LogEnvironment
  readonly #maintenance: CleaningMaintenance
  readonly #truncations: number
  readonly #directory: string
  /** In order; replaced segments are updated. */
  #segments: readonly Segment[]
  /**
   * Called when a replacement failed half-way: a restart completes it, but another cleaning before
   * that would overwrite its files.
   */
  readonly #onHalfSwapped: (error: unknown) => void
  /** The log's segments are being replaced by those of this cleaning. */
  #isSwapping = false

  constructor(
    state: LogState,
    environment: LogEnvironment,
    maintenance: CleaningMaintenance,
    plan: CleanPlan,
    onHalfSwapped: (error: unknown) => void,
  ) {
    this.#onHalfSwapped = onHalfSwapped
    this.#state = state
    this.#environment = environment
    this.#maintenance = maintenance
    this.#truncations = state.truncations
    this.#directory = state.identity.directory
    this.#segments = plan.segments
  }

  get isVoid(): boolean {
    const { truncations, blocked, segments, identity } = this.#state
    if (truncations !== this.#truncations || blocked !== null || !this.#environment.online)
      return true
    if (identity.directory !== this.#directory) return true
    // Otherwise the next cleaning could start while files are being renamed.
    if (this.#isSwapping) return false
    return this.#segments.some((segment, index) => segments.all[index] !== segment)
  }

  /** False if the log has changed; then nothing was done. */
  async swap(group: CleanedGroup): Promise<boolean> {
    return this.#maintenance.change(async () => {
      if (this.isVoid) return false
      this.#isSwapping = true
      try {
        await this.#swap(group)
      } finally {
        this.#isSwapping = false
      }
      return true
    })
  }

  async #swap(group: CleanedGroup): Promise<void> {
    const old = this.#segments.filter(({ baseOffset }) => group.replaced.includes(baseOffset))
    const { segments } = this.#state
    const swapped = swapSegments(this.#state, this.#environment, old, group.sizeBytes)
    const fresh = await swapped.catch((error: unknown) => {
      if (!old.every((segment) => segments.all.includes(segment))) this.#onHalfSwapped(error)
      throw error
    })
    const first = this.#segments.findIndex((segment) => segment === old[0])
    this.#segments = this.#segments.toSpliced(first, old.length, fresh)
    this.#maintenance.removeLater(old)
  }
}

function describe(segment: Segment, endOffset: number): SegmentToClean {
  return {
    baseOffset: segment.baseOffset,
    endOffset,
    path: segment.file.path,
    sizeBytes: segment.sizeBytes,
    offsetEntries: segment.offsetIndex.entries.count,
    timeEntries: segment.timeIndex.entries.count,
  }
}

/** Compression of the written batches: the topic's, or each batch's own. */
function compressionOf(config: LogConfig): Pick<CleanJob, 'compression' | 'compressionLevel'> {
  const { compressionType: type } = config
  const compression: CompressionType | 'producer' = type === 'uncompressed' ? 'none' : type
  const levels: Partial<Record<CompressionType | 'producer', number>> = {
    gzip: config.compressionGzipLevel,
    lz4: config.compressionLz4Level,
    zstd: config.compressionZstdLevel,
  }
  return { compression, compressionLevel: levels[compression] ?? null }
}
