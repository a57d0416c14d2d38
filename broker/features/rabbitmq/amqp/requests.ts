// The methods of an open channel, as calls of its session's channel. Owns what only AMQP has: the
// modes for confirms and transactions, and the last declared queue.

import { randomBytes } from 'node:crypto'
import type { Message } from '@samsa/proto/amqp/message'
import type { Method, MethodInput } from '@samsa/proto/amqp/methods'
import { MessagingError, preconditionFailed } from '../errors.ts'
import type { Channel } from '../session/channel.ts'
import type { Transaction } from '../session/transaction.ts'
import type { Subscription } from '../session/types.ts'
import { Confirms } from './confirms.ts'

export type Send = (method: MethodInput, message?: Message) => void

export class Requests {
  readonly #channel: Channel
  readonly #send: Send
  #confirms: Confirms | null = null
  #transaction: Transaction | null = null
  #lastQueue: string | null = null
  /** What is sent after the response to the running request; null if none runs. */
  #afterResponse: MethodInput[] | null = null

  constructor(channel: Channel, send: Send) {
    this.#channel = channel
    this.#send = send
  }

  publish(method: Method<'basic.publish'>, message: Message, sizeBytes: number): void {
    if (method.immediate) throw notImplemented('immediate=true')
    const onOutcome = this.#confirms?.expect()
    const target = this.#transaction ?? this.#channel
    target.publish({ message, isMandatory: method.mandatory, sizeBytes, onOutcome })
  }

  /** Later methods wait for the promise. Acknowledgements are frequent, and need none. */
  handle(method: Method): Promise<void> | null {
    const target = this.#transaction ?? this.#channel
    if (method.name === 'basic.ack') target.settle(method.deliveryTag, method.multiple, 'accept')
    else if (method.name === 'basic.nack' || method.name === 'basic.reject') {
      const isMultiple = method.name === 'basic.nack' && method.multiple
      target.settle(method.deliveryTag, isMultiple, method.requeue ? 'requeue' : 'reject')
    } else return this.#run(method)
    return null
  }

  /** Sends the last confirms. Never rejects. */
  async close(): Promise<void> {
    await this.#channel.close()
    this.#confirms?.flush()
  }

  async #run(method: Method): Promise<void> {
    this.#afterResponse = []
    await this.#request(method)
    for (const later of this.#afterResponse) this.#send(later)
    this.#afterResponse = null
  }

