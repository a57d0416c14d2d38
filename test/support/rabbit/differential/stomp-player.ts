// Plays the steps of STOMP by stompjs, over WebSocket. Each frame asks for a receipt.

import { Client, type IMessage } from '@stomp/stompjs'
import type { BrokerNode } from '../broker.ts'
import type { Refusal } from './amqp-player.ts'
import { copyOf } from './balance.ts'
import type { Heard } from './heard.ts'
import type { StompStep } from './steps.ts'

interface Connection {
  readonly client: Client
  /** With the first ERROR. */
  readonly ended: Promise<Refusal>
  readonly subscriptions: Map<string, string | undefined>
  isInTransaction: boolean
}

export class StompPlayer {
  readonly #node: BrokerNode
  readonly #vhost: string
  readonly #heard: Heard
  #connection: Connection | null = null
  #receipts = 0
  #awaited: { readonly what: string; readonly client: Client } | null = null

  constructor(node: BrokerNode, vhost: string, heard: Heard) {
    this.#node = node
    this.#vhost = vhost
    this.#heard = heard
  }

  get isConnected(): boolean {
    return this.#connection !== null
  }

  /** Null between calls. */
  get awaited(): string | null {
    if (this.#awaited === null) return null
    const { what, client } = this.#awaited
    return `${what}, on a WebSocket with the readyState ${client.webSocket?.readyState}`
  }

  async play(step: StompStep): Promise<unknown> {
    if (step.do === 'DISCONNECT') return await this.#disconnect()
    this.#connection ??= await this.#connect()
    const { client, ended } = this.#connection
    const receipt = `r${this.#receipts++}`
    const answered = new Promise((done) => client.watchForReceipt(receipt, () => done('RECEIPT')))
    const instead = this.#send(step, receipt, this.#connection)
    if (instead !== null) return instead
    return await this.#until('RECEIPT', client, Promise.race([answered, ended]))
  }

  #until<T>(what: string, client: Client, response: Promise<T>): Promise<T> {
    this.#awaited = { what, client }
    return response.finally(() => (this.#awaited = null))
  }

  /** Returns what stands for the answer, if no receipt will come. */
  #send(step: StompStep, receipt: string, connection: Connection): string | null {
    const { client, subscriptions } = connection
    const { transaction, ...given } = ('headers' in step && step.headers) || {}
    const isDeferred = transaction !== undefined && connection.isInTransaction
    // RabbitMQ sends the receipts of a transaction's frames only at its commit.
    const headers = isDeferred ? { ...given, transaction } : { ...given, receipt }
    if (step.do === 'SEND') {
      client.publish({ destination: step.destination, body: step.body, headers })
    } else if (step.do === 'SUBSCRIBE') {
      const { id } = step
      const queue = /\/queue\/(.+)/.exec(step.destination)?.[1] ?? id
      subscriptions.set(id, given['ack'])
      const take = (message: IMessage) => {
        const { 'message-id': _, ack, ...rest } = message.headers
        const view = { body: message.body, needsAck: ack !== undefined, ...rest }
        this.#heard.add(id, view)
        if (ack === undefined) return this.#heard.finish(queue, view)
        this.#heard.hold({ client: `stomp ${id}`, source: id, message, copy: copyOf(queue, view) })
      }
      client.subscribe(step.destination, take, { ...headers, id })
    } else if (step.do === 'UNSUBSCRIBE') {
      client.unsubscribe(step.id, headers)
      subscriptions.delete(step.id)
      this.#heard.release(`stomp ${step.id}`)
    } else if (step.do === 'ACK' || step.do === 'NACK') {
      const mayReturn = isDeferred || (step.do === 'NACK' && given['requeue'] !== 'false')
      const message = this.#take(step.index, mayReturn, connection)
      if (message === undefined) return 'nothing to settle'
      message[step.do === 'ACK' ? 'ack' : 'nack'](headers)
    } else {
      // stompjs has no way to ask for the receipt of these.
      client.webSocket?.send(`${step.do}\ntransaction:t\nreceipt:${receipt}\n\n\0`)
      connection.isInTransaction = step.do === 'BEGIN'
    }
    return isDeferred ? 'deferred' : null
  }

  #take(index: number, mayReturn: boolean, { subscriptions }: Connection): IMessage | undefined {
    for (const [id, ack] of subscriptions) {
      const message = this.#heard.take(`stomp ${id}`, index, {
        isMultiple: ack === 'client',
        mayReturn,
      })
      if (message !== undefined) return message as IMessage
    }
    return undefined
  }

  async #connect(): Promise<Connection> {
    const connected = Promise.withResolvers<unknown>()
    const ended = Promise.withResolvers<Refusal>()
    const client = new Client({
      brokerURL: this.#node.stompWebSocketUrl,
      connectHeaders: { login: 'guest', passcode: 'guest', host: this.#vhost },
      heartbeatIncoming: 0,
      heartbeatOutgoing: 0,
      reconnectDelay: 0,
      onConnect: connected.resolve,
      onStompError: ({ headers, body }) => {
        ended.resolve({ refused: 1, text: `${headers['message']}: ${body}` })
      },
      onWebSocketClose: () => {
        connected.reject(new Error('the connection of STOMP was closed at once'))
        ended.resolve({ refused: 0, text: 'closed without an ERROR' })
      },
    })
    client.activate()
    await this.#until('CONNECTED', client, connected.promise)
    // RabbitMQ keeps the connection after some errors. The promise never rejects.
    const refusal = ended.promise.then(async (why) => {
      if (this.#connection?.client === client) await this.#disconnect()
      return why
    })
    return { client, ended: refusal, subscriptions: new Map(), isInTransaction: false }
  }

  async #disconnect(): Promise<void> {
    const connection = this.#connection
    if (connection === null) return
    this.#connection = null
    await this.#until('the close', connection.client, connection.client.deactivate())
    // Only now, because messages arrive until the close.
    for (const id of connection.subscriptions.keys()) this.#heard.release(`stomp ${id}`)
  }
}
