// A queue as a node uses it: owns the attachments to its partitions, and joins their responses.

import type { BrokerError } from '../../../runtime/errors.ts'
import { requestMsMax } from '../limits.ts'
import type { Reply } from '../messages.ts'
import { messagesOf } from '../record-bundle.ts'
import type { GetResult, QueueMessage, QueueSpec, QueueStats } from '../types.ts'
import { Attachment, type AttachmentOptions } from './attachment.ts'

export interface QueueClientOptions extends AttachmentOptions {
  readonly queue: Pick<QueueSpec, 'id' | 'name'>
  readonly partitionCount: () => number
}

export interface QueueWatcher {
  onPartitions(): void
  onDeleted(): void
}

export class QueueClient {
  readonly attachments = new Map<number, Attachment>()
  readonly watchers = new Set<QueueWatcher>()
  readonly #options: QueueClientOptions
  #closed: BrokerError | null = null
  #gets = 0

  constructor(options: QueueClientOptions) {
    this.#options = options
  }

  get partitionCount(): number {
    return this.#options.partitionCount()
  }

  /** Use it at once: one that is not needed leaves. */
  attachment(partition: number): Attachment {
    if (this.#closed !== null) throw this.#closed
    const attachment =
      this.attachments.get(partition) ??
      new Attachment({ queueId: this.#options.queue.id, partition }, this.#options)
    this.attachments.set(partition, attachment)
    return attachment
  }

  #callAll(type: 'stats' | 'touch' | 'purge', timeoutMs = requestMsMax): Promise<Reply[]> {
    const replies = Array.from({ length: this.partitionCount }, (_, partition) =>
      this.attachment(partition).request({ type }, timeoutMs, (reply) => reply),
    )
    return Promise.all(replies)
  }

  async stats(type: 'stats' | 'touch', timeoutMs?: number): Promise<QueueStats> {
    return totalOf(await this.#callAll(type, timeoutMs))
  }

  async purge(): Promise<number> {
    return (await this.#callAll('purge')).reduce((sum, { value }) => sum + value, 0)
  }

  async peek(count: number): Promise<QueueMessage[]> {
    const found: QueueMessage[] = []
    for (let partition = 0; partition < this.partitionCount && found.length < count; partition++) {
      const request = { type: 'peek', count: count - found.length } as const
      const read = (reply: Reply) => messagesOf(reply, partition)
      found.push(...(await this.attachment(partition).request(request, requestMsMax, read)))
    }
    return found
  }

  /** Takes from the partitions in turn. */
  async get(lock: (from: Attachment, reply: Reply) => GetResult | null): Promise<GetResult | null> {
    const getFrom = (partition: number) => {
      const from = this.attachment(partition)
      return from.request({ type: 'get' }, requestMsMax, (reply) => lock(from, reply))
    }
    if (this.partitionCount === 1) return getFrom(0)
    const replies = await this.#callAll('touch')
    const first = this.#gets++
    for (const index of replies.keys()) {
      const partition = (first + index) % replies.length
      const got = replies[partition]?.stats.ready === 0 ? null : await getFrom(partition)
      if (got !== null) return { ...got, ready: totalOf(replies).ready - 1 }
    }
    return null
  }

  async stored(): Promise<void> {
    await Promise.all(Array.from(this.attachments.values(), (attachment) => attachment.stored()))
  }

  /** Returns whether it needs another tick. */
  tick(): boolean {
    for (const [partition, attachment] of this.attachments) {
      if (!attachment.tick(this.#options.queue.name)) this.attachments.delete(partition)
    }
    return [...this.attachments.values()].some(({ isBusy }) => isBusy)
  }

  close(error: BrokerError): void {
    this.#closed = error
    for (const attachment of this.attachments.values()) attachment.close(error)
    this.attachments.clear()
    for (const watcher of this.watchers) watcher.onDeleted()
  }
}

/** Each partition has all the consumers. */
function totalOf(replies: readonly Reply[]): QueueStats {
  const sum = (name: keyof QueueStats) => replies.reduce((all, { stats }) => all + stats[name], 0)
  return {
    ready: sum('ready'),
    unacked: sum('unacked'),
    paused: sum('paused'),
    readyBytes: sum('readyBytes'),
    unackedBytes: sum('unackedBytes'),
    refused: sum('refused'),
    consumers: replies[0]?.stats.consumers ?? 0,
    published: sum('published'),
    delivered: sum('delivered'),
    redelivered: sum('redelivered'),
    acked: sum('acked'),
    deadLettered: sum('deadLettered'),
  }
}
