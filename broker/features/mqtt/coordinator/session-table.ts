// Decides which connection has a session, and when sessions end and wills are due. Owns a shard's
// entries, and the connections that wait for them. Pure.

import { type Message, neverExpires } from '@samsa/proto/mqtt/message'
import { reasons } from '@samsa/proto/mqtt/reasons'
import type { Clock } from '../../../runtime/clock.ts'
import { holderOf, mayResume, type Owners } from '../owners.ts'
import { type Attach, type EndCall, type EndMembership, messageBytes } from '../session/protocol.ts'
import { Entry, type EntryHost, type Member, type Persisted } from './entry.ts'
import { expirySecondsOf, meets } from './expiry.ts'
import {
  arrivalsMax,
  detachedMs,
  fencedMs,
  memberBytes,
  shareMembersMax,
  takeoverMs,
} from './limits.ts'
import type { Route } from './peer.ts'
import type { Presence } from './presence.ts'
import { type Connection, fromStored, type Stored, toStored } from './records.ts'

export interface TableHost extends EntryHost {
  readonly clock: Clock
  readonly owners: Pick<Owners, 'hasRights' | 'mayTakeOver'>
  readonly presence: Pick<Presence, 'isNeeded' | 'report'>
  /** For sessions without an expiry of their own; -1 for never. */
  readonly expiryMs: number
  /** Whether the metadata shows the process of the connection as a broker in service. */
  isAlive(connection: Connection): boolean
  /** Whether a will or a message of this client is still on its way to a topic. */
  isInOutbox(clientId: string): boolean
  postWill(member: Member, will: Message): void
  endMembership(call: EndMembership, entry: Entry): void
}

interface Arrival {
  readonly route: Route
  readonly attach: Attach
  readonly will: Message | undefined
  readonly sinceMs: number
}

type SessionKey = Pick<Route, 'key' | 'clientId'>

const idOf = ({ key, clientId }: SessionKey) => `${key}\0${clientId}`
const takenOver = [reasons.sessionTakenOver, 'Another connection uses this client id.'] as const
const givenUp = [reasons.serverUnavailable, 'The cluster has given this connection up.'] as const

export class SessionTable {
  readonly entries = new Map<string, Entry>()
  readonly #host: TableHost
  /** Each gets its turn: a client may send its packets without waiting for CONNACK. */
  readonly #arrivals = new Map<string, readonly Arrival[]>()
  #lastEpoch: number

  constructor(host: TableHost, leaderEpoch: number) {
    this.#host = host
    // Above those of earlier leaders, which are not all stored.
    this.#lastEpoch = leaderEpoch * 2 ** 32
  }

  *load(stored: Stored): Generator<void> {
    for (const [state, key] of stored('session')) yield this.#entry(key, 'session').load(state)
    for (const [one, key] of stored('subscription')) yield this.entries.get(key)?.session?.add(one)
    for (const [state, key] of stored('member')) {
      this.#entry(key, 'connection').add(state)
      if (state.share === null) this.#lastEpoch = Math.max(this.#lastEpoch, state.epoch)
      yield
    }
    for (const [inFlight, key, clientId] of stored('inFlight')) {
      yield this.member({ key, clientId })?.inFlight?.load(inFlight)
    }
  }

  #entry(key: string, persisted: Persisted): Entry {
    const entry = this.entries.get(key) ?? new Entry(this.#host, key, persisted)
    this.entries.set(key, entry)
    return entry
  }

  member({ key, clientId }: SessionKey): Member | undefined {
    return this.entries.get(key)?.member(clientId)
  }

  /** Undefined unless this connection has the session. */
  memberAt(route: Route): Member | undefined {
    const member = this.member(route)
    return member?.route === route ? member : undefined
  }

