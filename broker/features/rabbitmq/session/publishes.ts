// A channel's publishes: checks them, passes them on, and knows how many still wait for a queue.

import { expirationMs, type Message } from '@samsa/proto/amqp/message'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { preconditionFailed } from '../errors.ts'
import { routingKeysOf } from '../publish/routing-keys.ts'
import { withHeader } from '../publish/stored.ts'
import type { SessionContext } from './context.ts'
import { isReplyAddress, replyQueue } from './direct-replies.ts'
import { expirationMaxMs, messageBytesMax } from './limits.ts'
import type { ChannelEvents, Publish } from './types.ts'

export function checkBodySize(bytes: number, config: BrokerConfig): void {
  const bytesMax = Math.min(messageBytesMax, config.socketRequestMaxBytes)
  if (bytes <= bytesMax) return
  throw preconditionFailed(`message size ${bytes} is larger than configured max size ${bytesMax}`)
}

export class Publishes {
  /** Messages without an outcome. */
  pending = 0
  readonly #session: SessionContext
  readonly #events: ChannelEvents
  readonly #replyAddress: () => string | null
  #stored: PromiseWithResolvers<void> | null = null

  constructor(session: SessionContext, events: ChannelEvents, replyAddress: () => string | null) {
    this.#session = session
    this.#events = events
    this.#replyAddress = replyAddress
  }

  /** Returns the message as it is to be sent. */
  checked(message: Message): Message {
    const { node, actor, client } = this.#session
    checkBodySize(message.body.length, node.config())
    if (!isReply(message)) {
      node.topology.exchangeToPublish(actor, message.exchange, routingKeysOf(message))
    }
    checkProperties(message, client.user)
    if (message.properties.replyTo !== replyQueue) return message
    const replyTo = this.#replyAddress()
    if (replyTo === null) throw preconditionFailed('fast reply consumer does not exist')
    return { ...message, properties: { ...message.properties, replyTo } }
  }

  send(message: Message, options: Omit<Publish, 'message'>): void {
    const { node, actor, flow } = this.#session
    const { isMandatory, onOutcome, sizeBytes = message.body.length } = options
    const waiter = {
      onOutcome: (isStored: boolean) => {
        if (!isStored) node.totals.refused++
        flow.onOutcome(sizeBytes)
        onOutcome?.(isStored)
        if (--this.pending > 0) return
        this.#stored?.resolve()
        this.#stored = null
      },
    }
    const target = isReply(message) ? node.replies : node.publishing
    this.pending++
    node.totals.published++
    flow.onPublished(sizeBytes)
    try {
      if (target.publish(actor.vhost, message, waiter)) return
      node.totals.unroutable++
      if (isMandatory) this.#events.onReturn(withoutBcc(message))
    } catch (error) {
      // Or the channel would wait for this message when it closes.
      waiter.onOutcome(false)
      throw error
    }
    waiter.onOutcome(true)
  }

  /** Resolves when all have their outcome. */
  async stored(): Promise<void> {
    if (this.pending <= 0) return
    this.#stored ??= Promise.withResolvers()
    await this.#stored.promise
  }
}

function withoutBcc(message: Message): Message {
  return message.properties.headers?.has('BCC') ? withHeader(message, 'BCC', null) : message
}

function isReply({ exchange, routingKey }: Message): boolean {
  return exchange === '' && isReplyAddress(routingKey)
}

function checkProperties({ properties }: Message, user: string): void {
  const { userId, expiration, headers } = properties
  if (userId !== undefined && userId !== user) {
    throw preconditionFailed(
      `user_id property set to '${userId}' but authenticated user was '${user}'`,
    )
  }
  const ttlMs = expiration === undefined ? 0 : expirationMs(expiration)
  if (ttlMs === null || ttlMs > expirationMaxMs) {
    throw preconditionFailed(
      `invalid expiration '${expiration}': it must be milliseconds from 0 to ${expirationMaxMs}`,
    )
  }
  for (const name of ['CC', 'BCC']) {
    if ((headers?.get(name)?.type ?? 'A') === 'A') continue
    throw preconditionFailed(`invalid message: the header ${name} must be an array of strings`)
  }
}
