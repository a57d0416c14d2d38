// A consumer at its own node: a feed for each partition of its queue. Owns its prefetch, of which
// both unsettled messages and the credit at leaders are a part, so the limit is exact.

import type { ConsumerInfo } from '../messages.ts'
import type { Consumer, ConsumerOptions, Lock, QueueMessage } from '../types.ts'
import type { Attachment } from './attachment.ts'
import { Feed, type FeedOwner } from './feed.ts'
import type { QueueClient, QueueWatcher } from './queue-client.ts'

export class Prefetch {
  #limit = Number.POSITIVE_INFINITY
  used = 0

  get isLimited(): boolean {
    return Number.isFinite(this.#limit)
  }

  /** Negative after the limit was lowered. */
  get left(): number {
    return this.#limit - this.used
  }

  set(prefetch: number): void {
    this.#limit = prefetch === 0 ? Number.POSITIVE_INFINITY : prefetch
  }
}

export interface SubscriptionHost {
  readonly prefetch: Prefetch
  readonly hasRoom: boolean
  readonly isOverrun: boolean
  readonly lockCount: number
  lock(from: Attachment, offset: number, subscription: Subscription): Lock
  /** Offers credit to all its subscriptions at the end of the iteration. */
  refillSoon(): void
  onCancelled(subscription: Subscription): void
}

export class Subscription implements Consumer, FeedOwner, QueueWatcher {
  readonly rank: number
  readonly #host: SubscriptionHost
  readonly #queue: QueueClient
  readonly #options: ConsumerOptions
  readonly #own = new Prefetch()
  readonly #shared: Prefetch
  readonly #feeds = new Set<Feed>()
  #isStarted = false

  constructor(host: SubscriptionHost, queue: QueueClient, options: ConsumerOptions, rank: number) {
    this.#host = host
    this.#queue = queue
    this.#options = options
    this.rank = rank
    this.#shared = options.isAutoAck ? new Prefetch() : host.prefetch
    if (!options.isAutoAck) this.#own.set(options.prefetch)
    queue.watchers.add(this)
    this.onPartitions()
  }

  get info(): Omit<ConsumerInfo, 'id'> {
    const { priority, isExclusive } = this.#options
    const sharesCredit =
      this.#shared.isLimited || (this.#own.isLimited && this.#queue.partitionCount > 1)
    return { rank: this.rank, priority, isExclusive, sharesCredit }
  }

  get isOverrun(): boolean {
    return this.#host.isOverrun
  }

  get lockCount(): number {
    return this.#host.lockCount
  }

  start(): void {
    this.#isStarted = true
    this.refill()
  }

  setPrefetch(prefetch: number): void {
    if (!this.#options.isAutoAck) this.#own.set(prefetch)
    this.applyLimits()
  }

  onPartitions(): void {
    while (this.#feeds.size < this.#queue.partitionCount) {
      this.#feeds.add(new Feed(this, this.#queue.attachment(this.#feeds.size)))
    }
    this.applyLimits()
  }

  applyLimits(): void {
    const { sharesCredit } = this.info
    for (const feed of this.#feeds) {
      if (this.#left < 0 || feed.info.sharesCredit !== sharesCredit) feed.recall()
    }
    this.refill()
  }

  get #left(): number {
    return Math.min(this.#own.left, this.#shared.left)
  }

  reserve(count: number): number | null {
    if (!this.#isStarted || !this.#host.hasRoom) return null
    const granted = Math.max(0, Math.min(count, this.#left))
    this.#own.used += granted
    this.#shared.used += granted
    return granted
  }

  unreserve(count: number): void {
    this.#own.used -= count
    this.#shared.used -= count
  }

  refill(): void {
    if (this.#shared.isLimited || this.#feeds.size > 1) this.#host.refillSoon()
    else for (const feed of this.#feeds) feed.refill()
  }

  refillFeeds(): boolean {
    return inTurn(this.#feeds, (feed) => feed.refill())
  }

  deliver(message: QueueMessage, from: Attachment): void {
    const lock = this.#host.lock(from, message.offset, this)
    this.#options.deliver(message, lock)
    if (this.#options.isAutoAck) lock.settle('accept')
    else this.refill()
  }

  onSettled(): void {
    this.unreserve(1)
    this.refill()
  }

  cancel(): void {
    for (const feed of this.#feeds) feed.cancel()
    this.#feeds.clear()
    this.#queue.watchers.delete(this)
    this.#host.onCancelled(this)
    this.refill()
  }

  onDeleted(): void {
    this.cancel()
    this.#options.onCancelled()
  }
}

/** Offers to each member; those that take are the last next time. Returns whether any took. */
export function inTurn<T>(members: Set<T>, takes: (member: T) => boolean): boolean {
  const recipients = [...members].filter(takes)
  for (const recipient of recipients) {
    members.delete(recipient)
    members.add(recipient)
  }
  return recipients.length > 0
}