  async #request(method: Method): Promise<void> {
    const channel = this.#channel
    const respond = (ok: MethodInput) => {
      if (!('noWait' in method && method.noWait)) this.#send(ok)
    }
    switch (method.name) {
      case 'channel.flow':
        if (!method.active) throw notImplemented('active=false')
        return respond({ name: 'channel.flow-ok', active: true })
      case 'exchange.declare':
        await channel.declareExchange(method)
        break
      case 'exchange.delete':
        await channel.deleteExchange(method)
        break
      case 'exchange.bind':
      case 'queue.bind':
        await channel.bind('queue' in method ? this.#binding(method) : method)
        break
      case 'exchange.unbind':
      case 'queue.unbind':
        await channel.unbind('queue' in method ? this.#binding(method) : method)
        break
      case 'queue.declare': {
        const declared = await channel.declareQueue(method)
        this.#lastQueue = declared.queue
        return respond({ name: 'queue.declare-ok', ...declared })
      }
      case 'queue.purge': {
        const messageCount = await channel.purge(this.#queueOf(method))
        return respond({ name: 'queue.purge-ok', messageCount })
      }
      case 'queue.delete': {
        const messageCount = await channel.deleteQueue({ ...method, queue: this.#queueOf(method) })
        return respond({ name: 'queue.delete-ok', messageCount })
      }
      case 'basic.qos':
        if (method.prefetchSize > 0)
          throw notImplemented(`prefetch_size!=0 (${method.prefetchSize})`)
        channel.setPrefetch(method.prefetchCount, method.global)
        break
      case 'basic.consume':
        return await channel.consume(this.#subscription(method))
      case 'basic.cancel':
        await channel.cancel(method.consumerTag)
        return respond({ name: 'basic.cancel-ok', consumerTag: method.consumerTag })
      // Some clients answer the server's basic.cancel.
      case 'basic.cancel-ok':
        return
      case 'basic.get':
        return await this.#get(method)
      case 'basic.recover-async':
        return this.#recover(method)
      case 'basic.recover':
        this.#recover(method)
        break
      case 'confirm.select':
      case 'tx.select':
        this.#select(method.name === 'tx.select' ? 'tx' : 'confirm')
        break
      case 'tx.commit':
        await this.#selectedTransaction().commit()
        break
      case 'tx.rollback':
        this.#selectedTransaction().rollback()
        break
      default:
        throw new MessagingError('COMMAND_INVALID', `unexpected method '${method.name}'`)
    }
    respond({ name: `${method.name}-ok` })
  }

  #queueOf({ queue }: { readonly queue: string }): string {
    const name = queue || this.#lastQueue
    if (name === null) throw new MessagingError('NOT_FOUND', 'no previously declared queue')
    return name
  }

  /** If both are empty, the routing key is the last declared queue, too. */
  #binding(method: Method<'queue.bind' | 'queue.unbind'>) {
    if (method.queue !== '') return method
    const queue = this.#queueOf(method)
    return { ...method, queue, routingKey: method.routingKey || queue }
  }

  #subscription(method: Method<'basic.consume'>): Subscription {
    const { noAck, exclusive, noWait } = method
    const consumerTag = method.consumerTag || `amq.ctag-${randomBytes(16).toString('base64url')}`
    return {
      queue: this.#queueOf(method),
      tag: consumerTag,
      noAck,
      exclusive,
      arguments: method.arguments,
      onStarted: () => {
        if (!noWait) this.#send({ name: 'basic.consume-ok', consumerTag })
      },
      onDelivery: ({ tag: deliveryTag, isRedelivered: redelivered, message }) => {
        const { exchange, routingKey } = message
        const name = 'basic.deliver'
        this.#send({ name, consumerTag, deliveryTag, redelivered, exchange, routingKey }, message)
      },
      onCancelled: () => {
        const cancel = { name: 'basic.cancel', consumerTag, noWait: true } as const
        // py-amqp fails if it deletes a queue that it consumes, and gets this before delete-ok.
        if (this.#afterResponse === null) this.#send(cancel)
        else this.#afterResponse.push(cancel)
      },
    }
  }

  async #get(method: Method<'basic.get'>): Promise<void> {
    const got = await this.#channel.get(this.#queueOf(method), method.noAck)
    if (got === null) return this.#send({ name: 'basic.get-empty' })
    const { tag: deliveryTag, isRedelivered: redelivered, message, messageCount } = got
    const { exchange, routingKey } = message
    const name = 'basic.get-ok'
    this.#send({ name, deliveryTag, redelivered, exchange, routingKey, messageCount }, message)
  }

  #recover({ requeue }: { readonly requeue: boolean }): void {
    if (!requeue) throw notImplemented('requeue=false')
    this.#channel.settle(0, true, 'requeue')
  }

  #select(mode: 'confirm' | 'tx'): void {
    const before = this.#channel.mode
    if (before === mode) return
    if (before !== 'plain') throw preconditionFailed(`cannot switch from ${before} to ${mode} mode`)
    this.#channel.mode = mode
    if (mode === 'tx') this.#transaction = this.#channel.transaction()
    else this.#confirms = new Confirms(this.#send)
  }

  #selectedTransaction(): Transaction {
    if (this.#transaction === null) throw preconditionFailed('channel is not transactional')
    return this.#transaction
  }
}

function notImplemented(what: string): MessagingError {
  return new MessagingError('NOT_IMPLEMENTED', what)
}
