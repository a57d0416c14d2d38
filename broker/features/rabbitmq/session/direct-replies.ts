// RabbitMQ's direct reply-to: an answer goes straight to the channel that asked, or is dropped. The
// address names that channel's node and cannot be guessed, so knowing it is the right to answer.

import { randomUUID } from 'node:crypto'
import type { MetadataImage } from '@samsa/controller/image'
import { decodeMessage, encodeMessage, type Message } from '@samsa/proto/amqp/message'
import type { Gateway, LinkOf, LinksOf } from '../../../peer/gateway/service.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import { calls } from '../calls.ts'
import type { PublishWaiter } from '../publish/publishing.ts'

export const replyQueue = 'amq.rabbitmq.reply-to'
const addressPrefix = `${replyQueue}.`

export function isReplyAddress(name: string): boolean {
  return name.startsWith(addressPrefix)
}

type Reply = TypeOf<typeof calls.directReplies.message>
type Question = TypeOf<typeof calls.directReplies.request>
type ReplyLink = LinkOf<typeof calls.directReplies>

interface Listener {
  readonly vhost: string
  onReply(message: Message, sizeBytes: number): void
}

export interface DirectRepliesOptions {
  readonly nodeId: number
  readonly gateway: Gateway
  image(): MetadataImage
}

export class DirectReplies {
  readonly #options: DirectRepliesOptions
  readonly #links: LinksOf<typeof calls.directReplies>
  readonly #listeners = new Map<string, Listener>()
  /** For links without room. Bounded by the flow control of the publishers. */
  readonly #waiting = new Map<ReplyLink, { reply: Reply; waiter: PublishWaiter }[]>()

  constructor(options: DirectRepliesOptions) {
    this.#options = options
    this.#links = options.gateway.serve(calls.directReplies, {
      onMessage: (_link, { vhost, bytes: [bytes] }) => {
        const message = decodeMessage(bytes)
        this.#listenerAt({ vhost, address: message.routingKey })?.onReply(message, bytes.length)
      },
      onCall: (_link, question) => ({ exists: this.#listenerAt(question) !== undefined }),
      onRoom: (link) => this.#retry(link),
      onLost: (link) => this.#retry(link),
    })
  }

  /** Returns a new address. */
  listen(listener: Listener): string {
    const address = `${addressPrefix}${this.#options.nodeId}.${randomUUID()}`
    this.#listeners.set(address, listener)
    return address
  }

  forget(address: string): void {
    this.#listeners.delete(address)
  }

  /** Rejects with a BrokerError if its node does not answer. */
  async exists(question: Question): Promise<boolean> {
    return (await this.#linkTo(question.address)?.call(question))?.exists ?? false
  }

  /** Like `Publishing.publish`, to the address in the routing key. */
  publish(vhost: string, message: Message, waiter: PublishWaiter): boolean {
    const link = this.#linkTo(message.routingKey)
    if (link !== null) this.#send(link, { vhost, bytes: [encodeMessage(message)] }, waiter)
    return link !== null
  }

  #send(link: ReplyLink, reply: Reply, waiter: PublishWaiter): void {
    const waiting = this.#waiting.get(link)
    if (waiting !== undefined) waiting.push({ reply, waiter })
    else if (!link.hasRoom && !link.isLost) this.#waiting.set(link, [{ reply, waiter }])
    else {
      link.send(reply)
      waiter.onOutcome(!link.isLost)
    }
  }

  #retry(link: ReplyLink): void {
    const waiting = this.#waiting.get(link) ?? []
    this.#waiting.delete(link)
    for (const { reply, waiter } of waiting) this.#send(link, reply, waiter)
  }

  #linkTo(address: string): ReplyLink | null {
    const nodeId = Number.parseInt(address.slice(addressPrefix.length), 10)
    return this.#options.image().brokers.has(nodeId) ? this.#links.linkTo(nodeId) : null
  }

  #listenerAt({ vhost, address }: Question): Listener | undefined {
    const listener = this.#listeners.get(address)
    return listener?.vhost === vhost ? listener : undefined
  }
}
