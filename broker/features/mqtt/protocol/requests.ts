// The packets of a connected client that change something. They take effect in the order in which
// they came, where that matters, and are answered in it. Owns the unanswered ones and the aliases.

import { encodeAck, encodeSuback, encodeUnsuback } from '@samsa/proto/mqtt/encode'
import type { Subscription } from '@samsa/proto/mqtt/message'
import { sharedOf } from '@samsa/proto/mqtt/names'
import type { Ack, Publish, Subscribe, Unsubscribe } from '@samsa/proto/mqtt/packets'
import { isFailure, MqttError, publishReasons, reasons } from '@samsa/proto/mqtt/reasons'
import type { ClientSession } from '../session/types.ts'
import { bridgeState, type Client, writeRefusal } from './admit.ts'
import type { NodeContext } from './context.ts'
import type { Flow, FlowHost } from './flow.ts'
import {
  requestOverheadBytes,
  subscribingMax,
  topicAliasMax,
  unansweredBytesMax,
} from './limits.ts'

/** The Ack is a PUBREL. */
export type Request = Publish | Subscribe | Unsubscribe | Ack

export interface RequestsHost extends Pick<FlowHost, 'wake' | 'end'> {
  readonly flow: Flow
  send(packet: Buffer): void
}

/** A packet, the end of the connection, or nothing. */
type Response = Buffer | MqttError | null

interface Unanswered {
  readonly bytes: number
  response: Response | undefined
  next: Unanswered | null
}

/** Requests on different ways could overtake each other, so only one is in use at a time. */
type Channel = 'publisher' | 'session' | 'subscribe' | 'alone'

export class Requests {
  readonly client: Client
  readonly session: ClientSession
  readonly #node: NodeContext
  readonly #host: RequestsHost
  #first: Unanswered | null = null
  #last: Unanswered | null = null
  #bytes = 0
  #way: Channel = 'publisher'
  /** The conflict keys of the SUBSCRIBEs that have started since it was last idle. */
  #subscribing: Set<string> | null = null
  #aliases: string[] | null = null
  /** A response will end the connection. The client repeats what follows, so none of it starts. */
  #isEnding = false
  /** Of the retained message that waits to start: pending, then its refusal or null. */
  #admission: { refusal?: MqttError | null } | null = null

  constructor(node: NodeContext, client: Client, session: ClientSession, host: RequestsHost) {
    this.client = client
    this.session = session
    this.#node = node
    this.#host = host
  }

  get isIdle(): boolean {
    return this.#first === null
  }

  /** False if it has to wait until the host is woken. Throws an MqttError for a wrong alias. */
  tryStart(request: Request): boolean {
    const way = this.#wayOf(request)
    if (request.type === 'publish') this.#host.flow.beforePublish()
    const mayOverlap = way === this.#way && way !== 'alone' && this.#bytes < unansweredBytesMax
    if (!(this.isIdle || (mayOverlap && !this.#isEnding)) || this.#host.flow.isThrottled)
      return false
    if (request.type === 'publish' && this.#node.unanswered.isSpent) {
      this.#node.unanswered.wait(() => this.#host.wake())
      return false
    }
    const ready = request.type === 'publish' ? this.#admitted(this.#named(request)) : request
    if (ready === null) return false
    this.#way = way
    if (ready.type === 'publish') this.#publish(ready)
    else if (ready.type === 'subscribe') this.#subscribe(ready)
    else if (ready.type === 'unsubscribe') this.#unsubscribe(ready)
    else this.#release(ready)
    return true
  }

  /** Null until it is known whether a retained message has room. */
  #admitted(publish: Publish): Publish | null {
    if (this.#admission === null) {
      const checked = this.#node.mqtt.retainedAdmission.check(publish)
      if (checked === null) return publish
      this.#admission = {}
      // It never rejects.
      void checked.then((refusal) => {
        this.#admission = { refusal }
        this.#host.wake()
      })
    }
    const { refusal } = this.#admission
    if (refusal === undefined) return null
    this.#admission = null
    return refusal === null ? publish : { ...publish, refusal }
  }

  #wayOf(request: Request): Channel {
    if (request.type === 'publish') return request.qos === 2 ? 'session' : 'publisher'
    if (request.type === 'subscribe') return this.#conflicts(request) ? 'alone' : 'subscribe'
    const isPublishing = this.#way === 'publisher' || this.#way === 'session'
    return request.type === 'pubrel' && isPublishing ? this.#way : 'alone'
  }

  #conflicts({ subscriptions }: Subscribe): boolean {
    const keys = this.#subscribing
    if (keys === null) return false
    return keys.size >= subscribingMax || subscriptions.some((one) => keys.has(conflictKey(one)))
  }

