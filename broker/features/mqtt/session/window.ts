// The unacknowledged messages of one connection, from its own session and its shared subscriptions.
// Keeps their sum within the client's Receive Maximum, and routes acknowledgements back. Pure.

import type { Delivery, Message, Qos } from '@samsa/proto/mqtt/message'
import { isFailure } from '@samsa/proto/mqtt/reasons'
import { InFlightMap } from '../../../runtime/in-flight-map.ts'
import { ownPacketIdMax, unackedMax } from './limits.ts'
import type { Progress, Stage } from './protocol.ts'
import type { DeliveryOptions } from './subscriptions.ts'
import type { AckType, ClientSocket } from './types.ts'

/** The shard that a message has come from. It answers `received` by `release`. */
export interface Remote {
  onAcknowledged(type: 'received' | 'done', packetId: number): void
}

interface Unacked {
  /** Null for the session on this node. */
  remote: Remote | null
  readonly qos: Qos
  stage: Stage
}

interface Waiting {
  remote: Remote | null
  readonly message: Message
  readonly delivery: Delivery
}

export class Window {
  readonly #socket: ClientSocket
  readonly #size: number
  #unacked: InFlightMap<number, Unacked> | null = null
  /** Several senders together can exceed the window. The credit of each bounds this. */
  readonly #waiting: Waiting[] = []
  #lastPacketId = 0
  #isPaused = false

  constructor(socket: ClientSocket, receiveMax: number) {
    this.#socket = socket
    this.#size = Math.min(receiveMax, unackedMax)
  }

  get unackedCount(): number {
    return this.#unacked?.size ?? 0
  }

  /** Whether the socket has taken all from this sender, and would take more. */
  isClearFor(remote: Remote | null): boolean {
    for (const one of this.#waiting) if (one.remote === remote) return false
    return this.#socket.hasRoom
  }

  /** For the session on this node. It may queue one, or busy shares would starve it. */
  hasRoom(qos: Qos): boolean {
    return this.isClearFor(null) && (this.#fits(qos) || this.#waiting.length > 0)
  }

  #fits(qos: Qos): boolean {
    return qos === 0 || (this.unackedCount < this.#size && !this.#isPaused)
  }

  sendOwn(message: Message, { qos, retain, identifiers }: DeliveryOptions): void {
    const packetId = qos === 0 ? 0 : this.#nextPacketId()
    this.send(null, message, { qos, retain, dup: false, packetId, identifiers })
  }

  #nextPacketId(): number {
    do this.#lastPacketId = (this.#lastPacketId % ownPacketIdMax) + 1
    while (this.#unacked?.has(this.#lastPacketId))
    return this.#lastPacketId
  }

  send(remote: Remote | null, message: Message, delivery: Delivery): void {
    const isNext = this.#waiting.length === 0 && this.#fits(delivery.qos)
    if (isNext) this.#write(remote, message, delivery)
    else this.#waiting.push({ remote, message, delivery })
  }

  #write(remote: Remote | null, message: Message, delivery: Delivery): void {
    const { qos, packetId } = delivery
    const isSent = this.#socket.deliver(message, delivery)
    if (qos === 0) return
    this.#unacked ??= new InFlightMap()
    if (isSent) this.#unacked.set(packetId, { remote, qos, stage: 'sent' })
    else remote?.onAcknowledged('done', packetId)
  }

  release(remote: Remote | null, packetId: number): void {
    this.#unacked ??= new InFlightMap()
    this.#unacked.set(packetId, { remote, qos: 2, stage: 'released' })
    this.#socket.release(packetId)
  }

  /**
   * False if it is of the wrong kind. Ignores a repeated PUBREC, and a response to what this
   * connection has not sent: that may yet be sent again.
   */
  acknowledge(type: AckType, packetId: number, reason: number): boolean {
    const one = this.#unacked?.get(packetId)
    if (one === undefined) return true
    if (type !== expectedAck(one)) return type === 'pubrec' && one.qos === 2
    if (type === 'pubrec' && !isFailure(reason)) {
      one.stage = 'received'
      if (one.remote === null) this.release(null, packetId)
      else one.remote.onAcknowledged('received', packetId)
      return true
    }
    this.#unacked?.delete(packetId)
    one.remote?.onAcknowledged('done', packetId)
    this.#sendWaiting()
    return true
  }

  /** Until `resume`, the window counts as full. */
  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#sendWaiting()
  }

  #sendWaiting(): void {
    for (let [next] = this.#waiting; next !== undefined; [next] = this.#waiting) {
      if (!this.#fits(next.delivery.qos)) return
      this.#waiting.shift()
      this.#write(next.remote, next.message, next.delivery)
    }
  }

  unackedOf(remote: Remote | null): Progress['unacked'] {
    const found: [number, Stage][] = []
    for (const [packetId, one] of this.#unacked?.entries() ?? []) {
      if (one.remote === remote) found.push([packetId, one.stage])
    }
    for (const one of this.#waiting) {
      if (one.remote === remote) found.push([one.delivery.packetId, 'sent'])
    }
    return found
  }

  /** Completes by itself what has come from a shared subscription that the client has left. */
  adopt(remote: Remote): void {
    for (const one of this.#waiting) if (one.remote === remote) one.remote = null
    for (const [packetId, one] of this.#unacked?.entries() ?? []) {
      if (one.remote !== remote) continue
      one.remote = null
      if (one.stage === 'received') this.release(null, packetId)
    }
  }
}

function expectedAck({ qos, stage }: Unacked): AckType | null {
  if (stage === 'sent') return qos === 1 ? 'puback' : 'pubrec'
  return stage === 'released' ? 'pubcomp' : null
}
