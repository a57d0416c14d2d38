// A connected client, at the node of its socket. A session that ends with the connection runs here;
// for any other, and for shared subscriptions, this only relays to the coordinator.

import type { Message, Qos, Subscription } from '@samsa/proto/mqtt/message'
import { sharedOf } from '@samsa/proto/mqtt/names'
import { isFailure, MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import type { LogMessage, Positions, Publishing } from '../feed/types.ts'
import { holderOf } from '../owners.ts'
import type { Actor } from '../rights.ts'
import { Attachment, type AttachmentOwner } from './attachment.ts'
import { ownPacketIdMax, shareFilterLengthMax, sharePacketIds, sharesMax } from './limits.ts'
import { type Accepted, clientKey } from './protocol.ts'
import type { Router } from './router.ts'
import { type Receiver, Session } from './session.ts'
import type { ShardClient } from './shard-client.ts'
import type { DeliveryOptions, Requested } from './subscriptions.ts'
import type { AckType, ClientSession, ClientSocket, ConnectRequest, OnResponse } from './types.ts'
import { Window } from './window.ts'

export interface ClientHost {
  readonly router: Router
  readonly publisher: Pick<Publishing, 'publish'>
  /** The clients whose sessions run on this node. */
  readonly local: Set<Client>
  shardClientFor(key: string): ShardClient
}

export class Client implements ClientSession, AttachmentOwner, Receiver {
  readonly request: ConnectRequest
  readonly window: Window
  epoch = 0
  isOnline = true
  /** Null until the first SUBSCRIBE, and if the coordinator has the session. */
  session: Session | null = null
  readonly #host: ClientHost
  readonly #socket: ClientSocket
  readonly #own: Attachment
  #isHosted = false
  /** By filter. */
  #shares: Map<string, Attachment> | null = null
  /** QoS 2 from the client until its PUBREL, with those who wait until it is stored. */
  #received: Map<number, OnResponse[] | 'stored'> | null = null

  constructor(host: ClientHost, request: ConnectRequest, socket: ClientSocket) {
    this.request = request
    this.window = new Window(socket, request.receiveMax)
    this.#host = host
    this.#socket = socket
    const shardClient = host.shardClientFor(clientKey(request.actor.clientId))
    this.#own = new Attachment(this, shardClient, null, request.cleanStart)
  }

  get actor(): Actor {
    return this.request.actor
  }

  get holder(): string {
    return holderOf(this.request)
  }

  onAccepted({ epoch, isHosted, isPresent, shares }: Accepted): void {
    this.epoch = epoch
    this.#isHosted = isHosted
    if (!isHosted) this.#host.local.add(this)
    for (const share of shares) this.#join(share, { isClean: false }, () => {})
    this.#socket.accept(isPresent)
  }

  end(error: MqttError): void {
    if (!this.isOnline) return
    this.isOnline = false
    this.#socket.end(error)
  }

  handOver(error: MqttError): void {
    if (this.isOnline) this.#socket.handOver(error)
  }

  close(how: Parameters<ClientSession['close']>[0]): void {
    const { sendsWill, expirySeconds = this.request.expirySeconds } = how
    this.isOnline = false
    this.session?.end()
    this.#host.local.delete(this)
    for (const each of [this.#own, ...(this.#shares?.values() ?? [])]) {
      each.close({ sendsWill, expirySeconds })
    }
  }

  subscribe(subscriptions: readonly Subscription[], onResponse: OnResponse): void {
    const requested = this.#withBlocks(subscriptions)
    if (requested === null) return onResponse(subscriptions.map(() => reasons.quotaExceeded))
    // The session knows of a share first, so that no membership exists that it would not end.
    const join: OnResponse = (granted) => {
      const shares = requested.filter(
        ({ block }, index) => block !== undefined && !isFailure(granted[index] ?? 0),
      )
      const onJoined = countDown(shares.length, () => onResponse(granted))
      for (const share of shares) this.#join(share, { isClean: true }, onJoined)
    }
    if (this.#isHosted) return this.#own.call({ type: 'subscribe', subscriptions: requested }, join)
    const filters = requested.map(({ filter }) => filter)
    this.#change(filters, join, (session, positions) => session.subscribe(requested, positions))
  }

  /** Null if the shared subscriptions exceed a limit. */
  #withBlocks(subscriptions: readonly Subscription[]): readonly Requested[] | null {
    const shared = subscriptions.filter(({ filter }) => sharedOf(filter) !== null)
    if (shared.length === 0) return subscriptions
    const blocks = new Map<string, number | undefined>()
    for (const [filter, { share }] of this.#shares ?? []) blocks.set(filter, share?.block)
    const used = new Set(blocks.values())
    for (const [packetId] of this.window.unackedOf(null)) {
      used.add(Math.floor((packetId - ownPacketIdMax - 1) / sharePacketIds))
    }
    let free = 0
    for (const { filter } of shared) {
      while (used.has(free)) free++
      if (blocks.has(filter)) continue
      if (free >= sharesMax || filter.length > shareFilterLengthMax) return null
      blocks.set(filter, free++)
    }
    return subscriptions.map((one) => {
      const block = blocks.get(one.filter)
      return block === undefined ? one : { ...one, block }
    })
  }

  #join(share: Requested, { isClean }: { isClean: boolean }, onJoined: () => void): void {
    if (!this.isOnline) return onJoined()
    const { filter } = share
    this.#shares ??= new Map()
    const attachment =
      this.#shares.get(filter) ??
      new Attachment(this, this.#host.shardClientFor(filter), share, isClean)
    this.#shares.set(filter, attachment)
    attachment.call({ type: 'subscribe', subscriptions: [share] }, onJoined)
  }

  unsubscribe(filters: readonly string[], onResponse: OnResponse): void {
    const onLeft = countDown(filters.length, () => {
      if (!this.isOnline) onResponse([])
      else if (this.#isHosted) this.#own.call({ type: 'unsubscribe', filters }, onResponse)
      else this.#change(filters, onResponse, (own) => filters.map((one) => own.unsubscribe(one)))
    })
    for (const filter of filters) this.#leave(filter, onLeft)
  }

  #leave(filter: string, onLeft: () => void): void {
    const attachment = this.#shares?.get(filter)
    if (attachment === undefined) return onLeft()
    this.#shares?.delete(filter)
    const onClosed = () => {
      if (this.isOnline) this.window.adopt(attachment)
      onLeft()
    }
    // An empty request waits until the connection has the membership: only then can it end it.
    attachment.call({ type: 'unsubscribe', filters: [] }, () =>
      attachment.close({ sendsWill: false, expirySeconds: 0 }, onClosed),
    )
  }

  #change(
    filters: readonly string[],
    onResponse: OnResponse,
    change: (session: Session, positions: Positions) => number[],
  ): void {
    const { router } = this.#host
    router.catchUp(filters, (reached) => {
      if (reached instanceof MqttError) this.end(reached)
      if (reached instanceof MqttError || !this.isOnline) return onResponse([])
      this.session ??= new Session(router, { receivers: [this] })
      onResponse(change(this.session, reached))
      this.session.pump()
    })
  }

  publishOnce(packetId: number, message: Message, onResponse: OnResponse): void {
    if (this.#isHosted) return this.#own.call({ type: 'publish', packetId }, onResponse, message)
    this.#received ??= new Map()
    const known = this.#received.get(packetId)
    if (known === 'stored') return onResponse([reasons.success])
    const waiting = known ?? []
    waiting.push(onResponse)
    if (known !== undefined) return
    this.#received.set(packetId, waiting)
    this.#host.publisher.publish(message, this.actor.clientId, (error) => {
      if (error !== null) this.#forget(packetId)
      else if (this.#received?.get(packetId) === waiting) this.#received.set(packetId, 'stored')
      for (const each of waiting) each([error?.reason ?? reasons.success], error?.message)
    })
  }

  release(packetId: number, onResponse: OnResponse): void {
    if (this.#isHosted) return this.#own.call({ type: 'release', packetId }, onResponse)
    const wasKnown = this.#received?.has(packetId)
    onResponse([wasKnown ? reasons.success : reasons.packetIdentifierNotFound])
    this.#forget(packetId)
  }

  #forget(packetId: number): void {
    this.#received?.delete(packetId)
    if (!this.isOnline) return
    this.window.resume()
    this.onRoom()
  }

  acknowledge(type: AckType, packetId: number, reason: number): void {
    if (this.window.acknowledge(type, packetId, reason)) return this.onRoom()
    const text = `${type.toUpperCase()} is the wrong answer to the packet with id ${packetId}`
    this.end(new MqttError(reasons.protocolError, text))
  }

  onRoom(): void {
    this.session?.pump()
    this.#own.giveCredit()
    if (this.#shares !== null) for (const each of this.#shares.values()) each.giveCredit()
  }

  hasRoom(qos: Qos): boolean {
    return this.isOnline && this.window.hasRoom(qos)
  }

  send(message: LogMessage, delivery: DeliveryOptions): void {
    // Mosquitto forwards at PUBREL, so programs expect their publish to end before it comes back.
    const isEcho = delivery.qos === 2 && message.publisher === this.actor.clientId
    if (isEcho && this.#received?.size) this.window.pause()
    this.window.sendOwn(message, delivery)
  }
}

/** Calls `onZero` when the returned function has been called so often. */
function countDown(count: number, onZero: () => void): () => void {
  let left = count
  if (left === 0) onZero()
  return () => {
    if (--left === 0) onZero()
  }
}
