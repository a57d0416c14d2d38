// The AMQP clients of a run. Each node has a publisher with confirms, and a worker that acks,
// requeues and rejects. Two more consumers move from node to node. Connections last until they
// break, and no message is published twice.

import { setTimeout as delay } from 'node:timers/promises'
import { type ConfirmChannel, connect, type Message } from 'amqplib'
import type { Cluster } from '../conformance/cluster.ts'
import { SeededRandom } from '../conformance/random.ts'
import { waitFor } from '../conformance/wait.ts'
import { internalsOf } from '../rabbit/amqplib-internals.ts'
import { type AmqpQueue, amqpQueues } from './amqp-events.ts'
import { lateMsMax } from './check-queues.ts'
import { type History, valueOf } from './history.ts'

/** For a listener named AMQP. Nodes with networks of their own do not accept guest. */
export const amqpNodeConfigs = {
  'samsa.listener.protocol.map': 'AMQP:amqp',
  'samsa.bootstrap.scram': 'SCRAM-SHA-256=[name=chaos,password=chaos]',
  'samsa.sasl.plain.without.tls.enable': 'true',
}

const exchange = 'chaos'
const pauseMs = 100
const messagesPerRound = 3
const unconfirmedMax = 200
const prefetch = 50
const workMsMax = 400
/** Codes of closes that blame the client, or say that a queue is gone. No fault may cause them. */
const neverCodes = [404, 405, 406, 501, 502, 503, 504, 505, 530, 540]

interface Client {
  readonly name: string
  readonly node: number
  readonly channel: ConfirmChannel
  readonly isOpen: () => boolean
}

export class AmqpWorkload {
  readonly #history: History
  readonly #cluster: Cluster
  readonly #random: SeededRandom
  readonly #clients: Promise<void>[] = []
  readonly #audited = new Set<string>()
  /** Acknowledged by a worker, or as a dead letter. */
  readonly #worked = new Set<string>()
  readonly #confirmed: string[] = []
  readonly #confirmingNodes = new Set<number>()
  #unconfirmed = 0
  #connections = 0
  #state: 'running' | 'draining' | 'stopped' = 'running'

  private constructor(history: History, cluster: Cluster, seed: number) {
    this.#history = history
    this.#cluster = cluster
    this.#random = new SeededRandom(seed)
  }

  static async start(history: History, cluster: Cluster, seed: number): Promise<AmqpWorkload> {
    const workload = new AmqpWorkload(history, cluster, seed)
    await workload.#start()
    await workload.progresses()
    return workload
  }

