// Joins the two tiers of a log to the one that clients see. Its start is in the metadata; whatever
// the disk has is read from there. Can only read from the bucket.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { heldFrom, type LocalLog } from '../../../log/local-log.ts'
import { storageError } from '../../../log/log-errors.ts'
import type {
  DecompressBatch,
  EpochEndOffset,
  LogRead,
  ReadOptions,
  ReplicaStart,
  TieredLog,
  TimestampedOffset,
} from '../../../log/partition-log.ts'
import { encodeSnapshot } from '../../../log/producer/producer-snapshot.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { type Entry, spanOf } from './formats.ts'
import { replicaStartWaitMs } from './limits.ts'
import { firstInObject } from './object-reader.ts'
import { RemoteReader, type RemoteReaderOptions } from './remote-reader.ts'

export interface TwoTiersOptions extends RemoteReaderOptions {
  /** False while a starting broker replays older metadata. */
  readonly isCurrent: () => boolean
  /** Resolves once the metadata has the new start. */
  readonly raiseStart: (offset: number) => Promise<void>
}

type Found = TimestampedOffset | null

export class TwoTiers implements TieredLog {
  readonly #options: TwoTiersOptions
  readonly #log: LocalLog
  #startedReader: RemoteReader | null = null

  constructor(options: TwoTiersOptions) {
    this.#options = options
    this.#log = options.log
  }

