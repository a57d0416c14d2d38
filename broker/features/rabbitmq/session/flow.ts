// The flow control of one connection: whether it is read, and whether it gets deliveries. A lack of
// memory or disk stops a connection only when it publishes, so that consumers can end that lack.

import type { Arrivals, Sender } from '../../../network/arrivals.ts'
import { Quota, type QuotaServices, type Use } from '../../../protocols/shared/rules/quota.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import type { YoungMemory } from '../../../runtime/young-memory.ts'
import type { Publishing } from '../publish/publishing.ts'
import {
  arrivingFreeBytes,
  blockCheckMs,
  messageOverheadBytes,
  overdraftMaxMs,
  unstoredBytesMax,
} from './limits.ts'
import type { Client, Transport } from './types.ts'

export interface FlowServices extends QuotaServices {
  readonly publishing: Publishing
  readonly arrivals: Arrivals
  /** Only under a memory limit: it saves memory, but costs processor time. */
  readonly youngMemory: YoungMemory | null
  readonly clock: Clock
  readonly timers: Timers
  isDiskFull(): boolean
}

interface FlowEvents extends Omit<Transport, 'onForced'>, Pick<Sender, 'evict'> {
  onRoom(): void
  /** It is about to use the node's memory for large messages. May close the flow. */
  onLargeMessage(): void
}

/** A quota that delays reading or deliveries, or the node's lack of memory or disk. */
type Wait = 'reading' | 'deliveries' | 'shortage'

export class Flow {
  isPaused = false
  /** The reason for connection.blocked. */
  blockedBy: string | null = null
  readonly #services: FlowServices
  readonly #events: FlowEvents
  readonly #quota: Quota
  readonly #sender: Sender
  readonly #waits = new Map<Wait, { readonly delayMs: number; cancel(): void }>()
  #unstoredBytes = 0
  #resumed: PromiseWithResolvers<void> | null = null
  #room: PromiseWithResolvers<void> | null = null
  #hasLeft = false
  #isClosed = false

