// Sends the records of one led partition to its followers: one read, and one encoded message,
// serves all followers at the same offset. The checksums of batches read from the log are verified,
// so that damaged ones are not sent. Exists while the leadership has followers.

import type { Logger } from '@samsa/base/logger'
import type { BrokerId } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { batchSize, baseOffset as firstOffset } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { checkCrc } from '@samsa/proto/record/batches'
import { RecordError } from '@samsa/proto/record/record-error'
import type { LogRead, ReadOptions, WrittenBatches } from '../log/partition-log.ts'
import type { FollowerFeed, Leading } from '../partition/replica/leading.ts'
import type { ReplicaMetrics } from '../partition/replica/replica-metrics.ts'
import { BrokerError } from '../runtime/errors.ts'
import { atIterationEnd } from '../runtime/iteration-end.ts'
import type { YoungMemory } from '../runtime/young-memory.ts'
import { allocateWithHeadroom, type DataFields, dataPiece, dataPieceInPlace } from './data-piece.ts'
import type { DeferredUpdate } from './outbox.ts'

/**
 * Size of one read, like replica.fetch.max.bytes: large enough for the disk, small enough to share.
 */
const readBytesMax = 1024 * 1024

type RequestedRead = Pick<ReadOptions, 'offset' | 'maxBytes'>

export class PartitionChannel {
  readonly id: number
  readonly leading: Leading
  readonly #feeds = new Map<BrokerId, Feed>()
  /** The encoded message of the latest write, shared by all followers. */
  #written: { readonly batches: WrittenBatches; readonly piece: Buffer } | null = null
  readonly #metrics: ReplicaMetrics
  readonly #logger: Logger
  readonly #memory: Pick<YoungMemory, 'shortLived'>
  readonly #onDamage: (error: Error) => void
  /** Schedules a `pump`. */
  readonly wake: () => void

  constructor(
    id: number,
    leading: Leading,
    shared: {
      readonly metrics: ReplicaMetrics
      readonly logger: Logger
      readonly memory: Pick<YoungMemory, 'shortLived'>
      readonly wake: (channel: PartitionChannel) => void
      readonly onDamage: (channel: PartitionChannel, error: Error) => void
    },
  ) {
    this.id = id
    this.leading = leading
    this.#metrics = shared.metrics
    this.#logger = shared.logger
    this.#memory = shared.memory
    this.wake = () => shared.wake(this)
    this.#onDamage = (error) => shared.onDamage(this, error)
  }

  get isUnused(): boolean {
    return this.#feeds.size === 0
  }

  feedOf(brokerId: BrokerId): Feed | undefined {
    return this.#feeds.get(brokerId)
  }

  add(feed: Feed): void {
    this.#feeds.set(feed.brokerId, feed)
    this.wake()
  }

