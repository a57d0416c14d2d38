// The packet ids in use between a stored session and one client, in both directions. A message is
// stored here by its position before it is sent, so any leader repeats it with the same id. Pure.

import type { Qos } from '@samsa/proto/mqtt/message'
import { unexpired } from '../feed/records.ts'
import type { LogMessage, Positions } from '../feed/terms.ts'
import type { Actor } from '../rights.ts'
import { ownPacketIdMax, sharePacketIds } from '../session/limits.ts'
import type { Progress } from '../session/protocol.ts'
import type { Origin, Receiver, Session, SessionHost } from '../session/session.ts'
import { type Terms, termsOf } from '../session/subscriptions.ts'
import { flightsMax, shareFlightsMax } from './limits.ts'
import type { Route } from './peer.ts'
import type { Flight, MemberState, Values } from './records.ts'

export interface FlightsOwner {
  readonly state: MemberState
  readonly route: Route | null
  /** `later`: nobody is told of the change, so the next checkpoint is soon enough. */
  saveFlights(when: 'now' | 'later'): void
}

export class Flights implements Receiver {
  /** QoS 2 from the client, until its PUBREL. */
  received: readonly number[] = []
  readonly #owner: FlightsOwner
  readonly #session: Session
  readonly #host: SessionHost
  /** By packet id, in the order in which they must be repeated. */
  readonly #sent = new Map<number, Flight>()
  #toRepeat: Flight[] = []
  #retainedAt: Positions = {}
  #lastSerial = 0
  #idCount = 0
  #isReading = false

  constructor(owner: FlightsOwner, session: Session, host: SessionHost) {
    this.#owner = owner
    this.#session = session
    this.#host = host
  }

  get actor(): Actor {
    return this.#owner.state.actor
  }

  get isOnline(): boolean {
    return this.#owner.state.connection !== null
  }

  get count(): number {
    return this.#sent.size
  }

  load({ sent, retainedAt, received }: Values['flights']): void {
    for (const flight of sent) this.#sent.set(flight.packetId, flight)
    this.#retainedAt = retainedAt
    this.received = received
  }

