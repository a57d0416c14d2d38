// The dispatchers of this node: one for each partition of a queue that it leads, with or without
// consumers, because messages expire. Owns them, and opens one again whose source has ended.

import { backoffMs } from '@samsa/base/backoff'
import type { MetadataImage } from '@samsa/controller/image'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { confirmMs, reopenMs, tickMs } from '../limits.ts'
import type { Address, PushLinks } from '../messages.ts'
import type { QueueEvents, QueueSpec } from '../types.ts'
import { Dispatcher } from './dispatcher.ts'
import type { Source, SourceHost } from './source.ts'

export interface Leadership {
  /** -1 if there is none. */
  readonly leader: number
  readonly leaderEpoch: number
}

export interface LeadersOptions {
  readonly nodeId: number
  readonly links: PushLinks
  readonly image: () => MetadataImage
  /** Returns null if the partition cannot be served yet. */
  readonly open: (queue: QueueSpec, partition: number, host: SourceHost) => Source | null
  readonly events: QueueEvents
  readonly onError: (error: unknown, queue: QueueSpec) => void
  readonly clock: Clock
  readonly timers: Timers
}

export interface LedPartition {
  queue: QueueSpec
  readonly partition: number
  readonly leaderEpoch: number
  dispatcher: Dispatcher | null
  retry: { cancel(): void } | null
  retries: number
}

export class Leaders {
  readonly #options: LeadersOptions
  readonly #queues = new Map<string, Map<number, LedPartition>>()
  /** Those that wait for a node. No others are visited, so that idle queues cost nothing. */
  readonly #waiting = new Set<LedPartition>()
  #lastSession: number

  constructor(options: LeadersOptions) {
    this.#options = options
    this.#lastSession = options.clock.nowMs()
  }

  find({ queueId, partition }: Address): Dispatcher | null {
    return this.#queues.get(queueId)?.get(partition)?.dispatcher ?? null
  }

  *all(): Generator<LedPartition, void> {
    for (const partitions of this.#queues.values()) yield* partitions.values()
  }

  tick(): void {
    for (const { dispatcher } of this.#takeWaiting()) dispatcher?.tick()
  }

  onRoom(): void {
    for (const { dispatcher } of this.#takeWaiting()) dispatcher?.wake()
  }

  #takeWaiting(): LedPartition[] {
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    return waiting
  }

  /** A queue that is deleted has no leaderships. */
  set(queue: QueueSpec, leaderships: readonly Leadership[]): void {
    const partitions = this.#queues.get(queue.id) ?? new Map<number, LedPartition>()
    for (const [partition, led] of partitions) {
      led.queue = queue
      if (leaderships[partition]?.leaderEpoch === led.leaderEpoch) {
        led.dispatcher?.wake()
        continue
      }
      partitions.delete(partition)
      led.retry?.cancel()
      led.dispatcher?.close()
      led.dispatcher = null
    }
    for (const [partition, { leader, leaderEpoch }] of leaderships.entries()) {
      if (leader !== this.#options.nodeId || partitions.has(partition)) continue
      const led = { queue, partition, leaderEpoch, dispatcher: null, retry: null, retries: 0 }
      partitions.set(partition, led)
      this.#open(led)
    }
    if (partitions.size > 0) this.#queues.set(queue.id, partitions)
    else this.#queues.delete(queue.id)
  }

  #open(led: LedPartition): void {
    const { open, events, image, nodeId } = this.#options
    const { partition, leaderEpoch } = led
    const settings = () => led.queue.settings
    const onError = (error: unknown) => this.#options.onError(error, led.queue)
    const source = open(led.queue, partition, {
      settings,
      onError,
      credit: () => led.dispatcher?.credit ?? 0,
      onChange: () => led.dispatcher?.wake(),
      writeDeadLetters: async (messages, blocked) => {
        const dead = messages.map((message) => ({ ...message, partition }))
        const refusals = await events.writeDeadLetters(led.queue, dead, blocked)
        if (led.dispatcher) led.dispatcher.totals.deadLettered += dead.length - refusals.length
        return refusals
      },
    })
    if (source === null) return this.#openLater(led)
    const address = { queueId: led.queue.id, partition }
    const isLive = (id: number) => id === nodeId || image().brokers.get(id)?.fenced === false
    // A queue in memory never has another leader.
    const brokers = () => (led.queue.store.kind === 'topic' ? [...image().brokers.keys()] : [])
    led.dispatcher = new Dispatcher({
      ...this.#options,
      address,
      leaderEpoch,
      source,
      settings,
      onError,
      isLive,
      // A fenced node may still have consumers, unless the queue is new.
      awaited: brokers().filter((id) => leaderEpoch > 0 || isLive(id)),
      newSession: () => ++this.#lastSession,
      confirmLeadership: () => this.#confirm(address, leaderEpoch, brokers().filter(isLive)),
      onUnused: () => events.onUnused(led.queue),
      onWaiting: () => this.#waiting.add(led),
      onEnd: () => this.#openLater(led),
    })
    led.dispatcher.wake()
  }

  #openLater(led: LedPartition): void {
    led.dispatcher?.close()
    led.dispatcher = null
    const retryMs = backoffMs(led.retries++, [reopenMs, tickMs])
    led.retry = this.#options.timers.schedule(retryMs, () => this.#open(led))
  }

  /** A leader that was paused or cut off does not know of its successor, nor of the uses there. */
  async #confirm(address: Address, leaderEpoch: number, nodeIds: number[]): Promise<boolean> {
    const call = { type: 'leaderEpoch', ...address } as const
    const calls = nodeIds.map((id) => this.#options.links.linkTo(id).call(call, confirmMs))
    return (await Promise.allSettled(calls)).every((response) => {
      return response.status === 'fulfilled' && response.value.leaderEpoch === leaderEpoch
    })
  }
}