  async #start(): Promise<void> {
    const [work, audit, dead] = amqpQueues
    const declare = async ({ channel }: Client) => {
      await channel.assertExchange(exchange, 'fanout')
      await channel.assertQueue(work, { deadLetterExchange: '', deadLetterRoutingKey: dead })
      for (const queue of [audit, dead]) await channel.assertQueue(queue)
      for (const queue of [work, audit]) await channel.bindQueue(queue, exchange, '')
    }
    // On a busy machine a node may be fenced even without a fault.
    await this.#connected(1, declare).catch(() => this.#connected(1, declare))
    const ids = this.#cluster.nodes.map(({ id }) => id)
    this.#clients.push(
      ...ids.map((id) => this.#keep([id], (client) => this.#publish(client))),
      ...ids.map((id) => this.#keep([id], (client) => this.#consume(client, work))),
      ...[audit, dead].map((queue) => this.#keep(ids, (client) => this.#consume(client, queue))),
    )
  }

  /** Waits until every running node confirms again, and all that is confirmed by then is done. */
  async progresses(): Promise<void> {
    this.#confirmingNodes.clear()
    const running = this.#cluster.nodes.filter(({ isRunning }) => isRunning)
    await until('confirms', () => running.every(({ id }) => this.#confirmingNodes.has(id)))
    await this.#confirmedAreDone()
  }

  async stop(): Promise<void> {
    this.#state = 'draining'
    await until('the last confirms', () => this.#unconfirmed === 0)
      .then(() => this.#confirmedAreDone())
      .catch((error: unknown) => this.#complain(error))
    this.#state = 'stopped'
    await Promise.all(this.#clients)
  }

  async #confirmedAreDone(): Promise<void> {
    let open = this.#confirmed.splice(0)
    await until('the confirmed messages to be done', () => {
      open = open.filter((message) => !this.#audited.has(message) || !this.#worked.has(message))
      return open.length === 0
    })
  }

  async #keep(nodes: readonly number[], work: (client: Client) => Promise<void>): Promise<void> {
    while (this.#state !== 'stopped') {
      // Faults break connections all the time. Errors that they cannot cause are reported below.
      await this.#connected(this.#random.pick(nodes), work).catch(() => {})
      await delay(2 * pauseMs)
    }
  }

  async #connected(node: number, work: (client: Client) => Promise<void>): Promise<void> {
    const url = `amqp://chaos:chaos@${this.#cluster.node(node).bootstrapOf('AMQP')}?heartbeat=5`
    const connection = await connect(url, { timeout: 30_000, noDelay: true })
    const onError = (error: Error & { code?: number }) => {
      if (neverCodes.includes(error.code ?? 0)) this.#complain(error)
    }
    try {
      const channel = await connection.on('error', onError).createConfirmChannel()
      let isClosed = false
      channel.on('error', onError).on('close', () => (isClosed = true))
      const isOpen = () => !isClosed && this.#state !== 'stopped'
      await work({ name: `amqp${node}.${this.#connections++}`, node, channel, isOpen })
      if (isClosed) this.#history.add({ type: 'clientError', detail: `AMQP: node ${node} closed` })
    } finally {
      internalsOf(connection).stream.destroy(new Error('the client is done'))
    }
  }

  async #publish({ name, node, channel, isOpen }: Client): Promise<void> {
    let [sent, answered] = [0, 0]
    const send = (message: string) => {
      this.#history.add({ type: 'amqpPublished', message })
      channel.publish(exchange, '', Buffer.from(message), { persistent: true }, (error) => {
        answered++
        this.#unconfirmed--
        if (error !== null)
          return this.#history.add({ type: 'clientError', detail: `AMQP: ${error}` })
        this.#history.add({ type: 'amqpConfirmed', message, node })
        this.#confirmed.push(message)
        this.#confirmingNodes.add(node)
      })
      this.#unconfirmed++
    }
    while (isOpen()) {
      if (this.#state === 'running' && sent - answered < unconfirmedMax) {
        for (let index = 0; index < messagesPerRound; index++) send(valueOf(name, sent++))
      }
      await delay(pauseMs)
    }
  }

  async #consume(client: Client, queue: AmqpQueue): Promise<void> {
    const { name: consumer, channel, isOpen } = client
    await channel.prefetch(prefetch)
    await channel.consume(queue, (delivery) => {
      if (delivery === null) return this.#complain(`${consumer} of ${queue} was cancelled`)
      const [message, isRedelivered] = [String(delivery.content), delivery.fields.redelivered]
      this.#history.add({ type: 'amqpDelivered', message, queue, consumer, isRedelivered })
      const workMs = this.#random.below(queue === 'amqp-work' ? workMsMax : pauseMs)
      setTimeout(() => this.#respond(client, queue, delivery), workMs)
    })
    while (isOpen()) await delay(pauseMs)
  }

  #respond({ channel, isOpen }: Client, queue: AmqpQueue, delivery: Message): void {
    if (!isOpen()) return
    const message = String(delivery.content)
    const fails = queue === 'amqp-work' && this.#random.next() < 0.2
    const response = fails ? this.#random.pick(['requeue', 'reject'] as const) : 'ack'
    this.#history.add({ type: 'amqpAnswered', message, queue, response })
    if (fails) channel.reject(delivery, response === 'requeue')
    else {
      channel.ack(delivery)
      const done = queue === 'amqp-audit' ? this.#audited : this.#worked
      done.add(message)
    }
  }

  #complain(error: unknown): void {
    this.#history.add({ type: 'complaint', partition: -1, detail: `AMQP: ${String(error)}` })
  }
}

function until(what: string, isMet: () => boolean): Promise<boolean> {
  return waitFor(isMet, { what, timeoutMs: lateMsMax })
}
