// What a connection's client has said of itself: its id, its groups and their subscriptions, and
// the replies that it waits for. Owns its entries among the node's clients, and the requests that
// the node has sent to it.

import { addressText } from '@samsa/proto/address'
import { refuse, responseCodes } from '@samsa/proto/rocketmq/codes'
import { type Command, encodeHead, flags } from '@samsa/proto/rocketmq/command'
import { hostBytes } from '@samsa/proto/rocketmq/host'
import type { Peer } from '../../../network/protocol-server.ts'
import type { PushConnection } from '../../../network/push-connection.ts'
import { Caller } from '../../../protocols/shared/rules/caller.ts'
import { type Waiters } from '../../../runtime/pause.ts'
import type { ClientView, ConsumerView, Forward } from '../calls.ts'
import type { Client } from '../cluster/clients.ts'
import { forwardMs, groupsPerClientMax, replyWaitMsMax } from '../limits.ts'
import { filterOf, type MessageFilter } from '../messages/filters.ts'
import type { RocketMq } from '../rocketmq.ts'

export interface SessionHost {
  readonly rocketMq: RocketMq
  readonly peer: Peer
  readonly wire: PushConnection
  readonly waiters: Waiters
}

type Response = Pick<Command, 'code' | 'remark' | 'body'>

const sent: Response = { code: responseCodes.SUCCESS, remark: '', body: Buffer.alloc(0) }
const replyBytes = 1024
/** In memory a subscription takes a multiple of its text. */
const bytesPerChar = 4
const filtersMax = 64
/** Replies and checks wait for a slow client up to this size, like the messages that it pulls. */
const pushedBytesMax = 16 * 1024 * 1024

