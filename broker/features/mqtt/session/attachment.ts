// Ties a connection to its session's shard, or to that of a shared subscription, through changes of
// the leader. Owns the requests that are not answered yet, and outlives the socket until the shard
// knows of its end. Pure.

import type { Message } from '@samsa/proto/mqtt/message'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { assert, assertNever } from '../../../runtime/assert.ts'
import { type Accepted, creditBytes, messageBytes, type Request, type ToNode } from './protocol.ts'
import type { Attached, ShardClient } from './shard-client.ts'
import type { Requested } from './subscriptions.ts'
import type { ConnectRequest, OnResponse } from './types.ts'
import type { Remote, Window } from './window.ts'

export interface AttachmentOwner {
  readonly request: ConnectRequest
  readonly window: Window
  readonly epoch: number
  readonly isOnline: boolean
  onAccepted(accepted: Accepted): void
  end(error: MqttError): void
  handOver(error: MqttError): void
}

interface Pending {
  readonly request: Request
  readonly onResponse: OnResponse
  readonly message: Message | undefined
}

export class Attachment implements Attached, Remote {
  readonly share: Requested | null
  readonly #owner: AttachmentOwner
  readonly #shardClient: ShardClient
  readonly #id: number
  #mode: 'clean' | 'resume' | 'reattach' | 'reregister'
  #wasSent = false
  #isClosing = false
  #pending: Map<number, Pending> | null = null
  #lastSerial = 0
  #deliveredCount = 0
  #owedBytes = 0

  constructor(
    owner: AttachmentOwner,
    shardClient: ShardClient,
    share: Requested | null,
    isClean: boolean,
  ) {
    this.share = share
    this.#owner = owner
    this.#shardClient = shardClient
    this.#mode = isClean ? 'clean' : 'resume'
    this.#id = shardClient.add(this)
    if (shardClient.isOpen) this.onRound()
  }

  get #isNew(): boolean {
    return this.#mode === 'clean' || this.#mode === 'resume'
  }

  onRound(): void {
    const { request, window, epoch } = this.#owner
    const { actor, expirySeconds, receiveMax } = request
    const will = this.#isNew && this.share === null ? request.will : null
    // A connection that has ended must not take a session over. A will must not be stored twice:
    // the shard may have stored it, given the connection up and sent it, all unheard.
    const mustBeKnown = this.#isClosing || (will !== null && this.#wasSent)
    const attach = {
      type: 'attach',
      actor,
      share: this.share,
      epoch,
      mode: mustBeKnown ? 'reattach' : this.#mode,
      expirySeconds,
      receiveMax,
      willDelaySeconds: will?.delaySeconds ?? 0,
      progress: { count: this.#deliveredCount, unacked: window.unackedOf(this) },
    } as const
    this.#wasSent = true
    this.#owedBytes = 0
    this.#shardClient.send(this.#id, attach, will ?? undefined)
    this.#sendPending()
  }

  call(request: Request, onResponse: OnResponse, message?: Message): void {
    const pending = { request, onResponse, message }
    this.#pending ??= new Map()
    this.#pending.set(++this.#lastSerial, pending)
    this.#send(this.#lastSerial, pending)
  }

  #sendPending(): void {
    for (const [serial, pending] of this.#pending ?? []) this.#send(serial, pending)
  }

  #send(serial: number, { request, message }: Pending): void {
    if (this.#isNew && request.type !== 'close') return
    this.#shardClient.send(this.#id, { type: 'request', serial, request }, message)
  }

  close(how: { sendsWill: boolean; expirySeconds: number }, onClosed?: () => void): void {
    if (this.#isClosing) return onClosed?.()
    this.#isClosing = true
    const remove = () => {
      this.#shardClient.remove(this.#id)
      this.#abandon()
      onClosed?.()
    }
    if (this.#wasSent) this.call({ type: 'close', ...how }, remove)
    else remove()
  }

  /** An empty answer means that the outcome is unknown. The socket has ended by then. */
  #abandon(): void {
    for (const [serial, { request }] of this.#pending ?? []) {
      if (request.type !== 'close') this.#respond(serial, [])
    }
  }

  #respond(serial: number, ...response: Parameters<OnResponse>): void {
    const pending = this.#pending?.get(serial)
    this.#pending?.delete(serial)
    if (this.#pending?.size === 0) this.#pending = null
    pending?.onResponse(...response)
  }

  receive(item: ToNode, message?: Message): void {
    const { window, isOnline } = this.#owner
    switch (item.type) {
      case 'accepted':
        return this.#onAccepted(item)
      case 'answer':
        return this.#respond(item.serial, item.reasons, item.text)
      case 'deliver':
        assert(message !== undefined, 'a delivery has a message')
        if (!isOnline) return
        if (item.qos > 0) this.#deliveredCount++
        this.#owedBytes += messageBytes(message)
        window.send(this, message, item)
        return this.giveCredit()
      case 'release':
        if (isOnline) window.release(this, item.packetId)
        return
      case 'end':
        return this.#onEnded(new MqttError(item.reason, item.text))
      default:
        assertNever(item)
    }
  }

  #onEnded(error: MqttError): void {
    if (this.#isClosing) return
    const isHandOver = error.reason === reasons.sessionTakenOver && !this.#isNew
    this.#mode = 'reattach'
    // The shard carries out the connection's requests until it closes, or is given up.
    if (isHandOver && this.share === null) return this.#owner.handOver(error)
    this.#owner.end(error)
    this.#abandon()
  }

  #onAccepted(accepted: Accepted): void {
    if (!this.#isNew || this.#isClosing) return
    this.#mode = accepted.isHosted || this.#owner.request.will !== null ? 'reattach' : 'reregister'
    this.#sendPending()
    if (this.share === null) this.#owner.onAccepted(accepted)
  }

  onAcknowledged(type: 'received' | 'done', packetId: number): void {
    this.#shardClient.send(this.#id, { type, packetId })
  }

  giveCredit(): void {
    if (this.#owedBytes < creditBytes / 4 || !this.#owner.window.isClearFor(this)) return
    this.#shardClient.send(this.#id, { type: 'credit', bytes: this.#owedBytes })
    this.#owedBytes = 0
  }
}
