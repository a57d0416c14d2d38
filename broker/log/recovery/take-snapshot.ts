// Takes a log's recovery snapshots, so that a start after a crash scans only the recent part of its
// active segment. Appends go on meanwhile.

import { join } from 'node:path'
import { replaceFile } from '../../disk/atomic-file.ts'
import { recoverySnapshotFile } from '../file-names.ts'
import type { LogEnvironment } from '../log-environment.ts'
import type { LogState } from '../log-state.ts'
import type { LogMaintenance } from '../maintenance/log-maintenance.ts'
import { encodeSnapshot } from '../producer/producer-snapshot.ts'
import { locateBatch } from '../segment/segment-locate.ts'
import { fingerprintOf } from './fingerprint.ts'
import { encodeRecoverySnapshot, type RecoverySnapshot } from './snapshot-format.ts'

export interface RecoverySnapshotConfig {
  /** samsa.log.recovery.snapshot.interval.ms */
  readonly intervalMs: number
  /** samsa.log.recovery.snapshot.min.bytes */
  readonly bytesMin: number
}

export interface TakenSnapshot extends RecoverySnapshot {
  /** `Segment.content` when it was taken. */
  readonly content: object
}

export class RecoverySnapshots {
  readonly #state: LogState
  readonly #environment: LogEnvironment
  readonly #maintenance: LogMaintenance
  /** What the file covers. A move to another directory leaves the file behind. */
  #saved: { content: object; identity: object; sizeBytes: number } | null = null

  constructor(state: LogState, environment: LogEnvironment, maintenance: LogMaintenance) {
    this.#state = state
    this.#environment = environment
    this.#maintenance = maintenance
  }

  isDue({ intervalMs, bytesMin }: RecoverySnapshotConfig): boolean {
    const { segments, identity } = this.#state
    // A truncation in progress may have removed all segments.
    if (!this.#isWritable) return false
    const { content, sizeBytes, createdMs } = segments.active
    // A busy log gets no extra syncs: it is flushed whenever it rolls.
    if (this.#environment.clock.nowMs() - createdMs < intervalMs) return false
    const saved = this.#saved
    const isCurrent = saved?.content === content && saved.identity === identity
    return sizeBytes - (isCurrent ? saved.sizeBytes : 0) >= bytesMin
  }

  get #isWritable(): boolean {
    const { online, fullReason } = this.#environment
    return online && fullReason === null && this.#state.blocked === null
  }

  /** Flushes the log and describes it. Null if it has rolled or was truncated meanwhile. */
  async take(): Promise<TakenSnapshot | null> {
    // All in one step, and with the batches that are still being written.
    const { segments, epochs, nextOffset: endOffset } = this.#state
    const segment = segments.active
    const { content } = segment
    const prefix = segment.markPrefix()
    const leaderEpoch = epochs.epochFor(endOffset - 1)
    const producers = encodeSnapshot(this.#state.producers.entries())
    await this.#maintenance.flush()
    await this.#maintenance.change(async () => {
      if (this.#isActive(content)) await segment.syncIndexes()
    })
    // Not by `change`: a damaged batch must not take the directory offline.
    return this.#maintenance.runExclusively(async () => {
      if (!this.#isActive(content)) return null
      const lastBatchPosition = await locateBatch(segment, endOffset - 1)
      const fingerprint = await fingerprintOf(segment, prefix, lastBatchPosition)
      if (fingerprint === null) return null
      const end = { endOffset, leaderEpoch, lastBatchPosition }
      return { ...prefix, ...end, fingerprint, producers, content }
    })
  }

  save(snapshot: TakenSnapshot): Promise<void> {
    return this.#maintenance.change(async () => {
      const { content, sizeBytes } = snapshot
      if (!this.#isActive(content)) return
      const { identity } = this.#state
      const { disk } = this.#environment.context.files
      const path = join(identity.directory, recoverySnapshotFile)
      await replaceFile(disk, path, encodeRecoverySnapshot(snapshot), 'durable')
      this.#saved = { content, identity, sizeBytes }
    })
  }

  #isActive(content: object): boolean {
    return this.#isWritable && this.#state.segments.active.content === content
  }
}
