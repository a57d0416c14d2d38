// This node's client of one shard of the coordinator: finds its leader, and opens a new round after
// every failure. Owns the attachments to that shard.

import type { Message } from '@samsa/proto/mqtt/message'
import type { Timers } from '../../../runtime/clock.ts'
import { retryMs } from './limits.ts'
import {
  type Batch,
  type Envelope,
  forEachItem,
  Sender,
  type SessionLink,
  type ToNode,
  type ToShard,
} from './protocol.ts'

export interface ShardClientOptions {
  readonly shard: number
  readonly incarnationId: string
  /** Null while the shard has no leader. */
  readonly linkToLeader: () => SessionLink | null
  readonly timers: Timers
}

export interface Attached {
  /** Sends all that the shard may have missed. */
  onRound(): void
  receive(item: ToNode, message?: Message): void
}

export class ShardClient {
  readonly #options: ShardClientOptions
  readonly #attached = new Map<number, Attached>()
  #sender: Sender<ToShard> | null = null
  #isOpen = false
  #timer: { cancel(): void } | null = null
  #lastRound = 0
  #lastId = 0

  constructor(options: ShardClientOptions) {
    this.#options = options
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  get isIdle(): boolean {
    return this.#attached.size === 0
  }

  /** Returns an id that this process never uses again. */
  add(attached: Attached): number {
    this.#attached.set(++this.#lastId, attached)
    if (this.#timer === null) this.findLeader()
    return this.#lastId
  }

  remove(id: number): void {
    this.#attached.delete(id)
  }

  /** Does nothing between two rounds. */
  send(id: number, item: ToShard, message?: Message): void {
    if (this.#isOpen) this.#sender?.send(id, item, message)
  }

  /** Call after a change of the metadata, and after a lost link. */
  findLeader(): void {
    if (this.isIdle) return
    const { shard, incarnationId, linkToLeader } = this.#options
    const link = linkToLeader()
    if (link === this.#sender?.link) return
    this.#endRound()
    if (link === null) return
    this.#sender = new Sender(link, { shard, round: ++this.#lastRound })
    link.send({ type: 'open', ...this.#sender.round, incarnationId })
  }

  receive(envelope: Envelope): void {
    if (envelope.round !== this.#sender?.round.round) return
    if (envelope.type === 'batch') {
      forEachItem(envelope as Batch<ToNode>, (id, item, message) =>
        this.#attached.get(id)?.receive(item, message),
      )
    } else if (envelope.type === 'opened') {
      this.#isOpen = true
      for (const attached of this.#attached.values()) attached.onRound()
    } else {
      this.#endRound()
      this.#timer = this.#options.timers.schedule(retryMs, () => {
        this.#timer = null
        this.findLeader()
      })
    }
  }

  #endRound(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.#sender = null
    this.#isOpen = false
  }

  close(): void {
    this.#sender?.flush()
    this.#attached.clear()
    this.#endRound()
  }
}
