// Delivers the records of one hold log (held-topics.ts) while this node leads it, by carrying out
// the effects of deliveries.ts. Ends with the leadership; the next leader sends the parts (batches
// for one target partition each, see journal.ts) that were in flight again.

import type { TopicImage } from '@samsa/controller/image'
import { recordCount } from '@samsa/proto/record/batch'
import { appendTo } from '../../partition/io/append.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { freeBuffer } from '../../runtime/free-buffer.ts'
import { Carrier, type CarrierOptions } from './carrier.ts'
import { Deliveries, type DeliveryEffect, type Plan, type TopicIdPartition } from './deliveries.ts'
import { sentEvents } from './hold-trace.ts'
import type { SentPart } from './index-entries.ts'
import type { Tracing } from './index-feed.ts'
import { journalBatch, type Part } from './journal.ts'
import { isFull, type Room } from './plan-parts.ts'
import { ReadAhead } from './read-ahead.ts'
import { readPart } from './read-part.ts'
import type { Targets } from './targets.ts'

export interface HoldLeaderOptions extends CarrierOptions {
  readonly targets: Pick<Targets, 'deliver'>
  /** The target topics for records and for questions; topics that do not exist are left out. */
  readonly destinations: () => readonly Destination[]
  readonly nextProducerId: () => Promise<number>
  /**
   * A time that both this node's clock and the cluster's have reached (peer/cluster-time.ts), so
   * that one wrong clock delivers nothing early.
   */
  readonly reachedMs: () => number
  readonly tracing?: Tracing
  /** Called when the target refuses a single record, which is retried later. */
  readonly onRefused: (error: string) => void
}

export interface Destination {
  /**
   * The topic is delivery.questions.topic, where producers are asked to commit or roll back their
   * half messages (docs/guides/delayed-messages.md).
   */
  readonly isQuestion: boolean
  readonly topic: TopicImage
  readonly batchBytesMax: number
  /** The partition for all records; null if any may be used. */
  readonly only: number | null
}

type Constraints = Pick<DeliveryEffect & { type: 'plan' }, 'busy' | 'limits'>

/** Delay before a retry after an error of the index, the log or the controller. */
const retryMs = 500
/** Limits each sleep, because a clock that is behind may be corrected meanwhile. */
const sleepMsMax = 10_000
const never = Number.POSITIVE_INFINITY
/** In effect no timeout: the wait for a commit ends with the leadership. */
const noTimeoutMs = 2 ** 31
/** Fraction of a batch for records; the rest is for added headers and the batch header. */
const spareFraction = 0.8
/**
 * Longest wait of the next plan for a batch that is being built, so that a slow read does not delay
 * the other targets.
 */
const buildWaitMsMax = 20
const partBytesMax = 1024 * 1024

export class HoldLeader {
  readonly leading: Leading
  readonly #options: HoldLeaderOptions
  /** Null until the journal entries of earlier leaders are loaded. */
  #deliveries: Deliveries | null = null
  #carrier: Carrier | null = null
  readonly #end = new AbortController()
  #timer: { cancel(): void } | null = null
  /** Rotates the partition for records without a key. */
  #rotation = 0
  /** Batches that are being read and built. */
  readonly #building = new Set<Promise<void>>()
  /** The start, and the plans, journal entries and sends that are in progress. */
  readonly #steps = new Set<Promise<void>>()
  readonly #ahead = new ReadAhead()
  /** At the last plan no record was held or in flight. */
  #wasIdle = false

  constructor(options: HoldLeaderOptions) {
    this.leading = options.leading
    this.#options = options
    this.#track(this.#start())
  }

  /** Resolves once the records that have been chosen for delivery so far are sent. */
  async delivered(): Promise<void> {
    // A step begins the next before it ends: the start, a plan, its journal entry, and its sends.
    for (let step = 0; step < 4; step++) await Promise.all(this.#steps)
  }

  /** Delivered records that the index still has. */
  get arrived(): number {
    return this.#deliveries?.arrived ?? 0
  }

  #track(step: Promise<void>): void {
    this.#steps.add(step)
    // It rejects only for a bug, which must end the process.
    void step.finally(() => this.#steps.delete(step))
  }

  /** Records were committed, or the target has changed. */
  wake(): void {
    this.#execute(this.#deliveries?.wake() ?? [])
  }

  end(): void {
    this.#end.abort()
    this.#timer?.cancel()
  }

  get #isOver(): boolean {
    return this.#end.signal.aborted
  }

