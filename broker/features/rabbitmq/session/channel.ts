// A channel of any protocol. Its caller awaits each request before the next; only `close` may come
// at any time. A channel sees its own work: what reads or counts a queue waits until its earlier
// publishes are stored. Refusals are MessagingErrors.

import type { Method, MethodName } from '@samsa/proto/amqp/methods'
import type { Outcome } from '../../../queues/push/types.ts'
import { notFound, preconditionFailed } from '../errors.ts'
import type { BindingDeclaration, Queue } from '../topology/model.ts'
import { resourceName } from '../topology/names.ts'
import { Consumers, type GotDelivery } from './consumers.ts'
import type { SessionContext } from './context.ts'
import { isReplyAddress, replyQueue } from './direct-replies.ts'
import { groupCheckMs } from './limits.ts'
import { Publishes } from './publishes.ts'
import { isNotFound, responseOf } from './queue-errors.ts'
import { Transaction } from './transaction.ts'
import type { ChannelEvents, ChannelView, Publish, Subscription } from './types.ts'
import { Unacked } from './unacked.ts'

/** Requests have the fields of AMQP's methods. */
type Fields<Name extends MethodName> = Omit<Method<Name>, 'name' | 'ticket' | 'noWait'>
type BindRequest = Fields<'queue.bind'> | Fields<'exchange.bind'>
type Declared = Fields<'queue.declare-ok'>

export class Channel {
  /** Set by the protocol, for lists. */
  mode: ChannelView['mode'] = 'plain'
  readonly #number: number
  readonly #session: SessionContext
  readonly #unacked: Unacked
  readonly #consumers: Consumers
  readonly #publishes: Publishes
  readonly #transactions = new Set<Transaction>()
  readonly #onClosed: () => void
  #closed: Promise<void> | null = null