  get #reader(): RemoteReader {
    this.#startedReader ??= new RemoteReader(this.#options)
    return this.#startedReader
  }

  get logStartOffset(): number {
    return this.#options.state()?.startOffset ?? this.#log.logStartOffset
  }

  get uploadedEnd(): number {
    const state = this.#options.state()
    return state?.manifest && this.#options.isCurrent() ? state.endOffset : -1
  }

  async read(options: ReadOptions): Promise<LogRead> {
    const { offset } = options
    if (offset < this.logStartOffset) {
      throw new BrokerError('OFFSET_OUT_OF_RANGE', `offset ${offset} is deleted`)
    }
    if (offset < this.#log.logStartOffset) return this.#reader.read(options)
    const read = await this.#log.read(options)
    // A read of several pieces passes over segments that have left the disk meanwhile.
    return offset < this.#log.logStartOffset ? this.read(options) : read
  }

  async bytesWithin(offset: number, upTo: number, enough: number): Promise<number> {
    return offset < this.#log.logStartOffset ? enough : this.#log.bytesWithin(offset, upTo, enough)
  }

  async offsetForTimestamp(
    timestamp: Timestamp,
    decompressBatch?: DecompressBatch,
  ): Promise<Found> {
    // The disk first: what it loses meanwhile is in the bucket.
    const local = await this.#local(() => this.#log.offsetForTimestamp(timestamp, decompressBatch))
    return (await this.#inTime(this.#firstSince(timestamp, decompressBatch))) ?? local
  }

  async offsetOfMaxTimestamp(decompressBatch?: DecompressBatch): Promise<Found> {
    const local = await this.#local(() => this.#log.offsetOfMaxTimestamp(decompressBatch))
    return (await this.#inTime(this.#largest(local?.timestamp ?? 0, decompressBatch))) ?? local
  }

  /** The former leader may have committed a start that this disk has not got yet. */
  async #local(find: () => Promise<Found>): Promise<Found> {
    const { logStartOffset } = this
    if (logStartOffset > this.#log.highWatermark) {
      throw new BrokerError('OFFSET_NOT_AVAILABLE', 'the high watermark is not known yet')
    }
    if (logStartOffset > this.#log.logStartOffset) await this.#log.deleteRecords(logStartOffset)
    return find()
  }

  #inTime(finding: Promise<Found>): Promise<Found> {
    const { store } = this.#options
    return store.within(store.config().lookUpTimeoutMs, this.#reader.guarded(finding))
  }

  /** Null if the records before the local start have no such timestamp. */
  #stateWith(timestamp: Timestamp): RemoteLog | null {
    const state = this.#options.state()
    const localStart = this.#log.logStartOffset
    if (state === undefined || state.startOffset >= localStart) return null
    if (state.endOffset < localStart) throw storageError('the last uploads are not known yet')
    return state.maxTimestamp >= timestamp ? state : null
  }

  async #firstSince(
    timestamp: Timestamp,
    decompressBatch: DecompressBatch | undefined,
  ): Promise<Found> {
    const state = this.#stateWith(timestamp)
    if (state === null) return null
    const { store } = this.#options
    const [fromOffset, localStart] = [state.startOffset, this.#log.logStartOffset]
    const mayHave = (entry: Entry) =>
      entry.maxTimestamp >= timestamp &&
      entry.endOffset > fromOffset &&
      entry.baseOffset < localStart
    const contents = await store.manifests.contents(state.manifest)
    for await (const entry of store.manifests.objects(contents, mayHave)) {
      const search = { timestamp, fromOffset, decompressBatch }
      const found = await store.withObject(entry, (object) => firstInObject(object, search))
      if (found !== null) return found
    }
    return null
  }

  async #largest(atLeast: Timestamp, decompressBatch: DecompressBatch | undefined): Promise<Found> {
    const state = this.#stateWith(atLeast)
    if (state === null) return null
    const found = await this.#firstSince(state.maxTimestamp, decompressBatch)
    if (found !== null || state.maxTimestamp === atLeast) return found
    // That record is deleted. The rest of its object is not searched, as that of a segment is not.
    const { manifests } = this.#options.store
    const { pages, objects } = await manifests.contents(state.manifest)
    const first = pages.find(({ endOffset }) => endOffset > state.startOffset)
    const entries = [...(first ? await manifests.page(first) : []), ...pages, ...objects]
    const { maxTimestamp } = spanOf(entries.filter((one) => one.baseOffset >= state.startOffset))
    return maxTimestamp >= atLeast ? this.#firstSince(maxTimestamp, decompressBatch) : null
  }

  endOffsetForEpoch(requested: number): EpochEndOffset {
    const local = this.#log.endOffsetForEpoch(requested)
    const { logStartOffset: localStart, latestEpoch } = this.#log
    if (requested < 0 || local.endOffset > localStart || requested === latestEpoch) return local
    const epochs = this.#options.state()?.epochs ?? []
    const next = epochs.find(({ epoch }) => epoch > requested)
    const epoch = epochs.findLast((one) => one.epoch <= requested)?.epoch ?? requested
    if (next !== undefined)
      return { epoch, endOffset: Math.max(next.startOffset, this.logStartOffset) }
    // A follower that has begun at the uploaded end has no epoch of its own yet.
    if (latestEpoch < 0 && epochs.at(-1)?.epoch === requested)
      return { epoch, endOffset: localStart }
    return local.endOffset >= 0 && this.uploadedEnd >= localStart ? { ...local, epoch } : local
  }

  epochForOffset(offset: number): number {
    if (offset >= this.#log.logStartOffset) return this.#log.epochForOffset(offset)
    const { epochs = [], endOffset = 0 } = this.#options.state() ?? {}
    if (offset >= endOffset) return -1
    return epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? -1
  }

  /** The metadata first: from then on no replica serves those records. */
  async deleteRecords(beforeOffset: number): Promise<number> {
    if (beforeOffset > this.logStartOffset && beforeOffset <= this.#log.highWatermark) {
      await this.#options.raiseStart(beforeOffset)
    }
    await this.#log.deleteRecords(beforeOffset)
    return Math.max(beforeOffset, this.logStartOffset)
  }

  replicaStart(): Promise<ReplicaStart> {
    return this.#options.store.counted('replica_start', this.#replicaStart())
  }

  async #replicaStart(): Promise<ReplicaStart> {
    const { store, log } = this.#options
    const state = this.#options.state()
    const latest = store.config().followersSkip ? Math.min(this.uploadedEnd, heldFrom(log)) : -1
    const onDisk = () => Math.max(log.logStartOffset, log.segmentAt(latest).baseOffset)
    if (state?.endOffset === latest && latest > Math.max(onDisk(), state.startOffset)) {
      const download = store.within(replicaStartWaitMs, store.manifests.download(state.manifest))
      const producers = (await download.catch(() => null))?.producers
      if (producers?.length) return { offset: latest, producers }
    }
    const offset = onDisk()
    return { offset, producers: encodeSnapshot((await log.producersAt(offset)).entries()) }
  }
}
