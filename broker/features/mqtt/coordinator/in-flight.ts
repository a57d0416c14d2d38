// The packet ids in use between a stored session and one client, in both directions. A message is
// stored here by its position before it is sent, so any leader repeats it with the same id. Pure.

import type { Qos } from '@samsa/proto/mqtt/message'
import { unexpired } from '../feed/records.ts'
import type { LogMessage, Positions, SourceId } from '../feed/types.ts'
import { holderOf } from '../owners.ts'
import type { Actor } from '../rights.ts'
import { gapRecordsMin, ownPacketIdMax, sharePacketIds } from '../session/limits.ts'
import type { Progress } from '../session/protocol.ts'
import type { Origin, Receiver, Session, SessionHost } from '../session/session.ts'
import { type DeliveryOptions, deliveryOptionsOf } from '../session/subscriptions.ts'
import { inFlightMax, shareInFlightMax } from './limits.ts'
import type { Route } from './peer.ts'
import type { MemberState, Unacked, Values } from './records.ts'

export interface InFlightOwner {
  readonly state: MemberState
  readonly route: Route | null
  /** `later`: nobody is told of the change, so the next checkpoint is soon enough. */
  saveInFlight(when: 'now' | 'later'): void
}

export class InFlight implements Receiver {
  /** The checksums of QoS 2 from the client, by packet id, until its PUBREL. */
  #received: Map<number, number | null> | null = null
  readonly #owner: InFlightOwner
  readonly #session: Session
  readonly #host: SessionHost
  /** By packet id, in the order in which they must be repeated. */
  readonly #sent = new Map<number, Unacked>()
  #toRepeat: Unacked[] = []
  #retainedAt: Positions = {}
  #lastSerial = 0
  #idCount = 0
  #isReading = false

  constructor(owner: InFlightOwner, session: Session, host: SessionHost) {
    this.#owner = owner
    this.#session = session
    this.#host = host
  }

  get actor(): Actor {
    return this.#owner.state.actor
  }

  get holder(): string {
    return holderOf(this.#owner.state)
  }

  get isOnline(): boolean {
    return this.#owner.state.connection !== null
  }

  get qosMax(): Qos | undefined {
    return this.#owner.state.share?.qos
  }

  get count(): number {
    return this.#sent.size
  }

  /** Of the messages in the source that may have to be sent again. */
  offsetsIn(source: SourceId): number[] {
    return [...this.#sent.values()].flatMap(({ at }) => {
      return typeof at === 'object' && at?.[0] === source ? at[1] : []
    })
  }

  /** Estimated. */
  get bytes(): number {
    return 150 * this.#sent.size + 50 * (this.#received?.size ?? 0)
  }

  load({ sent, retainedAt, received, checksums }: Values['inFlight']): void {
    for (const unacked of sent) this.#sent.set(unacked.packetId, unacked)
    this.#retainedAt = retainedAt
    if (received.length === 0) return
    this.#received = new Map(received.map((packetId, at) => [packetId, checksums?.[at] ?? null]))
  }