  #named(publish: Publish): Publish {
    const { alias } = publish
    if (alias === 0) return publish
    if (alias > topicAliasMax) {
      throw new MqttError(reasons.topicAliasInvalid, `the highest topic alias is ${topicAliasMax}`)
    }
    this.#aliases ??= []
    const name = publish.name || this.#aliases[alias]
    if (name === undefined) throw new MqttError(reasons.protocolError, 'the topic alias is not set')
    this.#aliases[alias] = name
    return { ...publish, name, bytes: publish.bytes + name.length - publish.name.length }
  }

  #publish(publish: Publish): void {
    const { mqtt, totals } = this.#node
    const { actor } = this.client
    const { qos, packetId } = publish
    const bytes = publish.bytes + actor.clientId.length
    const entry = this.#enqueue(publish.refusal ? 0 : bytes)
    const onDone = (error: MqttError | null) => {
      this.#respond(entry, error === null ? this.#ackOf(publish) : this.#refuse(publish, error))
    }
    totals.messages.published++
    this.#host.flow.charge('produceBytes', bytes)
    const refusal = writeRefusal(this.#node, actor, publish.name) ?? publish.refusal ?? null
    if (refusal !== null) return onDone(refusal)
    if (qos < 2) return mqtt.publisher.publish(publish, actor.clientId, onDone)
    this.session.publishOnce(packetId, publish, ([reason = reasons.unspecifiedError], text) => {
      onDone(isFailure(reason) ? new MqttError(reason, text ?? 'the message was not stored') : null)
    })
  }

  #ackOf({ qos, packetId }: Publish, reason: number = reasons.success, text?: string): Response {
    if (qos === 0) return null
    return encodeAck(this.client, { type: qos === 1 ? 'puback' : 'pubrec', packetId, reason }, text)
  }

  /**
   * An unknown outcome ends the connection: only then does the client send the message again.
   * So does a refusal before 5.0, where every acknowledgement means that the message is stored.
   */
  #refuse(publish: Publish, error: MqttError): Response {
    const { actor, version } = this.client
    const reason = error.reason === reasons.packetTooLarge ? reasons.quotaExceeded : error.reason
    this.#node.totals.messages.refused++
    if (reason === reasons.unspecifiedError || !publishReasons.includes(reason)) return error
    if (version === 5 && publish.qos > 0) return this.#ackOf(publish, reason, error.message)
    // Every bridge sends its state first, and its owner need not know that.
    const isState = reason === reasons.notAuthorized && bridgeState.test(publish.name)
    if (publish.qos > 0 && !isState) return error
    const name = publish.name.slice(0, 1000)
    this.#node.onDropped(error, { remoteHost: actor.host, clientId: actor.clientId, name })
    return this.#ackOf(publish)
  }

  #release({ packetId }: Ack): void {
    const entry = this.#enqueue(0)
    this.session.release(packetId, ([reason = reasons.unspecifiedError]) => {
      if (reason === reasons.success || reason === reasons.packetIdentifierNotFound) {
        this.#respond(entry, encodeAck(this.client, { type: 'pubcomp', packetId, reason }))
      } else this.#respond(entry, new MqttError(reason, 'the release was not stored'))
    })
  }

  #subscribe({ packetId, subscriptions }: Subscribe): void {
    const refusals = subscriptions.map((one) => this.#refusalOf(one))
    const allowed = subscriptions.filter((_, index) => refusals[index] === null)
    const entry = this.#enqueue(subscriptions.reduce((sum, one) => sum + one.filter.length, 0))
    this.#subscribing ??= new Set()
    for (const one of subscriptions) this.#subscribing.add(conflictKey(one))
    const onResponse = (granted: readonly number[]) => {
      let index = 0
      const codes = refusals.map((code) => code ?? granted[index++] ?? reasons.unspecifiedError)
      const text = allowed.length < codes.length ? 'the ACLs do not allow reading the filter' : ''
      this.#respond(entry, encodeSuback(this.client, packetId, codes, text))
    }
    if (allowed.length === 0) onResponse([])
    else this.session.subscribe(this.client.isBridge ? allowed.map(bridged) : allowed, onResponse)
  }

  #refusalOf(subscription: Subscription): number | null {
    const { rights, publisher } = this.#node.mqtt
    const { actor } = this.client
    const { filter } = sharedOf(subscription.filter) ?? subscription
    const topics = publisher.topicsOf(filter)
    if (rights.maySubscribe(actor, filter, topics)) return null
    // Paho's conformance suite demands the general code for a forbidden filter.
    return rights.isDenied(actor, filter, topics) ? reasons.unspecifiedError : reasons.notAuthorized
  }

  #unsubscribe({ packetId, filters }: Unsubscribe): void {
    const entry = this.#enqueue(0)
    this.session.unsubscribe(filters, (codes) => {
      const failure = codes.find(isFailure)
      if (failure === undefined) this.#respond(entry, encodeUnsuback(this.client, packetId, codes))
      else this.#respond(entry, new MqttError(failure, 'the subscription could not be ended'))
    })
  }

  #enqueue(bytes: number): Unanswered {
    const entry = { bytes: bytes + requestOverheadBytes, response: undefined, next: null }
    if (this.#last === null) this.#first = entry
    else this.#last.next = entry
    this.#last = entry
    this.#bytes += entry.bytes
    this.#node.unanswered.take(entry.bytes)
    return entry
  }

  #respond(entry: Unanswered, provided: Response): void {
    entry.response = provided
    this.#isEnding ||= provided instanceof MqttError
    while (this.#first?.response !== undefined) {
      const { response, bytes, next } = this.#first
      // Garbage in the old generation would keep all later entries alive.
      this.#first.next = null
      this.#first = next
      if (next === null) this.#last = null
      this.#bytes -= bytes
      this.#node.unanswered.give(bytes)
      if (response instanceof MqttError) this.#host.end(response)
      else if (response) this.#host.send(response)
    }
    if (this.isIdle) this.#subscribing = null
    this.#host.wake()
  }
}

/** The order matters for equal filters, and among shared ones, which get blocks of packet ids. */
function conflictKey({ filter }: Subscription): string {
  return sharedOf(filter) === null ? filter : ''
}

function bridged(subscription: Subscription): Subscription {
  return { ...subscription, noLocal: !sharedOf(subscription.filter), retainAsPublished: true }
}
