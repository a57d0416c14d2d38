// A channel's consumers and gets: their prefetch, and the way from a queue's record to a delivery.

import { emptyTable } from '@samsa/proto/amqp/field-table'
import { integerOf, longField } from '@samsa/proto/amqp/field-values'
import type { Message } from '@samsa/proto/amqp/message'
import { recordToMessage } from '@samsa/proto/amqp/records'
import type {
  Consumer,
  ConsumerOptions,
  Lock,
  QueueMessage,
  Receiver,
} from '../../../queues/push/types.ts'
import type { StreamReceiver } from '../../../queues/stream/receiver.ts'
import { rabbitConfig } from '../config.ts'
import { described, MessagingError, preconditionFailed } from '../errors.ts'
import { contentBytes, isRepeat, withHeader } from '../publish/stored.ts'
import { offsetKey, requestOf, streamArguments } from '../stream/request.ts'
import type { Queue } from '../topology/model.ts'
import type { SessionContext } from './context.ts'
import { replyQueue } from './direct-replies.ts'
import { closeMaxMs, unsentReplyBytesMax } from './limits.ts'
import { responseOf } from './queue-errors.ts'
import type { ConsumerView, Delivery, Subscription } from './types.ts'
import type { Unacked } from './unacked.ts'

interface Entry {
  readonly subscription: Subscription
  /** Null for direct replies. */
  readonly queue: Queue | null
  consumer: Consumer | null
  prefetch: number
  priority?: number
}

export type GotDelivery = Delivery & { readonly messageCount: number }

export class Consumers {
  /** For each later consumer, and for all together; 0: no limit. */
  prefetch = 0
  globalPrefetch = 0
  replyAddress: string | null = null
  readonly #session: SessionContext
  readonly #unacked: Unacked
  readonly #receiver: Receiver
  readonly #byTag = new Map<string, Entry>()
  #streams: StreamReceiver | null = null
  #isClosed = false

  constructor(session: SessionContext, unacked: Unacked) {
    this.#session = session
    this.#unacked = unacked
    this.#receiver = session.node.queues.receiver(() => session.flow.roomBytes())
  }