  attach(route: Route, attach: Attach, will: Message | undefined): void {
    this.#expire(this.member(route))
    const member = this.member(route)
    const connection = member?.state.connection
    const isKnown =
      connection?.incarnationId === route.peer.incarnationId && connection.attachmentId === route.id
    if (member !== undefined && isKnown) {
      this.#accept(member, route, attach)
      if (this.#arrivals.has(idOf(route))) route.end(...takenOver)
      return
    }
    const waiting = this.#arrivalsOf(route)
    const refusal = refusalOf(attach, member, waiting.at(-1), this.#host)
    if (refusal !== null) return route.end(...refusal)
    member?.route?.end(...takenOver)
    if (waiting.length === arrivalsMax) waiting[0]?.route.end(...takenOver)
    const arrival = { route, attach, will, sinceMs: this.#host.clock.monotonicMs() }
    this.#setArrivals(route, [...waiting, arrival].slice(-arrivalsMax))
    this.admit(route)
  }

  #arrivalsOf(whose: SessionKey): readonly Arrival[] {
    return this.#arrivals.get(idOf(whose)) ?? []
  }

  #setArrivals(whose: SessionKey, arrivals: readonly Arrival[]): void {
    if (arrivals.length === 0) this.#arrivals.delete(idOf(whose))
    else this.#arrivals.set(idOf(whose), arrivals)
  }

  /**
   * Lets a waiting connection in, once the one before has closed and its will is in the log.
   * Otherwise a retained "offline" could replace the new connection's "online".
   */
  admit(whose: SessionKey): void {
    const [arrival, ...later] = this.#arrivalsOf(whose)
    const before = this.member(whose)
    if (arrival === undefined || before?.state.connection) return
    const { attach } = arrival
    const isForeign =
      before && attach.share === null && !mayResume(attach.actor, before.state.actor)
    if (before !== undefined && (attach.mode === 'clean' || isForeign)) this.#remove(before)
    if (attach.share === null && this.#host.isInOutbox(whose.clientId)) return
    this.#setArrivals(whose, later)
    this.#connect(arrival)
    if (later.length === 0) return
    this.memberAt(arrival.route)?.route?.end(...takenOver)
    this.admit(whose)
  }

  #connect({ route, attach, will }: Arrival): void {
    const { actor, share, expirySeconds, willDelaySeconds: delaySeconds } = attach
    const known = this.member(route)
    const ofClean = will || this.#host.presence.isNeeded(actor.clientId) ? 'connection' : 'nothing'
    const persisted = share !== null || expirySeconds > 0 ? 'session' : ofClean
    if (!known && (this.entries.get(route.key)?.members.length ?? 0) >= shareMembersMax) {
      const text = `A shared subscription has at most ${shareMembersMax} members.`
      return route.end(reasons.quotaExceeded, text)
    }
    // A full node still lets a client return, unless it brings a large will.
    const bytes = (known ? -memberBytes : memberBytes) + (will ? messageBytes(will) : 0)
    if (persisted !== 'nothing' && !this.#host.router.admit(holderOf(attach), bytes)) {
      return route.end(reasons.quotaExceeded, 'The memory for sessions is full: end unused ones.')
    }
    const { sender, incarnationId } = route.peer
    const { nodeId } = sender.link
    const state = {
      actor,
      share,
      epoch: attach.epoch || ++this.#lastEpoch,
      connection: { nodeId, incarnationId, attachmentId: route.id, isPresent: known !== undefined },
      leftAtMs: 0,
      expirySeconds,
      will: will ? { ...toStored(will), delaySeconds } : null,
    }
    const member = known ?? this.#entry(route.key, persisted).add(state)
    member.update(state)
    this.#host.presence.report(member, 'connected')
    this.#accept(member, route, attach)
  }

  #accept(member: Member, route: Route, { progress }: Attach): void {
    const { entry, inFlight, state } = member
    member.route = route
    member.doubtedSinceMs = null
    route.send({
      type: 'accepted',
      epoch: state.epoch,
      isPresent: state.connection?.isPresent === true,
      isHosted: inFlight !== null,
      shares: entry.shares,
    })
    inFlight?.onAttached(progress)
  }

  /** The route's round is over. Its node may attach the connection again. */
  detach(route: Route): void {
    const member = this.memberAt(route)
    if (member !== undefined && member.entry.persisted !== 'nothing') member.route = null
    else this.close(route, { sendsWill: false, expirySeconds: 0 })
  }

  close(route: Route, how: { readonly sendsWill: boolean; readonly expirySeconds: number }): void {
    const others = this.#arrivalsOf(route).filter((arrival) => arrival.route !== route)
    this.#setArrivals(route, others)
    const member = this.memberAt(route)
    if (member !== undefined) this.#disconnect(member, how)
  }

