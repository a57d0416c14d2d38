// What the node of a client's socket and a shard of the coordinator send each other. They talk in
// rounds: after a lost link or a new leader the node opens the next one, and attaches its clients
// again. What belongs to an earlier round is ignored.

import type { SessionCondition } from '@samsa/proto/kafka/mqtt-admin'
import { type Delivery, type Message, noProperties } from '@samsa/proto/mqtt/message'
import { keyPartition } from '../../../coordinator/key-partition.ts'
import type { Link } from '../../../peer/gateway/service.ts'
import { atIterationEnd } from '../../../runtime/iteration-end.ts'
import type { Actor } from '../rights.ts'
import { sessionPartitions } from '../topics.ts'
import type { Requested } from './subscriptions.ts'

/** Sent to a connection before its node must confirm that the socket has taken them. */
export const creditBytes = 128 * 1024
const batchBytes = 1024 * 1024

/** The key of a client's session. That of a shared subscription is its filter. */
export const clientKey = (clientId: string) => `client:${clientId}`
export const shardOf = (key: string) => keyPartition(key, sessionPartitions)

/** Of an unacknowledged message: after PUBLISH, PUBREC, or PUBREL. */
export type Stage = 'sent' | 'received' | 'released'

/** What has reached the socket's node on this connection. */
export interface Progress {
  /** Messages of QoS 1 and 2. */
  readonly count: number
  readonly unacked: readonly (readonly [packetId: number, stage: Stage])[]
}

export interface Attach {
  readonly type: 'attach'
  readonly actor: Actor
  /** To join a shared subscription; null for the client's own session. */
  readonly share: Requested | null
  /** Orders the connections of a client id. 0 until its own session has accepted this one. */
  readonly epoch: number
  /** `reattach` needs a stored connection. `reregister` is for one that was never stored. */
  readonly mode: 'clean' | 'resume' | 'reattach' | 'reregister'
  readonly expirySeconds: number
  readonly receiveMax: number
  /** The will is the item's message. */
  readonly willDelaySeconds: number
  readonly progress: Progress
}

/** Repeated in each round until it is answered, so it must be idempotent. */
export type Request =
  | { readonly type: 'subscribe'; readonly subscriptions: readonly Requested[] }
  | { readonly type: 'unsubscribe'; readonly filters: readonly string[] }
  | { readonly type: 'publish' | 'release'; readonly packetId: number }
  | { readonly type: 'close'; readonly sendsWill: boolean; readonly expirySeconds: number }

export type ToShard =
  | Attach
  | { readonly type: 'request'; readonly serial: number; readonly request: Request }
  | { readonly type: 'received' | 'done'; readonly packetId: number }
  | { readonly type: 'credit'; readonly bytes: number }

export interface Accepted {
  readonly type: 'accepted'
  readonly epoch: number
  readonly isPresent: boolean
  /** The shard keeps the session. Otherwise the socket's node does. */
  readonly isHosted: boolean
  readonly shares: readonly Requested[]
}

export interface Response {
  readonly type: 'answer'
  readonly serial: number
  readonly reasons: readonly number[]
  readonly text?: string | undefined
}

export type ToNode =
  | Accepted
  | Response
  | ({ readonly type: 'deliver' } & Delivery)
  | { readonly type: 'release'; readonly packetId: number }
  | { readonly type: 'end'; readonly reason: number; readonly text: string }

export interface Round {
  readonly shard: number
  readonly round: number
}

export interface Batch<Item> extends Round {
  readonly type: 'batch'
  readonly items: readonly (readonly [attachmentId: number, item: Item, messageIndex: number])[]
  readonly heads: readonly Head[]
  readonly bytes: readonly Buffer[]
}

export type Envelope =
  | (Round & { readonly type: 'open'; readonly incarnationId: string })
  | (Round & { readonly type: 'opened' | 'closed' })
  | Batch<ToShard | ToNode>

/** Ends a session, or only one membership unless a later connection has renewed it. */
export interface EndCall {
  readonly key: string
  readonly member?: { readonly clientId: string; readonly epoch: number }
  readonly condition?: SessionCondition
}

export type EndMembership = Required<Pick<EndCall, 'key' | 'member'>>

export type SessionLink = Link<Envelope, EndCall, { readonly wasFound: boolean }>

/** A message without its payload, as JSON. Also stored. */
export interface Head extends Pick<Message, 'name' | 'qos' | 'retain'> {
  readonly properties?: Omit<Message['properties'], 'correlationData'>
  readonly correlation?: string | undefined
}

export function headOf({ name, qos, retain, properties: all }: Message): Head {
  if (all === noProperties) return { name, qos, retain }
  const { correlationData, ...properties } = all
  return { name, qos, retain, properties, correlation: correlationData?.toString('base64') }
}

export function messageOf(head: Head, payload: Buffer = Buffer.alloc(0)): Message {
  const { name, qos, retain, properties = noProperties, correlation } = head
  if (correlation === undefined) return { name, payload, qos, retain, properties }
  const correlationData = Buffer.from(correlation, 'base64')
  return { name, payload, qos, retain, properties: { ...properties, correlationData } }
}

/** Estimated, and the same at both ends. */
export function messageBytes({ name, payload, properties }: Message): number {
  const { contentType = '', responseTopic = '', correlationData = '' } = properties
  let bytes = 100 + name.length + payload.length
  for (const [key, value] of properties.userProperties ?? []) bytes += 8 + key.length + value.length
  return bytes + contentType.length + responseTopic.length + correlationData.length
}

/** Sends the items of one iteration of the event loop together, and each message in them once. */
export class Sender<Item extends ToShard | ToNode> {
  readonly link: SessionLink
  readonly round: Round
  readonly #indexes = new Map<Message, number>()
  #items: Batch<Item>['items'][number][] = []
  #bytes = 0

  constructor(link: SessionLink, { shard, round }: Round) {
    this.link = link
    this.round = { shard, round }
  }

  send(id: number, item: Item, message?: Message): void {
    if (this.#items.length === 0) atIterationEnd(this.flush)
    if (message !== undefined && !this.#indexes.has(message)) {
      this.#indexes.set(message, this.#indexes.size)
      this.#bytes += messageBytes(message)
    }
    this.#items.push([id, item, (message && this.#indexes.get(message)) ?? -1])
    // Only these have texts of any length.
    const hasTexts = item.type === 'attach' || item.type === 'request' || item.type === 'accepted'
    this.#bytes += hasTexts ? JSON.stringify(item).length : 100
    if (this.#bytes > batchBytes) this.flush()
  }

  readonly flush = (): void => {
    if (this.#items.length === 0) return
    const messages = [...this.#indexes.keys()]
    const [heads, bytes] = [messages.map(headOf), messages.map(({ payload }) => payload)]
    this.link.send({ type: 'batch', ...this.round, items: this.#items, heads, bytes })
    this.#indexes.clear()
    this.#items = []
    this.#bytes = 0
  }
}

export function forEachItem<Item>(
  { items, heads, bytes }: Batch<Item>,
  visit: (id: number, item: Item, message?: Message) => void,
): void {
  const messages = heads.map((head, index) => messageOf(head, bytes[index]))
  for (const [id, item, index] of items) visit(id, item, index < 0 ? undefined : messages[index])
}
