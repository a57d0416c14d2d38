// Delivers the records of one hold log while this node leads it: carries out what deliveries.ts
// decides. Ends with the leadership; what is under way then is sent again by the next one.

import type { TopicImage } from '@samsa/controller/image'
import type { Timers } from '../clock.ts'
import { BrokerError } from '../errors.ts'
import { appendTo } from '../partition-io/append.ts'
import type { Leading } from '../replica/leading.ts'
import { Deliveries, type DeliveryEffect, type Place, type Plan } from './deliveries.ts'
import type { SentPart } from './hold-index.ts'
import type { IndexFeed } from './index-feed.ts'
import { journalBatch, type Part } from './journal.ts'
import type { Room } from './plan-parts.ts'
import { readPart } from './read-part.ts'
import type { Targets } from './targets.ts'

export interface HoldLeaderOptions {
  readonly leading: Leading
  readonly feed: IndexFeed
  readonly targets: Pick<Targets, 'deliver'>
  /** The topics that records go to, and questions; without those that do not exist. */
  readonly destinations: () => readonly Destination[]
  readonly nextProducerId: () => Promise<number>
  /** The time that all clocks have reached. The node's own clock alone is never used. */
  readonly reachedMs: () => number
  readonly timers: Timers
  readonly onFault: (error: unknown) => void
  /** The target refuses a record, which is offered again later. */
  readonly onRefused: (error: string) => void
}

export interface Destination {
  /** It gets the questions to the producers of half messages. */
  readonly isQuestion: boolean
  readonly topic: TopicImage
  readonly batchBytesMax: number
  /** The partition that all records go to; null: that is open. */
  readonly only: number | null
}

type Constraints = Pick<DeliveryEffect & { type: 'plan' }, 'busy' | 'limits'>

/** After a fault of the index, the log or the controller. */
const retryMs = 500
/** A clock that was behind may be corrected meanwhile. */
const sleepMsMax = 10_000
const never = Number.POSITIVE_INFINITY
/** It ends with the leadership. */
const noTimeoutMs = 2 ** 31
/** Room for the headers that a delivery adds, and for those of the batch. */
const spareShare = 0.8
const partBytesMax = 1024 * 1024

export class HoldLeader {
  readonly leading: Leading
  readonly #options: HoldLeaderOptions
  /** Null until all that former leaders did is known. */
  #deliveries: Deliveries | null = null
  readonly #end = new AbortController()
  #timer: { cancel(): void } | null = null
  /** Where the next records without a key go. */
  #turn = 0

  constructor(options: HoldLeaderOptions) {
    this.leading = options.leading
    this.#options = options
    void this.#start()
  }

  /** Records were committed, or the target has changed. */
  wake(): void {
    this.#carryOut(this.#deliveries?.wake() ?? [])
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
    // What former leaders wrote to the journal counts, even if they did not learn that it is there.
    if ((await this.leading.whenCaughtUp()) !== null) return
    const open = await this.#untilDone(async () => {
      const producerId = await nextProducerId()
      await feed.catchUp()
      return { producerId, parts: await feed.ask({ type: 'parts', path: feed.path }) }
    })
    if (open === null) return
    this.#deliveries = new Deliveries(open.producerId)
    this.#carryOut(this.#deliveries.start(open.parts))
  }

  /** Tries until it works; null once the leadership is over. */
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

  #carryOut(effects: readonly DeliveryEffect[]): void {
    if (this.#isOver) return
    for (const effect of effects) {
      if (effect.type === 'sleep') this.#sleep(effect.ms)
      else if (effect.type === 'plan') void this.#plan(effect)
      else if (effect.type === 'journal') void this.#journal(effect.parts)
      else void this.#send(effect.part)
    }
  }

  #sleep(ms: number): void {
    this.#timer?.cancel()
    this.#timer = this.#options.timers.schedule(Math.min(ms, sleepMsMax), () => this.wake())
  }

  async #plan(given: Constraints): Promise<void> {
    const { reachedMs } = this.#options
    const plan = await this.#untilDone(async () => {
      // First of all the cancels that came before now.
      const nowMs = reachedMs()
      return { nowMs, ...(await this.#due(nowMs, given)) }
    })
    if (plan === null) return
    const { nowMs, parts, nextDueMs } = plan
    const nextDueInMs = nextDueMs === never ? null : Math.max(nextDueMs - nowMs, 1)
    this.#turn++
    this.#carryOut(this.#deliveries?.planned({ parts, nextDueInMs }, reachedMs()) ?? [])
  }

  /** The metadata wakes this leader when there are more destinations. */
  async #due(nowMs: number, given: Constraints) {
    await this.#options.feed.catchUp()
    const parts: Plan['parts'][number][] = []
    let nextDueMs = never
    for (const destination of this.#options.destinations()) {
      const { isQuestion, topic } = destination
      const found = await this.#dueTo(destination, nowMs, given)
      parts.push(...found.parts.map((part) => ({ ...part, topicId: topic.id, isQuestion })))
      nextDueMs = Math.min(nextDueMs, found.nextDueMs ?? never)
    }
    return { parts, nextDueMs }
  }

  #dueTo(
    { isQuestion, topic, batchBytesMax, only }: Destination,
    nowMs: number,
    given: Constraints,
  ) {
    const { feed } = this.#options
    const partitionCount = topic.partitions.length
    const isHere = ({ topicId }: Place) => topicId === topic.id
    const room: Room = {
      partitionCount,
      only,
      busy: given.busy.filter(isHere).map(({ partition }) => partition),
      first: (this.leading.index + this.#turn) % partitionCount,
      bytesMax: Math.min(batchBytesMax * spareShare, partBytesMax),
      limits: new Map(given.limits.filter(isHere).map((one) => [one.partition, one.records])),
    }
    return feed.ask({ type: 'plan', path: feed.path, nowMs, isQuestion, ...room })
  }

  async #journal(parts: readonly Part[]): Promise<void> {
    const isWritten = await this.#committed(parts)
    if (isWritten !== null) this.#carryOut(this.#deliveries?.journaled(parts, isWritten) ?? [])
  }

  /** Null if that is not known, because the leadership is over. */
  async #committed(parts: readonly Part[]): Promise<boolean | null> {
    const { leading } = this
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
    while (!this.#isOver) {
      const error = await leading.committed({ lastOffset }, noTimeoutMs)
      if (error === null || leading.log.highWatermark > lastOffset) return true
    }
    return null
  }

  async #send(part: SentPart): Promise<void> {
    const { targets, reachedMs, onRefused } = this.#options
    const { topicId, partition, afterOffset } = part
    const made = await this.#untilDone(async () => ({ records: await this.#batchOf(part) }))
    if (made === null) return
    const { records } = made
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
      this.#carryOut(this.#deliveries?.sent(part, result, reachedMs()) ?? [])
    } catch (error) {
      if (!this.#isOver) throw error
    }
  }

  #batchOf(part: SentPart): Promise<Buffer | null> {
    const { feed, reachedMs } = this.#options
    const { log, index } = this.leading
    return readPart(part, { log, index, feed, nowMs: reachedMs(), signal: this.#end.signal })
  }
}
