// Decides when and how far a led log is uploaded, and knows how far behind the bucket is. Decides
// from the metadata and the log in each round, so that no failure needs to be undone.

import { emptyUpload, type RemoteLog } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { RecordError } from '@samsa/proto/record/record-error'
import { heldFrom } from '../../log/local-log.ts'
import { ObjectError } from './bucket/bucket.ts'
import {
  changeOf,
  hasGap,
  isAppendOnly,
  type LedLog,
  type Mode,
  modeOf,
  stateOf,
  uploadedEndOf,
} from './context.ts'
import { isRepairable } from './inspection.ts'
import type { Inspector } from './inspector.ts'
import { backupGrowthMax } from './limits.ts'
import { isInherited, type Manifest } from './log/formats.ts'
import { reconcile } from './reconcile.ts'
import { repair } from './repair.ts'
import { type Mark, upload } from './upload.ts'

const compacted = new Error('compaction has overtaken the backup')

export class Uploader {
  readonly #led: LedLog
  readonly #inspector: Inspector
  /** All that was committed before this time is uploaded; -1 if no such time is known. */
  completeAtMs: number
  /** The same for the manifest that the latest backup of the metadata names. */
  backedUpAtMs: number
  /** Somebody waits for `completeAtMs` to reach this. */
  requestedMs = -1
  /** The oldest one that the bucket has not reached. */
  #mark: Mark | null = null
  /** The oldest `completeAtMs` that waits for a backup of the metadata up to an offset. */
  #unsaved: { readonly offset: number; readonly atMs: number } | null = null
  #observed: RemoteLog | undefined
  #isReconciled = false
  /** Objects for the next sequence were given up. They can be swept once that is used up. */
  #hasOrphans = false
  /** Losses in the bucket that no upload has made up for. */
  #losses = 0
  /** The log has no damage below this offset, so that its gaps are real. */
  #checkedEnd = -1

  /** `emptyAtMs` is a time at which the partition did not exist; -1 if none is known. */
  constructor(led: LedLog, emptyAtMs: number, inspector: Inspector) {
    this.#inspector = inspector
    this.#led = led
    this.completeAtMs = this.state?.completeAtMs ?? emptyAtMs
    this.backedUpAtMs = emptyAtMs
  }

