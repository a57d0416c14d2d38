// The subscriptions of one connection, and their MESSAGE frames. Each has a channel of its own, so
// that a cumulative ACK concerns only its messages, and its end returns the unacknowledged ones.

import { emptyTable } from '@samsa/proto/amqp/field-table'
import { longField } from '@samsa/proto/amqp/field-values'
import { encodeFrame, type Frame, type Headers, StompError } from '@samsa/proto/stomp/frame'
import type { PushConnection } from '../../../network/push-connection.ts'
import type { Channel } from '../session/channel.ts'
import type { Session } from '../session/session.ts'
import type { Delivery } from '../session/types.ts'
import { isDurable, ownQueue, parseDestination, streamArguments } from './destinations.ts'
import { integerIn, invalidHeader, required, short } from './headers.ts'
import { headersOf } from './messages.ts'
import type { SharedQueues } from './shared-queues.ts'

/** Each has a channel, of which a connection of AMQP has as many. Reply queues count, too. */
const subscriptionsMax = 2_046

/** A connection that has logged in. */
export interface Connected {
  readonly id: string
  readonly session: Session
  readonly wire: Pick<PushConnection, 'send' | 'push'>
  /** Sends ERROR and closes. */
  readonly fail: (error: unknown, receipt?: string) => void
}

interface Subscription {
  readonly id: string
  /** Of its channel. Never used again, so that a late ACK cannot settle another message. */
  readonly number: number
  readonly channel: Channel
  readonly queue: string
  readonly isOwnQueue: boolean
  readonly ack: string
}

export const sendChannel = 1
const ackModes = ['auto', 'client', 'client-individual']
const unsupportedHeaders = ['selector']

export function openChannel({ session, fail }: Connected, number: number): Channel {
  // Nothing is published as mandatory.
  return session.channel(number, { onReturn: () => {}, onFailed: fail })
}

export class Subscriptions {
  readonly #connected: Connected
  readonly #queues: SharedQueues
  readonly #byId = new Map<string, Subscription>()
  readonly #byNumber = new Map<number, Subscription>()
  #lastNumber = sendChannel

  constructor(connected: Connected, queues: SharedQueues) {
    this.#queues = queues
    this.#connected = connected
  }

  async subscribe(frame: Frame): Promise<void> {
    const { headers } = frame
    const { kind, exchange, routingKey } = parseDestination(required(frame, 'destination'))
    await this.#add(idOf(frame), headers, kind === 'exchange', async (channel) => {
      if (kind === 'queue') await this.#queues.declare(channel, routingKey, headers)
      if (kind !== 'exchange') return routingKey
      const { queue } = await channel.declareQueue(ownQueue(headers))
      await channel.bind({ queue, exchange, routingKey, arguments: emptyTable })
      return queue
    })
  }

  /** Makes the private queue of a `/temp-queue/NAME`, which is also the subscription's id. */
  subscribeToReplies(id: string): Promise<void> {
    const headers: Headers = new Map()
    return this.#add(id, headers, true, async (channel) => {
      return (await channel.declareQueue(ownQueue(headers))).queue
    })
  }

  queueOf(id: string): string | undefined {
    return this.#byId.get(id)?.queue
  }

  /** Returns its channel, which is closed. */
  async unsubscribe(frame: Frame): Promise<Channel> {
    const subscription = this.#byId.get(idOf(frame))
    if (subscription === undefined) {
      const detail = 'UNSUBSCRIBE must refer to an existing subscription'
      throw new StompError('No subscription found', detail)
    }
    const { id, number, channel, queue, isOwnQueue } = subscription
    this.#byId.delete(id)
    this.#byNumber.delete(number)
    if (isOwnQueue && isDurable(frame.headers)) {
      await channel.deleteQueue({ queue, ifUnused: false, ifEmpty: false })
    }
    await channel.close()
    return channel
  }

  /** What an ACK or NACK refers to: by `id` in 1.2, by `message-id` before. */
  deliveryOf(frame: Frame): { channel: Channel; tag: number; isMultiple: boolean } {
    const id = frame.headers.get('id') ?? required(frame, 'message-id')
    const [, session, number, tag] = /^([^@]+)@@(\d+)@@([1-9]\d{0,14})$/.exec(id) ?? []
    const subscription = this.#byNumber.get(Number(number))
    if (subscription === undefined || session !== this.#connected.id) {
      throw new StompError('Subscription not found', `Message with id ${id} has no subscription`)
    }
    const { channel, ack } = subscription
    return { channel, tag: Number(tag), isMultiple: ack === 'client' }
  }

  async #add(
    id: string,
    headers: Headers,
    isOwnQueue: boolean,
    prepareQueue: (channel: Channel) => Promise<string>,
  ): Promise<void> {
    if (this.#byId.has(id)) {
      const detail = `A subscription identified by '${id}' already exists`
      throw new StompError('Duplicated subscription identifier', detail)
    }
    if (this.#byId.size >= subscriptionsMax) {
      throw new StompError('Too many subscriptions', `A connection may have ${subscriptionsMax}`)
    }
    const { ack, prefetch, table } = consumerOptionsOf(headers)
    const number = ++this.#lastNumber
    const channel = openChannel(this.#connected, number)
    const queue = await prepareQueue(channel)
    const subscription = { id, number, channel, queue, isOwnQueue, ack }
    this.#byId.set(id, subscription)
    this.#byNumber.set(number, subscription)
    channel.setPrefetch(prefetch)
    await channel.consume({
      queue,
      tag: id,
      noAck: ack === 'auto',
      exclusive: false,
      arguments: table,
      onStarted: () => {},
      onDelivery: (delivery) => this.#deliver(subscription, delivery),
      onCancelled: () => {
        if (!this.#byNumber.has(number)) return
        const detail = `The queue of subscription '${id}' was deleted, or may no longer be read`
        this.#connected.fail(new StompError('Server cancelled subscription', detail))
      },
    })
  }

  #deliver({ id, number, ack }: Subscription, { tag, isRedelivered, message }: Delivery): void {
    const messageId = `${this.#connected.id}@@${number}@@${tag}`
    const headers = headersOf(message)
      .set('subscription', id)
      .set('message-id', messageId)
      .set('redelivered', String(isRedelivered))
    if (ack !== 'auto') headers.set('ack', messageId)
    this.#connected.wire.push(encodeFrame('MESSAGE', headers, message.body))
  }
}

/** In 1.0 the destination may stand for the id. */
function idOf(frame: Frame): string {
  const { headers } = frame
  return short('id', headers.get('id') ?? headers.get('destination') ?? required(frame, 'id'))
}

function consumerOptionsOf(headers: Headers) {
  const unsupported = unsupportedHeaders.find((name) => headers.has(name))
  if (unsupported !== undefined) throw invalidHeader(unsupported, 'is not supported: leave it out')
  const ack = headers.get('ack') ?? 'auto'
  if (!ackModes.includes(ack)) throw invalidHeader('ack', `must be one of ${ackModes.join(', ')}`)
  const priority = integerIn(headers, 'x-priority', { min: -(2 ** 31), max: 2 ** 31 - 1 }) ?? 0
  return {
    ack,
    prefetch: integerIn(headers, 'prefetch-count', { max: 65_535 }) ?? 0,
    table: streamArguments(headers).set('x-priority', longField(priority)),
  }
}