  #disconnect(
    member: Member,
    { sendsWill = true, expirySeconds = member.state.expirySeconds },
  ): void {
    const { entry, inFlight, state } = member
    // Subscriptions stay, because rights that are taken away may come back.
    const isUseless = entry.session?.bytes === 0 && !this.#host.owners.hasRights(state.actor)
    this.#host.presence.report(member, sendsWill ? 'lost' : 'disconnected')
    member.route = null
    member.update({
      connection: null,
      leftAtMs: this.#host.clock.latestMs?.() ?? this.#host.clock.nowMs(),
      expirySeconds: inFlight === null || isUseless ? 0 : expirySeconds,
      will: sendsWill ? state.will : null,
    })
    inFlight?.onDisconnected()
    this.#expire(member, member.state.leftAtMs)
    entry.session?.pump()
    this.admit({ key: entry.key, clientId: state.actor.clientId })
  }

  #giveUp(member: Member): void {
    member.route?.end(...givenUp)
    this.#disconnect(member, {})
  }

  /** Returns whether there was anything to end. */
  end({ key, member: only, condition = {} }: EndCall): boolean {
    const isMeant = ({ state }: Member) =>
      only
        ? state.actor.clientId === only.clientId && state.epoch <= only.epoch
        : meets(state, condition, this.#host.router.nowMs())
    const members = (this.entries.get(key)?.members ?? []).filter(isMeant)
    for (const member of members) {
      member.route?.end(reasons.administrativeAction, 'The session was ended.')
      this.#disconnect(member, { expirySeconds: 0 })
    }
    return members.length > 0
  }

  /** So that its client is told that it has no session, and does not take the rest for all. */
  endIncomplete({ members }: Entry): void {
    for (const member of members) {
      member.route?.end(reasons.quotaExceeded, 'The session is too far behind, and was ended.')
      this.#disconnect(member, { expirySeconds: 0 })
    }
  }

  sweep(): void {
    const [nowMs, monotonicMs] = [this.#host.router.nowMs(), this.#host.clock.monotonicMs()]
    for (const [first] of this.#arrivals.values()) {
      const member = first && monotonicMs - first.sinceMs >= takeoverMs && this.member(first.route)
      if (member && member.state.connection !== null) this.#giveUp(member)
    }
    for (const { persisted, members } of this.entries.values()) {
      if (persisted === 'nothing') continue
      for (const member of members) {
        this.#expire(member, nowMs)
        if (this.#isLost(member, monotonicMs)) this.#giveUp(member)
      }
    }
  }

  #isLost(member: Member, monotonicMs: number): boolean {
    const { connection } = member.state
    if (connection === null) return false
    const isAlive = this.#host.isAlive(connection)
    member.doubtedSinceMs = isAlive && member.route ? null : (member.doubtedSinceMs ?? monotonicMs)
    return monotonicMs - (member.doubtedSinceMs ?? monotonicMs) >= (isAlive ? detachedMs : fencedMs)
  }

  #expire(member: Member | undefined, nowMs = this.#host.router.nowMs()): void {
    if (member?.state.connection !== null) return
    const { leftAtMs, will } = member.state
    const expirySeconds = expirySecondsOf(member.state, this.#host.expiryMs)
    const awaySeconds = (nowMs - leftAtMs) / 1000
    if (expirySeconds !== neverExpires && awaySeconds >= expirySeconds) this.#remove(member)
    else if (will !== null && awaySeconds >= will.delaySeconds) this.#sendWill(member)
  }

  #sendWill(member: Member): void {
    const { will } = member.state
    if (will === null) return
    member.update({ will: null })
    this.#host.postWill(member, fromStored(will))
  }

  #remove(member: Member): void {
    const { entry, state } = member
    const { shares } = entry
    this.#sendWill(member)
    entry.remove(member)
    if (entry.members.length === 0) this.entries.delete(entry.key)
    const membership = { clientId: state.actor.clientId, epoch: state.epoch }
    for (const { filter: key } of shares) {
      this.#host.endMembership({ key, member: membership }, entry)
    }
  }
}

function refusalOf(
  { mode, epoch, actor, share }: Attach,
  member: Member | undefined,
  waiting: Arrival | undefined,
  { owners }: TableHost,
): readonly [reason: number, text: string] | null {
  if (mode === 'reattach') return member?.state.connection ? takenOver : givenUp
  // Whatever is stored or waits has come after a connection that was accepted without a record.
  const isStored = member !== undefined && member.entry.persisted !== 'nothing'
  if (mode === 'reregister' && (isStored || waiting !== undefined)) return takenOver
  const rivalEpoch = member?.state.connection ? member.state.epoch : 0
  if (epoch > 0 && epoch < Math.max(rivalEpoch, waiting?.attach.epoch ?? 0)) return takenOver
  const holders = [member?.state.actor, waiting?.attach.actor]
  if (share !== null || holders.every((one) => !one || owners.mayTakeOver(actor, one))) return null
  const text = 'Another user has this client id: choose another, or use `samsa mqtt end-session`.'
  return [reasons.notAuthorized, text]
}
