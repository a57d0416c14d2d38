// The consumers and locks of one channel. Owns both, and the prefetch that they share. Keeps no
// message: a lock is only an offset.

import { withTimeout } from '@samsa/base/with-timeout'
import type { Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { InFlightSet } from '../../../runtime/in-flight-map.ts'
import { atIterationEnd } from '../../../runtime/iteration-end.ts'
import type { LockBudget } from '../budgets.ts'
import { closeMsMax, overrunBytesMax, requestMsMax } from '../limits.ts'
import type { Settlement } from '../messages.ts'
import { messagesOf } from '../record-bundle.ts'
import type { Consumer, ConsumerOptions, GetResult, Lock, Receiver } from '../types.ts'
import type { Attachment } from './attachment.ts'
import type { QueueClient } from './queue-client.ts'
import { inTurn, Prefetch, Subscription, type SubscriptionHost } from './subscription.ts'

export interface ReceiverOptions {
  readonly roomBytes: () => number
  /** Throws if there is no such queue. */
  readonly queueOf: (queueId: string) => QueueClient
  readonly budget: LockBudget
  readonly timers: Timers
}

class HeldLock implements Lock {
  readonly #receiver: QueueReceiver
  readonly from: Attachment
  readonly offset: number
  readonly subscription: Subscription | null

  constructor(receiver: QueueReceiver, from: Attachment, offset: number, by: Subscription | null) {
    this.#receiver = receiver
    this.from = from
    this.offset = offset
    this.subscription = by
  }

  settle(settlement: Settlement): void {
    this.#receiver.settle(this, settlement)
  }
}

export class QueueReceiver implements Receiver, SubscriptionHost {
  readonly prefetch = new Prefetch()
  readonly #options: ReceiverOptions
  readonly #subscriptions = new Set<Subscription>()
  readonly #locks = new InFlightSet<HeldLock>()
  /** Those for which `close` waits. */
  readonly #queues = new Set<QueueClient>()
  #isRefillDue = false
  #isClosed = false

  constructor(options: ReceiverOptions) {
    this.#options = options
  }

  get lockCount(): number {
    return this.#locks.size
  }

  get hasRoom(): boolean {
    return this.#options.budget.admits(this) && this.#options.roomBytes() > 0
  }

  get isOverrun(): boolean {
    return !this.#options.budget.admits(this) || this.#options.roomBytes() < -overrunBytesMax
  }

  #use(queueId: string): QueueClient {
    const queue = this.#options.queueOf(queueId)
    if (this.#queues.has(queue)) return queue
    for (const known of this.#queues) if (known.attachments.size === 0) this.#queues.delete(known)
    this.#queues.add(queue)
    return queue
  }

  async consume(queueId: string, options: ConsumerOptions): Promise<Consumer | 'exclusive'> {
    const queue = this.#use(queueId)
    const request = { type: 'consume', isExclusive: options.isExclusive } as const
    return queue.attachment(0).request(request, requestMsMax, ({ value: rank }) => {
      if (rank === 0) return 'exclusive'
      const subscription = new Subscription(this, queue, options, rank)
      if (this.#isClosed) subscription.cancel()
      else this.#subscriptions.add(subscription)
      return subscription
    })
  }

  async get(queueId: string): Promise<GetResult | null> {
    if (!this.#options.budget.admits(this)) {
      const text = 'the channel or its node has too many unacknowledged messages: acknowledge some'
      throw new BrokerError('POLICY_VIOLATION', text)
    }
    return this.#use(queueId).get((from, reply) => {
      const [message] = messagesOf(reply, from.address.partition)
      if (message === undefined) return null
      const lock = this.lock(from, message.offset, null)
      if (!this.#isClosed) return { message, lock, ready: reply.stats.ready }
      lock.settle('unseen')
      return null
    })
  }

  lock(from: Attachment, offset: number, subscription: Subscription | null): HeldLock {
    const lock = new HeldLock(this, from, offset, subscription)
    this.#locks.add(lock)
    this.#options.budget.take()
    from.hold(lock)
    return lock
  }

  settle(lock: HeldLock, settlement: Settlement): void {
    if (!this.#locks.delete(lock)) return
    this.#options.budget.give(this)
    // First, so that the new credit goes into the same update as the outcome.
    lock.subscription?.onSettled()
    lock.from.settle(lock, settlement)
  }

  setPrefetch(prefetch: number): void {
    this.prefetch.set(prefetch)
    for (const subscription of this.#subscriptions) subscription.applyLimits()
  }

  onRoom(): void {
    if (this.#subscriptions.size > 0) this.refillSoon()
  }

  refillSoon(): void {
    if (this.#isRefillDue) return
    this.#isRefillDue = true
    atIterationEnd(() => {
      this.#isRefillDue = false
      inTurn(this.#subscriptions, (subscription) => subscription.refillFeeds())
    })
  }

  onCancelled(subscription: Subscription): void {
    this.#subscriptions.delete(subscription)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const subscription of this.#subscriptions) subscription.cancel()
    for (const lock of this.#locks) lock.settle('requeue')
    if (this.#queues.size > 0) await untilStored(this.#queues, this.#options.timers)
  }
}

/** Waits for a limited time until the leaders have stored this node's outcomes. */
export async function untilStored(queues: Iterable<QueueClient>, timers: Timers): Promise<void> {
  const stored = Array.from(queues, (queue) => queue.stored())
  await withTimeout(Promise.all(stored), closeMsMax, timers)
}
