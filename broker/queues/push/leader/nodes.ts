// The nodes that use a partition, as its leader knows them. Owns their sessions, and which of them
// holds which offset. A node is absent from the leader's start, or the loss of its link, until it
// has told its state; meanwhile it keeps its locks and consumers.

import type { Clock } from '../../../runtime/clock.ts'
import { InFlightSet } from '../../../runtime/in-flight-map.ts'
import { absenceMsMax } from '../limits.ts'
import type {
  Address,
  ConsumerInfo,
  PushLink,
  PushLinks,
  Request,
  SessionEvent,
  Settlement,
  ToLeader,
  Update,
} from '../messages.ts'
import type { Consumer, Consumers } from './consumers.ts'
import type { Source } from './source.ts'

export interface NodesOptions {
  readonly address: Address
  readonly leaderEpoch: number
  readonly links: PushLinks
  /** The nodes that may have consumers or locks from an earlier leader. */
  readonly awaited: readonly number[]
  readonly isLive: (nodeId: number) => boolean
  readonly newSession: () => number
  readonly clock: Clock
}

export class Node {
  readonly id: number
  readonly #address: Address
  readonly held = new InFlightSet<number>()
  readonly consumers = new Map<number, Consumer<Node>>()
  readonly requests = new Map<number, Request>()
  session = 0
  /** Null while it is absent. */
  link: PushLink | null = null
  absentSinceMs = 0

  constructor(id: number, address: Address) {
    this.id = id
    this.#address = address
  }

  get hasRoom(): boolean {
    return this.link?.hasRoom === true
  }

  send(event: SessionEvent): void {
    this.link?.send({ ...this.#address, session: this.session, ...event })
  }
}

const settlements = ['accept', 'reject', 'defer', 'requeue', 'unseen'] as const

export class Nodes {
  hadConsumer = false
  /** Until then, consumers that a node has disconnected are expected back. */
  graceEndMs = 0
  acked = 0
  /** Messages that nodes have given back. */
  returned = 0
  readonly #options: NodesOptions
  readonly #source: Source
  readonly #consumers: Consumers<Node>
  readonly #nodes = new Map<number, Node>()

  constructor(options: NodesOptions, source: Source, consumers: Consumers<Node>) {
    this.#options = options
    this.#source = source
    this.#consumers = consumers
    for (const nodeId of options.awaited) this.#await(nodeId)
  }

  all(): Node[] {
    return [...this.#nodes.values()]
  }

  get isWaiting(): boolean {
    for (const { hasRoom } of this.#nodes.values()) if (!hasRoom) return true
    return false
  }

  /** Whether an absent node may still claim locks. */
  get awaitsClaims(): boolean {
    return this.all().some((node) => node.link === null && !this.#isGivenUp(node))
  }

  get mayHaveConsumers(): boolean {
    return this.all().some(({ link, consumers, requests }) => {
      const isConsuming = [...requests.values()].some(({ type }) => type === 'consume')
      return link === null || consumers.size > 0 || isConsuming
    })
  }

  get hasRequests(): boolean {
    return this.all().some(({ requests }) => requests.size > 0)
  }

  #isGivenUp(node: Node): boolean {
    return !this.#options.isLive(node.id) || this.#isOverdue(node)
  }

  #isOverdue({ absentSinceMs }: Node): boolean {
    return this.#options.clock.monotonicMs() - absentSinceMs >= absenceMsMax
  }

  #await(nodeId: number): Node {
    const known = this.#nodes.get(nodeId)
    if (known?.link === null) return known
    const node = known ?? new Node(nodeId, this.#options.address)
    this.#nodes.set(nodeId, node)
    node.session = this.#options.newSession()
    node.link = null
    node.absentSinceMs = this.#options.clock.monotonicMs()
    node.requests.clear()
    return node
  }

  #call({ id, session }: Node): void {
    const { links, address, leaderEpoch } = this.#options
    links.linkTo(id).send({ type: 'ask', ...address, session, leaderEpoch })
  }

  /**
   * Asks the absent nodes, and frees what those hold that are fenced or overdue. Only one that is
   * both is forgotten: any other may come back with consumers.
   */
  queryAbsent(): void {
    const absent = this.all().filter(({ link }) => link === null)
    for (const node of absent) {
      if (this.#isGivenUp(node)) this.#replace(node, [])
      if (this.#options.isLive(node.id)) this.#call(node)
      else if (this.#isOverdue(node)) this.#nodes.delete(node.id)
    }
  }

  /** Returns whether a node used the link. */
  onLost(link: PushLink): boolean {
    const isUsed = this.#nodes.get(link.nodeId)?.link === link
    if (isUsed) this.#await(link.nodeId)
    return isUsed
  }

  onMessage(link: PushLink, message: ToLeader): void {
    if (message.type === 'join') return this.#call(this.#await(link.nodeId))
    const node = this.#nodes.get(link.nodeId)
    if (node?.session !== message.session) return
    if (message.type === 'leave') {
      this.#replace(node, [])
      this.#nodes.delete(node.id)
      return
    }
    if (message.claims !== null) {
      node.link = link
      this.#replace(node, message.claims)
    }
    this.#apply(node, message)
  }

  /** Removes the node's consumers, and leaves it only the locks that it claims. */
  #replace(node: Node, claims: readonly number[]): void {
    this.#consumers.remove(node.consumers.values())
    node.consumers.clear()
    node.requests.clear()
    const claimed = new Set(claims)
    const unclaimed = [...node.held].filter((offset) => !claimed.has(offset))
    this.#settle(node, unclaimed, 'requeue')
    const missing = [...claimed].filter((offset) => !node.held.has(offset))
    if (missing.length > 0) for (const offset of this.#source.claim(missing)) node.held.add(offset)
  }

  #apply(node: Node, update: Update): void {
    this.hadConsumer ||= update.hadConsumer
    this.graceEndMs = Math.max(this.graceEndMs, this.#options.clock.monotonicMs() + update.graceMs)
    for (const info of update.added) this.addConsumer(node, info)
    for (const progress of update.cancelled) {
      const consumer = node.consumers.get(progress.id)
      node.consumers.delete(progress.id)
      node.requests.delete(progress.id)
      if (consumer === undefined) continue
      this.#consumers.remove([consumer])
      this.#settle(node, this.#consumers.confirm(consumer, progress), 'unseen')
    }
    for (const settlement of settlements) {
      this.#settle(node, update.settled[settlement], settlement)
    }
    for (const grant of update.grants) {
      const consumer = node.consumers.get(grant.id)
      if (consumer !== undefined) this.#consumers.grant(consumer, grant)
    }
    for (const request of update.requests) node.requests.set(request.id, request)
    const { sequence, session } = update
    if (sequence === 0) return
    // It never rejects.
    void this.#source.stored().then((isStored) => {
      if (isStored && node.session === session) node.send({ type: 'stored', sequence })
    })
  }

  addConsumer(node: Node, info: ConsumerInfo): void {
    node.consumers.set(info.id, this.#consumers.add(node, info))
  }

  /** Skips what the node does not hold: it was settled before, or given to another node. */
  #settle({ held }: Node, offsets: readonly number[], settlement: Settlement): void {
    const own = offsets.filter((offset) => held.delete(offset))
    if (own.length > 0) this.#source.settle(own, settlement)
    if (settlement === 'accept') this.acked += own.length
    else if (settlement !== 'reject') this.returned += own.length
  }
}