  toStored(): Values['inFlight'] {
    const sent = [...this.#sent.values()]
    if (!sent.some(({ at }) => typeof at === 'string')) this.#retainedAt = {}
    const stored = { sent, retainedAt: this.#retainedAt, received: [] }
    if (!this.#received?.size) return stored
    const [received, checksums] = [[...this.#received.keys()], [...this.#received.values()]]
    return { ...stored, received, checksums }
  }

  /**
   * A device that restarts before its PUBREL uses the id again for another message. As in
   * Mosquitto, that is no repetition: it would be acknowledged and lost.
   */
  hasReceived(packetId: number, checksum: number): boolean {
    const known = this.#received?.get(packetId)
    return known === null || known === checksum
  }

  holdReceived(packetId: number, checksum: number): void {
    this.#received ??= new Map()
    this.#received.set(packetId, checksum)
    this.#owner.saveInFlight('now')
  }

  /** Returns whether the id was held. */
  freeReceived(packetId: number): boolean {
    if (!this.#received?.delete(packetId)) return false
    this.#owner.saveInFlight('now')
    return true
  }

  hasRoom(qos: Qos): boolean {
    const { route, state } = this.#owner
    if (route === null || this.#toRepeat.length > 0) return false
    const countMax = Math.min(route.receiveMax, state.share ? shareInFlightMax : inFlightMax)
    return (qos === 0 || this.#sent.size < countMax) && route.hasRoomFor(this)
  }

  send(message: LogMessage, delivery: DeliveryOptions, origin: Origin): void {
    const { route, state } = this.#owner
    const { qos, retain, identifiers } = state.share
      ? deliveryOptionsOf(message, [state.share])
      : delivery
    const packetId = qos === 0 ? 0 : this.#nextPacketId()
    if (qos !== 0) {
      const at = typeof origin === 'string' ? ([origin, message.offset] as const) : message.name
      if (typeof origin !== 'string') this.#retainedAt = { ...this.#retainedAt, ...origin }
      this.#sent.set(packetId, { packetId, qos, retain, at, serial: ++this.#lastSerial })
    }
    // Also for QoS 0, which the next leader would otherwise send a second time.
    this.#owner.saveInFlight('now')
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
    const unacked = this.#sent.get(packetId)
    if (unacked === undefined) return
    if (type === 'received') this.#release(unacked)
    else this.#forget(unacked)
    this.pump()
  }

  #forget({ packetId }: Unacked): void {
    this.#sent.delete(packetId)
    this.#owner.saveInFlight('later')
  }

  #release(unacked: Unacked): void {
    unacked.at = null
    this.#owner.saveInFlight('now')
    this.#owner.route?.send({ type: 'release', packetId: unacked.packetId })
  }

  /** Learns what was lost between the nodes, in either direction. Repeats only what never came. */
  onAttached(progress: Progress): void {
    const { count } = progress
    const stages = new Map(progress.unacked)
    this.#lastSerial = count
    this.#toRepeat = []
    // Its records may have been deleted while the client was away.
    this.#session.dropPage()
    for (const unacked of this.#sent.values()) {
      const stage = stages.get(unacked.packetId)
      if (unacked.serial > count) unacked.serial = 0
      if (stage === 'received') this.#release(unacked)
      if (stage !== undefined) continue
      if (unacked.serial > 0) this.#forget(unacked)
      else this.#toRepeat.push(unacked)
    }
    this.pump()
  }

  /** In a shared subscription QoS 1 goes to another member; QoS 2 must not (MQTT-4.8.2-5). */
  onDisconnected(): void {
    this.#toRepeat = []
    for (const unacked of [...this.#sent.values()].toReversed()) {
      const { qos, at } = unacked
      unacked.serial = 0
      if (!this.#owner.state.share || qos === 2 || at === null || typeof at === 'string') continue
      this.#session.takeBack(...at)
      this.#forget(unacked)
    }
    this.#owner.saveInFlight('now')
  }

  pump(): void {
    for (let [unacked] = this.#toRepeat; unacked !== undefined; [unacked] = this.#toRepeat) {
      if (this.#isReading || !this.#owner.route?.hasRoomFor(this)) return
      if (unacked.at !== null) return this.#readAgain(unacked, unacked.at)
      this.#toRepeat.shift()
      this.#release(unacked)
    }
    this.#session.pump()
  }

  #readAgain(unacked: Unacked, at: NonNullable<Unacked['at']>): void {
    const onRead = (page?: { readonly messages: readonly LogMessage[] } | null) => {
      this.#isReading = false
      const isDue = this.#toRepeat[0] === unacked && this.#owner.route?.hasRoomFor(this)
      if (page !== undefined && isDue) {
        this.#toRepeat.shift()
        const found = page?.messages.find(
          ({ offset }) => typeof at === 'string' || offset === at[1],
        )
        // A retained message that was replaced is no loss: its successor follows.
        if (found === undefined && typeof at !== 'string') this.#host.onLost(1)
        this.#repeat(unacked, found)
      }
      this.pump()
    }
    this.#isReading = true
    if (typeof at !== 'string') this.#host.read(this.#rangeFrom(...at), onRead)
    else this.#host.readRetained({ filter: at, after: '', positions: this.#retainedAt }, onRead)
  }

  /** With those that follow closely, so that their reads find them in the feed's cache. */
  #rangeFrom(source: SourceId, from: number) {
    let to = from + 1
    for (const { at } of this.#toRepeat) {
      if (typeof at !== 'object' || at?.[0] !== source) continue
      if (at[1] - to < gapRecordsMin) to = Math.max(to, at[1] + 1)
    }
    return { source, from, to }
  }

  #repeat(unacked: Unacked, found: LogMessage | undefined): void {
    const { packetId, qos, retain } = unacked
    if (found === undefined || !this.#host.mayReceive(this.actor, found)) {
      // The client may hold the id of QoS 2, and would take the next message with it for this one.
      return qos === 2 ? this.#release(unacked) : this.#forget(unacked)
    }
    // A delivery that has begun does not expire (MQTT-4.3.3-7).
    const message = unexpired(found, Math.min(this.#host.nowMs(), found.expiresAtMs - 1)) ?? found
    const { route, state } = this.#owner
    const matching = state.share ? [state.share] : this.#session.matching(found.name)
    const { identifiers } = deliveryOptionsOf(found, matching)
    unacked.serial = ++this.#lastSerial
    this.#owner.saveInFlight('now')
    route?.send({ type: 'deliver', qos, retain, dup: true, packetId, identifiers }, message)
  }
}