  toStored(): Values['flights'] {
    const sent = [...this.#sent.values()]
    if (!sent.some(({ at }) => typeof at === 'string')) this.#retainedAt = {}
    return { sent, retainedAt: this.#retainedAt, received: this.received }
  }

  holdReceived(packetId: number): void {
    this.received = this.received.concat(packetId)
    this.#owner.saveFlights('now')
  }

  /** Returns whether the id was held. */
  freeReceived(packetId: number): boolean {
    const index = this.received.indexOf(packetId)
    if (index === -1) return false
    this.received = this.received.toSpliced(index, 1)
    this.#owner.saveFlights('now')
    return true
  }

  hasRoom(qos: Qos): boolean {
    const { route, state } = this.#owner
    if (route === null || this.#toRepeat.length > 0) return false
    const countMax = Math.min(route.receiveMax, state.share ? shareFlightsMax : flightsMax)
    return (qos === 0 || this.#sent.size < countMax) && route.hasRoomFor(this)
  }

  send(message: LogMessage, terms: Terms, origin: Origin): void {
    const { route, state } = this.#owner
    const { qos, retain, identifiers } = state.share ? termsOf(message, [state.share]) : terms
    const packetId = qos === 0 ? 0 : this.#nextPacketId()
    if (qos !== 0) {
      const at = typeof origin === 'string' ? ([origin, message.offset] as const) : message.name
      if (typeof origin !== 'string') this.#retainedAt = { ...this.#retainedAt, ...origin }
      this.#sent.set(packetId, { packetId, qos, retain, at, serial: ++this.#lastSerial })
    }
    // Also for QoS 0, which the next leader would otherwise send a second time.
    this.#owner.saveFlights('now')
    route?.send({ type: 'deliver', qos, retain, dup: false, packetId, identifiers }, message)
  }

  #nextPacketId(): number {
    const block = this.#owner.state.share?.block
    const first = 1 + (block === undefined ? 0 : ownPacketIdMax + block * sharePacketIds)
    const count = block === undefined ? ownPacketIdMax : sharePacketIds
    for (;;) {
      const packetId = first + (this.#idCount++ % count)
      if (!this.#sent.has(packetId)) return packetId
    }
  }

  acknowledge(type: 'received' | 'done', packetId: number): void {
    const flight = this.#sent.get(packetId)
    if (flight === undefined) return
    if (type === 'received') this.#release(flight)
    else this.#forget(flight)
    this.pump()
  }

  #forget({ packetId }: Flight): void {
    this.#sent.delete(packetId)
    this.#owner.saveFlights('later')
  }

  #release(flight: Flight): void {
    flight.at = null
    this.#owner.saveFlights('now')
    this.#owner.route?.send({ type: 'release', packetId: flight.packetId })
  }

  /** Learns what was lost between the nodes, in either direction. Repeats only what never came. */
  onAttached({ count, unacked }: Progress): void {
    const stages = new Map(unacked)
    this.#lastSerial = count
    this.#toRepeat = []
    for (const flight of this.#sent.values()) {
      const stage = stages.get(flight.packetId)
      if (flight.serial > count) flight.serial = 0
      if (stage === 'received') this.#release(flight)
      if (stage !== undefined) continue
      if (flight.serial > 0) this.#forget(flight)
      else this.#toRepeat.push(flight)
    }
    this.pump()
  }

  /** In a shared subscription QoS 1 goes to another member; QoS 2 must not (MQTT-4.8.2-5). */
  onDisconnected(): void {
    this.#toRepeat = []
    for (const flight of [...this.#sent.values()].reverse()) {
      const { qos, at } = flight
      flight.serial = 0
      if (!this.#owner.state.share || qos === 2 || at === null || typeof at === 'string') continue
      this.#session.takeBack(...at)
      this.#forget(flight)
    }
    this.#owner.saveFlights('now')
  }

  pump(): void {
    for (let [flight] = this.#toRepeat; flight !== undefined; [flight] = this.#toRepeat) {
      if (this.#isReading || !this.#owner.route?.hasRoomFor(this)) return
      if (flight.at !== null) return this.#readAgain(flight, flight.at)
      this.#toRepeat.shift()
      this.#release(flight)
    }
    this.#session.pump()
  }

  #readAgain(flight: Flight, at: NonNullable<Flight['at']>): void {
    const onRead = (page?: { readonly messages: readonly LogMessage[] } | null) => {
      this.#isReading = false
      const isDue = this.#toRepeat[0] === flight && this.#owner.route?.hasRoomFor(this)
      if (page !== undefined && isDue) {
        this.#toRepeat.shift()
        const found = page?.messages.find(
          ({ offset }) => typeof at === 'string' || offset === at[1],
        )
        // A retained message that was replaced is no loss: its successor follows.
        if (found === undefined && typeof at !== 'string') this.#host.onLost(1)
        this.#repeat(flight, found)
      }
      this.pump()
    }
    this.#isReading = true
    if (typeof at !== 'string')
      this.#host.read({ source: at[0], from: at[1], to: at[1] + 1 }, onRead)
    else this.#host.readRetained({ filter: at, after: '', positions: this.#retainedAt }, onRead)
  }

  #repeat(flight: Flight, found: LogMessage | undefined): void {
    const { packetId, qos, retain } = flight
    if (found === undefined || !this.#host.mayReceive(this.actor, found)) {
      // The client may hold the id of QoS 2, and would take the next message with it for this one.
      return qos === 2 ? this.#release(flight) : this.#forget(flight)
    }
    // A delivery that has begun does not expire (MQTT-4.3.3-7).
    const message = unexpired(found, Math.min(this.#host.nowMs(), found.expiresAtMs - 1)) ?? found
    const { route, state } = this.#owner
    const matching = state.share ? [state.share] : this.#session.matching(found.name)
    const { identifiers } = termsOf(found, matching)
    flight.serial = ++this.#lastSerial
    this.#owner.saveFlights('now')
    route?.send({ type: 'deliver', qos, retain, dup: true, packetId, identifiers }, message)
  }
}
