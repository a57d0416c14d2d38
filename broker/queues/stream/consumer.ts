// A consumer of a stream, at the node of its socket. Owns its offset, so a change of the leader
// neither repeats nor skips a message. An acknowledgement of any kind only gives it credit.

import type { Consumer, Lock, QueueMessage } from '../push/types.ts'
import type { Page } from '../read/page.ts'
import type { Feed } from './feed.ts'
import type { StreamConsumerOptions } from './types.ts'

/** Records of a consumer's turn. */
const turnRecordsMax = 64

export interface ConsumerHost {
  readonly hasRoom: boolean
  lock(onSettled: () => void): Lock
  /** Calls `turn` soon. */
  schedule(consumer: StreamConsumer): void
  onCancelled(consumer: StreamConsumer): void
}

export class StreamConsumer implements Consumer {
  readonly rank = 0
  readonly #feed: Feed
  readonly #consumerOptions: StreamConsumerOptions
  readonly #host: ConsumerHost
  readonly #detach: () => void
  #state: 'new' | 'ready' | 'loading' | 'cancelled' = 'new'
  #offset: number
  #prefetch: number
  #unsettled = 0
  /** Kept for one turn, so that it advances even if the cache has dropped the page by then. */
  #loaded: Page | null = null

  constructor(
    feed: Feed,
    offset: number,
    consumerOptions: StreamConsumerOptions,
    host: ConsumerHost,
  ) {
    this.#feed = feed
    this.#offset = offset
    this.#consumerOptions = consumerOptions
    this.#prefetch = consumerOptions.prefetch
    this.#host = host
    this.#detach = feed.attach(() => this.#revoke())
  }

  start(): void {
    if (this.#state === 'new') this.#state = 'ready'
    this.wake()
  }

  setPrefetch(prefetch: number): void {
    this.#prefetch = prefetch || Number.POSITIVE_INFINITY
    this.wake()
  }

  wake(): void {
    if (this.#mayDeliver) this.#host.schedule(this)
  }

  get #mayDeliver(): boolean {
    return this.#state === 'ready' && this.#unsettled < this.#prefetch && this.#host.hasRoom
  }

  turn(): void {
    const loaded = this.#loaded
    this.#loaded = null
    if (!this.#mayDeliver) return
    try {
      const page = loaded ?? this.#feed.cached(this.#offset)
      if (page === undefined) this.#load()
      else this.#deliverFrom(page)
    } catch (error) {
      this.#fail(error)
    }
    this.wake()
  }

  #deliverFrom(page: Page): void {
    let left = turnRecordsMax
    for (const { offset, timestampMs, key, value, headers } of page.records(this.#offset)) {
      this.#offset = offset + 1
      const record = {
        offset,
        timestampMs: Number(timestampMs),
        partition: 0,
        deliveryCount: 1,
        key,
        value,
        headers,
      }
      if (this.#consumerOptions.wants(record)) this.#deliver(record)
      if (--left === 0 || !this.#mayDeliver) return
    }
    this.#offset = page.to
    if (page.damagedTo === null) return
    const fix = 'move the leader to another replica, or consume from a later offset'
    this.#fail(new Error(`the batch at offset ${page.to} cannot be read: ${fix}`))
  }

  #deliver(record: QueueMessage): void {
    const { totals } = this.#feed
    this.#unsettled++
    totals.delivered++
    const lock = this.#host.lock(() => {
      this.#unsettled--
      totals.acked++
      this.wake()
    })
    this.#consumerOptions.deliver(record, lock)
  }

  #load(): void {
    this.#state = 'loading'
    const onLoaded = (page: Page | null) => {
      if (this.#state === 'cancelled') return
      this.#state = 'ready'
      this.#loaded = page
      this.#host.schedule(this)
    }
    this.#feed.load(this.#offset).then(onLoaded, (error: unknown) => this.#fail(error))
  }

  #fail(error: unknown): void {
    if (this.#state !== 'cancelled') this.#feed.onError(error)
    this.#revoke()
  }

  #revoke(): void {
    if (this.#state === 'cancelled') return
    this.cancel()
    this.#consumerOptions.onCancelled()
  }

  cancel(): void {
    this.#state = 'cancelled'
    this.#detach()
    this.#host.onCancelled(this)
  }
}
