// The core of every session, and of every shared subscription: owns the subscriptions and the
// backlog, and passes messages in order to receivers that have room. Pure: its host reads the log,
// and its owner may store it.

import { firstWhere } from '@samsa/base/search'
import type { Qos } from '@samsa/proto/mqtt/message'
import { reasons } from '@samsa/proto/mqtt/reasons'
import { unexpired } from '../feed/records.ts'
import type {
  LogMessage,
  Page,
  Positions,
  RetainedPage,
  RetainedQuery,
  SourceId,
} from '../feed/types.ts'
import type { Actor } from '../rights.ts'
import {
  append,
  type Backlog,
  backlogBytes,
  filterBytes,
  prepend,
  type Range,
  type RetainedCursor,
  readEnd,
  recordCount,
  skipGaps,
  skipRecord,
  trimmed,
} from './backlog.ts'
import type { FilterTrie } from './filter-trie.ts'
import { sessionBytesMax } from './limits.ts'
import { SmallMap } from './small-map.ts'
import {
  type DeliveryOptions,
  deliveryOptionsOf,
  type Requested,
  type Subscribed,
  subscriptionBytes,
} from './subscriptions.ts'

/** Where a message can be read again: in a source, or among the retained ones at some positions. */
export type Origin = SourceId | Positions

/** A client. Whoever gives it room again calls `pump`. */
export interface Receiver {
  readonly actor: Actor
  /** See `holderOf`. */
  readonly holder: string
  readonly isOnline: boolean
  /** That of a member in a shared subscription, whose session takes every QoS. */
  readonly qosMax?: Qos | undefined
  hasRoom(qos: Qos): boolean
  send(message: LogMessage, delivery: DeliveryOptions, origin: Origin): void
}

export interface SessionOwner {
  readonly receivers: readonly Receiver[]
  /** False if the record has been offered before. */
  isNew?(source: SourceId, offset: number): boolean
  onTruncated?(source: SourceId): void
  onBacklogChanged?(): void
}

export interface SessionHost {
  readonly trie: FilterTrie<Session, Subscribed>
  nowMs(): number
  mayReceive(actor: Actor, message: LogMessage): boolean
  /** Whether the node has the memory for that holder. */
  admit(holder: string, bytes: number): boolean
  /** Both call back later, with undefined after a failure. */
  read(range: Pick<Range, 'source' | 'from' | 'to'>, onRead: (page?: Page | null) => void): void
  readRetained(query: RetainedQuery, onRead: (page?: RetainedPage) => void): void
  /** The host limits the pages that are kept, by `dropPage`. */
  onPageKept(session: Session): void
  onLost(recordCount: number): void
}

export class Session {
  readonly subscriptions = new SmallMap<string, Subscribed>()
  backlog: Backlog = []
  /** Rises with each SUBSCRIBE. */
  version = 0
  readonly #host: SessionHost
  readonly #owner: SessionOwner
  #subscriptionBytes = 0
  #page: (Page & { readonly source: SourceId }) | null = null
  /** The rest of a page for the first cursor. */
  #retained: { readonly messages: LogMessage[]; readonly next: string | null } | null = null
  #isReading = false
  #turn = 0

  constructor(host: SessionHost, owner: SessionOwner) {
    this.#host = host
    this.#owner = owner
  }

