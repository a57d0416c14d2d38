// A stream as the consumers of one node see it. Owns their list, and their totals.

import { readWaitMsMax } from '../../peer/gateway/limits.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { Page } from '../read/page.ts'
import type { PartitionReader } from '../read/reader.ts'

export interface FeedOptions {
  readonly topicId: string
  readonly reader: Pick<PartitionReader, 'read' | 'cached'>
  /** Waits a moment before the next attempt. */
  readonly pause: () => Promise<void>
  /** Called once until a leader answers again. */
  readonly onUnavailable: (error: BrokerError) => void
  readonly onError: (error: unknown) => void
}

export class Feed {
  readonly totals = { delivered: 0, acked: 0 }
  readonly #options: FeedOptions
  /** For each consumer, what tells it that the stream is deleted. */
  readonly #consumers = new Set<() => void>()
  #isUnavailable = false

  constructor(options: FeedOptions) {
    this.#options = options
  }

  get topicId(): string {
    return this.#options.topicId
  }

  get consumerCount(): number {
    return this.#consumers.size
  }

  /** Returns what ends it. */
  attach(onDeleted: () => void): () => void {
    this.#consumers.add(onDeleted)
    return () => this.#consumers.delete(onDeleted)
  }

  cached(offset: number): Page | undefined {
    return this.#options.reader.cached({ topicId: this.topicId, partition: 0, offset })
  }

  /** Null: ask again. */
  async load(offset: number): Promise<Page | null> {
    const { topicId, reader, pause, onUnavailable } = this.#options
    try {
      const page = await reader.read({ topicId, partition: 0, offset }, { waitMs: readWaitMsMax })
      this.#isUnavailable = false
      if (page !== null) return page
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      if (!this.#isUnavailable) onUnavailable(error)
      this.#isUnavailable = true
    }
    await pause()
    return null
  }

  onError(error: unknown): void {
    this.#options.onError(error)
  }

  close(): void {
    for (const onDeleted of this.#consumers) onDeleted()
  }
}
