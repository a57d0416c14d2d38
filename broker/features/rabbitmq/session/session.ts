// A logged-in connection of any protocol. Owns its channels and its flow control; its exclusive
// queues end with it.

import { randomUUID } from 'node:crypto'
import { LimitedTasks } from '@samsa/base/limited-tasks'
import { MessagingError } from '../errors.ts'
import { withoutRights } from '../rights.ts'
import type { Actor } from '../topology/model.ts'
import { Channel } from './channel.ts'
import type { NodeContext, SessionContext } from './context.ts'
import { Flow } from './flow.ts'
import { concurrentGetsMax } from './limits.ts'
import type { ChannelEvents, Client, ConnectionView, Transport } from './types.ts'

export class Session {
  readonly name: string
  readonly actor: Required<Actor>
  readonly flow: Flow
  readonly #context: SessionContext
  readonly #wire: Transport
  readonly #onClosed: () => void
  readonly #connectedAtMs: number
  readonly #channels = new Set<Channel>()
  #closed: Promise<void> | null = null

  constructor(node: NodeContext, client: Client, wire: Transport, onClosed: () => void) {
    const { peer, principal, vhost } = client
    const { host, listener } = peer
    this.name = `${host}:${peer.port} -> ${peer.localHost}:${peer.localPort}`
    this.actor = { principal, host, listener, vhost, connectionId: randomUUID() }
    this.flow = new Flow(node, client, {
      roomBytes: () => wire.roomBytes(),
      isAdmitted: () => wire.isAdmitted?.() ?? true,
      onFlow: () => wire.onFlow(),
      onRoom: () => this.#offerRoom(),
      onLargeMessage: () => {
        if (!node.rights.hasAny(this.actor))
          this.force(withoutRights(this.actor, 'a large message'))
      },
      evict: (reason) => this.force(new MessagingError('RESOURCE_ERROR', reason)),
    })
    const gets = new LimitedTasks(concurrentGetsMax)
    this.#context = { node, client, actor: this.actor, flow: this.flow, gets }
    this.#wire = wire
    this.#onClosed = onClosed
    this.#connectedAtMs = node.clock.nowMs()
  }

  get isOpen(): boolean {
    return this.#closed === null
  }

  get hasUnacked(): boolean {
    return this.#channels.values().some(({ unackedCount }) => unackedCount > 0)
  }

  view(): ConnectionView {
    const unblocked = this.flow.isPaused ? 'flow' : 'running'
    return {
      ...this.#context.client,
      name: this.name,
      connectedAtMs: this.#connectedAtMs,
      state: this.flow.blockedBy === null ? unblocked : 'blocked',
      channels: [...this.#channels].map((channel) => channel.view()),
    }
  }

  channel(number: number, events: ChannelEvents): Channel {
    if (!this.isOpen) throw new MessagingError('CHANNEL_ERROR', 'the connection has closed')
    const { channels, catalog } = this.#context.node
    channels.add(this.actor, catalog.users.limit(this.actor.principal, 'max-channels'))
    const channel = new Channel(this.#context, number, events, () => {
      this.#channels.delete(channel)
      channels.remove(this.actor)
    })
    this.#channels.add(channel)
    return channel
  }

  /** Ends the connection, and tells the client why. */
  force(error: MessagingError): void {
    if (!this.isOpen) return
    // Never rejects.
    void this.close()
    this.#wire.onForced(error)
  }

  /** Resolves when the work of its channels is stored. Never rejects. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    this.flow.close()
    const closes = [...this.#channels].map((channel) => channel.close())
    // At once, because a client that reconnects declares its exclusive queues again.
    await Promise.all([...closes, this.#context.node.topology.release(this.actor.connectionId)])
    this.#onClosed()
  }

  /** Each time another channel is first, so that busy ones starve no other. */
  #offerRoom(): void {
    for (const channel of this.#channels) channel.onRoom()
    const [first] = this.#channels
    if (first !== undefined && this.#channels.delete(first)) this.#channels.add(first)
  }
}
