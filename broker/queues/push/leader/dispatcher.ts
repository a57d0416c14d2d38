// A partition of a queue at its leader, for one leader epoch. Hands out the messages of its source
// as far as consumers have credit, and answers requests, one step at a time. Keeps no message, and
// delivers none before the live nodes have claimed their locks.

import { assertNever } from '../../../runtime/assert.ts'
import { takenBytesMax, takenMax } from '../limits.ts'
import type { PushLink, Request, ToLeader } from '../messages.ts'
import { bundleOf, type Item, RecordBundleBuilder } from '../record-bundle.ts'
import type { QueueStats } from '../types.ts'
import { Consumers } from './consumers.ts'
import { type Node, Nodes, type NodesOptions } from './nodes.ts'
import type { ReadLimits, Source } from './source.ts'
import { Usage, type UsageOptions } from './usage.ts'

export interface DispatcherOptions extends NodesOptions, UsageOptions {
  readonly source: Source
  /** A node is absent, or its link is full: it needs a tick, or to be woken when there is room. */
  readonly onWaiting: () => void
  /** The source has ended or failed. */
  readonly onEnd: () => void
}

export class Dispatcher {
  readonly source: Source
  readonly totals = { delivered: 0, redelivered: 0, deadLettered: 0 }
  readonly #options: DispatcherOptions
  readonly #consumers: Consumers<Node>
  /** The first partition sees all uses, and decides for the queue. */
  readonly #usage: Usage | null
  /** Null until the source is loaded: claims need its state. */
  #nodes: Nodes | null = null
  #isServing = false
  #isClosed = false
  #isRunning = false
  #isWoken = false

  constructor(options: DispatcherOptions) {
    this.#options = options
    this.source = options.source
    this.#consumers = new Consumers(() => options.settings())
    this.#usage = options.address.partition === 0 ? new Usage(options, () => this.wake()) : null
  }

  /** False while it loads or waits for claims; its counts are unknown until then. */
  get isServing(): boolean {
    return this.#isServing
  }

  get credit(): number {
    return this.#consumers.credit().count
  }