  async #start(): Promise<void> {
    const { feed, nextProducerId } = this.#options
    // Journal entries of earlier leaders count, even if those never saw them committed.
    if ((await this.leading.whenCaughtUp()) !== null) return
    // So does an entry of an earlier HoldLeader in the same leadership, even if not yet written.
    const { log } = this.leading
    if (log.pendingBytes > 0) await this.#untilDone(() => log.flush())
    const { logEndOffset, highWatermark } = log
    if (logEndOffset > highWatermark && !(await this.#untilCommitted(logEndOffset - 1))) return
    const open = await this.#untilDone(async () => {
      const producerId = await nextProducerId()
      await feed.catchUp()
      return { producerId, parts: await feed.call({ type: 'parts', path: feed.path }) }
    })
    if (open === null || this.#isOver) return
    this.#carrier = new Carrier(this.#options, this.#end.signal)
    this.#deliveries = new Deliveries(open.producerId)
    this.#execute(this.#deliveries.start(open.parts))
  }

  /** Retries until `work` succeeds; returns null once the leadership has ended. */
  async #untilDone<T>(work: () => Promise<T>): Promise<T | null> {
    while (!this.#isOver) {
      try {
        return await work()
      } catch (error) {
        if (this.#isOver) break
        this.#options.onFault(error)
        await new Promise<void>((resolve) => {
          this.#options.timers.schedule(retryMs, resolve)
        })
      }
    }
    return null
  }

  #execute(effects: readonly DeliveryEffect[]): void {
    if (this.#isOver) return
    for (const effect of effects) {
      if (effect.type === 'sleep') this.#sleep(effect.ms)
      else if (effect.type === 'plan') this.#track(this.#plan(effect))
      else if (effect.type === 'journal') this.#track(this.#journal(effect.parts))
      else this.#track(this.#send(effect.part))
    }
  }