  /** To whose share of the memory it counts: for a shared subscription, its oldest member. */
  get #holder(): string {
    return this.#owner.receivers[0]?.holder ?? ''
  }

  get bytes(): number {
    return this.#subscriptionBytes + backlogBytes(this.backlog)
  }

  /** Takes effect at the host's `positions`. Returns reason codes; `pump` after sending them. */
  subscribe(requested: readonly Requested[], positions: Positions): number[] {
    let bytesMax = sessionBytesMax - backlogBytes(this.backlog)
    if (this.#subscriptionBytes > bytesMax) return requested.map(() => reasons.quotaExceeded)
    this.version++
    const filters: string[] = []
    const granted = requested.map((one) => {
      const known = this.subscriptions.get(one.filter)
      const bytes = known ? 0 : subscriptionBytes(one.filter)
      const fits =
        this.#subscriptionBytes + bytes <= bytesMax && this.#host.admit(this.#holder, bytes)
      if (!fits) return reasons.quotaExceeded
      this.add({ ...one, since: known?.since ?? this.version })
      const wantsRetained = one.retainHandling === 0 || (one.retainHandling === 1 && !known)
      if (wantsRetained && one.block === undefined) {
        filters.push(one.filter)
        if (known) bytesMax -= filterBytes(one.filter)
      }
      return one.qos
    })
    if (filters.length > 0) this.backlog.push({ kind: 'retained', filters, after: '', positions })
    return granted
  }

  /** A shared subscription is only remembered here: it is a session of its own. */
  add(subscription: Subscribed): void {
    const { filter, block } = subscription
    if (!this.subscriptions.get(filter)) this.#subscriptionBytes += subscriptionBytes(filter)
    this.subscriptions.set(filter, subscription)
    if (block === undefined) this.#host.trie.set(filter, this, subscription)
  }

  unsubscribe(filter: string): number {
    if (!this.subscriptions.get(filter)) return reasons.noSubscriptionExisted
    this.subscriptions.delete(filter)
    this.#subscriptionBytes -= subscriptionBytes(filter)
    this.#host.trie.delete(filter, this)
    return reasons.success
  }

  end(): void {
    for (const { filter } of this.subscriptions.values()) this.unsubscribe(filter)
    this.backlog = []
    this.dropPage()
  }

  matching(name: string, version = this.version): Subscribed[] {
    const found: Subscribed[] = []
    for (const subscribers of this.#host.trie.match(name)) {
      const one = subscribers.get(this)
      if (one !== undefined && one.since <= version) found.push(one)
    }
    return found
  }

  /** Takes the next record of a source that matches. */
  offer(source: SourceId, message: LogMessage, matching: readonly Subscribed[]): void {
    if (this.#owner.isNew?.(source, message.offset) === false) return
    const delivery = this.#deliveryOptionsOf(message, matching)
    if (
      delivery === null ||
      (this.backlog.length === 0 && this.#dispatch(message, delivery, source))
    )
      return
    if (!this.#owner.receivers.some((one) => isKeptFor(one, delivery))) {
      if (skipRecord(this.backlog, source)) this.#owner.onBacklogChanged?.()
      return
    }
    append(this.backlog, source, message.offset, this.version)
    this.#owner.onBacklogChanged?.()
    this.pump()
  }

  /** Takes a message of QoS 0 that is not in the log. It is dropped unless it can be sent now. */
  offerStat(message: LogMessage): void {
    const delivery = this.#deliveryOptionsOf(message, this.matching(message.name))
    if (delivery !== null && this.backlog.length === 0) this.#dispatch(message, delivery, {})
  }

  /** For a message that a lost member of a shared subscription has not acknowledged. */
  takeBack(source: SourceId, offset: number): void {
    prepend(this.backlog, source, offset)
  }

  truncate(source: SourceId, end: number): void {
    this.#owner.onTruncated?.(source)
    this.#trim({ source, from: 0, to: end })
  }

  #trim(kept: Pick<Range, 'source' | 'from' | 'to'>): void {
    const before = recordCount(this.backlog)
    this.backlog = trimmed(this.backlog, kept)
    this.#page = null
    this.#host.onLost(before - recordCount(this.backlog))
    this.#owner.onBacklogChanged?.()
  }

  #deliveryOptionsOf(message: LogMessage, matching: readonly Subscribed[]): DeliveryOptions | null {
    const isOwn = message.publisher === this.#owner.receivers[0]?.actor.clientId
    const applying = isOwn ? matching.filter(({ noLocal }) => !noLocal) : matching
    return applying.length === 0 ? null : deliveryOptionsOf(message, applying)
  }

  /** False if the message must wait. One that no receiver may read is skipped. */
  #dispatch(message: LogMessage, delivery: DeliveryOptions, origin: Origin): boolean {
    const { receivers } = this.#owner
    let isReadable = false
    for (let tried = 0; tried < receivers.length; tried++) {
      const receiver = receivers[this.#turn % receivers.length]
      this.#turn = (this.#turn + 1) % receivers.length
      if (receiver === undefined || !this.#host.mayReceive(receiver.actor, message)) continue
      isReadable = true
      if (!receiver.hasRoom(delivery.qos)) continue
      receiver.send(message, delivery, origin)
      return true
    }
    return !isReadable
  }

  /** Sends from the backlog while there is room. */
  pump(): void {
    for (let item = this.backlog[0]; item !== undefined; item = this.backlog[0]) {
      if (this.#isReading || !this.#owner.receivers.some(hasRoom)) return
      this.#owner.onBacklogChanged?.()
      if (!(item.kind === 'range' ? this.#sendRange(item) : this.#sendRetained(item))) return
    }
    this.dropPage()
  }

  dropPage(): void {
    this.#page = null
    this.#retained = null
  }

  /** False if it must wait, for a page or for room. */
  #sendRange(range: Range): boolean {
    skipGaps(range)
    if (range.from >= range.to) return this.backlog.shift() !== undefined
    const page = this.#page
    if (page?.source !== range.source || range.from < page.from || range.from >= page.to) {
      this.#readRange(range)
      return false
    }
    const nowMs = this.#host.nowMs()
    for (let index = firstWhere(page.messages, ({ offset }) => offset >= range.from); ; index++) {
      const next = page.messages[index]
      if (next === undefined || next.offset >= range.to) break
      range.from = next.offset
      const delivery = this.#deliveryOptionsOf(next, this.matching(next.name, range.version))
      if (delivery?.qos === 0 && next.offset < (range.qos0From ?? 0)) continue
      const message = delivery && unexpired(next, nowMs)
      if (delivery && message && !this.#dispatch(message, delivery, range.source)) return false
    }
    range.from = page.to
    if (range.from >= range.to) this.backlog.shift()
    return true
  }

  #readRange(range: Range): void {
    const { source, from } = range
    this.#isReading = true
    this.#host.read({ source, from, to: readEnd(this.backlog, range) }, (page) => {
      if (page === null) this.#trim({ source, from: 0, to: 0 })
      else if (page !== undefined) {
        if (page.from < from) this.#trim({ source, from: 0, to: from })
        if (page.from > from) this.#trim({ source, from: page.from, to: Number.POSITIVE_INFINITY })
        this.#page = { ...page, source }
      }
      this.#onRead()
    })
  }

  #sendRetained(cursor: RetainedCursor): boolean {
    const [filter = ''] = cursor.filters
    const subscription = this.subscriptions.get(filter)
    if (subscription === undefined) return this.#advance(cursor, null)
    if (this.#retained === null) {
      this.#isReading = true
      const { after, positions } = cursor
      this.#host.readRetained({ filter, after, positions }, (page) => {
        if (page) this.#retained = { messages: [...page.messages], next: page.next }
        this.#onRead()
      })
      return false
    }
    const { messages, next } = this.#retained
    for (let first = messages[0]; first !== undefined; first = messages[0]) {
      // As in Mosquitto, No Local does not apply: a restarted bridge needs its own state back.
      const delivery = { ...deliveryOptionsOf(first, [subscription]), retain: true }
      const message = unexpired(first, this.#host.nowMs())
      if (message !== null && !this.#dispatch(message, delivery, cursor.positions)) return false
      cursor.after = first.name
      messages.shift()
    }
    return this.#advance(cursor, next)
  }

  #advance(cursor: RetainedCursor, next: string | null): true {
    this.#retained = null
    cursor.after = next ?? ''
    if (next === null) cursor.filters.shift()
    // Unlike `shift`, this leaves an idle session no spare capacity.
    if (cursor.filters.length === 0) this.backlog = this.backlog.slice(1)
    return true
  }

  #onRead(): void {
    this.#isReading = false
    this.pump()
    if (this.#page !== null || this.#retained !== null) this.#host.onPageKept(this)
  }
}

const isKeptFor = ({ isOnline, qosMax }: Receiver, { qos }: DeliveryOptions) =>
  isOnline || (qos > 0 && qosMax !== 0)
const hasRoom = (receiver: Receiver) => receiver.hasRoom(1)