  remove(feed: Feed): void {
    if (this.#feeds.get(feed.brokerId) === feed) this.#feeds.delete(feed.brokerId)
  }

  /**
   * Starts a read for each offset that followers need, and sends the others a new high watermark or
   * log start.
   */
  pump(): void {
    const places = new Map<number, Feed[]>()
    const { logEndOffset, sizeBytes } = this.leading.log
    const maxBytes = Math.min(readBytesMax, sizeBytes)
    for (const feed of this.#feeds.values()) {
      if (feed.isReading) continue
      if (feed.nextOffset >= logEndOffset || !feed.reserve(maxBytes)) feed.sendProgress()
      else {
        const there = places.get(feed.nextOffset)
        if (there === undefined) places.set(feed.nextOffset, [feed])
        else there.push(feed)
      }
    }
    for (const [offset, feeds] of places) void this.#send({ offset, maxBytes }, feeds)
  }

  /**
   * Sends a write from memory to a follower that has everything before it: no read, no second
   * check.
   */
  sendWritten(feed: Feed, batches: WrittenBatches): void {
    const { baseOffset, endOffset: nextOffset, buffers, bytes } = batches
    if (feed.nextOffset !== baseOffset || feed.isReading || !feed.hasRoom()) return
    const { highWatermark, logStartOffset } = this.leading.log
    const fields = { channel: this.id, highWatermark, logStartOffset }
    if (this.#written?.batches !== batches) {
      this.#memory.shortLived(bytes)
      this.#written = { batches, piece: dataPiece(fields, buffers) }
      // Only used while the write's listeners run.
      atIterationEnd(this.#forgetWritten)
    }
    this.#metrics.replicationBytesOut += bytes
    feed.sendRecords(this.#written.piece, fields, { nextOffset, bytes })
  }

  readonly #forgetWritten = (): void => {
    this.#written = null
  }

  async #send(request: RequestedRead, feeds: readonly Feed[]): Promise<void> {
    for (const feed of feeds) feed.isReading = true
    let read: LogRead | null = null
    let error: KafkaErrorName | null = null
    let reservedBytes = request.maxBytes
    try {
      const found = await this.#read(request)
      const isDoubtful =
        found.isOutOfOrder === true || (await this.#mayHideBatches(request.offset, found.records))
      if (isDoubtful) {
        // Checking the log may take long, so release the reserved bytes for other partitions.
        for (const feed of feeds) feed.release(reservedBytes)
        reservedBytes = 0
        read = await this.#readGap(request)
      } else read = found
    } catch (cause) {
      error = cause instanceof BrokerError ? cause.kafkaError : 'UNKNOWN_SERVER_ERROR'
      if (error !== 'OFFSET_OUT_OF_RANGE') this.#report(request.offset, cause)
    }
    for (const feed of feeds) feed.isReading = false
    const present = feeds.filter((feed) => this.#feeds.get(feed.brokerId) === feed)
    if (read === null) for (const feed of present) feed.end(error ?? 'UNKNOWN_SERVER_ERROR')
    else this.#deliver(read, present)
    for (const feed of feeds) feed.release(reservedBytes)
    this.wake()
  }

  async #read({ offset, maxBytes }: RequestedRead): Promise<LogRead> {
    const { log } = this.leading
    const read = await log.read({
      offset,
      maxBytes,
      minOneBatch: true,
      upTo: log.logEndOffset,
      abortedTransactions: false,
      checkOrder: true,
      allocate: allocateWithHeadroom,
    })
    const { records } = read
    for (let at = 0; at < records.length; at += batchSize(records, at)) checkCrc(records, at)
    return read
  }

  /**
   * Whether the read may have skipped batches, so that the whole log must be checked. The checksum
   * does not cover the base offset, and reads skip a batch whose damaged offset is too low.
   */
  async #mayHideBatches(offset: number, records: Buffer): Promise<boolean> {
    if (records.length === 0) return true
    const upTo = firstOffset(records, 0)
    if (upTo <= offset || offset === 0) return false
    // Compaction leaves many gaps. A gap is real if no batch is stored between its two neighbours.
    const { log } = this.leading
    const maxBytes = await log.bytesWithin(offset - 1, upTo, Number.POSITIVE_INFINITY)
    if (offset <= log.logStartOffset) return true
    const range = { offset: offset - 1, upTo, maxBytes, minOneBatch: true }
    const { records: before } = await log.read({ ...range, abortedTransactions: false })
    return before.length === 0 || before.length > batchSize(before, 0)
  }

  /**
   * Reads across a gap after checking the log: a damaged header looks like a compaction gap, and
   * followers must not skip the batches it hides. A log that was truncated within a gap has no
   * batch at its end; an empty batch then advances the followers to that end.
   */
  async #readGap(request: RequestedRead): Promise<LogRead> {
    const damage = await this.leading.findDamage()
    if (damage !== null) throw new RecordError('CORRUPT_MESSAGE', damage.message, { cause: damage })
    const { log } = this.leading
    const nextOffset = log.logEndOffset
    const read = await this.#read(request)
    if (read.records.length > 0) return read
    const lastOffset = nextOffset - 1
    const leaderEpoch = log.epochForOffset(lastOffset)
    const batch = encodeBatch([], { baseOffset: lastOffset, lastOffset, leaderEpoch })
    const records = allocateWithHeadroom(batch.length)
    batch.copy(records)
    return { ...read, records, nextOffset }
  }

  #deliver({ records, nextOffset }: LogRead, feeds: readonly Feed[]): void {
    const { highWatermark, logStartOffset } = this.leading.log
    const fields = { channel: this.id, highWatermark, logStartOffset }
    const bytes = records.length
    this.#memory.shortLived(bytes)
    const piece = dataPieceInPlace(fields, records)
    for (const feed of feeds) {
      this.#metrics.replicationBytesOut += bytes
      feed.sendRecords(piece, fields, { nextOffset, bytes })
    }
  }

  #report(offset: number, error: unknown): void {
    const { topicId, index: partition } = this.leading
    const fields = { topicId, partition, offset, error }
    // When a batch header is damaged, the read itself fails with this cause.
    const cause = error instanceof BrokerError ? error.cause : error
    if (cause instanceof RecordError) {
      this.#logger.error(fields, 'a batch at rest is damaged: it is not sent to followers')
      this.#onDamage(cause)
    } else {
      this.#logger.warn(fields, 'reading for a follower failed')
    }
  }
}

/** The stream to the follower's broker. */
export interface FeedStream {
  readonly brokerId: BrokerId
  readonly brokerEpoch: number
  push(piece: Buffer): void
  /** The feed has only a new high watermark, which may wait briefly for records. */
  pushHighWatermark(feed: Feed): void
  /** Whether more may be sent before an acknowledgement; if not, the channel is woken later. */
  hasRoom(feed: Feed): boolean
  /** Like `hasRoom`, for a read: its bytes count against other reads until they are released. */
  reserve(feed: Feed, bytes: number): boolean
  release(bytes: number): void
  noteSent(feed: Feed, bytes: number): void
  noteAcknowledged(bytes: number): void
  onFeedDropped(feed: Feed): void
  /** Sends the error to the follower. */
  onFeedEnded(feed: Feed, error: KafkaErrorName): void
}