  #sleep(ms: number): void {
    this.#timer?.cancel()
    this.#timer = this.#options.timers.schedule(Math.min(ms, sleepMsMax), () => this.wake())
  }

  async #plan(provided: Constraints): Promise<void> {
    const { reachedMs, feed } = this.#options
    // Let the index thread build the batches first; it can plan while the targets append them.
    await Promise.all(this.#building)
    // Read the time before catching up, so that all cancels committed by then are applied.
    const plan = await this.#untilDone(() => this.#due(reachedMs(), provided))
    if (plan === null) return
    const { parts, nextDueMs } = plan
    // Catching up may have taken seconds, which must not be added to the sleep.
    const nowMs = reachedMs()
    if (parts.length > 0) this.#ahead.onDelivery(nowMs)
    const { wakeAtMs, readUntilMs } = this.#ahead.waitFor({ nextDueMs, nowMs })
    // Not awaited: a slow disk must not delay the next plan.
    if (readUntilMs !== null) void this.#readAhead({ nextDueMs, readUntilMs }, provided)
    const nextDueInMs = wakeAtMs === never ? null : Math.max(wakeAtMs - nowMs, 1)
    this.#rotation++
    const removed = feed.status?.removed ?? []
    this.#execute(this.#deliveries?.planned({ parts, nextDueInMs, removed }, nowMs) ?? [])
  }

  /** Builds the batches of the records that are due soon, and discards them. */
  async #readAhead(
    { nextDueMs, readUntilMs }: { readonly nextDueMs: number; readonly readUntilMs: number },
    provided: Constraints,
  ): Promise<void> {
    const { feed, reachedMs, onFault } = this.#options
    const { log, index } = this.leading
    const source = { log, index, feed, nowMs: nextDueMs, signal: this.#end.signal }
    try {
      for (const planned of (await this.#due(readUntilMs, provided)).parts) {
        if (reachedMs() >= nextDueMs) return
        // The thread keeps unfinished batches by their place, so this one must have its own.
        const target = { partition: -1, producerId: 0, afterOffset: -1 }
        const batch = await readPart({ ...planned, ...target }, source)
        if (batch !== null) freeBuffer(batch)
      }
    } catch (error) {
      if (!this.#isOver) onFault(error)
    }
  }

  /** Plans the due records of each destination. A metadata change wakes the leader for new ones. */
  async #due(nowMs: number, provided: Constraints) {
    const { feed } = this.#options
    await feed.catchUp()
    const parts: Plan['parts'][number][] = []
    let nextDueMs = never
    // Most queues never hold a record. One empty plan is needed: it ends the index's burst.
    const isIdle = feed.status?.pending === 0 && provided.busy.length === 0
    if (isIdle && this.#wasIdle) return { parts, nextDueMs }
    this.#wasIdle = isIdle
    for (const destination of this.#options.destinations()) {
      const { isQuestion, topic } = destination
      const found = await this.#dueTo(destination, nowMs, provided)
      parts.push(...found.parts.map((part) => ({ ...part, topicId: topic.id, isQuestion })))
      nextDueMs = Math.min(nextDueMs, found.nextDueMs ?? never)
    }
    return { parts, nextDueMs }
  }

  #dueTo(
    { isQuestion, topic, batchBytesMax, only }: Destination,
    nowMs: number,
    provided: Constraints,
  ) {
    const { feed } = this.#options
    const partitionCount = topic.partitions.length
    const isHere = ({ topicId }: TopicIdPartition) => topicId === topic.id
    const room: Room = {
      partitionCount,
      only,
      busy: provided.busy.filter(isHere).map(({ partition }) => partition),
      first: (this.leading.index + this.#rotation) % partitionCount,
      bytesMax: Math.min(batchBytesMax * spareFraction, partBytesMax),
      limits: new Map(provided.limits.filter(isHere).map((one) => [one.partition, one.records])),
    }
    // No due time is worth a wake-up then: the end of a part in flight causes the next plan.
    if (isFull(room)) return { parts: [], nextDueMs: null }
    return feed.call({ type: 'plan', path: feed.path, nowMs, isQuestion, ...room })
  }

  async #journal(parts: readonly Part[]): Promise<void> {
    const isWritten = await this.#committed(parts)
    if (isWritten !== null) this.#execute(this.#deliveries?.journaled(parts, isWritten) ?? [])
  }

  /**
   * Writes a journal entry and returns whether it is committed; null if the leadership has ended.
   */
  async #committed(parts: readonly Part[]): Promise<boolean | null> {
    const { leading } = this
    if (this.#carrier?.pause) await this.#carrier.pause
    if (this.#isOver) return null
    const batch = journalBatch(parts, this.#options.reachedMs())
    let lastOffset: number
    try {
      const append = appendTo(leading, { batch, origin: 'coordinator', acks: 'all' })
      await append.written
      lastOffset = append.lastOffset
    } catch (error) {
      // A full disk, or too few replicas: nothing was written.
      if (error instanceof BrokerError && !this.#isOver) return false
      if (!this.#isOver) throw error
      return null
    }
    return (await this.#untilCommitted(lastOffset)) ? true : null
  }

  /**
   * False if the leadership has ended. Not `acked` of partition/io, which fails if the ISR has
   * become too small: the entry is in the log by then, and must be carried out, not written again.
   */
  async #untilCommitted(lastOffset: number): Promise<boolean> {
    const { leading } = this
    while (!this.#isOver) {
      const error = await leading.committed({ lastOffset }, noTimeoutMs)
      if (error === null || leading.log.highWatermark > lastOffset) return true
    }
    return false
  }

  async #send(part: SentPart): Promise<void> {
    const { targets, reachedMs, onRefused, nextProducerId } = this.#options
    const { topicId, partition, afterOffset } = part
    const built = await this.#untilDone(async () => ({ records: await this.#batchOf(part) }))
    if (built === null) return
    const { records } = built
    const refused = (error: string) => {
      if (part.offsets.length === 1) onRefused(error)
    }
    try {
      const result =
        records === null
          ? { lastOffset: afterOffset }
          : await targets.deliver(
              { topicId, partition, records, afterOffset },
              this.#end.signal,
              refused,
            )
      if (result === 'abandoned') {
        const producerId = await this.#untilDone(nextProducerId)
        if (producerId === null) return
        this.#deliveries?.changeProducer(producerId)
      } else if (records !== null && result !== 'refused') {
        this.#trace(part, records, result.lastOffset)
      }
      if (records !== null) freeBuffer(records)
      this.#execute(this.#deliveries?.sent(part, result, reachedMs()) ?? [])
    } catch (error) {
      if (!this.#isOver) throw error
    }
  }

  #trace(part: SentPart, batch: Buffer, lastOffset: number): void {
    const { tracing, destinations } = this.#options
    const traced = tracing?.traced() ?? null
    // If users have deleted some of the records, the offsets of the others are not known.
    if (traced === null || recordCount(batch, 0) !== part.offsets.length) return
    const topic = destinations().find((one) => one.topic.id === part.topicId)?.topic.name
    if (topic === undefined) return
    for (const event of sentEvents(traced, part, { topic, lastOffset })) tracing?.emit(event)
  }

  #batchOf(part: SentPart): Promise<Buffer | null> {
    const { feed, reachedMs, timers } = this.#options
    const { log, index } = this.leading
    const { promise, resolve } = Promise.withResolvers<void>()
    const letPlan = () => {
      timer.cancel()
      this.#building.delete(promise)
      resolve()
    }
    const timer = timers.schedule(buildWaitMsMax, letPlan)
    this.#building.add(promise)
    const source = { log, index, feed, nowMs: reachedMs(), signal: this.#end.signal }
    const { keepFrom = 0, logStartOffset } = log
    const before = Math.max(keepFrom, logStartOffset, this.#carrier?.carriedBefore ?? 0)
    if (part.offsets.every((offset) => offset >= before)) {
      return readPart(part, source).finally(letPlan)
    }
    // A record that is looked for where it was carried from would count as deleted by a user.
    const reading = feed.catchUp().then(() => readPart(part, { ...source, mayBeCarried: true }))
    return reading.finally(letPlan)
  }
}