  stats(): QueueStats {
    const own = { consumers: this.#consumers.count, acked: this.#nodes?.acked ?? 0 }
    return { ...this.source.counts(), ...this.totals, ...own }
  }

  onMessage(link: PushLink, message: ToLeader): void {
    this.#nodes?.onMessage(link, message)
    this.wake()
  }

  onLost(link: PushLink): void {
    if (this.#nodes?.onLost(link)) this.wake()
  }

  tick(): void {
    this.#nodes?.queryAbsent()
    this.wake()
  }

  wake(): void {
    this.#usage?.onConsumers(this.#consumers.count)
    if (this.#nodes?.isWaiting) this.#options.onWaiting()
    this.#isWoken = true
    // It never rejects.
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    try {
      while (this.#isWoken && !this.#isClosed) {
        this.#isWoken = false
        if (this.source.hasEnded) this.#options.onEnd()
        else if (this.source.isLoaded) await this.#round()
      }
    } catch (error) {
      // The next dispatcher starts from the stored state and the nodes' claims.
      this.#options.onError(error)
      if (!this.#isClosed) this.#options.onEnd()
    }
    this.#isRunning = false
  }

  async #round(): Promise<void> {
    if (this.#nodes === null) {
      this.#nodes = new Nodes(this.#options, this.source, this.#consumers)
      this.#nodes.queryAbsent()
    }
    const nodes = this.#nodes
    if (nodes.isWaiting) this.#options.onWaiting()
    if (!this.#isServing) {
      if (nodes.awaitsClaims) return
      this.#isServing = true
      this.#usage?.touch()
      this.source.resume?.()
    }
    await this.deliver()
    if (this.#consumers.credit().count === 0 || nodes.hasRequests) await this.source.trim()
    // Requests wait for a deletion, so that a client does not find the queue that it has just left.
    await this.#usage?.check(nodes)
    for (const node of nodes.all()) {
      // Those that arrive meanwhile wait for the next round, so that they hold up no consumer.
      const requests = [...node.requests]
      for (const [id, request] of requests) {
        if (!node.hasRoom) this.#options.onWaiting()
        else if (!this.#isClosed) await this.#respond(node, id, request)
      }
    }
    this.#consumers.updateDemand(this.source.isReady, ({ node, id, hasDemand }) => {
      node.send({ type: 'demand', id, hasDemand })
    })
  }

  /** Hands out one take; at once if the source is in memory. */
  deliver(): void | Promise<void> {
    if (!this.source.isReady) return
    const request = this.#consumers.credit()
    if (request.count === 0) return
    const items = this.source.take(request)
    if (Array.isArray(items)) return this.#distribute(items)
    const returned = this.#nodes?.returned
    // Clients expect all that is ready together, also if they cancel at the first message.
    const all = this.#options.settings().priorityMax > 0 ? this.#takeAll(request, items) : items
    // What came back during the read must not be overtaken.
    return all.then((read) =>
      this.#nodes?.returned === returned ? this.#distribute(read) : this.#putBack(read),
    )
  }

  #distribute(items: readonly Item[]): void {
    if (items.length === 0 || this.#isClosed) return
    const bundles = new Map<Node, RecordBundleBuilder>()
    for (const [index, item] of items.entries()) {
      const consumer = this.#consumers.assign(item)
      if (consumer === undefined) {
        this.#putBack(items.slice(index))
        break
      }
      const { node, id } = consumer
      if (!bundles.has(node)) bundles.set(node, new RecordBundleBuilder())
      bundles.get(node)?.add(id, item)
      this.#assign(node, item)
    }
    const { isFifo } = this.source
    for (const [node, bundle] of bundles) node.send({ type: 'deliver', isFifo, ...bundle.build() })
    this.#isWoken = true
  }

  #assign(node: Node, { offset, deliveryCount }: Item): void {
    node.held.add(offset)
    this.totals.delivered++
    if (deliveryCount > 1) this.totals.redelivered++
  }

  #putBack(items: readonly Item[]): void {
    const offsets = items.map(({ offset }) => offset)
    if (offsets.length > 0) this.source.settle(offsets, 'unseen')
  }

  async #respond(node: Node, id: number, request: Request): Promise<void> {
    const isGet = request.type === 'get'
    const count = request.type === 'peek' ? Math.min(request.count, takenMax) : Number(isGet)
    const items = await this.#takeAll({ count, sizeBytes: takenBytesMax })
    // Clients get until the count is 0, so it must not include an expired message at the head.
    if (isGet && items.length > 0 && this.#consumers.credit().count === 0) await this.source.trim()
    if (request.type !== 'consume') await this.source.prepareCounts?.()
    if (this.#isClosed || this.source.hasEnded) return
    this.#isWoken = true
    // Meanwhile it may have been cancelled, or its session may have ended.
    if (node.requests.get(id) !== request) return this.#putBack(items)
    node.requests.delete(id)
    const value = this.#perform(node, id, request, items)
    const reply = { id, value, isLocked: isGet, stats: this.stats(), ...bundleOf(items) }
    const { session } = node
    if (request.type === 'purge' && !(await this.source.stored())) return
    if (node.session === session) node.send({ type: 'reply', ...reply })
  }

  /** One take may end early, as at a change of priority. */
  async #takeAll({ count, sizeBytes }: ReadLimits, begun?: Promise<Item[]>): Promise<Item[]> {
    const items: Item[] = []
    const request = { count, sizeBytes }
    for (let next = begun; request.count > 0 && request.sizeBytes > 0; next = undefined) {
      const taken = await (next ?? this.source.take(request))
      if (taken.length === 0) break
      items.push(...taken)
      request.count -= taken.length
      for (const { start, end } of taken) request.sizeBytes -= end - start
    }
    return items
  }

  /** Returns the reply's value. */
  #perform(node: Node, id: number, request: Request, items: readonly Item[]): number {
    switch (request.type) {
      case 'consume': {
        const { isExclusive } = request
        const rank = this.#consumers.newRank(isExclusive, this.#options.clock.nowMs())
        const info = { id, rank, isExclusive, priority: 0, sharesCredit: false }
        if (rank > 0) this.#nodes?.addConsumer(node, info)
        this.#usage?.touch()
        return rank
      }
      case 'get':
      case 'touch':
        for (const item of items) this.#assign(node, item)
        this.#usage?.touch()
        return 0
      case 'peek':
      case 'stats':
        this.#putBack(items)
        return 0
      case 'purge':
        return this.source.purge()
      default:
        return assertNever(request)
    }
  }

  close(): void {
    this.#isClosed = true
    this.#usage?.close()
    for (const node of this.#nodes?.all() ?? []) node.send({ type: 'ended' })
    this.source.close()
  }
}
