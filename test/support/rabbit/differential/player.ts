// The clients of one broker in one vhost: they play a step, look at its effects, and tidy up.

import { type Broker, manage, nodeAt } from '../broker.ts'
import { AmqpPlayer, isRefusal, viewOf } from './amqp-player.ts'
import { Heard } from './heard.ts'
import type { Copy, Reply } from './situation.ts'
import { type HttpStep, isStomp, type Step } from './steps.ts'
import { StompPlayer } from './stomp-player.ts'

/** The fields of queues, exchanges, bindings and policies that are no figures of a machine. */
const comparedFields = [
  ['name', 'vhost', 'type', 'durable', 'auto_delete', 'exclusive', 'internal', 'arguments'],
  ['policy', 'operator_policy', 'effective_policy_definition'],
  ['source', 'destination', 'destination_type', 'routing_key', 'properties_key'],
  ['pattern', 'apply-to', 'priority', 'definition'],
].flat()

export class Player {
  readonly #broker: Broker
  readonly #vhost: string
  readonly #heard = new Heard()
  readonly #amqp: AmqpPlayer
  readonly #stomp: StompPlayer
  /** The queues that may exist, with the connection that may see them. */
  readonly #queues = new Map<string, 'a' | 'b'>()
  /** The paths of the exchanges and policies that were made. */
  readonly #made = new Set<string>()
  #lastRequest = ''

  constructor(broker: Broker, vhost: string) {
    this.#broker = broker
    this.#vhost = vhost
    this.#amqp = new AmqpPlayer(broker, vhost, this.#heard)
    this.#stomp = new StompPlayer(nodeAt(broker, 2), vhost, this.#heard)
  }

  /** For the report of a call that does not return. */
  get awaited(): string {
    return this.#stomp.awaited ?? this.#amqp.awaited ?? `the answer to ${this.#lastRequest}`
  }

  async play(step: Step): Promise<unknown> {
    this.#heard.nextStep()
    if (step.do === 'http') return await this.#request(step)
    const response = await (isStomp(step) ? this.#stomp.play(step) : this.#amqp.play(step))
    if (isRefusal(response)) return response
    if (step.do === 'queue') {
      this.#queues.set(step.queue, step.options?.exclusive && step.by !== undefined ? 'b' : 'a')
    }
    if (step.do === 'exchange') this.#made.add(`exchanges/V/${step.exchange}`)
    if ('destination' in step && step.destination.startsWith('/queue/')) {
      this.#queues.set(step.destination.slice('/queue/'.length), 'a')
    }
    return response
  }

  /** The counts of all queues, and what has arrived since the step began. */
  async look() {
    const queues: Record<string, { ready: number; consumers: number }> = {}
    for (const [name, side] of this.#queues) {
      const response = await this.#amqp.aside(side, (channel) => channel.checkQueue(name))
      if (!isRefusal(response)) {
        queues[name] = { ready: response.messageCount, consumers: response.consumerCount }
      } else if (response.refused === 404) this.#queues.delete(name)
    }
    return { queues, hasStomp: this.#stomp.isConnected, heard: { ...this.#heard.bySource } }
  }

  /** The steps that end all clients, one at a time so that what they return has an order. */
  closings(): Step[] {
    const channels = this.#amqp.clients.map((by): Step => ({ do: 'close', by }))
    return this.#stomp.isConnected ? [{ do: 'DISCONNECT' }, ...channels] : channels
  }

  /** The connection from which a queue can be read. */
  sideOf(queue: string): 'a' | 'b' {
    return this.#queues.get(queue) ?? 'a'
  }

  /** Empties the queues, and returns all messages that this sequence has seen of the broker. */
  async copies(): Promise<Copy[]> {
    const unread: Copy[] = []
    for (const [queue, side] of this.#queues) {
      const refusal = await this.#amqp.aside(side, async (channel) => {
        const next = () => channel.get(queue, { noAck: true })
        for (let one = await next(); one; one = await next()) this.#heard.finish(queue, viewOf(one))
      })
      if (!isRefusal(refusal)) continue
      // Streams, and RabbitMQ's quorum queues with a single active consumer, have no basic.get.
      const counts = await this.#amqp.aside(side, (channel) => channel.checkQueue(queue))
      const length = isRefusal(counts) ? 0 : counts.messageCount
      unread.push(...Array.from({ length }, () => ({ queue, body: null, deaths: [] })))
    }
    return [...this.#heard.copies, ...unread]
  }

  async tidy(): Promise<void> {
    for (const step of this.closings()) await this.play(step)
    for (const [name, side] of this.#queues) {
      await this.#amqp.aside(side, (channel) => channel.deleteQueue(name))
    }
    for (const path of this.#made) {
      const [kind, , name = ''] = path.split('/')
      if (kind !== 'exchanges') await this.#request({ do: 'http', request: `DELETE ${path}` })
      else if (name.startsWith('x')) await this.#amqp.aside('a', (one) => one.deleteExchange(name))
    }
    this.#queues.clear()
    this.#made.clear()
    this.#heard.nextSequence()
  }

  async destroy(): Promise<void> {
    this.#amqp.destroy()
    await this.#stomp.play({ do: 'DISCONNECT' })
  }

  async #request({ request, body }: HttpStep) {
    const [method, path = ''] = request.split(' ')
    // Counts come from AMQP: RabbitMQ's API has them only after seconds.
    const query = /^GET (queues|exchanges)\/V\/[^/]+$/.test(request) ? '?disable_stats=true' : ''
    const whole = request.replace('/V/', `/${encodeURIComponent(this.#vhost)}/`) + query
    this.#lastRequest = whole
    const response = await manage(nodeAt(this.#broker, 2), whole, body)
    if (response.status >= 400)
      return { refused: response.status, text: JSON.stringify(response.body) }
    if (method === 'PUT') {
      if (path.startsWith('queues')) this.#queues.set(path.slice('queues/V/'.length), 'a')
      else this.#made.add(path)
    }
    if (String(body?.['ackmode']).endsWith('requeue_false')) {
      for (const one of response.body as Reply[]) this.#heard.finish(path.split('/')[2] ?? '', one)
    }
    return {
      status: response.status,
      json: method === 'GET' ? shown(response.body) : response.body,
    }
  }
}

function shown(json: unknown): unknown {
  if (!Array.isArray(json)) {
    return Object.fromEntries(comparedFields.map((key) => [key, (json as never)[key]]))
  }
  const keyOf = (one: Record<string, unknown>) =>
    JSON.stringify([
      one['source'],
      one['destination'],
      one['routing_key'],
      sorted(one['arguments']),
    ])
  // The queues of STOMP's subscribers have generated names.
  const named = json.filter(({ destination }) => /^[qx]\d/.test(destination))
  return named.toSorted((a, b) => keyOf(a).localeCompare(keyOf(b))).map(shown)
}

function sorted(table: unknown): string[] {
  return Object.entries(table as object)
    .map((entry) => JSON.stringify(entry))
    .sort()
}
