// A share partition as the dispatcher of a queue uses it (dispatch-types.ts): without a session,
// with the queue's rules, and with locks that never expire. Owns the timer for the expiry of the
// head.

import type { TopicImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { assert } from '../../runtime/assert.ts'
import { nextIteration } from '../../runtime/time-slices.ts'
import type { AcquiredRange } from './acquire.ts'
import type { OpenQueue, QueueRecords, QueueRules, QueueUser } from './dispatch-types.ts'
import { headCheckMsMax } from './limits.ts'
import type { AcquiredRecords } from './member-reads.ts'
import { withQueueRules } from './queue-options.ts'
import type { SharePartition } from './share-partition.ts'
import type { SharePartitions } from './share-partitions.ts'
import type { OffsetRange, Settlement } from './types.ts'
import { dispatcher } from './window.ts'

export interface QueuePartition {
  readonly groupId: string
  readonly topic: TopicImage
  readonly index: number
}

const notLeader = 'NOT_LEADER_OR_FOLLOWER'
const nothing: AcquiredRecords = { batches: Buffer.alloc(0), ranges: [], records: 0 }

export function openQueue(
  shares: SharePartitions,
  topicPartition: QueuePartition,
  user: QueueUser,
): OpenQueue | KafkaErrorName {
  const { groupId, topic, index } = topicPartition
  const release = shares.keep(groupId)
  shares.existing(groupId, topic.id, index)?.end(notLeader)
  const partition = shares.find(groupId, topic, index, (options) => withQueueRules(options, user))
  if (typeof partition === 'string') {
    release()
    return partition
  }
  partition.listeners.add(() => partition.hasEnded && release())
  return new Queue(partition, shares, topicPartition, user)
}

class Queue implements OpenQueue {
  readonly #partition: SharePartition
  readonly #shares: SharePartitions
  readonly #topicPartition: QueuePartition
  readonly #user: QueueUser
  /** The last take or trim: they run one after the other. */
  #turn: Promise<unknown> = Promise.resolve()
  #nextTrim: Promise<void> | null = null
  /** Earlier records have met no consumer with credit. */
  #freshFrom = 0
  /** Earlier records have been looked at for `dropsUndelivered`, or need not be. */
  #lookedTo = 0
  /** The head does not expire up to `dueMs`. */
  #head: { offset: number; dueMs: number; rules: QueueRules } | null = null
  #timer: { cancel(): void } | null = null
  #wake = () => {}
  #isClosed = false

  constructor(
    partition: SharePartition,
    shares: SharePartitions,
    topicPartition: QueuePartition,
    user: QueueUser,
  ) {
    this.#partition = partition
    this.#shares = shares
    this.#topicPartition = topicPartition
    this.#user = user
    partition.credit = () => user.credit()
    partition.listeners.add(() => {
      if (partition.hasEnded) this.#timer?.cancel()
      this.#wake()
      if (!this.#isClosed) user.onChange()
    })
  }

  get isLoaded(): boolean {
    return this.#partition.deliveries !== null
  }

  get hasEnded(): boolean {
    return this.#isClosed || this.#partition.hasEnded
  }

  get decompressBatch(): OpenQueue['decompressBatch'] {
    return (batch) => this.#partition.decompressBatch(batch)
  }

  get isReady(): boolean {
    return !this.#isClosed && this.#partition.reads.hasDeliverable
  }

  get isFifo(): boolean {
    return this.#partition.isFifo
  }

  get hasRetryDelays(): boolean {
    return this.#shares.settingsOf(this.#topicPartition.groupId).retryDelaysMs !== null
  }

  get #nextOffset(): number | null {
    return this.#isClosed ? null : this.#partition.reads.nextOffset
  }

  claim(ranges: readonly OffsetRange[]): OffsetRange[] {
    const end = this.#partition.reads.visibleEnd
    const inLog = ranges
      .filter(({ first }) => first < end)
      .map(({ first, last }) => ({ first, last: Math.min(last, end - 1) }))
    return this.#partition.change((core) => core.claim(dispatcher, inLog, Infinity)) ?? []
  }

  resume(): void {
    this.#freshFrom = this.#partition.reads.visibleEnd
    this.#lookedTo = this.#freshFrom
    this.#partition.resume()
  }

  take(recordsMax: number, maxBytes: number): Promise<QueueRecords> {
    return this.#inTurn(async () => {
      const { batches, ranges, records } = await this.#take({ recordsMax, maxBytes })
      assert(Buffer.isBuffer(batches), 'no range of a file was asked for')
      const maybeWrittenEnd = this.#partition.deliveries?.maybeWrittenEnd ?? 0
      return { batches, records, ranges: ranges.flatMap((range) => marked(range, maybeWrittenEnd)) }
    })
  }

  async #take(size: { recordsMax: number; maxBytes: number }): Promise<AcquiredRecords> {
    // The first read of an offset may only move the delivery mark.
    for (let emptyReads = 0; emptyReads < 2;) {
      const offset = this.#nextOffset
      if (!this.isReady) break
      if (!this.#partition.isReady) {
        await new Promise<void>((resolve) => (this.#wake = resolve))
        emptyReads = 0
        continue
      }
      const taken = await this.#read(size)
      if (taken.records > 0) return taken
      emptyReads = this.#nextOffset === offset && this.#partition.isReady ? emptyReads + 1 : 0
      await nextIteration()
    }
    return nothing
  }

  #read({
    recordsMax,
    maxBytes,
  }: {
    recordsMax: number
    maxBytes: number
  }): Promise<AcquiredRecords> {
    const { groupId, topic, index } = this.#topicPartition
    const partition = this.#partition
    // A leader that is cut off may have a successor.
    if (this.#shares.find(groupId, topic, index) !== partition) partition.end(notLeader)
    return partition.take({
      owner: dispatcher,
      memberId: 'queue',
      recordsMax,
      maxBytes,
      batchSize: recordsMax,
      isRecordLimited: true,
      freshFrom: Math.max(this.#freshFrom, partition.deliveries?.endOffset ?? 0),
      allocate: (sizeBytes) => Buffer.allocUnsafe(sizeBytes),
      sendsFiles: false,
      isDecoded: true,
      isNeeded: () => !this.#isClosed,
    })
  }

  trim(): Promise<void> {
    this.#freshFrom = this.#partition.reads.visibleEnd
    this.#nextTrim ??= this.#inTurn(async () => {
      this.#nextTrim = null
      await this.#expireHead()
      const { dropsUndelivered = false } = this.#user.settings()
      if (dropsUndelivered) await this.#expireUndelivered()
      else this.#lookedTo = this.#freshFrom
      // Records that have come meanwhile must not push out older ones. They cause another trim.
      if (dropsUndelivered && this.#lookedTo < this.#partition.reads.visibleEnd) return
      await this.#partition.trimLength?.()
    })
    return this.#nextTrim
  }

  async #expireUndelivered(): Promise<void> {
    const end = this.#freshFrom
    let first = Math.max(this.#lookedTo, this.#nextOffset ?? end)
    while (first < end) first = await this.#partition.finishUndelivered({ first, last: end - 1 })
    this.#lookedTo = end
  }

  async #expireHead(): Promise<void> {
    const { clock, timers } = this.#shares.time
    for (;;) {
      const [offset, head, rules] = [this.#nextOffset, this.#head, this.#user.settings()]
      if (offset === null || !this.#partition.reads.isReady) return
      if (head?.offset === offset && head.rules === rules && clock.nowMs() <= head.dueMs) return
      const { nextExpiryMs: dueMs } = await this.#read({ recordsMax: 0, maxBytes: Infinity })
      if (this.#nextOffset !== offset) {
        await nextIteration()
        continue
      }
      // The read has failed; its retry is a change.
      if (dueMs === undefined) return
      this.#head = { offset, dueMs, rules }
      this.#timer?.cancel()
      if (dueMs === Infinity) return
      const delayMs = Math.min(Math.max(0, dueMs - clock.nowMs()) + 1, headCheckMsMax)
      this.#timer = timers.schedule(delayMs, () => {
        this.#head = null
        this.#partition.notify()
      })
      return
    }
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work)
    // The caller gets result and error; the records must not stay in memory here.
    this.#turn = done.then(ignore, ignore)
    return done
  }

  settle(ranges: readonly OffsetRange[], how: Settlement): void {
    this.#partition.change((core, settings, nowMs) =>
      core.settle(dispatcher, ranges, how, settings, nowMs),
    )
  }

  stored(): Promise<boolean> {
    return this.#partition.stored()
  }

  countDeferredBy(deferred: () => number): void {
    this.#partition.deferred = deferred
  }

  prepareCounts(): Promise<void> | undefined {
    return this.#partition.prepareBacklog()
  }

  counts(): ReturnType<OpenQueue['counts']> {
    const { refusedCount: refused, reads } = this.#partition
    const { ready = 0, locked = 0, paused = 0 } = this.#partition.backlog() ?? {}
    return { ready, locked, paused, refused, endOffset: reads.visibleEnd }
  }

  purge(): number {
    return this.#partition.purge() ?? 0
  }

  close(): void {
    this.#isClosed = true
    // It never rejects.
    void this.#partition.flushed().then(() => this.#partition.end(notLeader))
  }
}

/** A first delivery before `maybeWrittenEnd` counts as the second: it may be. */
function marked(range: AcquiredRange, maybeWrittenEnd: number): AcquiredRange[] {
  const { firstOffset, lastOffset, deliveryCount } = range
  if (deliveryCount > 1 || firstOffset >= maybeWrittenEnd) return [range]
  const again = {
    firstOffset,
    lastOffset: Math.min(lastOffset, maybeWrittenEnd - 1),
    deliveryCount: 2,
  }
  return lastOffset < maybeWrittenEnd
    ? [again]
    : [again, { ...range, firstOffset: maybeWrittenEnd }]
}

function ignore(): void {}