  constructor(
    services: FlowServices,
    { principal, properties }: Pick<Client, 'principal' | 'properties'>,
    events: FlowEvents,
  ) {
    const { connection_name: name } = properties
    this.#services = services
    this.#events = events
    const clientId = typeof name === 'string' ? name : null
    this.#quota = new Quota(services, { connection: this, principal, clientId })
    this.#sender = {
      principal,
      update: () => this.#update(),
      evict: (reason) => events.evict(reason),
      isHeldUp: () => this.#waits.has('shortage'),
    }
    this.#throttle('deliveries', this.#quota.enter('fetchBytes'))
  }

  /** Without regard to the quota and the node's memory. */
  socketRoomBytes(): number {
    return this.#events.roomBytes()
  }

  roomBytes(): number {
    if (this.#events.isAdmitted?.() === false) return Number.NEGATIVE_INFINITY
    const delayMs = this.#waits.get('deliveries')?.delayMs
    if (delayMs === undefined) return this.socketRoomBytes()
    return delayMs > overdraftMaxMs ? Number.NEGATIVE_INFINITY : Math.min(0, this.socketRoomBytes())
  }

  onRoom(): void {
    if (this.roomBytes() <= 0) return
    this.#room?.resolve()
    this.#room = null
    this.#events.onRoom()
  }

  /** Also resolves when the connection closes, like `nextRoom`. */
  async resumed(): Promise<void> {
    while (this.isPaused && !this.#isClosed) {
      this.#resumed ??= Promise.withResolvers()
      await this.#resumed.promise
    }
  }

  /** Does not check again, because busy consumers would always have taken the room by then. */
  async nextRoom(): Promise<void> {
    if (this.roomBytes() > 0 || this.#isClosed) return
    this.#room ??= Promise.withResolvers()
    await this.#room.promise
  }

  /** The bytes of all messages of which a part has arrived. */
  setArriving(bytes: number): void {
    if (bytes > arrivingFreeBytes) this.#events.onLargeMessage()
    if (!this.#isClosed) this.#services.arrivals.set(this.#sender, bytes)
  }

  /** Null if a message may be published now. Otherwise ask again when the promise resolves. */
  untilRoom(): Promise<void> | null {
    const { publishing } = this.#services
    const paid = this.untilPaid('produceBytes')
    if (paid !== null) return paid
    if (this.#isClosed || (!this.#waits.has('shortage') && this.#shortage() === null)) return null
    if (this.#hasLeft) {
      if (!publishing.isOverfull) return null
      this.#events.evict('the node has no room for the last messages of a client that has left')
      return Promise.resolve()
    }
    if (!this.#waits.has('shortage')) {
      this.#wait('shortage', blockCheckMs, () => this.#checkShortage())
      if (!publishing.hasRoom) publishing.whenRoom(() => this.#endShortage())
      this.#update()
    }
    return this.resumed()
  }

  /** Null if its user has no debt that a new connection would escape. */
  untilPaid(use: 'produceBytes' | 'partitions'): Promise<void> | null {
    const debtMs = use === 'partitions' ? this.#quota.mutationDebtMs : this.#quota.enter(use)
    if (debtMs <= 0) return null
    this.#throttle('reading', debtMs)
    return this.resumed()
  }

  /** The client has gone, and cannot be slowed down: what has arrived is published at once. */
  onLeft(): void {
    this.#hasLeft = true
    this.#update()
  }

  onPublished(bytes: number): void {
    this.#services.youngMemory?.shortLived(bytes)
    this.#unstoredBytes += bytes + messageOverheadBytes
    this.#charge('reading', 'produceBytes', bytes)
    this.#update()
  }

  onOutcome(bytes: number): void {
    this.#unstoredBytes -= bytes + messageOverheadBytes
    // Not for each message, or a fast publisher would be paused again after each.
    if (this.isPaused && this.#unstoredBytes <= unstoredBytesMax / 2) this.#update()
  }

  onDelivered(bytes: number): void {
    this.#services.youngMemory?.shortLived(bytes)
    this.#charge('deliveries', 'fetchBytes', bytes)
  }

  /** For the quota of processor time. */
  onBusy(busyMs: number): void {
    this.#charge('reading', 'busyMs', busyMs)
  }

  /** A queue's topic was created or deleted. */
  onMutation(): void {
    const mutations = this.#quota.mutations({ isStrict: false })
    mutations.refusal(1)
    this.#throttle('reading', mutations.throttleTimeMs)
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#waits.values()) timer.cancel()
    this.#services.arrivals.set(this.#sender, 0)
    this.#quota.leave()
    this.#resumed?.resolve()
    this.#room?.resolve()
  }

  #charge(wait: Wait, use: Use, amount: number): void {
    if (this.#quota.isEnforced) this.#throttle(wait, this.#quota.spend({ [use]: amount }))
  }

  #throttle(wait: Wait, delayMs: number): void {
    // No timer for each message: what a delay does not cover stays owed.
    if (delayMs <= 2 * (this.#waits.get(wait)?.delayMs ?? 0)) return
    this.#wait(wait, delayMs, () => (wait === 'reading' ? this.#update() : this.onRoom()))
    this.#update()
  }

  #shortage(): string | null {
    if (this.#services.isDiskFull()) return 'low on disk'
    return this.#services.publishing.hasRoom ? null : 'low on memory'
  }

  #checkShortage(): void {
    const shortage = this.#shortage()
    if (shortage !== null) this.#wait('shortage', blockCheckMs, () => this.#checkShortage())
    this.#update(shortage)
  }

  #endShortage(): void {
    if (this.#services.isDiskFull()) return
    this.#waits.get('shortage')?.cancel()
    this.#waits.delete('shortage')
    this.#update(null)
  }

  #wait(wait: Wait, delayMs: number, onEnd: () => void): void {
    if (this.#isClosed) return
    this.#waits.get(wait)?.cancel()
    const timer = this.#services.timers.schedule(delayMs, () => {
      this.#waits.delete(wait)
      onEnd()
    })
    this.#waits.set(wait, { delayMs, cancel: () => timer.cancel() })
  }

  #update(blockedBy = this.blockedBy): void {
    const lacksRoom =
      this.#unstoredBytes > unstoredBytesMax ||
      this.#waits.has('shortage') ||
      this.#services.arrivals.mustWait(this.#sender)
    const isPaused = this.#waits.has('reading') || (lacksRoom && !this.#hasLeft)
    if (this.#isClosed || (isPaused === this.isPaused && blockedBy === this.blockedBy)) return
    this.isPaused = isPaused
    this.blockedBy = blockedBy
    this.#events.onFlow()
    this.#resumed?.resolve()
    this.#resumed = null
  }
}