interface Unacknowledged {
  readonly endOffset: number
  readonly bytes: number
}

/** The replication to one follower: the next offset to send, and the bytes not acknowledged. */
export class Feed implements FollowerFeed, DeferredUpdate {
  readonly slot: number
  readonly channel: PartitionChannel
  readonly isThrottled: boolean
  readonly #stream: FeedStream
  /** The next offset to send. */
  nextOffset: number
  acknowledgedOffset = -1
  isReading = false
  #isDropped = false
  #sentHighWatermark = -1
  #sentLogStart = -1
  #unacknowledged: Unacknowledged[] = []

  constructor(
    stream: FeedStream,
    channel: PartitionChannel,
    start: { readonly slot: number; readonly nextOffset: number; readonly isThrottled: boolean },
  ) {
    this.#stream = stream
    this.channel = channel
    this.slot = start.slot
    this.nextOffset = start.nextOffset
    this.isThrottled = start.isThrottled
  }

  get brokerId(): BrokerId {
    return this.#stream.brokerId
  }

  get brokerEpoch(): number {
    return this.#stream.brokerEpoch
  }

  onUpdate(): void {
    const { channel } = this
    // The first update can come before the follower is told that it is accepted.
    const hasAll = this.#sentLogStart >= 0 && this.nextOffset >= channel.leading.log.logEndOffset
    if (hasAll) this.sendProgress()
    else channel.wake()
  }

  onWritten(batches: WrittenBatches): void {
    this.channel.sendWritten(this, batches)
  }

  /** Called when the leadership ends. */
  onEnd(error: KafkaErrorName): void {
    this.end(error)
  }

  end(error: KafkaErrorName): void {
    if (this.#isDropped) return
    this.drop()
    this.#stream.onFeedEnded(this, error)
  }

  /** Stops sending, and releases the unacknowledged bytes. */
  drop(): void {
    if (this.#isDropped) return
    this.#isDropped = true
    this.channel.remove(this)
    this.channel.leading.unfollow(this)
    const bytes = this.#unacknowledged.reduce((sum, each) => sum + each.bytes, 0)
    this.#unacknowledged = []
    if (bytes > 0) this.#stream.noteAcknowledged(bytes)
    this.#stream.onFeedDropped(this)
  }

  hasRoom(): boolean {
    return this.#stream.hasRoom(this)
  }

  reserve(bytes: number): boolean {
    return this.#stream.reserve(this, bytes)
  }

  release(bytes: number): void {
    this.#stream.release(bytes)
  }

  /** Sends a new high watermark or log start without records. */
  sendProgress(): void {
    const { highWatermark, logStartOffset } = this.channel.leading.log
    // A new log start is urgent: a follower elected without it would serve deleted records again.
    if (logStartOffset !== this.#sentLogStart) this.sendProgressNow()
    else if (highWatermark !== this.#sentHighWatermark) this.#stream.pushHighWatermark(this)
  }

  sendProgressNow(): void {
    const piece = this.takePiece()
    if (piece !== null) this.#stream.push(piece)
  }

  takePiece(): Buffer | null {
    const { highWatermark, logStartOffset } = this.channel.leading.log
    const isSent =
      highWatermark === this.#sentHighWatermark && logStartOffset === this.#sentLogStart
    if (isSent || this.#isDropped) return null
    const fields = { channel: this.channel.id, highWatermark, logStartOffset }
    this.#noteFields(fields)
    return dataPiece(fields, [])
  }

  sendRecords(piece: Buffer, fields: DataFields, sent: { nextOffset: number; bytes: number }) {
    this.nextOffset = sent.nextOffset
    this.#unacknowledged.push({ endOffset: sent.nextOffset, bytes: sent.bytes })
    this.#stream.noteSent(this, sent.bytes)
    this.#noteFields(fields)
    this.#stream.push(piece)
  }

  #noteFields({ highWatermark, logStartOffset }: DataFields): void {
    this.#sentHighWatermark = highWatermark
    this.#sentLogStart = logStartOffset
  }

  /** The follower has written up to `logEndOffset`. */
  acknowledged(logEndOffset: number): void {
    this.acknowledgedOffset = logEndOffset
    let bytes = 0
    let count = 0
    for (const each of this.#unacknowledged) {
      if (each.endOffset > logEndOffset) break
      bytes += each.bytes
      count++
    }
    if (count === 0) return
    this.#unacknowledged.splice(0, count)
    this.#stream.noteAcknowledged(bytes)
  }
}