  constructor(
    session: SessionContext,
    number: number,
    events: ChannelEvents,
    onClosed: () => void,
  ) {
    this.#number = number
    this.#session = session
    this.#onClosed = onClosed
    this.#unacked = new Unacked(session.node, (timeoutMs) => {
      const reason =
        `delivery acknowledgement on channel ${number} timed out. Timeout value used: ` +
        `${timeoutMs} ms. Raise the queue's x-consumer-timeout, or samsa.consumer.timeout.ms`
      events.onFailed(preconditionFailed(reason))
    })
    this.#consumers = new Consumers(session, this.#unacked)
    this.#publishes = new Publishes(session, events, () => this.#consumers.replyAddress)
  }

  get unackedCount(): number {
    return this.#unacked.size
  }

  view(): ChannelView {
    return {
      number: this.#number,
      mode: this.mode,
      prefetch: this.#consumers.prefetch,
      globalPrefetch: this.#consumers.globalPrefetch,
      unacked: this.unackedCount,
      unconfirmed: this.#publishes.pending,
      consumers: this.#consumers.views(),
    }
  }

  async declareExchange(request: Fields<'exchange.declare'>): Promise<void> {
    const { node, actor } = this.#session
    if (request.passive) {
      node.topology.findExchange(actor, request.exchange)
      return
    }
    await node.topology.declareExchange(actor, {
      name: request.exchange,
      type: request.type,
      isDurable: request.durable,
      isAutoDelete: request.autoDelete,
      isInternal: request.internal,
      arguments: request.arguments,
    })
  }

  async deleteExchange({ exchange, ifUnused }: Fields<'exchange.delete'>): Promise<void> {
    await this.#session.node.topology.deleteExchange(this.#session.actor, exchange, { ifUnused })
  }

  async bind(request: BindRequest): Promise<void> {
    await this.#session.node.topology.bind(this.#session.actor, bindingOf(request))
  }

  async unbind(request: BindRequest): Promise<void> {
    await this.#session.node.topology.unbind(this.#session.actor, bindingOf(request))
  }

  async declareQueue(request: Fields<'queue.declare'>): Promise<Declared> {
    const { node, actor } = this.#session
    const { queue: name, passive } = request
    if (name === replyQueue || isReplyAddress(name)) return await this.#declareReplies(name)
    await this.stored()
    if (passive) {
      return await this.#count(node.topology.findQueue(actor, name, 'describe', 'queue.declare'))
    }
    const queue = await this.#declare(request)
    try {
      return await this.#count(queue)
    } catch (error) {
      if (!isNotFound(error)) throw error
      // It was just expiring, or had lost its last consumer.
      return await this.#count(await this.#declare(request))
    }
  }

  /** Returns the number of its messages, like `purge`. */
  async deleteQueue({ queue, ifUnused, ifEmpty }: Fields<'queue.delete'>): Promise<number> {
    const { node, actor, flow } = this.#session
    await this.stored()
    if (node.catalog.queue(actor.vhost, queue)?.store.kind === 'topic') flow.onMutation()
    return await node.topology.deleteQueue(actor, queue, { ifUnused, ifEmpty })
  }

  async purge(name: string): Promise<number> {
    const { node, actor } = this.#session
    await this.stored()
    const queue = node.topology.findQueueToConsume(actor, name, 'queue.purge')
    const count = await responseOf(queue, node.queues.purge(queue.id))
    node.rights.changed(actor, { api: 'queue.purge', resource: `TOPIC:${resourceName(queue)}` })
    return count
  }

  publish(publish: Publish): void {
    this.#publishes.send(this.#publishes.checked(publish.message), publish)
  }

  /** Resolves when all its publishes have their outcome. */
  stored(): Promise<void> {
    return this.#publishes.stored()
  }

  setPrefetch(count: number, isGlobal = false): void {
    this.#consumers.setPrefetch(count, isGlobal)
  }

  async consume(subscription: Subscription): Promise<void> {
    await this.stored()
    await this.#consumers.consume(subscription)
  }

  /** Never rejects. */
  cancel(tag: string): Promise<void> {
    return this.#consumers.cancel(tag)
  }

  async get(queue: string, noAck: boolean): Promise<GotDelivery | null> {
    await this.stored()
    return await this.#consumers.get(queue, noAck)
  }

  /** `isMultiple` includes all earlier tags, and with the tag 0 all. */
  settle(tag: number, isMultiple: boolean, outcome: Outcome): void {
    for (const { lock } of this.#unacked.take(tag, isMultiple)) lock.settle(outcome)
  }

  transaction(): Transaction {
    return new Transaction({
      session: this.#session,
      publishes: this.#publishes,
      unacked: this.#unacked,
      open: this.#transactions,
    })
  }

  onRoom(): void {
    this.#consumers.onRoom()
  }

  /** Requeues what is unacknowledged, and resolves when all its work is stored. Never rejects. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    for (const transaction of this.#transactions) transaction.rollback()
    this.#unacked.close()
    await Promise.all([this.#consumers.close(), this.stored()])
    this.#onClosed()
  }

  async #declare(request: Fields<'queue.declare'>): Promise<Queue> {
    const { node, actor, flow } = this.#session
    const isNew = node.catalog.queue(actor.vhost, request.queue) === undefined
    const paid = isNew && !request.exclusive ? flow.untilPaid('partitions') : null
    if (paid !== null) await paid
    // An exclusive queue would outlive its connection.
    if (this.#closed !== null) throw preconditionFailed('the channel has closed')
    const queue = await node.topology.declareQueue(actor, {
      name: request.queue,
      isDurable: request.durable,
      isExclusive: request.exclusive,
      isAutoDelete: request.autoDelete,
      arguments: request.arguments,
    })
    if (isNew && queue.store.kind === 'topic') flow.onMutation()
    return queue
  }

  async #count(queue: Queue): Promise<Declared> {
    const { counts, topology, timers } = this.#session.node
    const { promise: refusal, reject } = Promise.withResolvers<never>()
    const timer = timers.schedule(groupCheckMs, () => void topology.checkGroup(queue).catch(reject))
    const response = Promise.race([responseOf(queue, counts.touch(queue.id)), refusal])
    const { ready, consumers } = await response.finally(() => timer.cancel())
    return { queue: queue.name, messageCount: ready, consumerCount: consumers }
  }

  /** By this, a client finds out whether direct replies work, or whether a caller still waits. */
  async #declareReplies(name: string): Promise<Declared> {
    const { node, actor } = this.#session
    const { vhost } = actor
    const queue = { kind: 'queue', vhost, name } as const
    const exists =
      name === replyQueue ||
      (await responseOf(queue, node.replies.exists({ vhost, address: name })))
    if (!exists) throw notFound(queue)
    return { queue: name, messageCount: 0, consumerCount: 1 }
  }
}

function bindingOf(request: BindRequest): BindingDeclaration {
  const match = { routingKey: request.routingKey, arguments: request.arguments }
  if ('queue' in request) {
    const { exchange: source, queue: destination } = request
    return { source, destination, destinationKind: 'queue', ...match }
  }
  const { source, destination } = request
  return { source, destination, destinationKind: 'exchange', ...match }
}
