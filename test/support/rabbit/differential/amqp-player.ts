// Plays the steps of AMQP by amqplib, in one vhost of one broker. Its connections serve one
// sequence after the other. Each step ends with a round trip on its channel.

import {
  type Channel,
  type ChannelModel,
  type ConfirmChannel,
  connect,
  type Message,
} from 'amqplib'
import { call, internalsOf } from '../amqplib-internals.ts'
import { amqpUrl, type Broker, nodeAt } from '../broker.ts'
import { copyOf } from './balance.ts'
import type { Heard } from './heard.ts'
import type { Reply } from './situation.ts'
import type { AmqpStep, Client } from './steps.ts'

type Side = 'a' | 'b'
type Reading = Extract<AmqpStep, { do: 'get' | 'consume' }>

interface Open {
  readonly client: Client
  readonly side: Side
  readonly channel: Channel
  /** The code with which the broker has closed it. */
  refusal?: Refusal
}

export interface Refusal {
  readonly refused: number
  /** Not compared. */
  readonly text: string
}

export class AmqpPlayer {
  /** Null between calls. */
  awaited: string | null = null
  readonly #broker: Broker
  readonly #vhost: string
  readonly #heard: Heard
  readonly #connections = new Map<Side, ChannelModel>()
  readonly #channels = new Map<string, Open>()

  constructor(broker: Broker, vhost: string, heard: Heard) {
    this.#broker = broker
    this.#vhost = vhost
    this.#heard = heard
  }

  /** Returns the answer, or a `Refusal`. */
  play(step: AmqpStep): Promise<unknown> {
    const client = step.by ?? 'a'
    return this.#on(client, client === 'a' ? 'a' : 'b', (open) => this.#play(step, open))
  }

  /** For looking and tidying up, on the connection of a client but not on its channel. */
  aside<T>(side: Side, work: (channel: Channel) => Promise<T>): Promise<T | Refusal> {
    return this.#on(`aside ${side}`, side, ({ channel }) => work(channel))
  }

  destroy(): void {
    for (const connection of this.#connections.values()) {
      internalsOf(connection).stream.destroy(new Error('the sequences are over'))
    }
  }

  get clients(): Client[] {
    return (['a', 'b', 'tx'] as const).filter((client) => this.#channels.has(client))
  }

  async #on<T>(name: string, side: Side, work: (open: Open) => Promise<T>): Promise<T | Refusal> {
    this.awaited = `the opening of channel '${name}'`
    const open = this.#channels.get(name) ?? (await this.#open(name, side))
    this.awaited = `an answer on channel '${name}'`
    try {
      return await work(open)
    } catch (error) {
      // amqplib fails the request before it tells why.
      await new Promise(setImmediate)
      if (open.refusal === undefined) throw error
      return open.refusal
    } finally {
      this.awaited = null
    }
  }

  async #open(name: string, side: Side): Promise<Open> {
    const connection = this.#connections.get(side) ?? (await this.#connect(side))
    const hasConfirms = name === side
    const channel = await connection[hasConfirms ? 'createConfirmChannel' : 'createChannel']()
    const open: Open = { client: name as Client, side, channel }
    this.#channels.set(name, open)
    channel.on('error', (error) => {
      open.refusal = refusalOf(error)
    })
    channel.on('close', () => {
      this.#channels.delete(name)
      this.#heard.release(name)
    })
    channel.on('return', (message) => this.#heard.add(`returns to ${name}`, viewOf(message)))
    if (name === 'tx') await call(channel, 'tx.select')
    return open
  }

