// The stream consumers of one channel. Owns their part of the node's unacknowledged messages.

import type { LockBudget } from '../push/budgets.ts'
import type { Consumer, Lock } from '../push/types.ts'
import { type ConsumerHost, StreamConsumer } from './consumer.ts'
import type { Feed } from './feed.ts'
import type { Start, StreamConsumerOptions } from './types.ts'

export interface ReceiverOptions {
  readonly roomBytes: () => number
  readonly locks: LockBudget
  readonly schedule: (consumer: StreamConsumer) => void
  readonly seek: (queueId: string, start: Start) => Promise<{ feed: Feed; offset: number }>
}

export class StreamReceiver implements ConsumerHost {
  lockCount = 0
  readonly schedule: ReceiverOptions['schedule']
  readonly #options: ReceiverOptions
  readonly #consumers = new Set<StreamConsumer>()
  #isClosed = false

  constructor(options: ReceiverOptions) {
    this.#options = options
    this.schedule = options.schedule
  }

  /** Rejects like the requests of `Queues`. */
  async consume(queueId: string, consumerOptions: StreamConsumerOptions): Promise<Consumer> {
    const { feed, offset } = await this.#options.seek(queueId, consumerOptions.start)
    const consumer = new StreamConsumer(feed, offset, consumerOptions, this)
    if (this.#isClosed) consumer.cancel()
    else this.#consumers.add(consumer)
    return consumer
  }

  get hasRoom(): boolean {
    return this.#options.locks.admits(this) && this.#options.roomBytes() > 0
  }

  lock(onSettled: () => void): Lock {
    let isHeld = true
    this.lockCount++
    this.#options.locks.take()
    const settle = () => {
      if (!isHeld || this.#isClosed) return
      isHeld = false
      this.#unlock()
      onSettled()
    }
    return { settle }
  }

  #unlock(): void {
    this.lockCount--
    this.#options.locks.give(this)
  }

  refillSoon(): void {
    for (const consumer of this.#consumers) this.schedule(consumer)
  }

  onCancelled(consumer: StreamConsumer): void {
    this.#consumers.delete(consumer)
  }

  close(): void {
    this.#isClosed = true
    for (const consumer of this.#consumers) consumer.cancel()
    while (this.lockCount > 0) this.#unlock()
  }
}
