// A connection's flow control: whether it is read, whether its requests start, and whether it
// gets deliveries. Owns its share of the quotas and of the node's memory for input.

import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import type { Sender } from '../../../network/arrivals.ts'
import type { PushConnection } from '../../../network/push-connection.ts'
import { Quota, type Use } from '../../../protocols/shared/rules/quota.ts'
import type { Actor } from '../rights.ts'
import type { NodeContext } from './context.ts'
import { inputFreeBytes } from './limits.ts'

export interface FlowHost {
  readonly wire: PushConnection
  /** A request that had to wait may be able to start. */
  wake(): void
  onRoom(): void
  end(error: MqttError): void
}

type Timer = { cancel(): void }

export class Flow implements Sender {
  readonly #node: NodeContext
  readonly #host: FlowHost
  #actor: Actor | null = null
  #quota: Quota | null = null
  #inputBytes = 0
  #isBackedUp = false
  #requestDelay: Timer | null = null
  #deliveryDelay: Timer | null = null

  constructor(node: NodeContext, host: FlowHost) {
    this.#node = node
    this.#host = host
  }

  get principal(): string {
    return this.#actor?.principal ?? ''
  }

  get hasRoom(): boolean {
    return this.#deliveryDelay === null && this.#host.wire.hasRoom
  }

  get isThrottled(): boolean {
    return this.#requestDelay !== null
  }

  get isPaused(): boolean {
    return this.#isBackedUp || this.#arrivals.mustWait(this)
  }

  get #arrivals() {
    return this.#actor === null ? this.#node.firstArrivals : this.#node.arrivals
  }

  onLoggedIn(actor: Actor): void {
    this.#arrivals.set(this, 0)
    this.#actor = actor
    const { principal, clientId } = actor
    this.#quota = new Quota(this.#node.services, { connection: this, principal, clientId })
    this.#delay('fetchBytes', this.#quota.enter('fetchBytes'))
  }

  /** A connection that waits is still read a little, to notice when its client leaves. */
  setInput(bytes: number, isWaiting: boolean): void {
    if (bytes > inputFreeBytes && this.#actor && !this.#node.mqtt.owners.hasRights(this.#actor)) {
      const text = `${this.principal} needs an ACL to send large packets`
      return this.#host.end(new MqttError(reasons.notAuthorized, text))
    }
    const wasBackedUp = this.#isBackedUp
    this.#isBackedUp = isWaiting && bytes > inputFreeBytes
    // It has completed a packet, so it is not slow, and others have their turn.
    if (bytes < this.#inputBytes) this.#arrivals.set(this, 0)
    this.#inputBytes = bytes
    this.#arrivals.set(this, bytes)
    if (this.#isBackedUp !== wasBackedUp) this.update()
  }

  update(): void {
    if (this.isPaused) this.#host.wire.pause()
    else this.#host.wire.resume()
  }

  evict(reason: string): void {
    this.#host.end(new MqttError(reasons.serverBusy, reason))
  }

  /** Or a client that connects for each message would escape the debt of its user. */
  beforePublish(): void {
    this.#delay('produceBytes', this.#quota?.enter('produceBytes') ?? 0)
  }

  charge(use: Use, amount: number): void {
    if (this.#quota?.isEnforced) this.#delay(use, this.#quota.spend({ [use]: amount }))
  }

  #delay(use: Use, delayMs: number): void {
    if (delayMs <= 0) return
    // What a running delay does not cover stays owed.
    if (use === 'fetchBytes') this.#delayDeliveries(delayMs)
    else this.#delayRequests(delayMs)
  }

  #delayDeliveries(delayMs: number): void {
    this.#deliveryDelay ??= this.#node.services.timers.schedule(delayMs, () => {
      this.#deliveryDelay = null
      this.#host.onRoom()
    })
  }

  #delayRequests(delayMs: number): void {
    this.#requestDelay ??= this.#node.services.timers.schedule(delayMs, () => {
      this.#requestDelay = null
      this.#host.wake()
    })
  }

  close(): void {
    this.#requestDelay?.cancel()
    this.#deliveryDelay?.cancel()
    this.#arrivals.set(this, 0)
    this.#actor = null
    this.#quota?.leave()
    this.#quota = null
  }
}
