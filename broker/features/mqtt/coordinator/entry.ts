// What a shard has under one key: a client with its session, or a shared subscription with its
// members. Turns their changes into records, which are committed together. Pure.

import type { KeyValueRecord } from '../../../coordinator/partition-writer.ts'
import type { Positions, SourceId } from '../feed/types.ts'
import { Session, type SessionHost, type SessionOwner } from '../session/session.ts'
import type { Requested } from '../session/subscriptions.ts'
import { InFlight, type InFlightOwner } from './in-flight.ts'
import { memberBytes } from './limits.ts'
import type { Route } from './peer.ts'
import { type MemberState, record, type Values } from './records.ts'
import type { Write, WriteQueue } from './write-queue.ts'

export interface EntryHost {
  readonly router: SessionHost
  readonly writes: Pick<WriteQueue, 'write'>
  /** For the next checkpoint. */
  readonly unsaved: Set<Entry>
  /** Those of the last checkpoint that is committed. */
  readonly positions: Positions
}

/**
 * What is stored: the connection is, for its will or its departure. With less than the session,
 * that runs at the node of its socket.
 */
export type Persisted = 'session' | 'connection' | 'nothing'

export class Entry implements SessionOwner, Write {
  readonly key: string
  readonly persisted: Persisted
  readonly session: Session | null
  /** The entry ends with the last one. */
  members: readonly Member[] = []
  receivers: readonly InFlight[] = []
  readonly #host: EntryHost
  /** The next leader matches again from the checkpoint, and must skip what is before these. */
  #offered: Map<SourceId, number> | null = null
  #records: KeyValueRecord[] | null = null

  constructor(host: EntryHost, key: string, persisted: Persisted) {
    this.key = key
    this.persisted = persisted
    this.session = persisted === 'session' ? new Session(host.router, this) : null
    this.#host = host
  }

  get bytes(): number {
    if (this.persisted === 'nothing') return 0
    return this.members.reduce((sum, { bytes }) => sum + bytes, this.session?.bytes ?? 0)
  }

  /** The shared subscriptions of a client. */
  get shares(): Requested[] {
    const all = this.session?.subscriptions.values() ?? []
    return all.filter(({ block }) => block !== undefined)
  }

  load({ version, backlog, offered }: Values['session']): void {
    if (this.session !== null) Object.assign(this.session, { version, backlog })
    this.#offered = new Map(Object.entries(offered))
  }

  member(clientId: string): Member | undefined {
    return this.members.find(({ state }) => state.actor.clientId === clientId)
  }

  add(state: MemberState): Member {
    const member = new Member(this, state, this.#host.router)
    this.#setMembers(this.members.concat(member))
    return member
  }

  remove(member: Member): void {
    const { clientId } = member.state.actor
    this.#setMembers(this.members.filter((other) => other !== member))
    this.save(record(['member', this.key, clientId], null))
    if (this.session === null) return
    this.save(record(['inFlight', this.key, clientId], null))
    if (this.members.length > 0) return this.session.pump()
    this.unsubscribe(this.session.subscriptions.values().map(({ filter }) => filter))
    this.session.end()
    this.save(record(['session', this.key], null))
  }

  #setMembers(members: readonly Member[]): void {
    this.members = members
    this.receivers = members.flatMap(({ inFlight }) => inFlight ?? [])
  }

  subscribe(requested: readonly Requested[], positions: Positions): number[] {
    const granted = this.session?.subscribe(requested, positions) ?? []
    for (const [source, position] of Object.entries(positions)) this.isNew(source, position - 1)
    for (const { filter } of requested) this.#saveSubscription(filter)
    return granted
  }

  unsubscribe(filters: readonly string[]): number[] {
    const responses = filters.flatMap((filter) => this.session?.unsubscribe(filter) ?? [])
    for (const filter of filters) this.#saveSubscription(filter)
    return responses
  }

  #saveSubscription(filter: string): void {
    const subscription = this.session?.subscriptions.get(filter) ?? null
    this.save(record(['subscription', this.key, filter], subscription))
  }

  isNew(source: SourceId, offset: number): boolean {
    this.#offered ??= new Map()
    if (offset < (this.#offered.get(source) ?? -1)) return false
    this.#offered.set(source, offset + 1)
    return true
  }

  onTruncated(source: SourceId): void {
    this.#offered?.delete(source)
  }

  onBacklogChanged(): void {
    this.#host.unsaved.add(this)
  }

  /** Writes the backlog and the packet ids as they are by then, and this record with them. */
  save(also?: KeyValueRecord): void {
    if (this.persisted === 'nothing') return
    this.#records ??= []
    if (also !== undefined) this.#records.push(also)
    this.#host.writes.write(this)
  }

  takeRecords(): KeyValueRecord[] {
    const records = this.#records ?? []
    this.#records = null
    this.#host.unsaved.delete(this)
    if (this.session === null || this.members.length === 0) return records
    const offered: Record<SourceId, number> = {}
    for (const [source, position] of this.#offered ?? []) {
      if (position > (this.#host.positions[source] ?? -1)) offered[source] = position
      else this.#offered?.delete(source)
    }
    const { version, backlog } = this.session
    records.push(record(['session', this.key], { version, backlog, offered }))
    for (const member of this.members) records.push(...member.takeRecords())
    return records
  }
}

/** A client in an entry, online or not. */
export class Member implements InFlightOwner {
  readonly entry: Entry
  readonly inFlight: InFlight | null
  state: MemberState
  /** Null while offline, and until the connection's node has attached it in the present round. */
  route: Route | null = null
  /** Monotonic time since which the connection may be gone. */
  doubtedSinceMs: number | null = null
  #stateBytes: number | null = null
  #isInFlightUnsaved = false

  constructor(entry: Entry, state: MemberState, host: SessionHost) {
    this.entry = entry
    this.state = state
    this.inFlight = entry.session && new InFlight(this, entry.session, host)
  }

  get bytes(): number {
    this.#stateBytes ??= JSON.stringify(this.state).length
    return memberBytes + this.#stateBytes + (this.inFlight?.bytes ?? 0)
  }

  update(change: Partial<MemberState>): void {
    this.state = { ...this.state, ...change }
    this.#stateBytes = null
    if (this.entry.persisted === 'nothing') return
    this.entry.save(record(['member', this.entry.key, this.state.actor.clientId], this.state))
  }

  saveInFlight(when: 'now' | 'later'): void {
    this.#isInFlightUnsaved = true
    if (when === 'now') this.entry.save()
    else this.entry.onBacklogChanged()
  }

  takeRecords(): KeyValueRecord[] {
    if (!this.#isInFlightUnsaved || this.inFlight === null) return []
    this.#isInFlightUnsaved = false
    return [
      record(['inFlight', this.entry.key, this.state.actor.clientId], this.inFlight.toStored()),
    ]
  }
}
