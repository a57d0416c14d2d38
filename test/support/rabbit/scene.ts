// The amqplib clients of one scenario, and its usual steps. In a cluster its publisher and its
// consumer are on different nodes. Names are unique, so scenarios can share a broker.

import { randomUUID } from 'node:crypto'
import {
  type Channel,
  type ChannelModel,
  type ConfirmChannel,
  connect,
  type Message,
  type Options,
  type SocketOptions,
} from 'amqplib'
import { waitFor } from '../conformance/wait.ts'
import { internalsOf } from './amqplib-internals.ts'
import { amqpUrl, type Broker, nodeAt } from './broker.ts'

export type Scenario = (name: string, play: (scene: Scene) => Promise<void>) => void

export const patienceMs = 60_000
/** Samsa keeps the first kind in a topic, and the second in memory. */
export const queueKinds: [string, Options.AssertQueue][] = [
  ['a durable queue', {}],
  ['a short-lived queue', { durable: false, expires: 600_000 }],
]
export const quorum = { 'x-queue-type': 'quorum' }
export const directReplyTo = 'amq.rabbitmq.reply-to'

export function until<T>(
  what: string,
  probe: Parameters<typeof waitFor<T>>[0],
  everyMs = 20,
): Promise<T> {
  return waitFor(probe, { what, timeoutMs: patienceMs, everyMs })
}

export function unique(name: string): string {
  return `${name}-${randomUUID().slice(-12)}`
}

/** Most scenarios send messages of one letter, and compare them as a word. */
export function letters(messages: readonly Message[]): string {
  return messages.map(({ content }) => content.toString()).join('')
}

export class Inbox {
  readonly messages: Message[] = []
  readonly consumerTag = unique('consumer')
  isCancelled = false

  /** Waits for this many messages, and returns all that have come. */
  async has(count: number): Promise<Message[]> {
    await until(`${count} messages`, () => this.messages.length >= count).catch((cause) => {
      throw new Error(`${this.messages.length} of ${count} messages came`, { cause })
    })
    return this.messages
  }

  async at(index: number): Promise<Message> {
    return (await this.has(index + 1))[index] as Message
  }
}

export async function consume(channel: Channel, queue: string, options: Options.Consume = {}) {
  const inbox = new Inbox()
  const take = (message: Message | null) => {
    if (message === null) inbox.isCancelled = true
    else inbox.messages.push(message)
  }
  await channel.consume(queue, take, { consumerTag: inbox.consumerTag, ...options })
  return inbox
}

interface ConnectOptions extends SocketOptions {
  /** Index of the node; by default the consumer's. */
  readonly node?: number
  /** The URL's vhost and query. */
  readonly path?: string
}

export class Scene {
  readonly broker: Broker
  declare publisher: ConfirmChannel
  declare consumer: Channel
  /** Why the broker closed channels and connections. */
  readonly errors: Error[] = []
  readonly #connections: ChannelModel[] = []

  private constructor(broker: Broker) {
    this.broker = broker
  }

  static async play(broker: Broker, play: (scene: Scene) => Promise<void>): Promise<void> {
    const scene = new Scene(broker)
    try {
      scene.publisher = await scene.confirmChannel({ node: 0 })
      scene.consumer = await scene.channel()
      await play(scene)
    } catch (error) {
      if (error instanceof Error) error.cause ??= scene.errors[0]
      throw error
    } finally {
      for (const connection of scene.#connections) {
        internalsOf(connection).stream.destroy(new Error('the scenario is over'))
      }
    }
  }

  async connect({ node = 1, path = '', ...options }: ConnectOptions = {}): Promise<ChannelModel> {
    const url = amqpUrl(nodeAt(this.broker, node).amqp) + path
    const connection = await connect(url, { noDelay: true, ...options })
    this.#connections.push(connection)
    return connection.on('error', (error) => this.errors.push(error))
  }

  /** On a connection of its own. */
  async channel(options?: ConnectOptions): Promise<Channel> {
    const channel = await (await this.connect(options)).createChannel()
    return channel.on('error', (error) => this.errors.push(error))
  }

  async confirmChannel(options?: ConnectOptions): Promise<ConfirmChannel> {
    const channel = await (await this.connect(options)).createConfirmChannel()
    return channel.on('error', (error) => this.errors.push(error))
  }

  /** Declares a new queue that holds these messages. */
  async queue(options: Options.AssertQueue = {}, bodies: Iterable<string> = ''): Promise<string> {
    const { queue } = await this.publisher.assertQueue(unique('queue'), options)
    await this.send(queue, bodies)
    return queue
  }

  async exchange(type: string, options: Options.AssertExchange = {}): Promise<string> {
    return (await this.publisher.assertExchange(unique('exchange'), type, options)).exchange
  }

  /** Declares an exclusive queue of the consumer with one binding. */
  async bound(exchange: string, key = '', args?: object): Promise<string> {
    const { queue } = await this.consumer.assertQueue('', { exclusive: true })
    await this.consumer.bindQueue(queue, exchange, key, args)
    return queue
  }

  /** Publishes to a queue or an exchange, and waits for the confirms. */
  async send(
    to: string | [exchange: string, key: string],
    bodies: Iterable<string>,
    options: Options.Publish = {},
  ): Promise<void> {
    const [exchange, key] = typeof to === 'string' ? ['', to] : to
    for (const body of bodies) this.publisher.publish(exchange, key, Buffer.from(body), options)
    await this.publisher.waitForConfirms()
  }

  /** Waits for a message, which the consumer then holds. */
  get(queue: string): Promise<Message> {
    return until<Message>(`a message in ${queue}`, () => this.consumer.get(queue))
  }

  /** Takes what is ready now. */
  async drain(queue: string): Promise<string> {
    const message = await this.consumer.get(queue, { noAck: true })
    return message === false ? '' : letters([message]) + (await this.drain(queue))
  }

  async ready(queue: string): Promise<number> {
    return (await this.consumer.checkQueue(queue)).messageCount
  }

  async untilReady(queue: string, count: number): Promise<void> {
    await until(`${count} ready messages`, async () => (await this.ready(queue)) === count)
  }

  /** Repeats a request until it fails with 404. */
  async untilMissing(call: (channel: Channel) => Promise<unknown>): Promise<void> {
    const connection = await this.connect()
    await until('404', async () => {
      const channel = (await connection.createChannel()).on('error', () => {})
      const error = await call(channel).then(
        () => channel.close(),
        (refusal: Error) => refusal,
      )
      return String(error).includes('NOT_FOUND')
    })
  }
}