  async #connect(side: Side): Promise<ChannelModel> {
    const { amqp } = nodeAt(this.#broker, side === 'a' ? 0 : 1)
    const url = `${amqpUrl(amqp)}/${encodeURIComponent(this.#vhost)}`
    const connection = await connect(url, { noDelay: true })
    this.#connections.set(side, connection)
    const onEnd = (error?: Error) => {
      if (this.#connections.get(side) !== connection) return
      this.#connections.delete(side)
      for (const open of this.#channels.values()) {
        if (error && open.side === side) open.refusal ??= refusalOf(error)
      }
    }
    return connection.on('error', onEnd).on('close', onEnd)
  }

  async #play(step: AmqpStep, open: Open): Promise<unknown> {
    const { channel } = open
    switch (step.do) {
      case 'queue':
        return await channel.assertQueue(step.queue, step.options)
      case 'checkQueue':
        return await channel.checkQueue(step.queue)
      case 'deleteQueue':
        return await channel.deleteQueue(step.queue, step.options)
      case 'purge':
        return await channel.purgeQueue(step.queue)
      case 'exchange':
        return await channel.assertExchange(step.exchange, step.type, step.options)
      case 'checkExchange':
        return await channel.checkExchange(step.exchange)
      case 'deleteExchange':
        return await channel.deleteExchange(step.exchange, step.options)
      case 'bind':
      case 'unbind': {
        const method = `${step.do}${step.to.startsWith('q') ? 'Queue' : 'Exchange'}` as const
        return await channel[method](step.to, step.exchange, step.key, step.arguments)
      }
      case 'prefetch':
        return await channel.prefetch(step.count, step.isGlobal)
      case 'cancel':
        return await channel.cancel(step.tag)
      case 'commit':
      case 'rollback':
        this.#heard.endTransaction(step.do)
        return await call(channel, `tx.${step.do}`)
      case 'recover':
        this.#heard.release(open.client)
        return await channel.recover()
      case 'close':
        return await channel.close()
      case 'disconnect':
        return await this.#connections.get(open.side)?.close()
      default:
        return await this.#withMessages(step, open)
    }
  }

  async #withMessages(step: AmqpStep, { client, channel }: Open): Promise<unknown> {
    const heard = this.#heard
    let response: unknown
    const keep = ({ queue, options }: Reading, source: string, message: Message) => {
      if (options?.['noAck']) heard.finish(queue, viewOf(message))
      else heard.hold({ client, source, message, copy: copyOf(queue, viewOf(message)) })
    }
    if (step.do === 'get') {
      const message = await channel.get(step.queue, step.options)
      if (message) keep(step, 'get', message)
      return message && viewOf(message)
    }
    if (step.do === 'consume') {
      const take = (message: Message | null) => {
        heard.add(step.tag, message === null ? 'cancelled' : viewOf(message))
        if (message) keep(step, step.tag, message)
      }
      return await channel.consume(step.queue, take, { ...step.options, consumerTag: step.tag })
    }
    if (step.do === 'publish') {
      const args = [step.exchange, step.key, Buffer.from(step.body), step.options] as const
      if (client === 'tx') channel.publish(...args)
      else {
        const error = await new Promise((done) =>
          (channel as ConfirmChannel).publish(...args, done),
        )
        response = error ? 'nack' : 'ack'
        if (!error) return response
      }
    }
    if (step.do === 'settle') {
      const mayReturn = step.outcome === 'requeue'
      const how = { isMultiple: step.isMultiple, mayReturn }
      const message = heard.take(client, step.index, how) as Message | undefined
      if (message === undefined) return 'nothing to settle'
      if (step.outcome === 'ack') channel.ack(message, step.isMultiple)
      else if (step.isMultiple) channel.nack(message, true, step.outcome === 'requeue')
      else channel.reject(message, step.outcome === 'requeue')
    }
    await channel.checkExchange('amq.direct')
    return response
  }
}

export function isRefusal(response: unknown): response is Refusal {
  return typeof response === 'object' && response !== null && 'refused' in response
}

function refusalOf(error: Error): Refusal {
  return { refused: (error as { code?: number }).code ?? 0, text: error.message }
}

/** Delivery tags depend on the order between queues, which is not defined. */
export function viewOf({ fields, properties, content }: Message): Reply {
  return { body: content.toString(), ...fields, deliveryTag: undefined, ...properties }
}