  views(): ConsumerView[] {
    return [...this.#byTag.values()].map(({ subscription, prefetch, priority, consumer }) => {
      const { queue, tag, noAck, exclusive } = subscription
      return { queue, tag, noAck, exclusive, prefetch, priority, rank: consumer?.rank }
    })
  }

  /** As in RabbitMQ, a limit for each consumer ends that of the channel. */
  setPrefetch(count: number, isGlobal: boolean): void {
    this.globalPrefetch = isGlobal ? count : 0
    this.#receiver.setPrefetch(this.globalPrefetch)
    if (isGlobal) return
    this.prefetch = count
    // Celery raises the limit for each task that waits for its time, or those hold up all others.
    if (this.#session.client.properties.product !== 'py-amqp') return
    for (const entry of this.#byTag.values()) {
      entry.prefetch = count
      entry.consumer?.setPrefetch(count)
    }
  }

  async consume(subscription: Subscription): Promise<void> {
    if (this.#isClosed) return
    if (subscription.queue === replyQueue) return this.#consumeReplies(subscription)
    const { node, actor, flow } = this.#session
    const queue = node.topology.findQueue(actor, subscription.queue, 'read', 'basic.consume')
    if (queue.type !== 'classic' && this.globalPrefetch > 0) {
      throw new MessagingError('NOT_IMPLEMENTED', `${described(queue)} does not support global qos`)
    }
    const priority = priorityOf(subscription, queue)
    const request = queue.type === 'stream' ? this.#requestOf(subscription, queue) : null
    const entry = this.#add(subscription, queue)
    const consumerOptions: ConsumerOptions = {
      prefetch: entry.prefetch,
      isAutoAck: subscription.noAck,
      isExclusive: subscription.exclusive,
      priority,
      deliver: (record, lock) => this.#deliver(entry, queue, record, lock),
      onCancelled: () => this.#revoke(entry),
    }
    if (request !== null) this.#streams ??= node.streams.receiver(() => flow.roomBytes())
    const pending =
      (request && this.#streams?.consume(queue.id, { ...consumerOptions, ...request })) ??
      this.#receiver.consume(queue.id, consumerOptions)
    try {
      const consumer = await responseOf(queue, pending)
      if (consumer === 'exclusive') {
        throw new MessagingError('ACCESS_REFUSED', `${described(queue)} in exclusive use`)
      }
      entry.consumer = consumer
      entry.priority = priority
    } catch (error) {
      this.#remove(entry)
      throw error
    }
    if (this.#isClosed) return
    subscription.onStarted()
    if (this.#byTag.has(subscription.tag)) entry.consumer.start()
    else subscription.onCancelled()
  }

  /** Nothing is delivered after the call. Resolves when an auto-delete queue has gone. */
  async cancel(tag: string): Promise<void> {
    const entry = this.#byTag.get(tag)
    if (entry === undefined) return
    this.#remove(entry)
    if (entry.queue?.isAutoDelete !== true) return
    // The leader answers after the deletion, and what it answers does not matter.
    await Promise.allSettled([this.#session.node.queues.stats(entry.queue.id, closeMaxMs)])
  }

  get(name: string, noAck: boolean): Promise<GotDelivery | null> {
    const { node, actor, flow, gets } = this.#session
    return gets.run(async () => {
      await flow.nextRoom()
      const queue = node.topology.findQueueToConsume(actor, name, 'basic.get')
      const got = this.#isClosed ? null : await responseOf(queue, this.#receiver.get(queue.id))
      if (got === null || this.#isClosed) return null
      const delivery = this.#deliveryOf(queue, got.message, noAck ? null : got.lock)
      if (noAck) got.lock.settle('accept')
      return { ...delivery, messageCount: got.ready }
    })
  }

  onRoom(): void {
    this.#receiver.onRoom()
    this.#streams?.refillSoon()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    const cancels = [...this.#byTag.keys()].map((tag) => this.cancel(tag))
    this.#streams?.close()
    await Promise.all([...cancels, this.#receiver.close()])
  }

  #requestOf({ noAck, exclusive, arguments: declared }: Subscription, stream: Queue) {
    const owner = described(stream)
    if (this.prefetch === 0) {
      throw preconditionFailed(`consumer prefetch count is not set for stream ${owner}`)
    }
    if (noAck) {
      const why = `automatic acknowledgement not supported by stream ${owner}`
      throw new MessagingError('NOT_IMPLEMENTED', why)
    }
    if (exclusive) throw preconditionFailed(`stream ${owner} has no exclusive consumers`)
    const { topology, clock } = this.#session.node
    topology.checkStream(stream)
    return requestOf(declared, owner, clock.nowMs())
  }

  #consumeReplies(subscription: Subscription): void {
    const { node, actor, flow } = this.#session
    if (this.replyAddress !== null) throw preconditionFailed('reply consumer already set')
    if (!subscription.noAck) throw preconditionFailed('reply consumer cannot acknowledge')
    const { subscription: kept } = this.#add(subscription, null)
    this.replyAddress = node.replies.listen({
      vhost: actor.vhost,
      onReply: (message, sizeBytes) => {
        if (flow.socketRoomBytes() < -unsentReplyBytesMax) return
        node.totals.delivered++
        flow.onDelivered(sizeBytes)
        kept.onDelivery({ tag: this.#unacked.nextTag(), isRedelivered: false, message })
      },
    })
    subscription.onStarted()
  }

  #add(subscription: Subscription, queue: Queue | null): Entry {
    const { node, actor } = this.#session
    if (this.#byTag.has(subscription.tag)) {
      throw new MessagingError('NOT_ALLOWED', `attempt to reuse consumer tag '${subscription.tag}'`)
    }
    node.consumers.add(actor)
    // A table takes many times its bytes.
    const kept = { ...subscription, arguments: emptyTable }
    const entry = { subscription: kept, queue, consumer: null, prefetch: this.prefetch }
    this.#byTag.set(subscription.tag, entry)
    return entry
  }

  #remove(entry: Entry): void {
    const { node, actor } = this.#session
    if (this.#byTag.get(entry.subscription.tag) !== entry) return
    this.#byTag.delete(entry.subscription.tag)
    node.consumers.remove(actor)
    entry.consumer?.cancel()
    if (entry.queue !== null || this.replyAddress === null) return
    node.replies.forget(this.replyAddress)
    this.replyAddress = null
  }

  #revoke(entry: Entry): void {
    this.#remove(entry)
    // One that has not started is told after its start.
    if (entry.consumer !== null) entry.subscription.onCancelled()
  }

  #deliver(entry: Entry, queue: Queue, record: QueueMessage, lock: Lock): void {
    const { node, actor } = this.#session
    const { subscription } = entry
    if (node.rights.may(actor, 'read', queue)) {
      subscription.onDelivery(this.#deliveryOf(queue, record, subscription.noAck ? null : lock))
    } else {
      lock.settle('requeue')
      this.#revoke(entry)
    }
  }

  #deliveryOf(queue: Queue, record: QueueMessage, lock: Lock | null): Delivery {
    const { node, flow } = this.#session
    node.totals.delivered++
    flow.onDelivered(contentBytes(record))
    // A policy may have changed since the consumer began.
    const current = node.catalog.queueById(queue.id) ?? queue
    const timeoutMs = current.consumerTimeoutMs ?? node.config().of(rabbitConfig).consumerTimeoutMs
    const tag =
      lock === null ? this.#unacked.nextTag() : this.#unacked.add(lockIn(current, lock), timeoutMs)
    const isRedelivered = record.deliveryCount > 1 || isRepeat(record)
    return { tag, isRedelivered, message: messageOf(queue, record) }
  }
}

/** As in RabbitMQ, a quorum queue without a delivery limit puts what a client requeues at its end. */
function lockIn({ type, settings }: Queue, lock: Lock): Lock {
  if (type !== 'quorum' || Number.isFinite(settings.deliveriesMax)) return lock
  return { settle: (outcome) => lock.settle(outcome === 'requeue' ? 'defer' : outcome) }
}

/** As a client gets it. */
export function messageOf(queue: Queue, record: QueueMessage): Message {
  const { partition, offset, deliveryCount } = record
  const message = recordToMessage(record, { queue: queue.name, partition, offset })
  if (queue.type === 'stream') return withHeader(message, offsetKey, longField(offset))
  if (queue.type !== 'quorum' || deliveryCount <= 1) return message
  return withHeader(message, 'x-delivery-count', longField(deliveryCount - 1))
}

/** Also refuses the arguments that RabbitMQ knows and Samsa does not implement. */
function priorityOf({ arguments: declared }: Subscription, queue: Queue): number {
  const invalid = (name: string, reason: string) =>
    preconditionFailed(`invalid arg '${name}' for ${described(queue)}: ${reason}`)
  for (const name of declared.keys()) {
    if (name.startsWith('x-stream-')) {
      if (!streamArguments.includes(name)) throw invalid(name, 'it is not supported')
      if (queue.type !== 'stream') throw invalid(name, 'it needs x-queue-type=stream')
    }
    if (name === 'x-credit') throw invalid(name, 'use basic.qos')
    if (name === 'x-consumer-timeout') throw invalid(name, 'set it on the queue')
  }
  const priority = declared.has('x-priority') ? integerOf(declared.get('x-priority')) : 0
  if (priority === null) throw invalid('x-priority', 'it must be an integer')
  return priority
}