export class Session implements Client {
  readonly consumers = new Map<string, ConsumerView>()
  readonly address: string
  /** Of this node, for the ids of messages. */
  readonly storeHost: Buffer
  producedMs = 0
  readonly #host: SessionHost
  readonly #producers = new Set<string>()
  /** The deadline by correlation id. */
  readonly #replies = new Map<string, number>()
  readonly #asked = new Map<number, (response: Response | null) => void>()
  readonly #filters = new Map<string, MessageFilter>()
  #last: Pick<Command, 'language' | 'version' | 'format'> = {
    language: 'OTHER',
    version: 0,
    format: 'json',
  }
  #principal = ''
  #clientId = ''
  #consumersBytes = 0
  #pushedBytes = 0
  #opaque = 0
  #isClosed = false

  constructor(host: SessionHost) {
    const { peer } = host
    this.#host = host
    this.address = addressText(peer)
    this.storeHost = hostBytes(addressText({ host: peer.localHost, port: peer.localPort }))
  }

  get view(): ClientView {
    const { language, version } = this.#last
    return { clientId: this.#clientId, address: this.address, language, version }
  }

  onRequest(principal: string, { language, version, format }: Command): void {
    this.#principal = principal
    this.#last = { language, version, format }
  }

  may(operation: 'READ' | 'WRITE', topic: string): boolean {
    const { rocketMq, peer } = this.#host
    const identity = { principal: this.#principal, host: peer.host, listener: peer.listener }
    return new Caller(rocketMq.services, identity).mayQuietly(operation, 'TOPIC', topic)
  }

  wake(): void {
    this.#host.waiters.wake()
  }

  addProducer(group: string): void {
    if (this.#isClosed || this.#producers.size >= groupsPerClientMax) return
    this.producedMs = this.#host.rocketMq.services.clock.nowMs()
    this.#producers.add(group)
    this.#host.rocketMq.clients.producers.add(group, this)
  }

  removeProducer(group: string): void {
    this.#producers.delete(group)
    this.#host.rocketMq.clients.producers.delete(group, this)
  }

  /** A heartbeat has all consumers of the client. Resolves when the groups know of a change. */
  async setConsumers(clientId: string, consumers: ReadonlyMap<string, ConsumerView>) {
    const { kept, clients, groups } = this.#host.rocketMq
    const bytes = consumers.size === 0 ? 0 : bytesPerChar * JSON.stringify([...consumers]).length
    if (bytes > this.#consumersBytes && (kept.isSpent || this.#isClosed)) {
      refuse('SYSTEM_BUSY', 'this node has no memory for more subscriptions')
    }
    kept.take(bytes)
    kept.give(this.#consumersBytes)
    this.#consumersBytes = bytes
    const topicsOf = (consumer?: ConsumerView) =>
      consumer?.subscriptions
        .map(({ topic }) => topic)
        .sort()
        .join()
    const changed = [...new Set([...this.consumers.keys(), ...consumers.keys()])].filter(
      (group) =>
        clientId !== this.#clientId ||
        topicsOf(this.consumers.get(group)) !== topicsOf(consumers.get(group)),
    )
    this.#clientId = clientId
    for (const group of this.consumers.keys()) clients.consumers.delete(group, this)
    this.consumers.clear()
    for (const [group, consumer] of consumers) {
      this.consumers.set(group, consumer)
      clients.consumers.add(group, this)
    }
    // After the touch, which commits the offsets that the next owners of the queues start from.
    await Promise.all(
      changed.map((group) => groups.touch(group).then(() => clients.announce(group))),
    )
  }

  removeConsumer(group: string): Promise<void> {
    const others = new Map(this.consumers)
    others.delete(group)
    return this.setConsumers(this.#clientId, others)
  }

  /** Throws a RocketMqError. Pulls repeat their expressions, so the last ones stay compiled. */
  filterOf(type: string, expression: string): MessageFilter {
    const key = `${type} ${expression}`
    const filter = this.#filters.get(key) ?? filterOf(type, expression)
    if (this.#filters.size >= filtersMax) this.#filters.clear()
    if (key.length <= replyBytes) this.#filters.set(key, filter)
    return filter
  }

  /** Only readers of the request know its correlation id, so nobody else can send or get the reply. */
  awaitReply(correlationId: string, waitMs: number): void {
    const { kept, clients, services } = this.#host.rocketMq
    if (this.#isClosed || clients.requesters.has(correlationId)) return
    if (!kept.tryTake(replyBytes)) refuse('SYSTEM_BUSY', 'too many requests wait for their replies')
    // A copy: a part of the properties would keep all of them alive.
    const id = Buffer.from(correlationId).toString()
    this.#replies.set(id, services.clock.monotonicMs() + Math.min(waitMs, replyWaitMsMax))
    clients.requesters.set(id, { ask: (reply) => this.#passReply(id, reply) })
  }

  /** Further consumers may answer too, but answered requests must not crowd out new ones. */
  #passReply(correlationId: string, reply: Omit<Forward, 'to'>): Promise<Response | null> {
    if (this.#host.rocketMq.kept.isNearlySpent) this.#forgetReply(correlationId)
    return this.ask(reply)
  }

  #forgetReply(correlationId: string): void {
    if (!this.#replies.delete(correlationId)) return
    this.#host.rocketMq.clients.requesters.delete(correlationId)
    this.#host.rocketMq.kept.give(replyBytes)
  }

  ask({ code, isOneWay, fields, bytes: [body] }: Omit<Forward, 'to'>): Promise<Response | null> {
    const { wire, rocketMq } = this.#host
    const opaque = (this.#opaque = (this.#opaque + 1) | 0)
    const flag = isOneWay ? flags.oneWay : 0
    const head = encodeHead({ code, opaque, flag, format: this.#last.format, fields, body })
    this.#pushedBytes = wire.isCongested ? this.#pushedBytes + head.length + body.length : 0
    if (this.#isClosed || this.#pushedBytes > pushedBytesMax) return Promise.resolve(null)
    wire.push(head)
    if (body.length > 0) wire.push(body)
    if (isOneWay) return Promise.resolve(sent)
    return new Promise((resolve) => {
      const done = (response: Response | null) => {
        timer.cancel()
        this.#asked.delete(opaque)
        resolve(response)
      }
      const timer = rocketMq.services.timers.schedule(forwardMs, () => done(null))
      this.#asked.set(opaque, done)
    })
  }

  onResponse(response: Command): void {
    this.#asked.get(response.opaque)?.(response)
  }

  tick(): void {
    const nowMs = this.#host.rocketMq.services.clock.monotonicMs()
    for (const [id, untilMs] of this.#replies) if (untilMs <= nowMs) this.#forgetReply(id)
  }

  close(): void {
    this.#isClosed = true
    for (const group of this.#producers) this.removeProducer(group)
    for (const id of this.#replies.keys()) this.#forgetReply(id)
    for (const done of this.#asked.values()) done(null)
    // It rejects only if it needs more memory.
    void this.setConsumers(this.#clientId, new Map())
  }
}