  get mode(): Mode | null {
    return modeOf(this.#led, this.#led.log.topic, this.#led.log.config)
  }

  /** Undefined until the metadata has one for the present mode. */
  get state(): RemoteLog | undefined {
    const state = stateOf(this.#led)
    return state?.isTiered === (this.mode === 'tiered') ? state : undefined
  }

  /** The first offset that is left to upload. */
  get pendingFrom(): number {
    const { state } = this
    return state?.isTiered || state?.manifest ? uploadedEndOf(state) : this.#led.log.logStartOffset
  }

  /** Call in each round, once the high watermark is known. */
  observe(): void {
    const { pendingFrom, state } = this
    // Tiering was turned off and on since the last round.
    if (this.#observed?.manifest && !state?.manifest) this.#claimNothing()
    if (state?.manifest && this.#losses > 0) return
    const now = this.#markNow()
    for (const mark of [this.#mark, now]) {
      if (mark !== null && mark.endOffset <= pendingFrom) this.completeAtMs = mark.atMs
    }
    if (state?.sequence !== this.#observed?.sequence) {
      this.completeAtMs = Math.max(this.completeAtMs, state?.completeAtMs ?? -1)
    }
    this.#observed = state
    if (this.#mark === null || this.#mark.endOffset <= pendingFrom) this.#mark = now
    if (this.#inspector.flaws.length > 0) {
      // Nor does a repair count before the metadata's backup has it.
      this.backedUpAtMs = -1
      this.#unsaved = null
      return
    }
    // A busy log always has a commit that is later than the backup.
    const latest = { offset: state?.committedOffset ?? -1, atMs: this.completeAtMs }
    const { offset } = this.#led.image().backup
    const saved = [latest, this.#unsaved].find((one) => one !== null && one.offset <= offset)
    if (saved) this.backedUpAtMs = saved.atMs
    if (saved || this.#unsaved === null) this.#unsaved = latest
  }

  #claimNothing(): void {
    this.completeAtMs = -1
    this.backedUpAtMs = -1
    this.#unsaved = null
  }

  #markNow(): Mark {
    const { log, store } = this.#led
    const { highWatermark: endOffset, logStartOffset: startOffset } = log
    const atMs = Math.floor(store.clock.nowMs())
    return { atMs, endOffset, startOffset, heldFrom: Math.min(heldFrom(log), endOffset) }
  }

  /** A sweep has found objects of later sequences. */
  noteOrphans(): void {
    this.#isReconciled = false
    this.#hasOrphans = true
  }

  /** The bucket lacks the manifest, or all objects. */
  noteLoss(): void {
    if (!this.state?.manifest) return
    this.#losses++
    this.#claimNothing()
  }

  get isDue(): boolean {
    const { state, mode } = this
    const { log, image } = this.#led
    if (state !== undefined && this.#hasOrphans) return true
    if (mode === null) return Boolean(state?.manifest)
    if (this.#target() > this.pendingFrom) return true
    if (state === undefined) return false
    if (hasGap(state, log) || isInherited(nameInBucket(image()), state)) return true
    if (this.#losses > 0 || this.#inspector.repairable.length > 0) return true
    if (this.#unreportedFlaws(state) !== null) return true
    if (state.isTiered) return state.first !== null && state.first.endOffset <= state.startOffset
    const isAtRest = state.manifest !== '' && state.endOffset >= log.highWatermark
    return isAtRest && (log.logStartOffset > state.startOffset || this.#isOutgrown(state))
  }

  #unreportedFlaws({ flaws }: RemoteLog): string[] | null {
    const { keys } = this.#inspector
    return keys === null || flaws.join() === keys.join() ? null : keys
  }

  /** Closed segments go at once, as in Kafka; the active one when it has waited long enough. */
  #target(): number {
    const { log, store } = this.#led
    const { tiering } = log.config
    if (tiering?.copies === false) return -1
    const localMs = tiering?.localRetentionMs ?? -1
    // The other half is for rounds, the upload and the backup of the metadata.
    const waitMs = Math.min(store.config().backupLagMs / 2, localMs < 0 ? Infinity : localMs)
    // A clock that was wrong may have left a time in the future.
    const isOld = Math.abs(store.clock.nowMs() - this.completeAtMs) >= waitMs
    if (isOld || this.completeAtMs < this.requestedMs) return log.lastStableOffset
    return log.segmentAt(log.lastStableOffset).baseOffset
  }

  /**
   * Commits one change; call it again while `isDue`. Resolves with false if that has only prepared
   * for an upload. Calls must not overlap.
   */
  async step(): Promise<boolean> {
    const led = this.#led
    const { state, mode, completeAtMs } = this
    if (state === undefined) {
      // Before any object, so that the topic's deletion knows of the folder.
      const first = { startOffset: led.log.logStartOffset, completeAtMs, upload: null }
      await led.commit({ isTiered: mode === 'tiered', ...first })
      return false
    }
    const flaws = this.#unreportedFlaws(state)
    // It uses up a sequence, which may be a forgotten one until that is ruled out.
    if (flaws !== null && this.#isReconciled) {
      await led.commit(changeOf(state, { flaws }))
      return false
    }
    const manifest = await this.#download(state)
    const isIntact = manifest !== null && !hasGap(state, led.log)
    if (!(isIntact && this.#isReconciled) && (await reconcile(led, state, manifest))) return false
    this.#isReconciled = true
    const hadOrphans = this.#hasOrphans
    if (mode === null) {
      const nothing = changeOf(state, emptyUpload(state.sequence + 1))
      await led.commit({ ...nothing, startOffset: 0, completeAtMs: -1 })
    } else if (hadOrphans) {
      await led.commit(changeOf(state, {}))
    } else {
      this.#hasOrphans = true
      const losses = this.#losses
      const { repairable } = this.#inspector
      const isKept = manifest !== null && (state.isTiered || this.#isRepairableBackup(state))
      const onGap = (offset: number) => this.#check(offset)
      if (isKept && repairable.length > 0)
        await repair(led, { state, manifest, flaws: repairable, onGap })
      else await this.#upload(state, repairable.length > 0 ? null : manifest)
      this.#losses -= losses
      this.#inspector.noteRepaired(repairable)
    }
    this.#hasOrphans = false
    return !hadOrphans
  }

  /** Null also for an unreadable one, if the disk can replace all that it has named. */
  async #download({ manifest: key }: RemoteLog): Promise<Manifest | null> {
    if (key === '') return null
    const manifest = await this.#led.store.manifests.download(key).catch((error: unknown) => {
      const damaged = { entry: null, isInMemory: false }
      if (error instanceof ObjectError && isRepairable(this.#led, damaged)) return null
      throw error
    })
    if (manifest === null && this.#losses === 0) this.noteLoss()
    return manifest
  }

  #isRepairableBackup(state: RemoteLog): boolean {
    return isAppendOnly(this.#led.log) && this.#continues(state)
  }

  async #upload(state: RemoteLog, manifest: Manifest | null): Promise<void> {
    const led = this.#led
    const marks = [...(this.#mark === null ? [] : [this.#mark]), this.#markNow()]
    const onGap = (offset: number) => this.#check(offset)
    const plan = { state, base: manifest, to: this.#target(), marks, onGap }
    if (state.isTiered) return upload(led, plan)
    const rewrite = () => {
      // It reads again what was checked long ago.
      this.#checkedEnd = -1
      return upload(led, { ...plan, base: null, to: led.log.lastStableOffset })
    }
    if (manifest === null || !this.#continues(state)) return rewrite()
    if (isAppendOnly(led.log)) return upload(led, plan)
    // What compaction has removed may be the tombstone of a value that the backup has.
    await upload(led, { ...plan, onGap: () => Promise.reject(compacted) }).catch(
      (error: unknown) => {
        if (error !== compacted) throw error
        return rewrite()
      },
    )
  }

  /** Whether a backup is a prefix of this log, and worth keeping. */
  #continues(state: RemoteLog): boolean {
    const { log, image } = this.#led
    const { endOffset, epochs } = state
    if (this.#losses > 0) return false
    if (isInherited(nameInBucket(image()), state) && !isAppendOnly(log)) return false
    if (endOffset <= log.logStartOffset || this.#isOutgrown(state)) return false
    return log.epochForOffset(endOffset - 1) === epochs.at(-1)?.epoch
  }

  #isOutgrown({ bytes, objectCount, endOffset }: RemoteLog): boolean {
    const { log, store } = this.#led
    if (isAppendOnly(log)) return endOffset > log.logEndOffset
    const { objectBytes, pageObjects } = store.layout
    const bytesMax = log.sizeBytes * backupGrowthMax + objectBytes
    const objectsMax = (2 * bytesMax) / objectBytes + log.segmentCount + pageObjects
    return bytes > bytesMax || objectCount > objectsMax || endOffset > log.logEndOffset
  }

  async #check(gapOffset: number): Promise<void> {
    const { log, findDamage } = this.#led
    if (gapOffset < this.#checkedEnd) return
    const { logEndOffset } = log
    const damage = await findDamage()
    if (damage !== null) throw new RecordError('CORRUPT_MESSAGE', damage.message, { cause: damage })
    this.#checkedEnd = logEndOffset
  }
}
