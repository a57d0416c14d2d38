// The consumers of a partition at its leader, and whose turn it is: those of the highest priority
// that have credit, in a round. Pure; owns their credit.

import { takenBytesMax, takenMax } from '../limits.ts'
import type { ConsumerInfo, Grant, Progress } from '../messages.ts'
import type { Item } from '../record-bundle.ts'
import type { QueueSettings } from '../types.ts'
import type { ReadLimits } from './source.ts'

export interface Consumer<Node> extends ConsumerInfo {
  readonly node: Node
  credit: number
  creditBytes: number
  /** As last told to its node. */
  hasDemand: boolean
  received: number
  /** Offsets that it was sent after the first `received`. */
  readonly sent: number[]
}

function hasCredit({ credit, creditBytes }: Consumer<unknown>): boolean {
  return credit > 0 && creditBytes > 0
}

type Settings = Pick<QueueSettings, 'isSingleActive' | 'activatesByPriority'>

interface Holder {
  readonly hasRoom: boolean
  readonly held: { readonly size: number }
}

export class Consumers<Node extends Holder> {
  readonly #all = new Set<Consumer<Node>>()
  readonly #sharing = new Set<Consumer<Node>>()
  /** Those with credit, in the order of their turns. */
  readonly #readyQueue: Consumer<Node>[] = []
  readonly #settings: () => Settings
  /** The one with the lowest rank; if priorities choose the active one, among the highest. */
  #first: Consumer<Node> | null = null
  /** The one that got the last message. */
  #served: Consumer<Node> | null = null
  #rankMax = 0

  constructor(settings: () => Settings) {
    this.#settings = settings
  }

  get count(): number {
    return this.#all.size
  }

  /** Returns 0 if the consumer is refused. The time orders it after those of absent nodes. */
  newRank(isExclusive: boolean, nowMs: number): number {
    if (this.#first !== null && (isExclusive || this.#first.isExclusive)) return 0
    return Math.max(nowMs, this.#rankMax + 1)
  }

  add(node: Node, info: ConsumerInfo): Consumer<Node> {
    const state = { credit: 0, creditBytes: 0, hasDemand: false, received: 0, sent: [] }
    const consumer = { ...info, node, ...state }
    this.#all.add(consumer)
    if (info.sharesCredit) this.#sharing.add(consumer)
    this.#rankMax = Math.max(this.#rankMax, info.rank)
    this.#rank(consumer)
    return consumer
  }

  #rank(consumer: Consumer<Node>): void {
    const first = this.#first ?? consumer
    const lead = this.#settings().activatesByPriority ? consumer.priority - first.priority : 0
    if (lead > 0 || (lead === 0 && consumer.rank <= first.rank)) this.#first = consumer
  }

  remove(consumers: Iterable<Consumer<Node>>): void {
    for (const consumer of consumers) {
      this.#all.delete(consumer)
      this.#sharing.delete(consumer)
      if (consumer === this.#served) this.#served = null
      if (hasCredit(consumer)) this.#readyQueue.splice(this.#readyQueue.indexOf(consumer), 1)
    }
    if (this.#first === null || this.#all.has(this.#first)) return
    this.#first = null
    for (const other of this.#all) this.#rank(other)
  }

  /** Returns the offsets that are still on their way. */
  confirm(consumer: Consumer<Node>, { received }: Progress): readonly number[] {
    consumer.sent.splice(0, received - consumer.received)
    consumer.received = received
    return consumer.sent
  }

  grant(consumer: Consumer<Node>, grant: Grant): void {
    const isQueued = hasCredit(consumer)
    this.confirm(consumer, grant)
    consumer.credit += grant.count
    consumer.creditBytes += grant.sizeBytes
    if (!isQueued) this.#enqueue(consumer)
  }

  #enqueue(consumer: Consumer<Node>): void {
    if (!hasCredit(consumer)) return
    const index =
      this.#readyQueue.findLastIndex(({ priority }) => priority >= consumer.priority) + 1
    if (index === this.#readyQueue.length) this.#readyQueue.push(consumer)
    else this.#readyQueue.splice(index, 0, consumer)
  }

  #isActive(consumer: Consumer<Node>): boolean {
    const { isSingleActive, activatesByPriority } = this.#settings()
    if (consumer !== this.#first) return !(this.#first?.isExclusive || isSingleActive)
    // It takes over once the former one has settled all, or two would work at the same time.
    const former = activatesByPriority && this.#served !== consumer ? this.#served : null
    return former === null || former.node.held.size === 0
  }

  readonly #mayReceive = (consumer: Consumer<Node>) =>
    consumer.node.hasRoom && this.#isActive(consumer)

  /** What can be delivered now, up to the size of one take. */
  credit(): ReadLimits {
    let [count, sizeBytes] = [0, 0]
    for (const consumer of this.#readyQueue) {
      if (count >= takenMax) break
      if (!this.#mayReceive(consumer)) continue
      count += consumer.credit
      sizeBytes += consumer.creditBytes
    }
    return { count: Math.min(count, takenMax), sizeBytes: Math.min(sizeBytes, takenBytesMax) }
  }

  /** Charges the item to the consumer whose turn it is, if there is one. */
  assign({ offset, start, end }: Item): Consumer<Node> | undefined {
    const index = this.#readyQueue.findIndex(this.#mayReceive)
    if (index < 0) return undefined
    const consumer = index === 0 ? this.#readyQueue.shift() : this.#readyQueue.splice(index, 1)[0]
    if (consumer === undefined) return undefined
    this.#served = consumer
    consumer.credit--
    consumer.creditBytes -= end - start
    consumer.sent.push(offset)
    this.#enqueue(consumer)
    return consumer
  }

  /** Calls `report` for the consumers that share credit and whose demand has changed. */
  updateDemand(hasMessages: boolean, report: (consumer: Consumer<Node>) => void): void {
    for (const consumer of this.#sharing) {
      const hasDemand = hasMessages && this.#isActive(consumer)
      if (hasDemand === consumer.hasDemand) continue
      consumer.hasDemand = hasDemand
      report(consumer)
    }
  }
}
